import type { Client, ConsumedRecord, Consumer, LogIdentity } from '@ottla/client'
import type { StreamQuery } from './stream-query.ts'

/** Offsets by partition. */
export type Offsets = ReadonlyMap<number, number>

export interface TopicReaderOptions {
  readonly client: Client
  readonly topic: string
  readonly log: LogIdentity
  readonly isolation: StreamQuery['isolation']
  readonly signal: AbortSignal
}

/** The maximum number of bytes that a stream prefetches. */
const FETCH_BYTES = 2 * 1024 * 1024
const POLL_RECORDS = 2_000
/**
 * How often to check for the end offset. A partition may end with transaction markers, which advance the position
 * without returning a record.
 */
const END_CHECK_MS = 100

/** Reads partitions of one topic without a consumer group. An out-of-range offset is an error rather than a reset. */
export class TopicReader {
  readonly #options: TopicReaderOptions
  readonly #consumer: Consumer

  constructor(options: TopicReaderOptions) {
    this.#options = options
    this.#consumer = options.client.consumer({
      autoOffsetReset: 'none',
      isolationLevel: options.isolation,
      fetchMaxBytes: FETCH_BYTES,
      maxPollRecords: POLL_RECORDS,
      allowAutoCreateTopics: false,
      signal: options.signal,
    })
  }

  get isCaughtUp(): boolean {
    return this.#consumer.isCaughtUp
  }

  async moveTo(offsets: Offsets): Promise<void> {
    const { topic, log } = this.#options
    await this.#consumer.assign([...offsets.keys()].map((partition) => ({ topic, partition })))
    const positions = [...offsets].map(([partition, offset]) => ({ ...log, topic, partition, offset }))
    await Promise.all(positions.map((position) => this.#consumer.seek(position, position.offset)))
    this.#consumer.resume()
  }

  async poll(timeoutMs: number): Promise<ConsumedRecord[]> {
    const records = await this.#consumer.poll({ timeoutMs })
    this.#options.signal.throwIfAborted()
    return records
  }

  /** Yields all records from `starts` up to `ends`, in batches that may be empty. */
  async *between(starts: Offsets, ends: Offsets): AsyncGenerator<ConsumedRecord[]> {
    const { topic } = this.#options
    const open = new Map([...starts].filter(([partition, offset]) => offset < ends.get(partition)!))
    await this.moveTo(open)
    while (open.size > 0) {
      const records = await this.poll(END_CHECK_MS)
      yield records.filter(({ partition, offset }) => offset < ends.get(partition)!)
      for (const partition of open.keys()) {
        if ((await this.#consumer.position({ topic, partition })) < ends.get(partition)!) continue
        this.#consumer.pause([{ topic, partition }])
        open.delete(partition)
      }
    }
  }

  close(): Promise<void> {
    return this.#consumer.close({ timeoutMs: 0 })
  }
}
