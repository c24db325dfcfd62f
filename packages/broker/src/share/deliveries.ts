import {
  DeliveryState,
  LAST_OFFSET,
  type OffsetRange,
  type OffsetRun,
  OffsetRuns,
  type StateBatch,
} from '@ottla/coordinator'
import type { Clock } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import { looksAhead, type ShareGroupConfig } from '../coordinator/share-group-config.ts'
import { type Acknowledgement, AcknowledgeType } from './acknowledgements.ts'
import { RecordLocks } from './record-locks.ts'

/** A batch of the log, or offsets between two batches. */
export interface Span extends OffsetRange {
  /** No worker is to get these offsets: a marker, an aborted transaction, or a gap that compaction left. */
  readonly isVoid: boolean
}

export interface Wish {
  readonly memberId: string
  readonly maxRecords: number
  /** Records that the response has already. */
  readonly takenCount: number
  /** `record_limit`: no more than `maxRecords`. Otherwise a batch that was begun is given to its end. */
  readonly isStrict: boolean
}

export interface Acquired {
  /** The value is the delivery count. */
  readonly runs: readonly OffsetRun[]
  readonly count: number
  /** The response is to take no more records of this partition. */
  readonly isFull: boolean
  /** Nor of any other: it has records that have failed often. */
  readonly isSuspect: boolean
}

export interface DeadRun extends OffsetRun {
  readonly cause: 'rejected' | 'exhausted'
  /** The error that the worker reported with its last acknowledgement. */
  readonly failure?: string | undefined
}

/** What goes to the share coordinator in one write. */
export interface DeliveryChanges {
  readonly startOffset: number
  readonly deliveryCompleteCount: number
  readonly stateBatches: readonly StateBatch[]
}

export interface DeliveriesOptions {
  readonly startOffset: number
  readonly stateBatches: Iterable<StateBatch>
  readonly clock: Pick<Clock, 'setTimer'>
  readonly config: () => ShareGroupConfig
  /** There is something for `takeChanges`. */
  readonly onChange: () => void
  /** The group has a dead letter topic. The run stays unfinished until `archive` is called for it. */
  readonly onDead: (run: DeadRun) => void
  readonly onLost: (what: 'lockTimeouts' | 'exhausted', count: number) => void
}

const INT32_MAX = 2 ** 31 - 1

/**
 * The state of every record of one share partition, as its leader knows it. Reads no log and writes nothing itself.
 *
 *   available ─ acquire ─▶ locked ─ accept, reject, last try ─▶ finished ─▶ below the start offset
 *       ▲                    │ release, lock expired, session closed
 *       └──── stored ────────┘
 *
 * A released record is available again only when its delivery count is stored.
 */
export class Deliveries {
  /** The value is the number of deliveries so far. The last run reaches to the offsets that the log will have. */
  readonly available = new OffsetRuns()
  readonly #options: DeliveriesOptions
  readonly #locks: RecordLocks
  readonly #finished = new OffsetRuns()
  /** No longer locked, and not stored yet. */
  readonly #leaving = new OffsetRuns()
  #changes: StateBatch[] = []
  #hasChanges = false
  #startOffset: number
  #storedStartOffset: number
  /** One past the highest offset that has been handed out. */
  #endOffset: number

  constructor(options: DeliveriesOptions) {
    const { startOffset } = options
    this.#options = options
    this.#locks = new RecordLocks(options.clock, (runs) => {
      options.onLost('lockTimeouts', countOf(runs))
      this.#release(runs)
    })
    this.#startOffset = startOffset
    this.#endOffset = startOffset
    this.available.set(startOffset, LAST_OFFSET, 0)
    for (const { firstOffset, lastOffset, deliveryState, deliveryCount } of options.stateBatches) {
      const first = Math.max(firstOffset, startOffset)
      if (first > lastOffset) continue
      this.#endOffset = Math.max(this.#endOffset, lastOffset + 1)
      if (deliveryState === DeliveryState.ACKNOWLEDGED || deliveryState === DeliveryState.ARCHIVED) {
        this.available.delete(first, lastOffset)
        this.#finished.set(first, lastOffset, 0)
      } else {
        this.available.set(first, lastOffset, deliveryCount)
      }
    }
    this.#advance()
    this.#storedStartOffset = this.#startOffset
  }

  get startOffset(): number {
    return this.#startOffset
  }

  get lockedCount(): number {
    return this.#locks.count
  }

  get hasChanges(): boolean {
    return this.#hasChanges
  }

  /**
   * Whether the limit on locks lets this record go out. As in Kafka, the limit spans the offsets from the start offset on.
   * A group that looks ahead passes over waiting records, so there it counts the locks themselves.
   */
  mayAcquire(offset: number): boolean {
    return this.#roomFrom(offset) > 0
  }

  /** Locks the records of `source` that lie in `spans`, as far as the wish and the limits go. */
  acquire(source: OffsetRuns, spans: Iterable<Span>, wish: Wish): Acquired {
    const runs: OffsetRun[] = []
    let { maxRecords, isStrict } = wish
    let count = 0
    let isFull = false
    for (const span of spans) {
      if (span.isVoid) {
        this.discard(source, span)
        continue
      }
      const countBefore = count
      for (const { first, last, value } of source.within(span.first, span.last)) {
        const suspectsMax = this.#suspectsMax(value, span)
        if (suspectsMax !== undefined) {
          maxRecords = Math.min(maxRecords, suspectsMax - wish.takenCount)
          isStrict = true
        }
        const room = Math.min(maxRecords - count, this.#roomFrom(first, count))
        isFull = room <= 0 && (isStrict || count === countBefore)
        if (isFull) break
        const end = isStrict ? Math.min(last, first + room - 1) : last
        source.delete(first, end)
        runs.push({ first, last: end, value: value + 1 })
        count += end - first + 1
        isFull = end < last
        if (isFull) break
      }
      if (isFull) break
    }
    this.#endOffset = Math.max(this.#endOffset, (runs.at(-1)?.last ?? -1) + 1)
    this.#locks.lock(wish.memberId, runs, this.#options.config().lockDurationMs)
    const isSuspect = runs.some((run) => this.#suspectsMax(run.value - 1, run) !== undefined)
    return { runs, count, isSuspect, isFull: isFull || isSuspect || count >= maxRecords }
  }

  /** All of them or none: throws a `KafkaError`. Offsets below the start offset are finished already, and are skipped. */
  acknowledge(memberId: string, acknowledgements: readonly Acknowledgement[]): void {
    const { isRenewEnabled, lockDurationMs } = this.#options.config()
    for (const { first, last, type } of acknowledgements) {
      if (type === AcknowledgeType.RENEW && !isRenewEnabled) {
        throw new KafkaError('INVALID_RECORD_STATE', 'Renewing acquisition locks is not enabled for the group.')
      }
      if (last >= this.#endOffset && this.#endOffset > this.#startOffset) {
        throw new KafkaError('INVALID_REQUEST', `Offset ${last} has not been acquired.`)
      }
      const offset = this.#locks.firstNotHeld(memberId, Math.max(first, this.#startOffset), last)
      if (offset === undefined) continue
      throw new KafkaError('INVALID_RECORD_STATE', `The member does not hold the lock of offset ${offset}.`)
    }
    const renewed: OffsetRun[] = []
    for (const { first, last, type, failure } of acknowledgements) {
      for (const run of this.#locks.unlock(first, last)) {
        if (type === AcknowledgeType.RENEW) renewed.push(run)
        else if (type === AcknowledgeType.RELEASE) this.#release([run], failure)
        else if (type === AcknowledgeType.REJECT) this.#setAside({ ...run, cause: 'rejected', failure })
        else this.#finishLocked(run, type === AcknowledgeType.ACCEPT ? 'ACKNOWLEDGED' : 'ARCHIVED')
      }
    }
    this.#locks.lock(memberId, renewed, lockDurationMs)
  }

  releaseMember(memberId: string): void {
    this.#release(this.#locks.unlockMember(memberId))
  }

  /** Finishes those offsets of `source` in the range, which hold nothing for a worker. */
  discard(source: OffsetRuns, { first, last }: OffsetRange): void {
    for (const run of source.within(first, last)) {
      source.delete(run.first, run.last)
      this.#finish(run, 'ARCHIVED')
    }
  }

  /** The dead letter topic has the run. */
  archive(run: OffsetRun): void {
    this.#finish(run, 'ARCHIVED')
  }

  /** The log begins here now: the records before are gone, in whatever state they were. */
  skipTo(offset: number): void {
    if (offset <= this.#startOffset) return
    this.#locks.unlock(0, offset - 1)
    this.available.delete(0, offset - 1)
    this.#finished.delete(0, offset - 1)
    this.#startOffset = offset
    this.#advance()
    this.touch()
  }

  /** Makes a write due even if nothing has changed. */
  touch(): void {
    this.#hasChanges = true
    this.#options.onChange()
  }

  takeChanges(): DeliveryChanges {
    const startOffset = this.#startOffset
    const stateBatches = this.#changes.filter(({ lastOffset }) => lastOffset >= startOffset)
    this.#changes = []
    this.#hasChanges = false
    return { startOffset, stateBatches, deliveryCompleteCount: Math.min(this.#finished.offsetCount, INT32_MAX) }
  }

  stored({ startOffset, stateBatches }: DeliveryChanges): void {
    this.#storedStartOffset = startOffset
    this.#leaving.delete(0, startOffset - 1)
    for (const { firstOffset, lastOffset, deliveryState, deliveryCount } of stateBatches) {
      this.#leaving.delete(firstOffset, lastOffset)
      const first = Math.max(firstOffset, this.#startOffset)
      if (deliveryState !== DeliveryState.AVAILABLE || first > lastOffset) continue
      this.available.set(first, lastOffset, deliveryCount)
    }
  }

  /** Cancels the timers of all locks. */
  close(): void {
    this.#locks.unlock(0, LAST_OFFSET)
  }

  /** How many records may go out from this offset on, beside `takenCount` that are not locked yet. */
  #roomFrom(offset: number, takenCount = 0): number {
    const config = this.#options.config()
    if (looksAhead(config)) return config.recordLocksMax - this.#locks.count - this.#leaving.offsetCount - takenCount
    return Math.max(this.#endOffset, this.#storedStartOffset + config.recordLocksMax) - offset
  }

  /**
   * Records that have failed often go out in smaller portions, and alone on their last try. So one that crashes its worker
   * does not use up the tries of its neighbours. `undefined` for records that are not suspect.
   */
  #suspectsMax(deliveryCount: number, { first, last }: OffsetRange): number | undefined {
    const { deliveryCountLimit: limit } = this.#options.config()
    const threshold = Math.max(2, Math.ceil(limit / 2))
    if (deliveryCount < threshold) return undefined
    if (deliveryCount >= limit - 1) return 1
    return Math.max(1, Math.floor((last - first + 1) / 2 ** (deliveryCount - threshold + 1)))
  }

  #release(runs: readonly OffsetRun[], failure?: string): void {
    for (const run of runs) {
      if (run.value >= this.#options.config().deliveryCountLimit) {
        this.#options.onLost('exhausted', countOf([run]))
        this.#setAside({ ...run, cause: 'exhausted', failure })
      } else {
        this.#leaving.set(run.first, run.last, 0)
        this.#note(run, DeliveryState.AVAILABLE)
      }
    }
  }

  #setAside(run: DeadRun): void {
    this.#leaving.set(run.first, run.last, 0)
    if (this.#options.config().deadLetterTopic === '') this.#finish(run, 'ARCHIVED')
    else this.#options.onDead(run)
  }

  #finishLocked(run: OffsetRun, state: 'ACKNOWLEDGED' | 'ARCHIVED'): void {
    this.#leaving.set(run.first, run.last, 0)
    this.#finish(run, state)
  }

  #finish({ first: from, last, value }: OffsetRun, state: 'ACKNOWLEDGED' | 'ARCHIVED'): void {
    const first = Math.max(from, this.#startOffset)
    if (first > last) return
    this.#finished.set(first, last, 0)
    this.#advance()
    const config = this.#options.config()
    // Millions may finish behind one record that waits. Stored alike, they stay one batch of the state.
    if (!looksAhead(config)) this.#note({ first, last, value }, DeliveryState[state])
    else this.#note({ first, last, value: Math.max(value, config.deliveryCountLimit) }, DeliveryState.ARCHIVED)
  }

  #advance(): void {
    if (this.#finished.lowest !== this.#startOffset) return
    const { last } = this.#finished.from(this.#startOffset)!
    this.#finished.delete(this.#startOffset, last)
    this.#startOffset = last + 1
  }

  #note({ first, last, value }: OffsetRun, deliveryState: number): void {
    this.#changes.push({ firstOffset: first, lastOffset: last, deliveryState, deliveryCount: value })
    this.touch()
  }
}

function countOf(runs: readonly OffsetRange[]): number {
  return runs.reduce((sum, { first, last }) => sum + last - first + 1, 0)
}
