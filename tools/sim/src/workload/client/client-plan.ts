import type { ProducerOptions } from '@ottla/client'
import type { SeededRandom } from '@ottla/platform/simulated'

export interface WriterPlan {
  readonly settings: ProducerOptions
  /** The maximum number of records per transaction, or 0 for a non-transactional producer. */
  readonly transactionMax: number
  readonly recordsMax: number
  readonly pauseMs: readonly [number, number]
  /** Whether the writer sends more records without waiting for acknowledgements. */
  readonly isHasty: boolean
}

/** The parameters that a seed determines before the run starts. */
export interface ClientPlan {
  readonly partitionCount: number
  readonly writers: readonly WriterPlan[]
  readonly network: 'calm' | 'slow' | 'lossy' | 'reset' | 'cut'
  readonly lives: readonly { readonly lengthMs: number; readonly ending: 'kill' | 'stop'; readonly downMs: number }[]
}

export function drawClientPlan(random: SeededRandom): ClientPlan {
  return {
    partitionCount: random.pick([1, 2, 5]),
    writers: Array.from({ length: 1 + random.integer(3) }, (_, index) => drawWriter(random, index)),
    network: random.pick(['calm', 'slow', 'lossy', 'reset', 'cut']),
    lives: Array.from({ length: 1 + random.integer(4) }, () => ({
      lengthMs: random.between([20, 800]),
      ending: random.pick(['kill', 'kill', 'stop'] as const),
      downMs: random.between([0, 300]),
    })),
  }
}

function drawWriter(random: SeededRandom, index: number): WriterPlan {
  const isTransactional = random.chance(0.4)
  return {
    settings: {
      lingerMs: random.pick([0, 0, 5]),
      batchSize: random.pick([1, 300, 16_384]),
      bufferMemory: random.pick([3_000, 33_554_432]),
      maxInFlightRequestsPerConnection: random.pick([1, 2, 5]),
      compressionType: random.pick(['none', 'none', 'lz4', 'snappy'] as const),
      requestTimeoutMs: random.pick([400, 2_000]),
      retryBackoffMs: random.pick([5, 100]),
      ...(isTransactional && { transactionalId: `writer-${index}` }),
    },
    transactionMax: isTransactional ? 1 + random.integer(8) : 0,
    recordsMax: random.pick([1, 5, 40]),
    pauseMs: [0, random.pick([1, 10, 60])],
    isHasty: random.chance(0.7),
  }
}
