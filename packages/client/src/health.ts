/** The status for each reason, and whether restarting the process can help. */
const reasons = {
  starting: { status: 'waiting' },
  closed: { status: 'waiting' },
  broker: { status: 'waiting' },
  group: { status: 'waiting' },
  topic: { status: 'waiting' },
  paused: { status: 'waiting' },
  marks: { status: 'waiting' },
  outage: { status: 'waiting' },
  'slow-handler': { status: 'waiting' },
  'hung-handler': { status: 'stuck', needsRestart: true },
  failed: { status: 'stuck', needsRestart: true },
  'dead-letter-limit': { status: 'stuck' },
} as const

/** The result of `consumer.health` and `client.health`. */
export interface Health {
  /** A `waiting` consumer continues by itself, and a `stuck` one may need a person. An idle consumer is `working`. */
  readonly status: 'working' | 'waiting' | 'stuck'
  /** Why it is not working. */
  readonly reason?: keyof typeof reasons
  /** A description for people, with the last error if there is one. */
  readonly message: string
  /** Whether a liveness probe should fail. A restart does not help with an outage or with bad records. */
  readonly needsRestart: boolean
}

export const WORKING: Health = Object.freeze({ status: 'working', message: 'working', needsRestart: false })

export function createHealth(reason: keyof typeof reasons, message: string): Health {
  return { needsRestart: false, ...reasons[reason], reason, message }
}

/** Returns the first of the most serious results. */
export function chooseWorst(all: readonly Health[]): Health {
  return (
    all.find(({ needsRestart }) => needsRestart) ??
    all.find(({ status }) => status === 'stuck') ??
    all.find(({ status }) => status === 'waiting') ??
    WORKING
  )
}
