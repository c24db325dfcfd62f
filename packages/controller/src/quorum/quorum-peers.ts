import type { BrokerConfig, ServerAddress } from '@ottla/broker-config'
import { isLoopback } from '@ottla/platform'

/** Whether the settings imply that other nodes share the metadata log: other controllers, or separate brokers. */
export function hasOthers(config: BrokerConfig): boolean {
  const { controllerQuorumVoters, processRoles } = config
  return (
    controllerQuorumVoters.length > 1 ||
    (controllerQuorumVoters.length === 1 && processRoles.length === 1) ||
    serversElsewhere(config).length > 0
  )
}

/**
 * Returns the `controller.quorum.bootstrap.servers` other than this node. Kafka's sample file for a single node lists
 * the node itself.
 */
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
