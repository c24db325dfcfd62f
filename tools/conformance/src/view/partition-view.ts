import { type Client, isRetriableError } from '@ottla/client'
import { type FetchResponse, fetchApi, listOffsetsApi } from '@ottla/protocol/messages'
import { type BatchView, batches, controlRecordType } from '@ottla/protocol/record'
import { throwIfFailed } from '../rejected.ts'
import { type PlainRecord, plainBytes, plainHeaders } from './plain-record.ts'
import { ProducerTrace } from './producer-trace.ts'

export type Isolation = 'read_uncommitted' | 'read_committed'

/** A consumer's view of a partition, from its start offset to its end offset. */
export interface PartitionView {
  readonly start: number
  readonly end: number
  readonly records: readonly PlainRecord[]
  /** The producer state derived from the batch headers. */
  readonly producers: ProducerTrace
}

/** Returns the end offset that a consumer sees: the last stable offset for `read_committed`. */
export function endOffset(client: Client, topic: string, partition: number, isolation: Isolation): Promise<number> {
  return listOffset(client, topic, partition, isolation, LATEST)
}

type FetchedPartition = FetchResponse['responses'][number]['partitions'][number]

const EARLIEST = -2
const LATEST = -1
const FETCH_BYTES = 1024 * 1024
const BATCH_BYTES_MAX = 256 * 1024 * 1024

export async function viewPartition(
  client: Client,
  topic: string,
  partition: number,
  isolation: Isolation,
): Promise<PartitionView> {
  const start = await listOffset(client, topic, partition, isolation, EARLIEST)
  const end = await listOffset(client, topic, partition, isolation, LATEST)
  const records: PlainRecord[] = []
  const producers = new ProducerTrace()
  let offset = start
  while (offset < end) {
    const fetched = await fetchFrom(client, topic, partition, isolation, offset)
    const before = offset
    const aborted = new AbortedTransactions(fetched.abortedTransactions ?? [])
    for (const batch of batches(fetched.records ?? new Uint8Array(0))) {
      const isAborted = aborted.hold(batch)
      offset = Math.max(offset, batch.lastOffset + 1)
      await producers.note(batch)
      if (batch.isControl || (isolation === 'read_committed' && isAborted)) continue
      for (const record of await batch.decodedRecords(BATCH_BYTES_MAX)) {
        if (record.offset < before || record.offset >= end) continue
        records.push({
          offset: record.offset,
          timestamp: batch.timestampType === 'append' ? batch.maxTimestamp : record.timestamp,
          timestampType: batch.timestampType === 'append' ? 'LogAppendTime' : 'CreateTime',
          key: plainBytes(record.key),
          value: plainBytes(record.value),
          leaderEpoch: batch.partitionLeaderEpoch,
          headers: plainHeaders(record.headers),
        })
      }
    }
    // Stop if there is no progress, because compaction may have removed the last records.
    if (offset === before) break
  }
  return { start, end, records, producers }
}

/**
 * Filters aborted records as a consumer does: the fetch response lists aborted transactions, and their markers end
 * them.
 */
class AbortedTransactions {
  readonly #waiting: { producerId: number; firstOffset: number }[]
  readonly #open = new Set<number>()

  constructor(listed: readonly { producerId: number; firstOffset: number }[]) {
    this.#waiting = [...listed].sort((a, b) => a.firstOffset - b.firstOffset)
  }

  /** Whether the batch belongs to an aborted transaction. Call it for every batch of a response, in order. */
  hold(batch: BatchView): boolean {
    while (this.#waiting[0] !== undefined && this.#waiting[0].firstOffset <= batch.lastOffset) {
      this.#open.add(this.#waiting.shift()!.producerId)
    }
    if (!batch.isTransactional || !this.#open.has(batch.producerId)) return false
    if (batch.isControl) {
      for (const record of batch.records()) {
        if (controlRecordType(record.key) === 'ABORT') this.#open.delete(batch.producerId)
      }
    }
    return true
  }
}

async function fetchFrom(
  client: Client,
  topic: string,
  partition: number,
  isolation: Isolation,
  offset: number,
): Promise<FetchedPartition> {
  return atLeader(client, topic, partition, async (connection) => {
    const { id } = await client.topic(topic)
    const partitions = [{ partition, fetchOffset: offset, partitionMaxBytes: FETCH_BYTES }]
    const response = await connection.send(
      fetchApi,
      {
        replicaId: -1,
        maxWaitMs: 0,
        minBytes: 1,
        maxBytes: FETCH_BYTES,
        isolationLevel: levelOf(isolation),
        topics: [{ topic, topicId: id!, partitions }],
      },
      id === undefined ? { versionMax: 12 } : {},
    )
    const found = response.responses[0]?.partitions[0]
    throwIfFailed(response.errorCode || (found?.errorCode ?? 0), `${topic}-${partition} at ${offset}`)
    return found!
  })
}

async function listOffset(
  client: Client,
  topic: string,
  partition: number,
  isolation: Isolation,
  timestamp: number,
): Promise<number> {
  return atLeader(client, topic, partition, async (connection) => {
    const topics = [{ name: topic, partitions: [{ partitionIndex: partition, timestamp }] }]
    const request = { replicaId: -1, isolationLevel: levelOf(isolation), topics }
    const answer = await connection.send(listOffsetsApi, request)
    const found = answer.topics[0]!.partitions[0]!
    throwIfFailed(found.errorCode, `${topic}-${partition}`)
    return found.offset
  })
}

/** Sends a request to the partition's leader, allowing for a leader change. */
function atLeader<T>(
  client: Client,
  topic: string,
  partition: number,
  ask: (connection: Awaited<ReturnType<Client['leaderOf']>>) => Promise<T>,
): Promise<T> {
  return client.retrying(async () => {
    try {
      return await ask(await client.leaderOf(topic, partition))
    } catch (error) {
      if (isRetriableError(error)) client.metadata.forget(topic)
      throw error
    }
  })
}

function levelOf(isolation: Isolation): number {
  return isolation === 'read_committed' ? 1 : 0
}
