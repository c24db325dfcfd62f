import type { SeededRandom } from '@ottla/platform/simulated'

/**
 * Something that happens to the modelled cluster. In an `outage`, many brokers stay down for longer than the timeout of
 * a dead broker. An `operator` runs a slow, throttled reassignment of their own.
 */
export type ModelEvent = 'add' | 'die' | 'drain' | 'bounce' | 'failover' | 'outage' | 'operator' | 'pause'

export interface ModelPlan {
  readonly brokerCount: number
  /** The number of racks, or 0 if the brokers have none. */
  readonly rackCount: number
  readonly topicCount: number
  readonly partitionsPerTopic: number
  readonly movesMax: number
  /** The value of `balancer.interval.ms`. */
  readonly intervalMs: number
  /** The events in order. The next one usually begins while the balancer still reacts to the last. */
  readonly events: readonly ModelEvent[]
}

export function drawModelPlan(random: SeededRandom, isLarge: boolean): ModelPlan {
  if (isLarge) {
    const events = ['add', 'failover', 'operator', 'die', 'drain', 'pause', 'outage'] as const
    return {
      brokerCount: 99,
      rackCount: 3,
      topicCount: 1_000,
      partitionsPerTopic: 100,
      movesMax: 200,
      intervalMs: 60_000,
      events,
    }
  }
  const once = (['add', 'die', 'drain', 'outage', 'operator'] as const).filter(() => random.chance(0.7))
  const others = Array.from({ length: random.integer(4) }, () =>
    random.pick(['add', 'bounce', 'failover', 'failover', 'pause'] as const),
  )
  return {
    brokerCount: 9 + random.integer(4),
    rackCount: random.pick([0, 2, 3, 3]),
    topicCount: 3 + random.integer(8),
    partitionsPerTopic: 8 + random.integer(12),
    movesMax: random.pick([3, 5, 20]),
    intervalMs: random.pick([5_000, 10_000]),
    events: random.shuffled([...once, ...others]),
  }
}
