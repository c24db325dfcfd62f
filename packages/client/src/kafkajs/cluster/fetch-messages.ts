import { fetchApi } from '@ottla/protocol/messages'
import type { Connection } from '../../connection/connection.ts'
import { FetchedChunk } from '../../consumer/fetch/fetched-chunk.ts'
import { RecordDecoder } from '../../consumer/records/record-decoder.ts'
import { throwFirst } from '../admin/topics.ts'
import { batchContextOf } from '../consumer/batch-context.ts'
import { type BufferRecord, buffers, messageOf } from '../consumer/message.ts'
import type { Broker } from '../types/assigner.ts'
import type { KafkaMessage } from '../types/messages.ts'

type FetchOptions = Parameters<Broker['fetch']>[0]

/** The last Fetch version that identifies topics by name. */
const NAMES_UP_TO = 12
const READ_COMMITTED = 1

/** Sends one Fetch request without a fetch session. */
export async function fetchMessages(connection: Connection, options: FetchOptions) {
  const { topics, maxWaitTime = 5_000, minBytes = 1, maxBytes = 10_485_760, rackId = '' } = options
  const request = {
    replicaId: options.replicaId ?? -1,
    isolationLevel: options.isolationLevel ?? READ_COMMITTED,
    maxWaitMs: maxWaitTime,
    minBytes,
    maxBytes,
    rackId,
    sessionEpoch: -1,
    topics: topics.map(({ topic, partitions }) => ({
      topic,
      partitions: partitions.map(({ partition, fetchOffset, maxBytes: partitionMaxBytes }) => {
        return { partition, fetchOffset: Number(fetchOffset), partitionMaxBytes }
      }),
    })),
  }
  const response = await connection.send(fetchApi, request, { versionMax: NAMES_UP_TO })
  throwFirst([response, ...response.responses.flatMap(({ partitions }) => partitions)])
  const responses = response.responses.map(async ({ topic: topicName, partitions }) => ({
    topicName,
    partitions: await Promise.all(
      partitions.map(async ({ partitionIndex: partition, errorCode, highWatermark, records }) => {
        const messages = records === null ? [] : await messagesIn(records, topicName, partition)
        return { partition, errorCode, highWatermark: String(highWatermark), messages }
      }),
    ),
  }))
  return { throttleTime: response.throttleTimeMs, errorCode: 0, responses: await Promise.all(responses) }
}

/** Decodes all fetched messages, including any before the requested offset. */
async function messagesIn(bytes: Uint8Array, topic: string, partition: number): Promise<KafkaMessage[]> {
  const chunk = new FetchedChunk(bytes, { topic, partition, offset: 0, aborted: undefined, isCrcChecked: true })
  const decoder = new RecordDecoder(topic, { key: buffers, value: buffers, undecodable: 'stop' })
  const messages: KafkaMessage[] = []
  for (let batch = await chunk.open(); batch !== undefined; batch = await chunk.open()) {
    const { timestampType } = batch
    const cursor = batch.read()
    const context = batchContextOf(batch)
    while (cursor.moveNext()) {
      messages.push(messageOf(decoder.decode(cursor, { partition, timestampType }) as BufferRecord, context))
    }
  }
  return messages
}
