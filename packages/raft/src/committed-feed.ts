import { assert, noteSituation } from '@ottla/platform'
import type { KafkaError } from '@ottla/protocol'
import type { LogEnd, Records } from './core/records.ts'
import type { LogStore } from './log-store.ts'
import type { AppendEnd, QuorumLeader, QuorumListener } from './quorum-listener.ts'
import { batchesBetween, recordsIn } from './record-bytes.ts'

type FeedEvent =
  | { readonly kind: 'commit'; readonly offset: number }
  | { readonly kind: 'lead'; readonly epoch: number }
  | { readonly kind: 'resign'; readonly reason: KafkaError }
  | { readonly kind: 'snapshot'; readonly snapshot: LogEnd }
  | { readonly kind: 'leader'; readonly leader: QuorumLeader | undefined }

interface WaitingAppend {
  readonly endOffset: number
  readonly resolve: (end: AppendEnd) => void
}

/**
 * The maximum number of bytes from the end of the log that are cached for delivery to the `QuorumListener`. Older
 * records are read from the log.
 */
const RECENT_BYTES_MAX = 16 * 1024 * 1024
const READ_BYTES = 1024 * 1024
const COMMITTED: AppendEnd = { kind: 'committed' }

/**
 * Delivers committed records and leadership changes to the `QuorumListener`, in order. Delivery runs independently of
 * the Raft node, so reading a long log does not delay the node's responses.
 */
export class CommittedFeed {
  readonly #log: LogStore
  readonly #listener: QuorumListener
  readonly #fail: (error: unknown) => void
  /** The listener has received all records below this offset. */
  #offset: number
  readonly #events: FeedEvent[] = []
  #recent: Records[] = []
  #recentBytes = 0
  #appends: WaitingAppend[] = []
  #isRunning = false
  #reading: Promise<unknown> = Promise.resolve()
  /**
   * The end offset of an installed snapshot. The listener receives that snapshot instead of the records below this
   * offset.
   */
  #snapshotOffset = 0

  /** `fail` is called if the log cannot be read. */
  constructor(log: LogStore, listener: QuorumListener, heardOffset: number, fail: (error: unknown) => void) {
    this.#log = log
    this.#offset = heardOffset
    this.#listener = listener
    this.#fail = fail
  }

  /** Caches records that were just appended to the log. */
  written(records: Records): void {
    this.#recent.push(records)
    this.#recentBytes += records.bytes.length
    while (this.#recentBytes > RECENT_BYTES_MAX && this.#recent.length > 1) this.#forgetOldest()
  }

  /** Drops cached records at and after `offset`, after the log was truncated there. */
  cut(offset: number): void {
    this.#recent = this.#recent
      .filter(({ baseOffset }) => baseOffset < offset)
      .map((records) => {
        // One cache entry can hold several batches from a fetch response, so the truncation offset can fall inside an
        // entry.
        if (records.endOffset <= offset) return records
        noteSituation('truncation-inside-cached-records')
        return { ...records, endOffset: offset, bytes: batchesBetween(records.bytes, records.baseOffset, offset) }
      })
    this.#recentBytes = this.#recent.reduce((sum, { bytes }) => sum + bytes.length, 0)
  }

  push(event: FeedEvent): void {
    this.#events.push(event)
    if (!this.#isRunning) this.#run()
  }

  /**
   * Prepares for a snapshot to replace the log. Resolves when any in-flight log read for the `QuorumListener` has
   * finished.
   */
  async leaveLog(snapshot: LogEnd): Promise<void> {
    this.cut(0)
    this.#snapshotOffset = snapshot.offset
    await this.#reading
  }

  /** Resolves when the listener has received all records below `endOffset`, or when this node loses leadership. */
  whenCommitted(endOffset: number): Promise<AppendEnd> {
    if (endOffset <= this.#offset) return Promise.resolve(COMMITTED)
    return new Promise((resolve) => this.#appends.push({ endOffset, resolve }))
  }

  /** Fails the pending appends that end after `offset`, because their records could not be written. */
  reject(offset: number, error: KafkaError): void {
    const rejected = this.#appends.filter(({ endOffset }) => endOffset > offset)
    this.#appends = this.#appends.filter(({ endOffset }) => endOffset <= offset)
    for (const { resolve } of rejected) resolve({ kind: 'refused', error })
  }

  /** Delivers the queued events. Runs synchronously unless a disk read is needed. */
  #run(): void {
    this.#isRunning = true
    for (;;) {
      const event = this.#events[0]
      if (event === undefined) break
      if (event.kind === 'commit' && this.#isSuperseded) {
        this.#events.shift()
        continue
      }
      const pending = this.#prepare(event)
      if (pending !== undefined) {
        void pending.then(
          () => this.#run(),
          (error) => this.#fail(error),
        )
        return
      }
      this.#events.shift()
      this.#dispatch(event)
    }
    this.#isRunning = false
  }

  /** Whether an installed snapshot covers the listener's next records, which may no longer be in the log. */
  get #isSuperseded(): boolean {
    return this.#offset < this.#snapshotOffset
  }

  /**
   * Delivers the records or snapshot that the `QuorumListener` must receive before `event`. Returns a promise if they
   * have to be read from disk.
   */
  #prepare(event: FeedEvent): Promise<void> | undefined {
    if (event.kind === 'snapshot' && event.snapshot.offset > this.#offset) return this.#load(event.snapshot)
    if (event.kind === 'commit' && !this.#deliverCached(event.offset)) return this.#readUpTo(event.offset)
    return undefined
  }

  async #load(snapshot: LogEnd): Promise<void> {
    const part = await this.#log.readSnapshot(snapshot, 0, Number.MAX_SAFE_INTEGER)
    assert(part !== undefined, `raft: the snapshot at ${snapshot.offset} was deleted before the listener received it`)
    this.#offset = snapshot.offset
    this.#listener.snapshot(snapshot, part.bytes)
  }

  #dispatch(event: FeedEvent): void {
    switch (event.kind) {
      case 'snapshot':
        return
      case 'commit': {
        const done = this.#appends.filter(({ endOffset }) => endOffset <= event.offset)
        if (done.length === 0) return
        this.#appends = this.#appends.filter(({ endOffset }) => endOffset > event.offset)
        for (const { resolve } of done) resolve(COMMITTED)
        return
      }
      case 'lead':
        this.#listener.becameLeader(event.epoch)
        return
      case 'resign': {
        this.#listener.resigned(event.reason)
        const appends = this.#appends
        this.#appends = []
        for (const { resolve } of appends) resolve({ kind: 'unknown', error: event.reason })
        return
      }
      case 'leader':
        this.#listener.leaderChanged?.(event.leader)
        return
    }
  }

  /** Delivers cached records up to `offset`. Returns false if the log must be read first. */
  #deliverCached(offset: number): boolean {
    while (this.#offset < offset) {
      while ((this.#recent[0]?.endOffset ?? Number.POSITIVE_INFINITY) <= this.#offset) this.#forgetOldest()
      const records = this.#recent[0]
      if (records === undefined || records.baseOffset > this.#offset) return false
      const isWhole = records.baseOffset === this.#offset && records.endOffset <= offset
      this.#deliver(isWhole ? records.bytes : batchesBetween(records.bytes, this.#offset, offset))
    }
    return true
  }

  async #readUpTo(offset: number): Promise<void> {
    const untilOffset = Math.min(offset, this.#recent[0]?.baseOffset ?? offset)
    while (this.#offset < untilOffset && !this.#isSuperseded) {
      const fromOffset = this.#offset
      const reading = this.#log.read(fromOffset, READ_BYTES)
      this.#reading = reading
      for (const chunk of await reading) {
        const batches = batchesBetween(chunk, this.#offset, untilOffset)
        if (batches.length > 0) this.#deliver(batches)
      }
      assert(
        this.#offset > fromOffset || this.#isSuperseded,
        `raft: committed offset ${fromOffset} is missing from the log`,
      )
    }
  }

  #deliver(batches: Uint8Array): void {
    const records = recordsIn(batches, { isTrusted: true })
    assert(records !== undefined, 'raft: committed bytes are complete batches')
    this.#offset = records.endOffset
    this.#listener.committed(batches)
  }

  #forgetOldest(): void {
    const oldest = this.#recent.shift()
    assert(oldest !== undefined, 'raft: only cached batches are evicted')
    this.#recentBytes -= oldest.bytes.length
  }
}
