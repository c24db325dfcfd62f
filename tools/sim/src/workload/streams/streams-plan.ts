import type { SeededRandom } from '@ottla/platform/simulated'
import type { KafkaStreamsOptions } from '@ottla/streams'
import type { Fault } from '../actors/instance-faults.ts'

const instanceFaults = ['close', 'kill', 'crash', 'lose disk', 'rot', 'throw', 'add thread', 'remove thread'] as const
const quietFaults = ['pause processing', 'reset connections', 'kill broker', 'stop broker'] as const
/** Faults after which an instance may keep writing although its tasks were reassigned. */
const zombieFaults = ['freeze', 'cut'] as const

export type FaultKind = (typeof instanceFaults | typeof quietFaults | typeof zombieFaults)[number]

/** The parameters that a seed determines before the run starts. */
export interface StreamsPlan {
  readonly partitionCount: number
  readonly instanceCount: number
  readonly keyCount: number
  readonly eventCount: number
  readonly isInMemory: boolean
  readonly isOptimized: boolean
  readonly isStatic: boolean
  readonly isSlowNetwork: boolean
  /** The maximum duration of the application's async function. 0 makes the function synchronous. */
  readonly workMs: number
  readonly settings: Omit<KafkaStreamsOptions, 'applicationId'>
  readonly faults: readonly Fault<FaultKind>[]
}

export const SESSION_TIMEOUT_MS = 6_000

export function drawStreamsPlan(random: SeededRandom): StreamsPlan {
  const instanceCount = 1 + random.integer(3)
  const all = [...instanceFaults, ...quietFaults, ...zombieFaults]
  // Each seed uses a random subset of the fault kinds, so that the same kind often occurs several times in a row.
  const kinds = random.shuffled(all).slice(0, random.pick([2, 4, all.length]))
  const groupProtocol = random.fork('protocol').pick(['classic', 'streams'] as const)
  return {
    instanceCount,
    partitionCount: random.pick([1, 2, 3]),
    keyCount: random.pick([3, 20]),
    eventCount: random.pick([100, 400]),
    isInMemory: random.chance(0.2),
    isOptimized: random.chance(0.5),
    isStatic: random.chance(0.25) && groupProtocol === 'classic',
    isSlowNetwork: random.chance(0.3),
    workMs: random.pick([0, 0, 20]),
    settings: {
      groupProtocol,
      processingGuarantee: random.pick(['exactly_once_v2', 'exactly_once_v2', 'at_least_once'] as const),
      commitIntervalMs: random.pick([100, 500, 3_000]),
      cacheMaxBytes: random.pick([0, 600, 1_000_000]),
      numStreamThreads: random.pick([1, 1, 2]),
      numStandbyReplicas: random.pick([0, 1]),
      taskAssignor: random.pick(['high_availability', 'high_availability', 'sticky'] as const),
      acceptableRecoveryLag: random.pick([0, 10_000]),
      probingRebalanceIntervalMs: 3_000,
      repartitionPurgeIntervalMs: random.pick([0, 30_000]),
      stateCheckpointIntervalMs: random.pick([0, 1_000, 10_000]),
      stateCleanupDelayMs: random.pick([1_000, 600_000]),
      stateWriteBufferBytes: random.pick([2_000, 1_000_000]),
      stateBlockCacheBytes: random.pick([0, 1_000_000]),
      pollMs: 500,
      topicConfig: random.chance(0.3) ? { 'segment.ms': '2000', 'min.cleanable.dirty.ratio': '0' } : {},
    },
    faults: Array.from({ length: 1 + random.integer(8) }, () => ({
      afterMs: random.between([0, random.pick([300, 3_000])]),
      kind: random.pick(kinds),
      instance: random.integer(instanceCount),
      lengthMs: random.between([0, random.pick([500, 2.5 * SESSION_TIMEOUT_MS])]),
    })),
  }
}

/**
 * Whether the state stores must be correct. With `at_least_once`, nothing stops a zombie instance from writing stale
 * values to a changelog. Kafka has the same limitation.
 */
export function hasReliableState({ settings, faults }: StreamsPlan): boolean {
  const hasZombies = faults.some(({ kind }) => zombieFaults.some((one) => one === kind))
  return settings.processingGuarantee === 'exactly_once_v2' || !hasZombies
}
