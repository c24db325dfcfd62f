import type { Client } from '@ottla/client'
import { KafkaError } from '@ottla/protocol'
import { fetchApi } from '@ottla/protocol/messages'
import { batches } from '@ottla/protocol/record'

export interface ReadRecord {
  readonly offset: number
  readonly value: string
}

/** A fetched batch failed its CRC check, so any client would reject it. */
export class DamagedBatchError extends Error {
  override readonly name = 'DamagedBatchError'
  readonly baseOffset: number

  constructor(place: string, baseOffset: number) {
    super(`${place}: the batch at offset ${baseOffset} has a wrong checksum`)
    this.baseOffset = baseOffset
  }
}

const FETCH_BYTES = 4 * 1024 * 1024
const BATCH_BYTES_MAX = 64 * 1024 * 1024

/** Reads a partition from an offset to its end. Throws on a gap or a CRC mismatch. */
export async function readPartition(
  client: Client,
  topic: string,
  partition: number,
  from: number,
): Promise<{ records: ReadRecord[]; end: number }> {
  const { latest: end } = await client.admin.partitions.bounds({ topic, partition })
  const records: ReadRecord[] = []
  let offset = from
  while (offset < end) {
    const bytes = await client.retrying(() => fetchFrom(client, topic, partition, offset))
    const before = offset
    for (const batch of batches(bytes)) {
      if (!batch.isCrcValid()) throw new DamagedBatchError(`${topic}-${partition}`, batch.baseOffset)
      for (const record of await batch.decodedRecords(BATCH_BYTES_MAX)) {
        if (record.offset < offset || record.offset >= end) continue
        if (record.offset > offset) throw new Error(`${topic}-${partition}: ${record.offset} follows ${offset - 1}`)
        records.push({ offset, value: Buffer.from(record.value ?? []).toString() })
        offset += 1
      }
    }
    if (offset === before) throw new Error(`${topic}-${partition}: nothing at offset ${offset}, below its end ${end}`)
  }
  return { records, end }
}

/** Reads the batch that contains an offset. Throws if the broker returns another batch first. */
export async function readBatchAt(
  client: Client,
  topic: string,
  partition: number,
  offset: number,
): Promise<ReadRecord[]> {
  const bytes = await client.retrying(() => fetchFrom(client, topic, partition, offset, 1))
  for (const batch of batches(bytes)) {
    if (!batch.isCrcValid()) throw new DamagedBatchError(`${topic}-${partition}`, batch.baseOffset)
    if (batch.lastOffset < offset) continue
    if (batch.baseOffset > offset) break
    const records: ReadRecord[] = []
    for (const record of await batch.decodedRecords(BATCH_BYTES_MAX)) {
      records.push({ offset: record.offset, value: Buffer.from(record.value ?? []).toString() })
    }
    return records
  }
  throw new Error(`${topic}-${partition}: offset ${offset} was requested but is not in the response`)
}

export async function fetchFrom(
  client: Client,
  topic: string,
  partition: number,
  offset: number,
  maxBytes = FETCH_BYTES,
): Promise<Uint8Array> {
  const connection = await client.leaderOf(topic, partition)
  const { id } = await client.topic(topic)
  const partitions = [{ partition, fetchOffset: offset, partitionMaxBytes: maxBytes }]
  const response = await connection.send(fetchApi, {
    replicaId: -1,
    maxWaitMs: 0,
    minBytes: 1,
    maxBytes,
    topics: [{ topic, topicId: id!, partitions }],
  })
  const found = response.responses[0]?.partitions[0]
  const error = KafkaError.fromCode(response.errorCode || (found?.errorCode ?? 0), `${topic}-${partition} at ${offset}`)
  if (error !== undefined) throw error
  return found?.records ?? new Uint8Array(0)
}
