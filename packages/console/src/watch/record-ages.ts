import type { Client, TopicPartition } from '@ottla/client'
import { OffsetHistory } from '@ottla/platform/history'
import { KafkaError } from '@ottla/protocol'

/** A partition offset that a group has not consumed yet. */
export interface Unread extends TopicPartition {
  readonly offset: number
}

/**
 * The maximum number of record timestamps to fetch for one cluster snapshot. The rest are fetched for the next
 * snapshot.
 */
const READS_MAX = 50
const READ_BYTES_MAX = 16 * 1024 * 1024
const MARKS_MAX = 64

const partitionKey = ({ topic, partition }: TopicPartition) => `${topic}/${partition}`
const placeKey = (place: Unread) => `${partitionKey(place)}/${place.offset}`

/**
 * Estimates when the record at an offset arrived. It interpolates between observed end offsets, and reads the timestamp
 * of a record that predates them.
 */
export class RecordAges {
  readonly #client: Client
  #marks = new Map<string, OffsetHistory>()
  /** The cached record timestamps; `undefined` if the record could not be read. */
  #timestamps = new Map<string, number | undefined>()

  constructor(client: Client) {
    this.#client = client
  }

  /** Records the current end offsets, and forgets the partitions that are not listed. */
  noteEnds(atMs: number, ends: Iterable<Unread>): void {
    const before = this.#marks
    this.#marks = new Map()
    for (const { offset: end, ...partition } of ends) {
      const key = partitionKey(partition)
      if (this.#marks.has(key)) continue
      const known = before.get(key)
      // A lower end offset means that the partition was recreated.
      const marks = known !== undefined && end >= known.endOffset ? known : new OffsetHistory(end, atMs)
      marks.add(end, atMs, MARKS_MAX)
      this.#marks.set(key, marks)
    }
  }

  /** Reads the record timestamps that `arrivalMs` needs for these offsets. */
  async prepare(places: readonly Unread[]): Promise<void> {
    const before = this.#timestamps
    this.#timestamps = new Map()
    let [reads, bytes] = [0, 0]
    for (const place of places.filter((one) => this.#interpolated(one) === undefined)) {
      const key = placeKey(place)
      if (before.has(key)) this.#timestamps.set(key, before.get(key))
      if (this.#timestamps.has(key) || reads >= READS_MAX || bytes >= READ_BYTES_MAX) continue
      const record = await this.#recordAt(place)
      reads += 1
      bytes += record?.value?.length ?? 0
      this.#timestamps.set(key, record !== undefined && record.timestampMs >= 0 ? record.timestampMs : undefined)
    }
  }

  /** Returns a record's estimated arrival time, falling back to the first time that it was known to exist. */
  arrivalMs(place: Unread): number | undefined {
    const firstSeenMs = this.#marks.get(partitionKey(place))?.startMs
    return this.#interpolated(place) ?? this.#timestamps.get(placeKey(place)) ?? firstSeenMs
  }

  /** Whether `arrivalMs` has more than the first time that the record was known to exist. */
  isKnown(place: Unread): boolean {
    return (this.#interpolated(place) ?? this.#timestamps.get(placeKey(place))) !== undefined
  }

  #interpolated(place: Unread): number | undefined {
    return this.#marks.get(partitionKey(place))?.writtenMs(place.offset)
  }

  async #recordAt({ topic, partition, offset }: Unread) {
    const range = { from: offset, until: offset + 1, maxBytes: 1, maxWaitMs: 0, includeControl: true }
    try {
      for await (const record of this.#client.read({ topic, partition, ...range })) return record
    } catch (error) {
      // The user may be allowed to describe the topic but not to read it, or retention may have deleted the record.
      if (!(error instanceof KafkaError)) throw error
    }
    return undefined
  }
}
