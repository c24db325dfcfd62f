const WAITING = { state: 'waiting', status: 'waiting', needsRestart: false } as const
const STOPPED = { state: 'stopped', status: 'stuck', needsRestart: true } as const

/** The state for each reason, whether restarting the process can help, and what else a person must do. */
const reasons = {
  starting: WAITING,
  closed: WAITING,
  broker: WAITING,
  group: WAITING,
  topic: WAITING,
  paused: WAITING,
  marks: WAITING,
  outage: WAITING,
  held: WAITING,
  'slow-handler': WAITING,
  'hung-handler': { ...STOPPED, remedy: 'Restart the process, and give the handler a timeoutMs.' },
  failed: { ...STOPPED, remedy: 'Fix the cause, and restart the process.' },
  'dead-letter-limit': {
    ...STOPPED,
    needsRestart: false,
    remedy: 'Fix the cause. If the records really are bad, call resume() or restart the process.',
  },
} as const

/** The result of `consumer.health` and `client.health`. */
export interface Health {
  /** A `waiting` consumer continues by itself, and a `stopped` one may need a person. An idle consumer is `working`. */
  readonly state: 'working' | 'waiting' | 'stopped'
  /** An alias of `state`, with `stuck` for `stopped`. */
  readonly status: 'working' | 'waiting' | 'stuck'
  /** Why it is not working. */
  readonly reason?: keyof typeof reasons
  /** A description for people, with the last error if there is one. */
  readonly message: string
  /** When the wait began, in milliseconds since the epoch, if that is known. */
  readonly sinceMs?: number
  /** What a person must do if it has `stopped`. */
  readonly remedy?: string
  /** Whether a liveness probe should fail. A restart does not help with an outage or with bad records. */
  readonly needsRestart: boolean
  /** The dead letters that the consumer has written, if any, with the time and the error of the last one. */
  readonly deadLetters?: {
    /** The number of dead letters written so far. */
    readonly count: number
    /** When the last one was written, in milliseconds since 1970. */
    readonly lastMs: number
    /** The error of the last one. */
    readonly lastError: string
  }
}

export const WORKING: Health = Object.freeze({
  state: 'working',
  status: 'working',
  message: 'working',
  needsRestart: false,
})

export function createHealth(reason: keyof typeof reasons, message: string, sinceMs?: number): Health {
  return { ...reasons[reason], reason, message, ...(sinceMs !== undefined && { sinceMs }) }
}

/** Returns the first of the most serious results. */
export function chooseWorst(all: readonly Health[]): Health {
  return (
    all.find(({ needsRestart }) => needsRestart) ??
    all.find(({ state }) => state === 'stopped') ??
    all.find(({ state }) => state === 'waiting') ??
    all.find(({ deadLetters }) => deadLetters !== undefined) ??
    WORKING
  )
}
