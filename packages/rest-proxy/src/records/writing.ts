import { PartialSendError, type ProducedRecord, type RecordToSend, type TopicMetadata } from '@ottla/client'
import type { Caller } from '@ottla/http-logins'
import { HttpError } from '@ottla/http-server'
import { isKafkaError } from '../errors.ts'
import { partitionIn, topicNotFound } from '../topics.ts'

export interface NewRecord extends RecordToSend<Uint8Array, Uint8Array> {
  readonly headers?: readonly { readonly key: string; readonly value: Uint8Array | null }[] | undefined
}

export type Written = ProducedRecord | { readonly error: unknown }

/**
 * Backoffs while waiting for auto-creation. A broker returns the same error for a topic that it is creating and for one
 * that it will not create.
 */
const CREATION_BACKOFFS_MS = [20, 50, 100, 200, 400, 800, 1_500, 3_000, 4_000]
/** Upper bounds on the encoding overhead of a one-record batch, and of one header. */
const RECORD_OVERHEAD_BYTES = 128
const HEADER_OVERHEAD_BYTES = 10

/** Returns the metadata of a topic to write to, waiting for auto-creation if the brokers allow it. */
export async function writableTopic({ client }: Caller, topic: string): Promise<TopicMetadata> {
  for (let attempt = 0; ; attempt += 1) {
    try {
      return await client.topic(topic, { allowAutoTopicCreation: true })
    } catch (error) {
      if (!isKafkaError(error, 'UNKNOWN_TOPIC_OR_PARTITION', 'LEADER_NOT_AVAILABLE')) throw error
      if (attempt === CREATION_BACKOFFS_MS.length) throw topicNotFound(topic)
      await client.clock.sleep(CREATION_BACKOFFS_MS[attempt]!)
    }
  }
}

/** Returns topic metadata that includes `partition`, refreshing it in case the partition is new. */
export async function withPartition(caller: Caller, known: TopicMetadata, partition: number): Promise<TopicMetadata> {
  if (partition < known.partitions.length) return known
  const fresh = await caller.client.topic(known.name, { fresh: true })
  partitionIn(fresh, known.name, partition)
  return fresh
}

/** Rejects an oversized record up front. The producer would reject it only after sending the records before it. */
export function requireFit({ key, value, headers = [] }: NewRecord, bytesMax: number, place: string): void {
  let bytes = RECORD_OVERHEAD_BYTES + (key?.length ?? 0) + (value?.length ?? 0)
  for (const one of headers) bytes += HEADER_OVERHEAD_BYTES + Buffer.byteLength(one.key) + (one.value?.length ?? 0)
  if (bytes > bytesMax)
    throw new HttpError(413, `${place} takes ${bytes} bytes, more than max.request.size (${bytesMax})`)
}

/** Produces the records and returns the outcome of each. */
export async function writeRecords(
  caller: Caller,
  topic: string,
  records: readonly NewRecord[],
): Promise<readonly Written[]> {
  try {
    return await caller.withProducer((producer) => producer.send(topic, records))
  } catch (error) {
    return error instanceof PartialSendError ? error.outcomes : records.map(() => ({ error }))
  }
}
