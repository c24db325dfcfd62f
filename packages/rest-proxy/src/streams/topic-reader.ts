import type { Client, ConsumedRecord, Consumer } from '@ottla/client'
import type { StreamQuery } from './stream-query.ts'

/** Offsets by partition. */
export type Offsets = ReadonlyMap<number, number>

export interface TopicReaderOptions {
  readonly client: Client
  readonly topic: string
  readonly isolation: StreamQuery['isolation']
  readonly signal: AbortSignal
}

/** What a stream reads ahead of its client. */
const FETCH_BYTES = 2 * 1024 * 1024
const POLL_RECORDS = 2_000
/** A partition may end with markers of transactions, which move a position and give no record. */
const END_CHECK_MS = 100

/** Reads partitions of one topic without a group. It never skips: an offset that the log does not have is an error. */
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

  async moveTo(offsets: Offsets): Promise<void> {
    const { topic } = this.#options
    await this.#consumer.assign([...offsets.keys()].map((partition) => ({ topic, partition })))
    await Promise.all([...offsets].map(([partition, offset]) => this.#consumer.seek({ topic, partition }, offset)))
    this.#consumer.resume()
  }

  async poll(timeoutMs: number): Promise<ConsumedRecord[]> {
    const records = await this.#consumer.poll({ timeoutMs })
    this.#options.signal.throwIfAborted()
    return records
  }

  /** All records from the starts up to the ends. Some of the arrays are empty. */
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
