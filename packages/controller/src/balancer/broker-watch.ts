import type { BrokerConfig } from '@ottla/broker-config'
import type { BrokerImage, MetadataImage } from '@ottla/metadata'
import { isCordoned } from '../operations/placement.ts'

/**
 * A broker's part in balancing.
 *
 * - `active`: it may give and receive replicas.
 * - `cordoned`: it keeps its replicas and receives none.
 * - `draining`: an operator has asked to move its replicas away.
 * - `down`: it is fenced or shutting down, and is expected to return.
 * - `dead`: it has been down for longer than `balancer.dead.broker.timeout.ms`.
 */
export type BrokerStatus = 'active' | 'cordoned' | 'draining' | 'down' | 'dead'

/** Tracks how long each broker has been down. A new controller starts counting again, unless the broker was dead. */
export class BrokerWatch {
  #downSinceMs = new Map<number, number>()

  /** Returns the status of each registered broker. `deadBrokers` are those that the metadata log lists as dead. */
  read(
    image: MetadataImage,
    config: BrokerConfig,
    deadBrokers: readonly number[],
    nowMs: number,
  ): Map<number, BrokerStatus> {
    const down = [...image.brokers.values()].filter(isDown)
    this.#downSinceMs = new Map(down.map(({ id }) => [id, this.#downSinceMs.get(id) ?? nowMs]))
    const { balancerEnable, balancerDeadBrokerTimeoutMs: timeoutMs, balancerDrainBrokers } = config
    const isInUse = balancerEnable || balancerDrainBrokers.length > 0
    const classify = (broker: BrokerImage): BrokerStatus => {
      if (balancerDrainBrokers.includes(String(broker.id))) return 'draining'
      const sinceMs = this.#downSinceMs.get(broker.id)
      if (sinceMs === undefined) return isCordoned(broker) ? 'cordoned' : 'active'
      const isOverdue = deadBrokers.includes(broker.id) || nowMs - sinceMs >= timeoutMs
      return isInUse && timeoutMs >= 0 && isOverdue ? 'dead' : 'down'
    }
    return new Map([...image.brokers.values()].map((broker) => [broker.id, classify(broker)]))
  }
}

export function isDown({ isFenced, inControlledShutdown }: BrokerImage): boolean {
  return isFenced || inControlledShutdown
}

/** Returns the ids of the brokers with one of these statuses, in ascending order. */
export function brokersWith(statuses: ReadonlyMap<number, BrokerStatus>, ...wanted: BrokerStatus[]): number[] {
  return [...statuses.keys()].filter((id) => wanted.includes(statuses.get(id)!)).sort((a, b) => a - b)
}
