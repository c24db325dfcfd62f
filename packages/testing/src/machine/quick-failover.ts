import type { InterceptedRequest } from '@ottla/broker'
import type { Network } from '@ottla/platform'
import type { BrokerHeartbeatRequest } from '@ottla/protocol/messages'
import { LOOPBACK } from './node-settings.ts'
import { realTime } from './real-time.ts'

/**
 * Reports a dead broker to the controller instead of waiting for its session to expire. Sessions can then be long, so
 * that a busy machine or a breakpoint does not move leaders, while failover stays fast.
 */
export class QuickFailover {
  readonly #network: Network
  readonly #controllerPort: number
  readonly #lastHeartbeats = new Map<number, BrokerHeartbeatRequest>()
  readonly #deadEpochs = new Set<number>()

  constructor(network: Network, controllerPort: number) {
    this.#network = network
    this.#controllerPort = controllerPort
  }

  /** Handles an inter-node request and remembers each broker's last heartbeat. */
  handle(request: InterceptedRequest): unknown {
    if (request.api.name === 'BrokerHeartbeat') {
      const heartbeat = request.body as BrokerHeartbeatRequest
      // A heartbeat still in flight would unfence the dead broker.
      if (this.#deadEpochs.has(heartbeat.brokerEpoch) && !heartbeat.wantFence) request.disconnect()
      this.#lastHeartbeats.set(heartbeat.brokerId, heartbeat)
    }
    return request.handle()
  }

  /** Sends a final heartbeat on behalf of a dead broker, asking the controller to fence it. */
  async fence(brokerId: number): Promise<void> {
    const last = this.#lastHeartbeats.get(brokerId)
    if (last === undefined) return
    this.#deadEpochs.add(last.brokerEpoch)
    const { brokerHeartbeatApi, Connection } = await import('../helper-client.ts')
    const place = { host: LOOPBACK, port: this.#controllerPort, clientId: 'ottla-testing' }
    const connection = await Connection.open({ ...place, network: this.#network, clock: realTime })
    try {
      await connection.send(brokerHeartbeatApi, { ...last, wantFence: true })
    } finally {
      await connection.close()
    }
  }
}
