import type { SeededRandom } from '@ottla/platform/simulated'
import type { CompressionType } from '@ottla/protocol/compression'

/** How a broker incarnation ends. `stop, then kill` kills it during shutdown. */
export type Ending = 'kill' | 'crash' | 'stop' | 'stop, then kill' | 'stop, then crash'

export interface LifePlan {
  readonly lengthMs: number
  readonly ending: Ending
  /**
   * The attempts to restart the broker after this incarnation ends that are interrupted, by a kill or a power loss,
   * before startup completes.
   */
  readonly interruptedStarts: readonly { readonly afterMs: number; readonly ending: 'kill' | 'crash' }[]
  /** The times at which all logs are flushed, relative to the start of the incarnation. */
  readonly flushesMs: readonly number[]
}

export interface ProducerPlan {
  readonly isIdempotent: boolean
  readonly acks: -1 | 0 | 1
  readonly inFlightMax: number
  readonly partitionsMax: number
  readonly codecs: readonly CompressionType[]
  readonly recordsMax: number
  readonly recordBytesMax: number
  /** The range of pauses between requests. */
  readonly pauseMs: readonly [number, number]
  /** Whether a non-idempotent producer retries requests that got no response. */
  readonly sendsAgain: boolean
}

/**
 * The parameters that a seed determines before the run starts. Random choices during the run use separate generators
 * derived from the same seed.
 */
export interface ProducePlan {
  readonly settings: Readonly<Record<string, string>>
  readonly lives: readonly LifePlan[]
  /** The minimum duration of the final, fault-free incarnation. */
  readonly lastLifeMs: number
  readonly producers: readonly ProducerPlan[]
  readonly readerCount: number
  readonly keeperCount: number
  /** The maximum number of topics per admin client. */
  readonly topicsMax: number
  readonly partitionsMax: number
  /** The range of intervals between an admin client's topic changes. */
  readonly changeEveryMs: readonly [number, number]
  readonly network: 'calm' | 'slow' | 'lossy' | 'reset' | 'cut'
  readonly disk: 'sound' | 'slow' | 'full' | 'failing'
  readonly requestTimeoutMs: number
}

/** Whether the broker may respond with KAFKA_STORAGE_ERROR. */
export function hasDiskFaults(plan: ProducePlan): boolean {
  return plan.disk === 'full' || plan.disk === 'failing'
}

/** Whether an abandoned request may reach the broker after the client's later requests. */
export function holdsUpRequests(plan: ProducePlan): boolean {
  return plan.network === 'cut' || plan.network === 'lossy'
}

export function drawPlan(random: SeededRandom): ProducePlan {
  const pace = random.pick([1, 4, 15])
  const endings = drawEndings(random)
  return {
    settings: drawSettings(random),
    lives: Array.from({ length: 2 + random.integer(4) }, () => drawLife(random, endings)),
    lastLifeMs: random.between([100, 300]),
    producers: Array.from({ length: 2 + random.integer(3) }, (_, index) => {
      return drawProducer(random, { pace, wantsAnswers: index === 0 })
    }),
    readerCount: 1 + random.integer(2),
    keeperCount: 1 + random.integer(2),
    topicsMax: 1 + random.integer(4),
    partitionsMax: random.pick([1, 2, 5]),
    changeEveryMs: random.pick([
      [5, 60],
      [50, 400],
    ]),
    network: random.pick(['calm', 'calm', 'slow', 'lossy', 'reset', 'cut']),
    disk: random.pick(['sound', 'sound', 'sound', 'slow', 'full', 'failing']),
    requestTimeoutMs: random.pick([300, 2_000]),
  }
}

function drawEndings(random: SeededRandom): readonly Ending[] {
  return random.pick<readonly Ending[]>([
    ['kill'],
    ['crash'],
    ['kill', 'crash'],
    ['kill', 'stop', 'stop, then kill'],
    ['kill', 'crash', 'stop', 'stop, then kill', 'stop, then crash'],
  ])
}

function drawLife(random: SeededRandom, endings: readonly Ending[]): LifePlan {
  const lengthMs = random.between(
    random.pick([
      [1, 40],
      [40, 400],
      [200, 900],
    ] as const),
  )
  const ending = random.pick(endings)
  const interruptions = random.pick([0, 0, 1, 3])
  const flushCount = random.pick([0, 1, 4])
  return {
    lengthMs,
    ending,
    interruptedStarts: Array.from({ length: interruptions }, () => ({
      afterMs: random.between(
        random.pick([
          [0, 3],
          [0, 30],
        ] as const),
      ),
      ending: ending.endsWith('crash') ? random.pick(['kill', 'crash'] as const) : 'kill',
    })),
    flushesMs: Array.from({ length: flushCount }, () => random.between([0, lengthMs])).sort((a, b) => a - b),
  }
}

function drawProducer(random: SeededRandom, options: { pace: number; wantsAnswers: boolean }): ProducerPlan {
  const { pace, wantsAnswers } = options
  const isIdempotent = random.chance(0.6)
  return {
    isIdempotent,
    acks: isIdempotent ? -1 : random.pick(wantsAnswers ? [-1, 1] : [-1, -1, 1, 1, 0]),
    inFlightMax: random.pick([1, 2, 5]),
    partitionsMax: random.pick([1, 1, 3]),
    codecs: random.pick<readonly CompressionType[]>([
      ['none'],
      ['none', 'lz4', 'snappy'],
      ['none', 'gzip', 'lz4', 'snappy', 'zstd'],
    ]),
    recordsMax: random.pick([1, 4, 12]),
    recordBytesMax: random.pick([20, 200, 2_000]),
    pauseMs: [0, pace],
    sendsAgain: random.chance(0.7),
  }
}

function drawSettings(random: SeededRandom): Record<string, string> {
  return {
    'num.partitions': '1',
    'auto.create.topics.enable': 'false',
    'log.segment.bytes': '1048576',
    'log.roll.ms': random.pick(['20', '200', '604800000']),
    'log.index.interval.bytes': random.pick(['0', '300', '4096']),
    'log.index.size.max.bytes': random.pick(['60', '1200', '10485760']),
    'log.segment.delete.delay.ms': random.pick(['0', '50', '60000']),
    'log.flush.offset.checkpoint.interval.ms': random.pick(['20', '300', '60000']),
    'log.flush.start.offset.checkpoint.interval.ms': random.pick(['20', '300', '60000']),
    'replica.high.watermark.checkpoint.interval.ms': random.pick(['20', '300', '5000']),
  }
}
