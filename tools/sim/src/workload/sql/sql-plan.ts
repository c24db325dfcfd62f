import type { SeededRandom } from '@ottla/platform/simulated'
import { type Fault, type InstanceFault, instanceInjections } from '../actors/instance-faults.ts'
import { VIEW_KINDS, type ViewKind } from './sql-statements.ts'

/** The parameters that a seed determines before the run starts. */
export interface SqlPlan {
  readonly serverCount: number
  readonly partitionCount: number
  readonly paymentCount: number
  /** The number of users who send statements concurrently. */
  readonly userCount: number
  readonly viewKinds: readonly ViewKind[]
  readonly isExactlyOnce: boolean
  readonly isSlowNetwork: boolean
  /** The probability that a server is killed or disconnected while it runs a statement. */
  readonly interruptChance: number
  readonly settings: Readonly<Record<string, string | number>>
  readonly faults: readonly Fault<InstanceFault>[]
}

export const SERVICE_ID = 'sim_'
const SESSION_TIMEOUT_MS = 6_000

export function drawSqlPlan(random: SeededRandom): SqlPlan {
  const serverCount = random.pick([2, 3])
  const all = Object.keys(instanceInjections) as InstanceFault[]
  // Each seed uses a random subset of the fault kinds, so that the same kind often occurs several times in a row.
  const kinds = random.shuffled(all).slice(0, random.pick([2, 4, all.length]))
  const isExactlyOnce = random.chance(0.7)
  return {
    serverCount,
    isExactlyOnce,
    partitionCount: random.pick([1, 2, 3]),
    paymentCount: random.pick([60, 200]),
    userCount: random.pick([1, 2, 3]),
    viewKinds: random.shuffled(VIEW_KINDS).slice(0, random.pick([1, 2, 3])),
    isSlowNetwork: random.chance(0.3),
    interruptChance: random.pick([0, 0.1, 0.3]),
    settings: {
      'ksql.service.id': SERVICE_ID,
      'ksql.transient.query.cleanup.service.period.seconds': 5,
      'ksql.query.retry.backoff.initial.ms': 1_000,
      'ksql.query.retry.backoff.max.ms': 5_000,
      'processing.guarantee': isExactlyOnce ? 'exactly_once_v2' : 'at_least_once',
      'commit.interval.ms': random.pick([200, 2_000]),
      'statestore.cache.max.bytes': random.pick([0, 1_000_000]),
      'num.standby.replicas': random.pick([0, 1]),
      'task.assignor': random.pick(['high_availability', 'sticky']),
      'session.timeout.ms': SESSION_TIMEOUT_MS,
      'heartbeat.interval.ms': 1_500,
    },
    faults: Array.from({ length: 1 + random.integer(6) }, () => ({
      afterMs: random.between([0, random.pick([300, 3_000])]),
      kind: random.pick(kinds),
      instance: random.integer(serverCount),
      lengthMs: random.between([0, random.pick([500, 2.5 * SESSION_TIMEOUT_MS])]),
    })),
  }
}

/**
 * Whether aggregates must count every record. With `at_least_once`, nothing stops a server that has lost its tasks from
 * writing stale values to a changelog. Kafka Streams has the same limitation.
 */
export function hasReliableState({ isExactlyOnce, faults }: SqlPlan): boolean {
  return isExactlyOnce || !faults.some(({ kind }) => kind === 'freeze' || kind === 'cut')
}
