import { hashOf, type SeededRandom } from './random.ts'

export interface ScheduledEvent {
  cancel(): void
}

class Entry implements ScheduledEvent {
  // `declare` leaves out the field initializers, which would run for every event.
  declare readonly timeMs: number
  /** A random tie-breaker for simultaneous events, so that different seeds explore different orders. */
  declare readonly tie: number
  declare readonly sequence: number
  declare readonly label: string
  declare run: (() => void) | undefined

  constructor(timeMs: number, tie: number, sequence: number, label: string, run: () => void) {
    this.timeMs = timeMs
    this.tie = tie
    this.sequence = sequence
    this.label = label
    this.run = run
  }

  cancel(): void {
    this.run = undefined
  }
}

const RECENT_EVENTS = 64

/**
 * The event queue that drives virtual time. `step` advances the time to the next event and runs it, so idle time costs
 * nothing.
 *
 * Every event is mixed into `traceHash`, which reveals any difference between two runs of one seed.
 */
export class Scheduler {
  readonly #random: SeededRandom
  readonly #heap: Entry[] = []
  readonly #labelHashes = new Map<string, number>()
  readonly #recent: Entry[] = []
  readonly #timeBits = new Float64Array(1)
  readonly #timeWords = new Uint32Array(this.#timeBits.buffer)
  #nowMs = 0
  #sequence = 0
  #eventCount = 0
  #hashLow = 0x811c9dc5
  #hashHigh = 0x01000193

  constructor(random: SeededRandom) {
    this.#random = random
  }

  /** Fractional milliseconds since the simulation started. */
  get nowMs(): number {
    return this.#nowMs
  }

  get eventCount(): number {
    return this.#eventCount
  }

  get traceHash(): string {
    return [this.#hashHigh, this.#hashLow].map((word) => (word >>> 0).toString(16).padStart(8, '0')).join('')
  }

  /** Whether no events are pending. */
  get isIdle(): boolean {
    return this.#heap.every(({ run }) => run === undefined)
  }

  schedule(delayMs: number, label: string, run: () => void): ScheduledEvent {
    const timeMs = this.#nowMs + Math.max(0, delayMs)
    const entry = new Entry(timeMs, this.#random.integer(2 ** 32), this.#sequence, label, run)
    this.#sequence += 1
    if (entry.timeMs < Number.POSITIVE_INFINITY) this.#push(entry)
    return entry
  }

  /** Runs the next event, or returns false if none is due by `untilMs`. */
  step(untilMs = Number.POSITIVE_INFINITY): boolean {
    for (;;) {
      const next = this.#heap[0]
      if (next === undefined || next.timeMs > untilMs) return false
      this.#pop()
      const run = next.run
      if (run === undefined) continue
      this.#nowMs = next.timeMs
      this.#eventCount += 1
      this.#record(next)
      run()
      return true
    }
  }

  /** Advances the time without running events. No event may be due before `timeMs`. */
  advanceTo(timeMs: number): void {
    this.#nowMs = Math.max(this.#nowMs, timeMs)
  }

  /** Mixes a value into the trace hash. */
  note(value: number): void {
    this.#hashLow = Math.imul(this.#hashLow ^ value, 0x01000193)
    this.#hashHigh = Math.imul(this.#hashHigh ^ this.#hashLow ^ (this.#hashLow >>> 15), 0x85ebca6b)
  }

  /** Returns the most recent events, oldest first, for failure reports. */
  recentEvents(): readonly { timeMs: number; label: string }[] {
    const start = this.#eventCount % RECENT_EVENTS
    return [...this.#recent.slice(start), ...this.#recent.slice(0, start)].map(({ timeMs, label }) => ({
      timeMs,
      label,
    }))
  }

  #record(entry: Entry): void {
    const { timeMs, label } = entry
    let labelHash = this.#labelHashes.get(label)
    if (labelHash === undefined) {
      labelHash = hashOf(label, 0)
      this.#labelHashes.set(label, labelHash)
    }
    this.#timeBits[0] = timeMs
    this.note(labelHash)
    this.note(this.#timeWords[0]!)
    this.note(this.#timeWords[1]!)
    this.#recent[(this.#eventCount - 1) % RECENT_EVENTS] = entry
  }

  #push(entry: Entry): void {
    const heap = this.#heap
    let index = heap.length
    heap.push(entry)
    while (index > 0) {
      const parent = (index - 1) >> 1
      if (isBefore(heap[parent]!, entry)) break
      heap[index] = heap[parent]!
      index = parent
    }
    heap[index] = entry
  }

  #pop(): void {
    const heap = this.#heap
    const last = heap.pop()!
    if (heap.length === 0) return
    let index = 0
    for (;;) {
      let child = index * 2 + 1
      if (child >= heap.length) break
      if (child + 1 < heap.length && isBefore(heap[child + 1]!, heap[child]!)) child += 1
      if (isBefore(last, heap[child]!)) break
      heap[index] = heap[child]!
      index = child
    }
    heap[index] = last
  }
}

function isBefore(left: Entry, right: Entry): boolean {
  if (left.timeMs !== right.timeMs) return left.timeMs < right.timeMs
  if (left.tie !== right.tie) return left.tie < right.tie
  return left.sequence < right.sequence
}
