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

/** The offsets of one batch in the log, or a gap between two batches. */
export interface Span extends OffsetRange {
  /** Whether the offsets have nothing to deliver: a transaction marker, an aborted transaction, or a compaction gap. */
  readonly isVoid: boolean
}

export interface AcquireOptions {
  readonly memberId: string
  readonly maxRecords: number
  /** The number of records already in the response. */
  readonly takenCount: number
  /**
   * True for the `record_limit` mode, which never exceeds `maxRecords`. Otherwise a started batch is acquired to its
   * end.
   */
  readonly isStrict: boolean
}

export interface Acquired {
  /** The acquired ranges of consecutive offsets. The `value` of each range is the delivery count of its records. */
  readonly runs: readonly OffsetRun[]
  readonly count: number
  /** Whether the response must take no more records from this partition. */
  readonly isFull: boolean
  /** Whether the records have failed repeatedly, so that the response must take none from other partitions either. */
  readonly isSuspect: boolean
}

export interface DeadRun extends OffsetRun {
  readonly cause: 'rejected' | 'exhausted'
  /** The error that the consumer reported with its last acknowledgement. */
  readonly failure?: string | undefined
}

/** The state changes that are sent to the share coordinator in one write. */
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
  /** Called when `takeChanges` has something to return. */
  readonly onChange: () => void
  /**
   * Called for records that must go to the group's dead letter topic. They stay unfinished until `archive` is called.
   */
  readonly onDead: (run: DeadRun) => void
  readonly onLost: (what: 'lockTimeouts' | 'exhausted', count: number) => void
}

const INT32_MAX = 2 ** 31 - 1

/**
 * The delivery state of every record of one share partition, on its leader. This class does no I/O.
 *
 * ```
 * available ─ acquire ─▶ locked ─ accept, reject, last try ─▶ finished ─▶ below the start offset
 *     ▲                    │ release, lock expired, session closed
 *     └──── stored ────────┘
 * ```
 *
 * A released record becomes available again only after its delivery count is persisted.
 */
export class Deliveries {
  /**
   * The available offsets, as ranges of consecutive offsets. The `value` of each range is the delivery count of its
   * records so far. The last range also covers all future offsets.
   */
  readonly available = new OffsetRuns()
  readonly #options: DeliveriesOptions
  readonly #locks: RecordLocks
  readonly #finished = new OffsetRuns()
  /** Offsets that are no longer locked, but whose new state is not persisted yet. */
  readonly #leaving = new OffsetRuns()
  readonly #archiving: OffsetRun[] = []
  #changes: StateBatch[] = []
  #hasChanges = false
  #startOffset: number
  /** One past the highest offset that has been acquired. */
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
      } else if (deliveryState === DeliveryState.ARCHIVING) {
        this.available.delete(first, lastOffset)
        this.#archiving.push({ first, last: lastOffset, value: deliveryCount })
      } else {
        this.available.set(first, lastOffset, deliveryCount)
      }
    }
    this.#advance()
  }

  /** Takes over the records whose dead letters a Kafka broker had begun to write. The state does not store their cause. */
  resumeDeadLetters(): void {
    for (const run of this.#archiving.splice(0)) {
      this.#setAside({
        ...run,
        cause: run.value >= this.#options.config().deliveryCountLimit ? 'exhausted' : 'rejected',
      })
    }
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

  /** Whether the group's record lock limit allows another record to be acquired. */
  get mayAcquire(): boolean {
    return this.#room > 0
  }

  /**
   * Locks the offsets in `source` that are within the log batches in `spans`, up to the request's and the group's
   * limits.
   */
  acquire(source: OffsetRuns, spans: Iterable<Span>, limits: AcquireOptions): Acquired {
    const runs: OffsetRun[] = []
    let { maxRecords, isStrict } = limits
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
          maxRecords = Math.min(maxRecords, suspectsMax - limits.takenCount)
          isStrict = true
        }
        const room = Math.min(maxRecords, this.#room) - count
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
    this.#locks.lock(limits.memberId, runs, this.#options.config().lockDurationMs)
    const isSuspect = runs.some((run) => this.#suspectsMax(run.value - 1, run) !== undefined)
    return { runs, count, isSuspect, isFull: isFull || isSuspect || count >= maxRecords }
  }

  /**
   * Applies all acknowledgements, or throws a `KafkaError` and applies none. Offsets below the start offset are already
   * finished and are skipped.
   */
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
    for (const { first, last, type, failure, isUncounted } of acknowledgements) {
      for (const run of this.#locks.unlock(first, last)) {
        if (type === AcknowledgeType.RENEW) renewed.push(run)
        // An acquisition is not persisted, so there is nothing to write.
        else if (type === AcknowledgeType.RELEASE && isUncounted) this.available.set(run.first, run.last, run.value - 1)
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

  /** Archives the offsets that are both in `source` and in the given range, which has no records to deliver. */
  discard(source: OffsetRuns, { first, last }: OffsetRange): void {
    for (const run of source.within(first, last)) {
      source.delete(run.first, run.last)
      this.#finish(run, 'ARCHIVED')
    }
  }

  /** Archives a range once its dead letters are written. */
  archive(run: OffsetRun): void {
    this.#finish(run, 'ARCHIVED')
  }

  /**
   * Advances to a new log start offset. Earlier records are dropped, whatever their state. Returns how many of them
   * were not finished.
   */
  skipTo(offset: number): number {
    if (offset <= this.#startOffset) return 0
    const lostCount = offset - this.#startOffset - countOf([...this.#finished.within(0, offset - 1)])
    this.#locks.unlock(0, offset - 1)
    this.available.delete(0, offset - 1)
    this.#finished.delete(0, offset - 1)
    this.#startOffset = offset
    this.#advance()
    this.touch()
    return lostCount
  }

  /** Schedules a state write even if nothing has changed. */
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

  /**
   * How many more records may be acquired. Kafka limits the distance from the start offset instead, so that one slow
   * record stops its partition.
   */
  get #room(): number {
    return this.#options.config().recordLocksMax - this.#locks.count - this.#leaving.offsetCount
  }

  /**
   * Returns how many records may be acquired together if they have failed repeatedly, or `undefined` for other records.
   * Such records are delivered in smaller groups, and alone on their last attempt. A record that crashes its consumer
   * then does not use up the delivery attempts of its neighbours.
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
    // Millions of records may finish after an earlier one that is slow or still waits, so the start offset cannot pass
    // them. Persist them all with the same state and delivery count, so that they fit in one state batch.
    const isFarAhead = looksAhead(config) || first >= this.#startOffset + config.recordLocksMax
    if (!isFarAhead) this.#note({ first, last, value }, DeliveryState[state])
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
