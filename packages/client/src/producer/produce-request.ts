import { KafkaError, type Uuid, ZERO_UUID } from '@ottla/protocol'
import {
  type ProduceResponse,
  type ProduceResponsePartitionProduceResponse,
  produceApi,
} from '@ottla/protocol/messages'
import type { MetadataSnapshot } from '../metadata-snapshot.ts'
import type { QueuedBatch } from './batching/partition-queue.ts'

interface TopicData {
  readonly name: string
  readonly topicId: Uuid
  readonly partitionData: { readonly index: number; readonly records: Uint8Array }[]
}

/** The first Produce version that identifies topics by id. */
const BY_ID_FROM = 13
const REASONS_MAX = 3

/** Builds a Produce request with one batch per partition, and matches the response to the batches. */
export class ProduceRequestBuilder {
  readonly batches: readonly QueuedBatch[]
  readonly topicData: readonly TopicData[]
  readonly versionMax: number

  constructor(batches: readonly QueuedBatch[], metadata: MetadataSnapshot, versionMax: number) {
    this.batches = batches
    this.topicData = batches.length === 1 ? [topicDataOf(batches[0]!, metadata)] : groupByTopic(batches, metadata)
    const hasIds = this.topicData.every(hasId)
    this.versionMax = Math.min(versionMax, hasIds ? produceApi.latestStable : BY_ID_FROM - 1)
  }

  /** Returns the result of each batch, in batch order. */
  resultsIn({ responses }: ProduceResponse): (ProduceResponsePartitionProduceResponse | undefined)[] {
    const only = responses[0]
    if (this.batches.length === 1 && responses.length === 1 && only?.partitionResponses.length === 1) {
      return only.partitionResponses
    }
    const found = new Map<string, ProduceResponsePartitionProduceResponse>()
    for (const { name, topicId, partitionResponses } of responses) {
      const topic = name !== '' ? name : this.topicData.find((one) => one.topicId === topicId)?.name
      for (const result of partitionResponses) found.set(`${topic} ${result.index}`, result)
    }
    return this.batches.map(({ queue }) => found.get(`${queue.topic} ${queue.partition}`))
  }
}

function topicDataOf({ queue, bytes }: QueuedBatch, metadata: MetadataSnapshot): TopicData {
  const topicId = metadata.topic(queue.topic)?.id ?? ZERO_UUID
  return { name: queue.topic, topicId, partitionData: [{ index: queue.partition, records: bytes! }] }
}

function groupByTopic(batches: readonly QueuedBatch[], metadata: MetadataSnapshot): TopicData[] {
  const topics = new Map<string, TopicData>()
  for (const batch of batches) {
    const { topic, partition } = batch.queue
    const known = topics.get(topic)
    if (known === undefined) topics.set(topic, topicDataOf(batch, metadata))
    else known.partitionData.push({ index: partition, records: batch.bytes! })
  }
  return [...topics.values()]
}

function hasId({ topicId }: TopicData): boolean {
  return topicId !== ZERO_UUID
}

/** Returns an error for each record that the broker has named as invalid (KIP-467), by its index in the batch. */
export function errorsOfRecords(
  { recordErrors }: ProduceResponsePartitionProduceResponse,
  { queue, recordCount }: QueuedBatch,
  { errorName, message }: KafkaError,
): Map<number, KafkaError> {
  const errors = new Map<number, KafkaError>()
  for (const { batchIndex, batchIndexErrorMessage: text } of recordErrors) {
    if (batchIndex < 0 || batchIndex >= recordCount) continue
    errors.set(batchIndex, new KafkaError(errorName, text ? `${queue.name}: ${text}` : message))
  }
  return errors
}

/** Returns the error in a batch's result, including the broker's messages. */
export function errorOfResult(
  result: ProduceResponsePartitionProduceResponse | undefined,
  batch: QueuedBatch,
): KafkaError | undefined {
  if (result?.errorCode === 0) return undefined
  const { name } = batch.queue
  if (result === undefined)
    return new KafkaError('UNKNOWN_SERVER_ERROR', `the broker's response has no result for ${name}`)
  // The summary often quotes a record's error, and a large batch can have thousands of them.
  const summary = result.errorMessage ?? ''
  const reasons = new Set(result.recordErrors.map(({ batchIndexErrorMessage }) => batchIndexErrorMessage ?? ''))
  const others = [...reasons].filter((text) => !summary.includes(text))
  const omitted = others.length > REASONS_MAX ? `and ${others.length - REASONS_MAX} more` : ''
  const texts = [summary, ...others.slice(0, REASONS_MAX), omitted].filter((text) => text !== '')
  const plain = KafkaError.fromCode(result.errorCode)!
  return new KafkaError(plain.errorName, `${name}: ${texts.length > 0 ? texts.join('; ') : plain.message}`)
}
