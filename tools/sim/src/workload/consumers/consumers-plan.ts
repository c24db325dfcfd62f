import type { ConsumerOptions } from '@ottla/client'
import type { SeededRandom } from '@ottla/platform/simulated'

export interface ReaderPlan {
  readonly settings: ConsumerOptions
  readonly way: 'loop' | 'batches' | 'run' | 'run by key'
  readonly concurrency: number
  /** The range of processing times per record. */
  readonly workMs: readonly [number, number]
  /** The probability that a handler throws. */
  readonly failureProbability: number
  /** The consumer's successive incarnations. The last one runs until the end. */
  readonly lives: readonly { readonly lengthMs: number; readonly ending: 'close' | 'kill'; readonly awayMs: number }[]
}

/** The parameters that a seed determines before the run starts. */
export interface ConsumersPlan {
  readonly partitionCount: number
  readonly recordCount: number
  readonly readers: readonly ReaderPlan[]
  readonly network: 'calm' | 'slow' | 'reset' | 'cut'
  /** When the broker is killed or stopped, and how long it stays down. */
  readonly troubles: readonly { readonly afterMs: number; readonly ending: 'kill' | 'stop'; readonly downMs: number }[]
}

export function drawConsumersPlan(random: SeededRandom): ConsumersPlan {
  const groupProtocol = random.pick(['classic', 'classic', 'consumer'] as const)
  const assignors = random.pick([
    ['range'],
    ['roundrobin'],
    ['sticky'],
    ['cooperative-sticky'],
    ['range', 'cooperative-sticky'],
  ])
  return {
    partitionCount: random.pick([1, 3, 7]),
    recordCount: random.pick([50, 300, 1_000]),
    readers: Array.from({ length: 1 + random.integer(4) }, () => ({
      settings: {
        groupProtocol,
        ...(groupProtocol === 'classic' && { partitionAssignmentStrategy: assignors }),
        autoCommitIntervalMs: random.pick([10, 200, 5_000]),
        maxPollRecords: random.pick([1, 7, 500]),
        maxPartitionFetchBytes: random.pick([200, 2_000, 1_048_576]),
        sessionTimeoutMs: 6_000,
        heartbeatIntervalMs: random.pick([100, 1_000]),
      },
      way: random.pick(['loop', 'loop', 'batches', 'run', 'run by key'] as const),
      concurrency: random.pick([1, 3, 10]),
      workMs: [0, random.pick([0, 5, 100])],
      failureProbability: random.pick([0, 0, 0.01]),
      lives: Array.from({ length: random.integer(4) }, () => ({
        lengthMs: random.between([50, 3_000]),
        ending: random.pick(['close', 'close', 'kill'] as const),
        awayMs: random.between([0, 1_000]),
      })),
    })),
    network: random.pick(['calm', 'slow', 'reset', 'cut']),
    troubles: Array.from({ length: random.integer(3) }, () => ({
      afterMs: random.between([100, 3_000]),
      ending: random.pick(['kill', 'stop'] as const),
      downMs: random.between([0, 500]),
    })),
  }
}
