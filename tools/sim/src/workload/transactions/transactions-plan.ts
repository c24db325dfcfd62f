import type { SeededRandom } from '@ottla/platform/simulated'

/** How a broker incarnation ends. `stop, then kill` kills it during shutdown. */
export type TransactionsEnding = 'kill' | 'stop' | 'stop, then kill'

/** The producer's protocol. `old` producers add partitions explicitly and keep their epoch across transactions. */
export type ClientStyle = 'old' | 'new'

export interface TransactionalClientPlan {
  readonly transactionalId: string
  readonly style: ClientStyle
  readonly timeoutMs: number
  /** The range of pauses between transactions. */
  readonly pauseMs: readonly [number, number]
  /** The maximum number of steps per transaction. */
  readonly stepsMax: number
  /** The probability of aborting a transaction that could commit. */
  readonly aborts: number
  /** The range of pauses between the steps of a transaction. */
  readonly thinksMs: readonly [number, number]
  /** The probability of freezing for longer than the transaction timeout. */
  readonly dozes: number
  /**
   * The probability that a request is delayed by up to `LATE_MS_MAX`, possibly until after the client has abandoned it.
   */
  readonly lateness: number
  /**
   * The delay before the producer starts. `returnMs` is the range of delays before a fenced producer reclaims its
   * transactional ID.
   */
  readonly startMs: number
  readonly returnMs: readonly [number, number]
}

/** The parameters that a seed determines before the run starts. */
export interface TransactionsPlan {
  readonly transactionVersion: 0 | 1 | 2
  readonly settings: Readonly<Record<string, string>>
  readonly clients: readonly TransactionalClientPlan[]
  readonly lives: readonly {
    readonly lengthMs: number
    readonly ending: TransactionsEnding
    /** The delays after which the next attempts to restart the broker are interrupted, one for each attempt. */
    readonly interruptedStartsMs: readonly number[]
  }[]
  readonly lastLifeMs: number
  readonly network: 'calm' | 'slow' | 'reset'
  readonly disk: 'sound' | 'slow'
  /** How long a client waits for a response before it abandons the request. */
  readonly patienceMs: number
  /** The one-way latency between partitions and the coordinator, or `undefined` if they are on the same broker. */
  readonly coordinatorMs: readonly [number, number] | undefined
}

/** The maximum delay before a request is sent. */
export const LATE_MS_MAX = 600

export function drawTransactionsPlan(random: SeededRandom): TransactionsPlan {
  const transactionVersion = random.pick([0, 1, 2, 2, 2] as const)
  const idCount = 1 + random.integer(2)
  const clientCount = idCount + random.integer(3)
  const lateness = random.pick([0, 0.05, 0.25])
  const timeoutMs = random.pick([250, 800, 5_000])
  const style = random.pick(['old', 'new', 'new', 'both'] as const)
  const clients = Array.from({ length: clientCount }, (_, index): TransactionalClientPlan => {
    const own = style === 'both' ? random.pick(['old', 'new'] as const) : style
    return {
      transactionalId: `app-${index % idCount}`,
      style: transactionVersion < 2 ? 'old' : own,
      timeoutMs,
      pauseMs: random.pick([
        [0, 5],
        [0, 5],
        [10, 80],
        [10, 80],
        [200, 900],
      ] as const),
      thinksMs: random.pick([
        [0, 0],
        [0, 0],
        [5, 60],
      ] as const),
      stepsMax: 1 + random.integer(5),
      aborts: random.pick([0.1, 0.3]),
      dozes: random.pick([0, 0.05]),
      lateness,
      startMs: index < idCount ? 0 : random.between([50, 600]),
      returnMs: random.pick([
        [20, 100],
        [300, 900],
      ] as const),
    }
  })
  return {
    transactionVersion,
    settings: {
      'offsets.topic.num.partitions': '2',
      'transaction.state.log.num.partitions': '2',
      'transaction.abort.timed.out.transaction.cleanup.interval.ms': random.pick(['50', '300']),
      'transactional.id.expiration.ms': random.pick(['600', '604800000']),
      'transaction.remove.expired.transaction.cleanup.interval.ms': '200',
      'log.cleaner.enable': 'false',
    },
    clients,
    lives: Array.from({ length: random.integer(4) }, () => ({
      lengthMs: random.between([20, 400]),
      ending: random.pick(['kill', 'kill', 'kill', 'stop', 'stop, then kill'] as const),
      interruptedStartsMs: random.chance(0.2) ? [random.between([1, 60])] : [],
    })),
    lastLifeMs: random.between([150, 600]),
    network: random.pick(['calm', 'calm', 'slow', 'reset']),
    disk: random.pick(['sound', 'sound', 'slow']),
    patienceMs: random.pick([40, 300]),
    coordinatorMs: random.pick([undefined, [0, 5], [5, 60]] as const),
  }
}
