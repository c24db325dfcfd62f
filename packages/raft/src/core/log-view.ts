import { assert } from '@ottla/platform'
import type { EpochStart, LogEnd, Records } from './records.ts'

/** The result of comparing the end of a follower's log with the leader's log. */
export type Verdict =
  | { readonly kind: 'matches' }
  /** The logs diverge. They have no records in common beyond this epoch end offset. */
  | { readonly kind: 'diverges'; readonly end: LogEnd }
  /** The follower's next records are only available in this snapshot. */
  | { readonly kind: 'needs-snapshot'; readonly snapshot: LogEnd }

/**
 * The Raft state machine's in-memory view of the log: start and end offsets, epoch boundaries and synced offset. The
 * state machine changes the view first, and the driver, which does the I/O, then applies the same changes to the files
 * in the same order.
 */
export class LogView {
  #startOffset: number
  #endOffset: number
  #syncedOffset: number
  /**
   * The start offset of each epoch. The first entry has the epoch of the record before the log start, so even an empty
   * log has an epoch.
   */
  #epochs: readonly EpochStart[]
  /**
   * The number of truncations so far. It is used to recognize an fsync that started before a truncation, because that
   * fsync does not cover records written after the truncation.
   */
  #cutCount = 0
  #newestSnapshot: LogEnd | undefined

  constructor({ startOffset, startEpoch, endOffset, epochs, newestSnapshot }: LogFound) {
    this.#newestSnapshot = newestSnapshot
    this.#startOffset = startOffset
    this.#endOffset = endOffset
    this.#syncedOffset = endOffset
    this.#epochs = [{ epoch: startEpoch, startOffset }, ...epochs.filter(({ epoch }) => epoch > startEpoch)]
  }

  get startOffset(): number {
    return this.#startOffset
  }

  get endOffset(): number {
    return this.#endOffset
  }

  /** Records below this offset survive a machine crash. */
  get syncedOffset(): number {
    return this.#syncedOffset
  }

  get isSynced(): boolean {
    return this.#syncedOffset === this.#endOffset
  }

  get cutCount(): number {
    return this.#cutCount
  }

  /** The epoch of the last record. */
  get lastEpoch(): number {
    return this.#epochEntry(-1).epoch
  }

  get end(): LogEnd {
    return { offset: this.#endOffset, epoch: this.lastEpoch }
  }

  /** Returns the epoch of the record at `offset`. */
  epochAt(offset: number): number {
    return this.#epochs.findLast(({ startOffset }) => startOffset <= offset)?.epoch ?? this.#epochEntry(0).epoch
  }

  /** Returns the largest epoch at or below `epoch`, with its end offset. */
  endOf(epoch: number): LogEnd {
    const next = this.#epochs.findIndex((entry) => entry.epoch > epoch)
    if (next === -1) return this.end
    const { startOffset } = this.#epochs[next]!
    return { offset: startOffset, epoch: next === 0 ? epoch : this.#epochs[next - 1]!.epoch }
  }

  /** Compares the end of another log with ours (KIP-595, KIP-630). */
  compare(end: LogEnd): Verdict {
    const snapshot = this.#newestSnapshot
    if (snapshot !== undefined && this.#lacksStart(end)) return { kind: 'needs-snapshot', snapshot }
    if (end.offset === 0) return { kind: 'matches' }
    const own = this.endOf(end.epoch)
    return own.epoch === end.epoch && own.offset >= end.offset ? { kind: 'matches' } : { kind: 'diverges', end: own }
  }

  /**
   * Whether a follower with this log end needs a snapshot. An empty follower always gets one, because the snapshot is
   * smaller than the log it replaces.
   */
  #lacksStart({ offset, epoch }: LogEnd): boolean {
    if (offset === 0) return true
    const startEpoch = this.#epochEntry(0).epoch
    if (this.#startOffset === 0) return false
    return offset < this.#startOffset || epoch < startEpoch || (offset === this.#startOffset && epoch !== startEpoch)
  }

  /** Returns the offset to truncate to, given the diverging epoch and end offset from the leader. */
  commonOffset(leaders: LogEnd): number {
    const own = this.endOf(leaders.epoch)
    return own.epoch === leaders.epoch ? Math.min(own.offset, leaders.offset) : own.offset
  }

  append({ baseOffset, endOffset, epochs }: Omit<Records, 'bytes' | 'changes'>): void {
    assert(
      baseOffset === this.#endOffset,
      `raft log: append at offset ${baseOffset}, but the log ends at ${this.#endOffset}`,
    )
    assert(endOffset > baseOffset, `raft log: append of the empty range from ${baseOffset} to ${endOffset}`)
    for (const entry of epochs) {
      assert(entry.epoch >= this.lastEpoch, `raft log: append in epoch ${entry.epoch} after epoch ${this.lastEpoch}`)
      if (entry.epoch > this.lastEpoch) this.#epochs = [...this.#epochs, entry]
    }
    this.#endOffset = endOffset
  }

  /** Truncates the log so that it ends at `offset`. */
  cut(offset: number): void {
    assert(
      offset >= this.#startOffset,
      `raft log: truncation to ${offset}, below the log start offset ${this.#startOffset}`,
    )
    this.#cutCount += 1
    this.#endOffset = Math.min(this.#endOffset, offset)
    this.#syncedOffset = Math.min(this.#syncedOffset, offset)
    this.#epochs = this.#epochs.filter(({ startOffset }, index) => index === 0 || startOffset < offset)
  }

  /** Empties the log and restarts it at the end of a snapshot fetched from the leader. */
  restartAt(snapshot: LogEnd): void {
    this.#cutCount += 1
    this.#newestSnapshot = snapshot
    this.#startOffset = snapshot.offset
    this.#endOffset = snapshot.offset
    this.#syncedOffset = snapshot.offset
    this.#epochs = [{ epoch: snapshot.epoch, startOffset: snapshot.offset }]
  }

  /** Records a snapshot that is now available locally, if it is the newest. */
  noteSnapshot(snapshot: LogEnd): void {
    if (snapshot.offset > (this.#newestSnapshot?.offset ?? 0)) this.#newestSnapshot = snapshot
  }

  /** Advances the log start offset to the end of a snapshot. */
  moveStart({ offset, epoch }: LogEnd): void {
    assert(
      offset <= this.#endOffset,
      `raft log: new start offset ${offset} is beyond the log end offset ${this.#endOffset}`,
    )
    if (offset <= this.#startOffset) return
    this.#startOffset = offset
    this.#epochs = [{ epoch, startOffset: offset }, ...this.#epochs.filter((entry) => entry.epoch > epoch)]
  }

  /** Records a finished sync. `cutCount` is the log's truncation count when the sync started. */
  synced(offset: number, cutCount: number): void {
    if (cutCount !== this.#cutCount) return
    assert(offset <= this.#endOffset, `raft log: synced up to ${offset}, but the log ends at ${this.#endOffset}`)
    this.#syncedOffset = Math.max(this.#syncedOffset, offset)
  }

  #epochEntry(index: number): EpochStart {
    const entry = this.#epochs.at(index)
    assert(entry !== undefined, 'raft: a log has at least one epoch, even if it is empty')
    return entry
  }
}

/** The state of the log at startup. The whole log is synced. */
export interface LogFound {
  readonly startOffset: number
  /** The epoch of the record before the log start offset, or 0 if there is none. */
  readonly startEpoch: number
  readonly endOffset: number
  readonly epochs: readonly EpochStart[]
  readonly newestSnapshot: LogEnd | undefined
  /**
   * No readable snapshot covers the records before the log start offset, so the node must fetch one from the leader.
   */
  readonly needsSnapshot?: boolean
}

/**
 * Raft's election restriction: whether a log that ends at `left` is at least as up to date as one that ends at `right`.
 */
export function isUpToDate(left: LogEnd, right: LogEnd): boolean {
  return left.epoch === right.epoch ? left.offset >= right.offset : left.epoch > right.epoch
}
