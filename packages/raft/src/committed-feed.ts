import { assert } from '@ottla/platform'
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

/** Bytes of the end of the log that are kept for the listener. What is older is read from the log. */
const RECENT_BYTES_MAX = 16 * 1024 * 1024
const READ_BYTES = 1024 * 1024
const COMMITTED: AppendEnd = { kind: 'committed' }

/**
 * Tells the program above what is committed and who leads, in order. It goes its own pace, beside of the node: a long log that has
 * to be read does not keep the node from answering.
 */
export class CommittedFeed {
  readonly #log: LogStore
  readonly #listener: QuorumListener
  readonly #fail: (error: unknown) => void
  /** The listener has heard of everything below. */
  #offset: number
  readonly #events: FeedEvent[] = []
  #recent: Records[] = []
  #recentBytes = 0
  #appends: WaitingAppend[] = []
  #isRunning = false
  #reading: Promise<unknown> = Promise.resolve()
  /** The listener will hear of this snapshot instead of what is below. */
  #snapshotOffset = 0

  /** `fail` hears of a log that cannot be read. */
  constructor(log: LogStore, listener: QuorumListener, heardOffset: number, fail: (error: unknown) => void) {
    this.#log = log
    this.#offset = heardOffset
    this.#listener = listener
    this.#fail = fail
  }

  /** These follow in the log. */
  written(records: Records): void {
    this.#recent.push(records)
    this.#recentBytes += records.bytes.length
    while (this.#recentBytes > RECENT_BYTES_MAX && this.#recent.length > 1) this.#forgetOldest()
  }

  /** Nothing at `offset` and behind is in the log any more. */
  cut(offset: number): void {
    this.#recent = this.#recent
      .filter(({ baseOffset }) => baseOffset < offset)
      .map((records) => {
        // What came in one answer may be gone in part.
        if (records.endOffset <= offset) return records
        return { ...records, endOffset: offset, bytes: batchesBetween(records.bytes, records.baseOffset, offset) }
      })
    this.#recentBytes = this.#recent.reduce((sum, { bytes }) => sum + bytes.length, 0)
  }

  push(event: FeedEvent): void {
    this.#events.push(event)
    if (!this.#isRunning) this.#run()
  }

  /** A snapshot takes the place of the log. Resolves when nothing of that is being read any more. */
  async leaveLog(snapshot: LogEnd): Promise<void> {
    this.cut(0)
    this.#snapshotOffset = snapshot.offset
    await this.#reading
  }

  /** Resolves when the listener has heard of everything below `endOffset`, or that this node does not lead any more. */
  whenCommitted(endOffset: number): Promise<AppendEnd> {
    if (endOffset <= this.#offset) return Promise.resolve(COMMITTED)
    return new Promise((resolve) => this.#appends.push({ endOffset, resolve }))
  }

  /** Records from `offset` on were not written. */
  refuse(offset: number, error: KafkaError): void {
    const refused = this.#appends.filter(({ endOffset }) => endOffset > offset)
    this.#appends = this.#appends.filter(({ endOffset }) => endOffset <= offset)
    for (const { resolve } of refused) resolve({ kind: 'refused', error })
  }

  /** Without a promise, as long as nothing has to be read. */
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
      this.#tell(event)
    }
    this.#isRunning = false
  }

  /** A snapshot has come that holds what the listener would hear of next, and that may not be in the log any more. */
  get #isSuperseded(): boolean {
    return this.#offset < this.#snapshotOffset
  }

  /** What has to be waited for before the listener can hear of the event. */
  #prepare(event: FeedEvent): Promise<void> | undefined {
    if (event.kind === 'snapshot' && event.snapshot.offset > this.#offset) return this.#load(event.snapshot)
    if (event.kind === 'commit' && !this.#giveRecent(event.offset)) return this.#readUpTo(event.offset)
    return undefined
  }

  async #load(snapshot: LogEnd): Promise<void> {
    const part = await this.#log.readSnapshot(snapshot, 0, Number.MAX_SAFE_INTEGER)
    assert(part !== undefined, `raft: the snapshot at ${snapshot.offset} is gone before the listener has heard of it`)
    this.#offset = snapshot.offset
    this.#listener.snapshot(snapshot, part.bytes)
  }

  #tell(event: FeedEvent): void {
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

  /** Gives what is in memory; false where the log has to be read first. */
  #giveRecent(offset: number): boolean {
    while (this.#offset < offset) {
      while ((this.#recent[0]?.endOffset ?? Number.POSITIVE_INFINITY) <= this.#offset) this.#forgetOldest()
      const records = this.#recent[0]
      if (records === undefined || records.baseOffset > this.#offset) return false
      const isWhole = records.baseOffset === this.#offset && records.endOffset <= offset
      this.#give(isWhole ? records.bytes : batchesBetween(records.bytes, this.#offset, offset))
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
        if (batches.length > 0) this.#give(batches)
      }
      assert(
        this.#offset > fromOffset || this.#isSuperseded,
        `raft: the log has nothing at offset ${fromOffset}, which is committed`,
      )
    }
  }

  #give(batches: Uint8Array): void {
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
