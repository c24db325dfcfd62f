import type { Client, ConsumedRecord } from '@ottla/client'
import type { TopicPartition } from '../../define/connector.ts'
import { nameOf } from './sink-partitions.ts'

const FETCH_BYTES = 64 * 1024
/** Reading past this many records is cheaper than another request. */
const SKIPPED_RECORDS_MAX = 200

/** Looks into a sink's topics as its consumer sees them, without moving the consumer. */
export class SinkLog {
  readonly client: Client
  readonly #isolation: 'read-committed' | 'read-uncommitted'

  constructor(client: Client, isCommittedOnly: boolean) {
    this.client = client
    this.#isolation = isCommittedOnly ? 'read-committed' : 'read-uncommitted'
  }

  offsetsAt(partitions: readonly TopicPartition[], position: 'earliest' | 'latest'): Promise<number[]> {
    return this.client.admin.partitions.offsetsAt(partitions.map(nameOf), position, this.#isolation)
  }

  /** Returns the timestamp of the first record in a range of offsets, or Infinity if there is none. */
  async findFirstTime(partition: TopicPartition, from: number, until: number): Promise<number> {
    if (from < until) for await (const record of this.read(partition, from)) return record.timestampMs
    return Infinity
  }

  async *readAt(partition: TopicPartition, offsets: readonly number[]): AsyncGenerator<ConsumedRecord> {
    const [start] = await this.offsetsAt([partition], 'earliest')
    const [end] = await this.offsetsAt([partition], 'latest')
    const wanted = new Set(offsets.filter((offset) => offset >= start! && offset < end!))
    const rest = [...wanted].sort((one, other) => other - one)
    while (rest.length > 0) {
      for await (const record of this.read(partition, rest.pop()!)) {
        if (wanted.delete(record.offset)) yield record
        while (rest.at(-1)! <= record.offset) rest.pop()
        if ((rest.at(-1) ?? Infinity) > record.offset + SKIPPED_RECORDS_MAX) break
      }
    }
  }

  read(partition: TopicPartition, from: number, until: number | 'end' = 'end'): AsyncIterable<ConsumedRecord> {
    return this.client.read({
      ...nameOf(partition),
      from,
      until,
      isolation: this.#isolation,
      maxBytes: FETCH_BYTES,
    })
  }
}
