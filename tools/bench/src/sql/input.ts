import { type Client, succeeded } from '@ottla/client'
import { KafkaError, partitionForKey } from '@ottla/protocol'
import { produceApi } from '@ottla/protocol/messages'
import { RecordBatchBuilder } from '@ottla/protocol/record'
import { countAuctions, createAuction, createBid, createPerson, type Part, PERSON_COUNT, timeOf } from './nexmark.ts'

export const PARTITION_COUNT = 4
/** The input is encoded in slices of this many bids. A slice has one batch for each partition. */
export const BIDS_PER_SLICE = 5000
/** Slices beyond this size are encoded again for each query. */
const KEPT_BYTES_MAX = 2 * 1024 ** 3

/** `bids` is keyed by auction. `bids_by_bidder` has the same bids, partitioned like `persons`. */
export type Source = 'persons' | 'auctions' | 'bids' | 'bids_by_bidder'

/** One batch for each partition that has records. */
type Slice = readonly { readonly index: number; readonly records: Uint8Array }[]

type Event = { readonly date_time: number } & Record<string, unknown>

const keyColumns = { persons: 'id', auctions: 'id', bids: 'auction', bids_by_bidder: 'bidder' } as const

/** Encodes each batch of the input once, and writes it to the topics of any number of runs. */
export class Input {
  readonly #client: Client
  readonly #slices = new Map<string, Slice>()
  #keptBytes = 0

  constructor(client: Client) {
    this.#client = client
  }

  async createTopics(names: readonly string[]): Promise<void> {
    const configs = { 'file.delete.delay.ms': '0' }
    const { topics, partitions } = this.#client.admin
    succeeded(await topics.create(names.map((name) => ({ name, partitions: PARTITION_COUNT, configs }))))
    // `#send` does not retry, so the partitions must have leaders first.
    await partitions.offsetsAt(names.flatMap(listPartitions), 'latest')
  }

  async writePersons(topic: string): Promise<void> {
    for (let first = 0; first < PERSON_COUNT; first += BIDS_PER_SLICE) {
      const create = () => createRange(first, Math.min(PERSON_COUNT, first + BIDS_PER_SLICE), createPerson)
      await this.#send(topic, this.#encodeOnce('persons', `${first}`, create))
    }
  }

  /** Writes `bidCount` bids, or the auctions for them, to the topics `RUN-SOURCE`. Persons belong to part 0. */
  async write(runs: readonly string[], sources: readonly Source[], part: Part, bidCount: number): Promise<void> {
    if (part === 0 && sources.includes('persons')) for (const run of runs) await this.writePersons(`${run}-persons`)
    for (let first = 0; first < bidCount; first += BIDS_PER_SLICE) {
      const end = Math.min(bidCount, first + BIDS_PER_SLICE)
      for (const source of sources.filter((each) => each !== 'persons')) {
        const create = () =>
          source === 'auctions'
            ? createRange(countAuctions(first), countAuctions(end), (index) => createAuction(part, index))
            : createRange(first, end, (index) => createBid(part, index))
        const slice = this.#encodeOnce(source, `${part} ${first} ${end}`, create)
        for (const run of runs) await this.#send(`${run}-${source}`, slice)
      }
    }
  }

  /**
   * Writes a record with a later time to each partition, so that Flink's watermark passes all bids of the part. The
   * records have negative keys that differ between the sources, so they join with nothing.
   */
  async advanceTime(runs: readonly string[], sources: readonly Source[], part: Part, bidCount: number): Promise<void> {
    for (const [position, source] of sources.entries()) {
      const timeMs = source === 'persons' ? Date.now() : timeOf(part, bidCount) + 60_000
      const events = Array.from({ length: PARTITION_COUNT }, (_, partition) => {
        let key = -1000 * (position + 1)
        while (partitionForKey(encodeKey(key), PARTITION_COUNT) !== partition) key -= 1
        return { [keyColumns[source]]: key, date_time: timeMs }
      })
      const slice = encodeSlice(source, events)
      for (const run of runs) await this.#send(`${run}-${source}`, slice)
    }
  }

  #encodeOnce(source: Source, range: string, create: () => Event[]): Slice {
    const name = `${source} ${range}`
    const kept = this.#slices.get(name)
    if (kept !== undefined) return kept
    const slice = encodeSlice(source, create())
    for (const { records } of slice) this.#keptBytes += records.buffer.byteLength
    if (this.#keptBytes <= KEPT_BYTES_MAX) this.#slices.set(name, slice)
    return slice
  }

  async #send(topic: string, slice: Slice): Promise<void> {
    const connection = await this.#client.leaderOf(topic, 0)
    const request = { acks: -1, timeoutMs: 30_000, topicData: [{ name: topic, partitionData: [...slice] }] }
    // Later versions name the topic by its id.
    const { responses } = await connection.send(produceApi, request, { versionMax: 12 })
    for (const { errorCode, errorMessage } of responses.flatMap(({ partitionResponses }) => partitionResponses)) {
      const error = KafkaError.fromCode(errorCode, errorMessage ?? undefined)
      if (error !== undefined) throw error
    }
  }
}

export function listPartitions(topic: string): { topic: string; partition: number }[] {
  return Array.from({ length: PARTITION_COUNT }, (_, partition) => ({ topic, partition }))
}

function createRange(first: number, end: number, create: (index: number) => Event): Event[] {
  return Array.from({ length: end - first }, (_, index) => create(first + index))
}

/** Encodes the key column as a Kafka long, and the other columns as JSON. */
function encodeSlice(source: Source, events: readonly Event[]): Slice {
  const builders = new Map<number, RecordBatchBuilder>()
  for (const event of events) {
    const key = encodeKey(event[keyColumns[source]] as number)
    const partition = partitionForKey(key, PARTITION_COUNT)
    const builder = builders.get(partition) ?? new RecordBatchBuilder({ compression: 'none' })
    builders.set(partition, builder)
    builder.append(event.date_time, key, Buffer.from(JSON.stringify({ ...event, [keyColumns[source]]: undefined })))
  }
  return [...builders].map(([index, builder]) => ({ index, records: builder.buildSync() }))
}

function encodeKey(id: number): Buffer {
  const key = Buffer.allocUnsafe(8)
  key.writeBigInt64BE(BigInt(id))
  return key
}
