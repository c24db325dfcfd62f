import { backoffAfter, endsWithin, type Logger, nextTurn } from '@ottla/platform'
import type { Gap, GapPolicy } from '@ottla/platform/gaps'
import type { Client } from '../client.ts'
import { ClientError, recoveryOf } from '../errors.ts'
import { checkPositions } from '../position/check-positions.ts'
import { identityOf } from '../position/position.ts'
import { describeVerdict, gapOf, LostPositionError, type Verdict } from '../position/verdict.ts'
import type { Consumer } from './consumer.ts'
import type { TopicPartition } from './offsets/topic-partition.ts'
import type { ConsumedRecord } from './records/consumed-record.ts'

export interface CompactedTopicReaderOptions {
  readonly topic: string
  readonly partitionCount: number
  /** Whether to also read partitions that are added to the topic later. */
  readonly followsNewPartitions?: boolean
  readonly isolationLevel: 'read_committed' | 'read_uncommitted'
  /** Receives the records of each partition in order. If it throws, the record is logged and skipped. */
  readonly apply: (record: ConsumedRecord) => void
  readonly logger: Logger | undefined
  /**
   * Makes the reader stop permanently if `apply` throws. Use it for state that would be wrong if one record were
   * skipped.
   */
  readonly stopsAtInvalidRecord?: boolean
  /**
   * Called if the applied records no longer match the topic, such as after it was created again. `stop` ends the reader
   * for good. By default, it logs the gap and continues.
   */
  readonly onGap?: (gap: Gap, verdict: Verdict) => GapPolicy
}

interface Waiter {
  readonly isDone: () => boolean
  readonly resolve: () => void
  readonly reject: (error: unknown) => void
}

/**
 * The timeout of each poll. A transaction marker does not make a poll return, so this limits how long the reader takes
 * to notice that it has passed a marker at the end of the log.
 */
const POLL_MS = 250
const RETRY_BACKOFF = { backoffMs: 1_000, backoffMaxMs: 5_000 }
/**
 * How often a waiting reader fetches the end offsets again. If the log was truncated, the earlier end offset would
 * never be reached.
 */
const END_CHECK_MS = 5_000
/** A shorter interruption causes no check for lost tombstones. */
const AWAY_MS_MIN = 60_000

/**
 * Reads a topic that holds state from its beginning, and follows it through outages until `close`. It continues at the
 * log start offset if its position has been deleted or the topic has been recreated.
 *
 * @example
 * ```ts
 * import type { Client, ConsumedRecord } from '@ottla/client'
 * import { CompactedTopicReader } from '@ottla/client/parts'
 *
 * declare const client: Client
 * declare function apply(record: ConsumedRecord): void
 * const options = { topic: 'prices', partitionCount: 1, apply, logger: undefined }
 * const reader = new CompactedTopicReader(client, { ...options, isolationLevel: 'read_committed' })
 * await reader.readToEnd()
 * ```
 */
export class CompactedTopicReader {
  readonly #client: Client
  readonly #options: CompactedTopicReaderOptions
  readonly #partitions: TopicPartition[]
  readonly #consumer: Consumer
  readonly #stopping = new AbortController()
  readonly #waiters = new Set<Waiter>()
  readonly #following: Promise<void>
  /** One offset for each partition. All records before that offset have been passed to `apply`. */
  #positions: readonly number[] = []
  #nextRead: Promise<void> | undefined
  #failure: Error | undefined
  #caughtUpMs: number

  constructor(client: Client, options: CompactedTopicReaderOptions) {
    const { topic, partitionCount, isolationLevel } = options
    this.#client = client
    this.#options = options
    this.#partitions = Array.from({ length: partitionCount }, (_, partition) => ({ topic, partition }))
    const { signal } = this.#stopping
    // Auto-creation would recreate a deleted topic without compaction.
    this.#consumer = client.consumer({
      autoOffsetReset: 'earliest',
      allowAutoCreateTopics: false,
      isolationLevel,
      signal,
      onPositionLost: ({ verdict }) => this.#report(verdict),
    })
    this.#caughtUpMs = client.clock.now()
    this.#following = this.#follow()
  }

  /**
   * Resolves when every record that was written before the call has been applied. Calls in the same event loop turn
   * share one lookup of the end offsets.
   */
  readToEnd(): Promise<void> {
    this.#nextRead ??= nextTurn(this.#client.clock).then(() => {
      this.#nextRead = undefined
      return this.#readToEnd()
    })
    return this.#nextRead
  }

  /** Waits until the record at this offset has been passed to `apply`. Returns false if `timeoutMs` expires first. */
  waitForRecord(partition: number, offset: number, timeoutMs: number): Promise<boolean> {
    return this.#waitUntil(() => (this.#positions[partition] ?? 0) > offset, timeoutMs)
  }

  async close(): Promise<void> {
    this.#stopping.abort()
    await this.#consumer.close({ timeoutMs: 0 })
    await this.#following
  }

  async #readToEnd(): Promise<void> {
    const { topic, followsNewPartitions } = this.#options
    if (followsNewPartitions) await this.#client.retrying(() => this.#client.topic(topic, { fresh: true }))
    const partitions = this.#listPartitions()
    // These end offsets include open transactions. Committed records may follow an open transaction, so the reader
    // waits until it ends.
    const listEnds = () => this.#client.admin.partitions.offsetsAt(partitions, 'latest')
    let ends = await listEnds()
    const isRead = () => ends.every((end, partition) => (this.#positions[partition] ?? 0) >= end)
    while (!(await this.#waitUntil(isRead, END_CHECK_MS))) {
      ends = (await listEnds()).map((end, partition) => Math.min(end, ends[partition]!))
    }
  }

  /** The list never shrinks, because a broker with stale metadata may report fewer partitions. */
  #listPartitions(): TopicPartition[] {
    const { topic, followsNewPartitions } = this.#options
    const count = followsNewPartitions ? (this.#client.metadata.topic(topic)?.partitions.length ?? 0) : 0
    while (this.#partitions.length < count) this.#partitions.push({ topic, partition: this.#partitions.length })
    return [...this.#partitions]
  }

  /** Rejects if the reader is closed, or meets an error that is not retriable. */
  async #waitUntil(isDone: () => boolean, timeoutMs: number): Promise<boolean> {
    if (isDone()) return true
    if (this.#stopping.signal.aborted) throw this.#failure ?? this.#closedError()
    let waiter!: Waiter
    const waiting = new Promise<void>((resolve, reject) => {
      waiter = { isDone, resolve, reject }
    })
    this.#waiters.add(waiter)
    return endsWithin(this.#client.clock, timeoutMs, waiting).finally(() => this.#waiters.delete(waiter))
  }

  async #follow(): Promise<void> {
    const { topic, logger, followsNewPartitions } = this.#options
    const stopRefreshing = followsNewPartitions ? this.#client.cluster.keepFresh(() => [topic]) : undefined
    const { signal } = this.#stopping
    const consumer = this.#consumer
    let records: readonly ConsumedRecord[] = []
    for (let failureCount = 0; !signal.aborted;) {
      try {
        const partitions = this.#listPartitions()
        if (consumer.assigned.length < partitions.length) await consumer.assign(partitions)
        // After receiving records, poll again without waiting. That moves the positions past a transaction marker that
        // may follow them.
        records = await consumer.poll({ timeoutMs: records.length > 0 ? 0 : POLL_MS })
        if (records.length > 0) await this.#checkTombstones()
        if (signal.aborted || !records.every((record) => this.#apply(record))) break
        this.#positions = await Promise.all(partitions.map((partition) => consumer.position(partition)))
        if (consumer.isCaughtUp) this.#caughtUpMs = this.#client.clock.now()
        failureCount = 0
        for (const { isDone, resolve } of this.#waiters) if (isDone()) resolve()
      } catch (error) {
        if (signal.aborted || (error instanceof ClientError && error.kind === 'closed')) break
        if (recoveryOf(error) !== 'retriable') for (const { reject } of this.#waiters) reject(error)
        logger?.warn({ topic, error }, 'could not read an internal topic; retrying')
        // The sleep rejects only when the reader is closed.
        await Promise.allSettled([this.#client.clock.sleep(backoffAfter(++failureCount, RETRY_BACKOFF), signal)])
      }
    }
    stopRefreshing?.()
    this.#stopping.abort()
    for (const { reject } of this.#waiters) reject(this.#failure ?? this.#closedError())
  }

  /** It never rejects, because the records that were polled must still be applied. */
  async #checkTombstones(): Promise<void> {
    const { cluster, clock } = this.#client
    const { topic, logger } = this.#options
    const caughtUpMs = this.#caughtUpMs
    if (clock.now() - caughtUpMs < AWAY_MS_MIN) return
    this.#caughtUpMs = clock.now()
    const identity = identityOf(cluster, topic)
    const positions = this.#positions.map((offset, partition) => ({
      ...identity,
      topic,
      partition,
      offset,
      caughtUpMs,
    }))
    try {
      const verdicts = await checkPositions(cluster, positions, { signal: this.#stopping.signal })
      // The consumer reports the other findings.
      for (const verdict of verdicts) if (verdict.kind === 'tombstonesLost') this.#report(verdict)
    } catch (error) {
      if (!this.#stopping.signal.aborted) logger?.warn({ topic, error }, 'could not check for lost tombstones')
    }
  }

  #report(verdict: Verdict): void {
    const { topic, logger, onGap } = this.#options
    const gap = gapOf(verdict)
    if (gap === undefined) return
    if (onGap === undefined)
      logger?.error(
        { topic, code: gap.code, cause: describeVerdict(verdict) },
        'the state in memory may differ from its internal topic; restart the service to read the topic again',
      )
    else if (onGap(gap, verdict) === 'stop') {
      this.#failure = new LostPositionError(verdict)
      this.#stopping.abort()
    }
  }

  /** Returns whether to continue reading. */
  #apply(record: ConsumedRecord): boolean {
    try {
      this.#options.apply(record)
    } catch (error) {
      const { topic, partition, offset } = record
      // Only the kind of error is logged: a parser's message quotes the value, which may hold a password.
      const reason = (error as Error).name
      if (this.#options.stopsAtInvalidRecord) {
        this.#options.logger?.error(
          { topic, partition, offset, reason },
          'stopped reading an internal topic at an invalid record',
        )
        this.#failure = new Error(`cannot apply the record at offset ${offset} of ${topic}-${partition}: ${reason}`)
        return false
      }
      this.#options.logger?.error(
        { topic, partition, offset, reason },
        'skipped an invalid record of an internal topic',
      )
    }
    return true
  }

  #closedError(): ClientError {
    return new ClientError('closed', `the reader of ${this.#options.topic} has stopped`)
  }
}
