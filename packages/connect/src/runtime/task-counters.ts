const totals = [
  ...['read', 'written', 'active', 'partitions', 'commitFailures', 'commitSkips'],
  ...['errors', 'failures', 'skipped', 'retries', 'logged', 'deadLetters', 'deadLetterFailures', 'lastErrorMs'],
  ...['call', 'callSinceMs', 'caughtUpToMs', 'handlerFailures'],
] as const
const samples = ['batchSize', 'batchMs', 'commitMs', 'transactionSize', 'activeCount', 'handlerMs'] as const

/** The calls into plug-in code that the worker tracks. */
export const taskCalls = [
  'start',
  'poll',
  'open',
  'put',
  'flush',
  'close',
  'stop',
  'ping',
  'a converter or transform',
] as const

export type Total = (typeof totals)[number]
export type Sample = (typeof samples)[number]
export type TaskCall = (typeof taskCalls)[number]

/** Each sampled metric uses three slots of the shared array: a count, a sum and a maximum. */
const SAMPLE_SLOTS = 3
const SIZE_BYTES = (totals.length + samples.length * SAMPLE_SLOTS) * Float64Array.BYTES_PER_ELEMENT

/**
 * A task's metric counters. They are in shared memory, so that the worker can read them while the task's thread is
 * blocked.
 */
export class TaskCounters {
  readonly memory: SharedArrayBuffer
  readonly #slots: Float64Array

  constructor(memory = new SharedArrayBuffer(SIZE_BYTES)) {
    this.memory = memory
    this.#slots = new Float64Array(memory)
  }

  get(name: Total): number {
    return this.#slots[totals.indexOf(name)]!
  }

  set(name: Total, value: number): void {
    this.#slots[totals.indexOf(name)] = value
  }

  add(name: Total, amount = 1): void {
    this.set(name, this.get(name) + amount)
  }

  record(name: Sample, value: number): void {
    const { count, sum, max } = this.summary(name)
    this.#slots.set([count + 1, sum + value, Math.max(max, value)], slotOf(name))
  }

  summary(name: Sample): { readonly count: number; readonly sum: number; readonly max: number } {
    const slot = slotOf(name)
    return { count: this.#slots[slot]!, sum: this.#slots[slot + 1]!, max: this.#slots[slot + 2]! }
  }
}

function slotOf(name: Sample): number {
  return totals.length + samples.indexOf(name) * SAMPLE_SLOTS
}
