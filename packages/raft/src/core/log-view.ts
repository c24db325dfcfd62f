import { assert } from '@ottla/platform'
import type { EpochStart, LogEnd, Records } from './records.ts'

/** What a leader says to the end of a follower's log. */
export type Verdict =
  | { readonly kind: 'matches' }
  /** The logs part somewhere. The follower has nothing in common with us beyond this end of an epoch. */
  | { readonly kind: 'diverges'; readonly end: LogEnd }
  /** What the follower lacks is not in the log any more, but in a snapshot that ends here. */
  | { readonly kind: 'needs-snapshot'; readonly snapshot: LogEnd }

/**
 * What the core knows of the log: where it begins and ends, where each epoch does, and how far it is synced. The driver
 * changes the files after the core has decided, and in the same order.
 */
export class LogView {
  #startOffset: number
  #endOffset: number
  #syncedOffset: number
  /** The first entry stands for what lies before the log, so each end has an epoch. */
  #epochs: readonly EpochStart[]
  /** Rises with each cut: a sync that began before says nothing about what was written after. */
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

  /** Everything below it survives a crash of the machine. */
  get syncedOffset(): number {
    return this.#syncedOffset
  }

  get isSynced(): boolean {
    return this.#syncedOffset === this.#endOffset
  }

  get cutCount(): number {
    return this.#cutCount
  }

  /** Of the last record. */
  get lastEpoch(): number {
    return this.#epochEntry(-1).epoch
  }

  get end(): LogEnd {
    return { offset: this.#endOffset, epoch: this.lastEpoch }
  }

  /** Of the record at `offset`. */
  epochAt(offset: number): number {
    return this.#epochs.findLast(({ startOffset }) => startOffset <= offset)?.epoch ?? this.#epochEntry(0).epoch
  }

  /** The largest epoch at or below `epoch`, and where it ends. */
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

  /** An empty log gets a snapshot too, where there is one: it is shorter than the log that it stands for. */
  #lacksStart({ offset, epoch }: LogEnd): boolean {
    if (offset === 0) return true
    const startEpoch = this.#epochEntry(0).epoch
    if (this.#startOffset === 0) return false
    return offset < this.#startOffset || epoch < startEpoch || (offset === this.#startOffset && epoch !== startEpoch)
  }

  /** Up to where this log may agree with that of a leader who gave this end of an epoch. */
  commonOffset(leaders: LogEnd): number {
    const own = this.endOf(leaders.epoch)
    return own.epoch === leaders.epoch ? Math.min(own.offset, leaders.offset) : own.offset
  }

  append({ baseOffset, endOffset, epochs }: Omit<Records, 'bytes' | 'changes'>): void {
    assert(baseOffset === this.#endOffset, `raft log: records at ${baseOffset}, and the log ends at ${this.#endOffset}`)
    assert(endOffset > baseOffset, `raft log: records from ${baseOffset} to ${endOffset}`)
    for (const entry of epochs) {
      assert(entry.epoch >= this.lastEpoch, `raft log: a record of epoch ${entry.epoch} after one of ${this.lastEpoch}`)
      if (entry.epoch > this.lastEpoch) this.#epochs = [...this.#epochs, entry]
    }
    this.#endOffset = endOffset
  }

  /** Removes what stands at `offset` and behind. */
  cut(offset: number): void {
    assert(offset >= this.#startOffset, `raft log: cut at ${offset}, below its start at ${this.#startOffset}`)
    this.#cutCount += 1
    this.#endOffset = Math.min(this.#endOffset, offset)
    this.#syncedOffset = Math.min(this.#syncedOffset, offset)
    this.#epochs = this.#epochs.filter(({ startOffset }, index) => index === 0 || startOffset < offset)
  }

  /** All of it is in a snapshot that has come from the leader, and the log begins anew behind that. */
  restartAt(snapshot: LogEnd): void {
    this.#cutCount += 1
    this.#newestSnapshot = snapshot
    this.#startOffset = snapshot.offset
    this.#endOffset = snapshot.offset
    this.#syncedOffset = snapshot.offset
    this.#epochs = [{ epoch: snapshot.epoch, startOffset: snapshot.offset }]
  }

  /** This node has written a snapshot of its own. */
  noteSnapshot(snapshot: LogEnd): void {
    if (snapshot.offset > (this.#newestSnapshot?.offset ?? 0)) this.#newestSnapshot = snapshot
  }

  /** What lies before the end of a snapshot is gone. */
  moveStart({ offset, epoch }: LogEnd): void {
    assert(offset <= this.#endOffset, `raft log: start at ${offset}, and it ends at ${this.#endOffset}`)
    if (offset <= this.#startOffset) return
    this.#startOffset = offset
    this.#epochs = [{ epoch, startOffset: offset }, ...this.#epochs.filter((entry) => entry.epoch > epoch)]
  }

  /** `cutCount` is the one that the log had when the sync began. */
  synced(offset: number, cutCount: number): void {
    if (cutCount !== this.#cutCount) return
    assert(offset <= this.#endOffset, `raft log: synced up to ${offset}, and it ends at ${this.#endOffset}`)
    this.#syncedOffset = Math.max(this.#syncedOffset, offset)
  }

  #epochEntry(index: number): EpochStart {
    const entry = this.#epochs.at(index)
    assert(entry !== undefined, 'raft: a log has at least one epoch, even if it is empty')
    return entry
  }
}

/** A log as a start finds it. All of it is synced. */
export interface LogFound {
  readonly startOffset: number
  /** Of the record before the start; 0 where there was none. */
  readonly startEpoch: number
  readonly endOffset: number
  readonly epochs: readonly EpochStart[]
  readonly newestSnapshot: LogEnd | undefined
  /** What was before the start is in no snapshot that can be read: the quorum has to give one. */
  readonly lacksBeginning?: boolean
}

/** Whether a log that ends at `left` has all that could be committed in one that ends at `right`. */
export function isUpToDate(left: LogEnd, right: LogEnd): boolean {
  return left.epoch === right.epoch ? left.offset >= right.offset : left.epoch > right.epoch
}
