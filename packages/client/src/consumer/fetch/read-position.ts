import { assert } from '@ottla/platform'
import { Progress } from './progress.ts'
import { Unmarked } from './unmarked.ts'

/** How far one partition has been delivered, processed and committed. */
export class ReadPosition {
  /** The offset of the next record to deliver; `undefined` until it is known. */
  offset: number | undefined
  /** The leader epoch of the record before `offset`. */
  leaderEpoch = -1
  /** The processed offset that needs no further commit. A seek or a reset clears it. */
  committedOffset: number | undefined
  /** The log start offset at which reading began, until the first commit. Auto-commit skips it, as a restart finds it again. */
  impliedOffset: number | undefined
  /** The topic of this name that was read before a reset or a rebalance. The application may still hold its records. */
  replaced: { readonly topicId: string | undefined; readonly endOffset: number } | undefined
  #progress = new Progress()
  /** The progress from before a seek, while the application may still be processing its records. */
  #superseded: readonly Progress[] = []
  #unconfirmed: { from: number; readonly to: number } | undefined
  /** It is set with `autoCommitMarks`. */
  readonly unmarked: Unmarked | undefined

  constructor(tracksMarks: boolean) {
    this.unmarked = tracksMarks ? new Unmarked() : undefined
  }

  get oldestUnmarked(): number | undefined {
    return this.unmarked?.oldestOffset
  }

  get unmarkedCount(): number {
    return this.unmarked?.count ?? 0
  }

  /** A new object after every move, so that records from before it cannot advance the commit. */
  get progress(): Progress {
    return this.#progress
  }

  /** The id of the topic that the offsets belong to, once a fetch has succeeded. */
  get topicId(): string | undefined {
    return this.#progress.topicId
  }

  /** The first delivered offset that may be unprocessed, although the application has requested later ones. */
  get unconfirmedOffset(): number | undefined {
    return this.#unconfirmed?.from ?? this.oldestUnmarked
  }

  /** The offset before which all records are processed. */
  get handledOffset(): number | undefined {
    return this.offset === undefined ? undefined : this.#progress.handledUpTo(this.offset)
  }

  /** The offset to commit if the application names none. */
  get committableOffset(): number | undefined {
    if (this.unmarked !== undefined) return this.oldestUnmarked ?? this.offset
    const { handledOffset } = this
    return handledOffset && Math.min(handledOffset, this.#unconfirmed?.from ?? handledOffset)
  }

  /** Whether the application is processing a record, including one that was delivered before a seek. */
  get isProcessing(): boolean {
    return this.#progress.activeCount > 0 || this.#superseded.some(({ activeCount }) => activeCount > 0)
  }

  /** Returns the topic id for an offset to commit. One that only the deleted topic has reached belongs to that topic. */
  topicIdAt(offset: number): string | undefined {
    const { replaced, offset: position = 0 } = this
    return replaced && offset > position && offset <= replaced.endOffset ? replaced.topicId : this.topicId
  }

  /** Notes the delivery of a record or batch that starts at this offset. */
  begin(offset: number, isBatch: boolean): void {
    this.#progress.begin(offset)
    this.unmarked?.add(offset, this.offset!, isBatch)
  }

  /** The commit rule: an offset that the consumer has chosen passes only records that are delivered and processed. */
  assertCommittable(offset: number): void {
    assert(offset <= this.offset!, 'a commit would pass a record that was not delivered')
    const unprocessed = this.unmarked === undefined ? this.handledOffset : this.unmarked.oldestOffset
    assert(offset <= (unprocessed ?? offset), 'a commit would pass a record that is not processed')
  }

  /** Keeps `committableOffset` from passing the records that were delivered from this offset on. */
  holdFrom(offset: number): void {
    const from = Math.max(offset, this.#progress.confirmedOffset)
    if (from < this.offset!)
      this.#unconfirmed = { from: Math.min(this.#unconfirmed?.from ?? from, from), to: this.offset! }
  }

  /** Notes that the application has declared all records before this offset processed. */
  confirm(offset: number): void {
    this.#progress.confirmedOffset = offset
    this.unmarked?.markBefore(offset)
    if (this.#unconfirmed === undefined) return
    if (offset >= this.#unconfirmed.to) this.#unconfirmed = undefined
    else this.#unconfirmed.from = Math.max(this.#unconfirmed.from, offset)
  }

  /** Undoes `holdFrom`. */
  release(): void {
    this.#unconfirmed = undefined
  }

  /** Stops waiting for the records from before a seek. */
  forgetSuperseded(): void {
    this.#superseded = []
  }

  /** With `isSeek`, a rebalance or `close` still waits for the records that are being processed. */
  move(offset: number | undefined, leaderEpoch: number, topicId: string | undefined, isSeek: boolean): void {
    if (offset === undefined || offset <= (this.#unconfirmed?.from ?? -1)) this.#unconfirmed = undefined
    this.#superseded = isSeek ? [...this.#superseded, this.#progress].filter(({ activeCount }) => activeCount > 0) : []
    this.unmarked?.forgetFrom(offset ?? 0)
    this.#progress.isReplacedBySeek = isSeek
    if (isSeek) this.committedOffset = undefined
    this.offset = offset
    this.leaderEpoch = leaderEpoch
    this.#progress = new Progress()
    if (offset !== 0) this.#progress.topicId = topicId
  }
}
