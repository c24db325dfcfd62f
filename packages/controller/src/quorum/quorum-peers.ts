import type { BrokerConfig, ServerAddress } from '@ottla/broker-config'
import { isLoopback } from '@ottla/platform'

/** Whether the settings tell of other nodes that share the metadata log: controllers, or brokers that have none of their own. */
export function hasOthers(config: BrokerConfig): boolean {
  const { controllerQuorumVoters, processRoles } = config
  return (
    controllerQuorumVoters.length > 1 ||
    (controllerQuorumVoters.length === 1 && processRoles.length === 1) ||
    serversElsewhere(config).length > 0
  )
}

/** Those of `controller.quorum.bootstrap.servers` that are not this node: Kafka's own file for a single node names that one. */
export function serversElsewhere(config: BrokerConfig): readonly ServerAddress[] {
  const { controllerQuorumBootstrapServers, advertisedControllerListeners, listeners, controllerListenerNames } = config
  const own = [
    ...advertisedControllerListeners,
    ...listeners.filter(({ name }) => controllerListenerNames.includes(name)),
  ]
  return controllerQuorumBootstrapServers.filter(
    ({ host, port }) => !own.some((listener) => listener.port === port && (listener.host === host || isLoopback(host))),
  )
}
