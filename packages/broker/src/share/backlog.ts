import { type OffsetRange, type OffsetRun, OffsetRuns } from '@ottla/coordinator'
import type { Clock, Timer } from '@ottla/platform'
import type { RecordIterator } from '@ottla/protocol/record'
import type { Deliveries } from './deliveries.ts'
import { DueHeap } from './due-heap.ts'
import type { Prefetcher } from './prefetcher.ts'
import type { RecordRules } from './record-rules.ts'

/** The limit on the total number of entries in all `Backlog` instances of a broker. */
export interface BacklogBudget {
  usedCount: number
  readonly countMax: number
}

export interface BacklogOptions {
  readonly clock: Pick<Clock, 'now' | 'setTimer'>
  readonly deliveries: Deliveries
  readonly rules: RecordRules
  readonly budget: BacklogBudget
  readonly prefetcher: Prefetcher
  /** Called when delayed records become due. */
  readonly onDue: () => void
}

/** Consecutive records with the same rules. `dueMs` is 0 if they are due, which they have been since `sinceMs`. */
interface Placed extends OffsetRun {
  readonly priority: number
  readonly dueMs: number
  sinceMs: number
}

/**
 * The due times of delayed records are rounded up to a multiple of this, so that adjacent records can share one backlog
 * entry.
 */
const TICK_MS = 20
/** The longest timer, because the wall clock may be adjusted while a timer runs. */
const TIMER_MS_MAX = 1_000
/**
 * The number of entries (offset ranges) that one `Backlog` may always have, even when other share partitions have used
 * up the broker-wide limit on such entries.
 */
const OWN_ENTRIES = 1_000
/** The precision of the times since which records are due. Records of the same second share one entry. */
const SINCE_TICK_MS = 1_000
/** Bounds the search for the oldest of them. Only delays in scattered order make more entries. */
const SINCE_ENTRIES_MAX = 50_000

/**
 * The pending records of a share partition whose group uses delivery delays or priorities. Each available record is
 * read once and sorted: it goes into the queue of its priority, or, if it is delayed, into a heap until it is
 * due. Consumers are served from the queues. Only offsets are kept and nothing is persisted, so a new leader sorts the
 * unfinished records again.
 */
export class Backlog {
  readonly rules: RecordRules
  readonly prefetcher: Prefetcher
  readonly #options: BacklogOptions
  /**
   * One queue per priority. A queue holds ranges of consecutive offsets, each with the delivery count of its records.
   */
  readonly #queues: readonly OffsetRuns[]
  /**
   * The delayed records, as ranges of consecutive offsets, each with its priority. No delivery count is needed, since a
   * delayed record has never been delivered.
   */
  readonly #waiting = new DueHeap()
  /** The records of all queues, each with the time since which it is due. */
  readonly #dueSince = new OffsetRuns()
  /** One past the highest offset that has been sorted into a priority queue or the heap of delayed records. */
  #sortedTo = 0
  #countedEntries = 0
  #timer: { readonly dueMs: number; readonly timer: Timer } | undefined

  constructor(options: BacklogOptions) {
    this.#options = options
    this.rules = options.rules
    this.prefetcher = options.prefetcher
    this.#queues = Array.from({ length: options.rules.lowestPriority + 1 }, () => new OffsetRuns())
  }

  get waitingCount(): number {
    return this.#waiting.offsetCount
  }

  /** The highest-priority queue that is not empty. */
  get firstQueue(): OffsetRuns | undefined {
    return this.#queues.find((queue) => queue.runCount > 0)
  }

  /**
   * Whether records that have not been read and queued by priority yet could have a higher priority than those in
   * `firstQueue`.
   */
  get mayBeOvertaken(): boolean {
    return this.#queues[0]!.runCount === 0
  }

  /** Returns when the oldest queued record became due, or infinity if there is none. */
  findOldestDueMs(): number {
    let oldestMs = Number.POSITIVE_INFINITY
    let count = 0
    for (const { value } of this.#dueSince.within()) {
      oldestMs = Math.min(oldestMs, value)
      if (++count === SINCE_ENTRIES_MAX) break
    }
    return oldestMs
  }

  /** Must be called for the offsets that have left a queue. */
  onTaken(ranges: readonly OffsetRange[]): void {
    for (const { first, last } of ranges) this.#dueSince.delete(first, last)
  }

  /**
   * Whether the broker's limit on backlog entries leaves room to add this record. A record that a consumer has released
   * can always be added again.
   */
  hasRoomFor(offset: number): boolean {
    const { budget } = this.#options
    return offset < this.#sortedTo || this.#count() < OWN_ENTRIES || budget.usedCount < budget.countMax
  }

  /**
   * Sorts the available records of one batch into the priority queues and the heap of delayed records. Throws if the
   * batch is corrupt. The records that were not sorted then stay available.
   */
  sort(span: OffsetRange, records: RecordIterator): void {
    const { deliveries, clock } = this.#options
    const nowMs = clock.now()
    let hasRecord = records.moveNext()
    for (const { first, last, value } of deliveries.available.within(span.first, span.last)) {
      let open: (Placed & { last: number }) | undefined
      for (; hasRecord && records.offset <= last; hasRecord = records.moveNext()) {
        const { offset } = records
        if (offset < first) continue
        const priority = this.rules.priorityOf(records)
        const wantedMs = this.rules.dueMsOf(records)
        const dueMs = value > 0 || wantedMs <= nowMs ? 0 : Math.ceil(wantedMs / TICK_MS) * TICK_MS
        const sinceMs = Math.min(nowMs, Math.max(wantedMs, records.timestamp < 0 ? nowMs : records.timestamp))
        if (open?.last === offset - 1 && open.priority === priority && open.dueMs === dueMs) {
          open.last = offset
          open.sinceMs = Math.min(open.sinceMs, sinceMs)
          continue
        }
        if (open !== undefined) this.#place(open)
        open = { first: offset, last: offset, value, priority, dueMs, sinceMs }
      }
      if (open !== undefined) this.#place(open)
    }
    // The remaining offsets have no records, because compaction removed them.
    deliveries.discard(deliveries.available, span)
    this.#sorted(span)
  }

  /**
   * Queues the records of an unreadable batch with the lowest priority and no delay, so that consumers decide what to
   * do with them.
   */
  passOn(span: OffsetRange): void {
    const { deliveries, clock } = this.#options
    const place = { priority: this.rules.lowestPriority, dueMs: 0, sinceMs: clock.now() }
    for (const run of deliveries.available.within(span.first, span.last)) this.#place({ ...run, ...place })
    this.#sorted(span)
  }

  /**
   * Drops the queued offsets that are below the share partition's start offset. Also updates the broker-wide count of
   * `Backlog` entries, so that delivered records no longer count against its limit.
   */
  trim(): void {
    const last = this.#options.deliveries.startOffset - 1
    for (const queue of this.#queues) queue.delete(0, last)
    this.#dueSince.delete(0, last)
    this.#count()
  }

  /**
   * Empties the backlog: all its records return to the partition's available offsets, without a priority or due time.
   */
  dissolve(): void {
    const { available, startOffset } = this.#options.deliveries
    while (this.#waiting.size > 0) {
      const { first, last } = this.#waiting.pop()
      available.set(first, last, 0)
    }
    for (const queue of this.#queues)
      for (const { first, last, value } of queue.within()) available.set(first, last, value)
    available.delete(0, startOffset - 1)
    this.close()
  }

  close(): void {
    this.prefetcher.close()
    this.#timer?.timer.cancel()
    this.#options.budget.usedCount -= this.#countedEntries
    this.#countedEntries = 0
  }

  #place({ first, last, value, priority, dueMs, sinceMs }: Placed): void {
    this.#options.deliveries.available.delete(first, last)
    if (dueMs === 0) this.#enqueue({ first, last, value }, priority, sinceMs)
    else this.#waiting.push(dueMs, { first, last, value: priority })
  }

  #enqueue({ first, last, value }: OffsetRun, priority: number, sinceMs: number): void {
    this.#queues[priority]!.set(first, last, value)
    this.#dueSince.set(first, last, Math.ceil(sinceMs / SINCE_TICK_MS) * SINCE_TICK_MS)
  }

  #sorted({ last }: OffsetRange): void {
    this.#sortedTo = Math.max(this.#sortedTo, last + 1)
    this.#count()
    this.#setTimer()
  }

  /** Counts the entries of this `Backlog`, updates the broker-wide total in `budget`, and returns the count. */
  #count(): number {
    const count = this.#queues.reduce((sum, queue) => sum + queue.runCount, this.#waiting.size)
    this.#options.budget.usedCount += count - this.#countedEntries
    this.#countedEntries = count
    return count
  }

  #setTimer(): void {
    const { clock } = this.#options
    const dueMs = this.#waiting.nextDueMs
    if (dueMs >= (this.#timer?.dueMs ?? Number.POSITIVE_INFINITY)) return
    this.#timer?.timer.cancel()
    const delayMs = Math.max(0, Math.min(TIMER_MS_MAX, dueMs - clock.now()))
    this.#timer = { dueMs, timer: clock.setTimer(delayMs, () => this.#onTime()) }
  }

  #onTime(): void {
    const nowMs = this.#options.clock.now()
    this.#timer = undefined
    while (this.#waiting.nextDueMs <= nowMs) {
      const dueMs = this.#waiting.nextDueMs
      const { first, last, value: priority } = this.#waiting.pop()
      this.#enqueue({ first, last, value: 0 }, priority, dueMs)
    }
    this.prefetcher.lookAt(this.#waiting, nowMs)
    this.trim()
    this.#setTimer()
    this.#options.onDue()
  }
}
