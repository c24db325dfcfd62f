import { PartialSendError, type ProducedRecord, type RecordToSend, type TopicMetadata } from '@ottla/client'
import { HttpError } from '@ottla/http-server'
import type { Caller } from '../access/caller.ts'
import { isKafkaError } from '../refusals.ts'
import { partitionIn, topicNotFound } from '../topics.ts'

export interface NewRecord extends RecordToSend<Uint8Array, Uint8Array> {
  readonly headers?: readonly { readonly key: string; readonly value: Uint8Array | null }[] | undefined
}

export type Written = ProducedRecord | { readonly error: unknown }

/** A broker gives the same answer for a topic that it is creating and for one that it will not create. */
const CREATION_PAUSES_MS = [20, 50, 100, 200, 400, 800, 1_500, 3_000, 4_000]
/** More than the framing of a batch with one record takes, and of one header. */
const RECORD_OVERHEAD_BYTES = 128
const HEADER_OVERHEAD_BYTES = 10

/** The topic to write to; the brokers create it if they are set to. */
export async function writableTopic({ client }: Caller, topic: string): Promise<TopicMetadata> {
  for (let attempt = 0; ; attempt += 1) {
    try {
      return await client.topic(topic, { allowAutoTopicCreation: true })
    } catch (error) {
      if (!isKafkaError(error, 'UNKNOWN_TOPIC_OR_PARTITION', 'LEADER_NOT_AVAILABLE')) throw error
      if (attempt === CREATION_PAUSES_MS.length) throw topicNotFound(topic)
      await client.clock.sleep(CREATION_PAUSES_MS[attempt]!)
    }
  }
}

/** The topic with the partition that a record names, which may be new. */
export async function withPartition(caller: Caller, known: TopicMetadata, partition: number): Promise<TopicMetadata> {
  if (partition < known.partitions.length) return known
  const fresh = await caller.client.topic(known.name, { fresh: true })
  partitionIn(fresh, known.name, partition)
  return fresh
}

/** The producer would refuse such a record only after it has sent those before it. */
export function requireFit({ key, value, headers = [] }: NewRecord, bytesMax: number, place: string): void {
  let bytes = RECORD_OVERHEAD_BYTES + (key?.length ?? 0) + (value?.length ?? 0)
  for (const one of headers) bytes += HEADER_OVERHEAD_BYTES + Buffer.byteLength(one.key) + (one.value?.length ?? 0)
  if (bytes > bytesMax)
    throw new HttpError(413, `${place} takes ${bytes} bytes, more than max.request.size (${bytesMax})`)
}

/** What became of each record. */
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
