import { counter, defineMetrics, type Metrics } from '@ottla/platform'
import { sizeOfBytes } from '@ottla/protocol'
import { BatchCursor } from '@ottla/protocol/record'
import type { AppendResult } from '@ottla/storage'
import type { Partition } from './partition.ts'
import type { Reader } from './reader.ts'
import type { FetchResult, ProduceResult } from './replicas.ts'

const TOPICS = 'kafka.server:type=BrokerTopicMetrics,name='
const ofTopic = (name: string, text: string, kafkaName: string) =>
  counter(name, ['topic'], text, `${TOPICS}${kafkaName}PerSec`)

/** The traffic of each topic on this broker. A request counts once for each of its partitions. */
export const topicMetrics = defineMetrics({
  messagesIn: ofTopic('kafka_server_messages_in_total', 'Records that were produced and acknowledged.', 'MessagesIn'),
  bytesIn: ofTopic('kafka_server_bytes_in_total', 'Bytes of batches that were produced and acknowledged.', 'BytesIn'),
  bytesOut: ofTopic('kafka_server_bytes_out_total', 'Bytes of batches sent to consumers.', 'BytesOut'),
  bytesRejected: ofTopic('kafka_server_bytes_rejected_total', 'Bytes of batches that were too large.', 'BytesRejected'),
  produceRequests: ofTopic(
    'kafka_server_produce_requests_total',
    'Append requests, counted per partition.',
    'TotalProduceRequests',
  ),
  failedProduceRequests: ofTopic(
    'kafka_server_failed_produce_requests_total',
    'Failed appends, excluding those caused by a leader change.',
    'FailedProduceRequests',
  ),
  fetchRequests: ofTopic(
    'kafka_server_fetch_requests_total',
    'Reads of a partition, by consumers and followers. A fetch session does not read its idle partitions.',
    'TotalFetchRequests',
  ),
  failedFetchRequests: ofTopic(
    'kafka_server_failed_fetch_requests_total',
    'Failed reads, excluding those caused by a leader change or an offset out of range.',
    'FailedFetchRequests',
  ),
  invalidCrc: ofTopic(
    'kafka_server_invalid_message_crc_records_total',
    'Batches rejected as corrupt.',
    'InvalidMessageCrcRecords',
  ),
  invalidRecords: ofTopic(
    'kafka_server_invalid_offset_or_sequence_records_total',
    'Batches rejected for their offsets, sequence numbers, magic byte or structure.',
    'InvalidOffsetOrSequenceRecords',
  ),
  noKey: ofTopic(
    'kafka_server_no_key_compacted_topic_records_total',
    'Records that a compacted topic rejected because they had no key.',
    'NoKeyCompactedTopicRecords',
  ),
  produceConversions: ofTopic(
    'kafka_server_produce_message_conversions_total',
    'Records produced in a message format from before Kafka 0.11.',
    'ProduceMessageConversions',
  ),
  fetchConversions: ofTopic(
    'kafka_server_fetch_message_conversions_total',
    'Records that were converted for consumers from before Kafka 0.11.',
    'FetchMessageConversions',
  ),
  reassignmentBytesOut: ofTopic(
    'kafka_server_reassignment_bytes_out_total',
    'Bytes sent to replicas that a reassignment is adding.',
    'ReassignmentBytesOut',
  ),
})

export const waitMetrics = defineMetrics({
  expiredProduces: counter(
    'kafka_server_delayed_produce_expires_total',
    [],
    'Appends with acks=all that timed out waiting for replicas.',
    'kafka.server:type=DelayedProduceMetrics,name=ExpiresPerSec',
  ),
  expiredFetches: counter(
    'kafka_server_delayed_fetch_expires_total',
    ['fetcher_type'],
    'Fetches that reached their maximum wait time.',
    'kafka.server:type=DelayedFetchMetrics,name=ExpiresPerSec',
  ),
})

type Counts = Record<keyof typeof topicMetrics, number>

const FIELDS = Object.keys(topicMetrics) as (keyof Counts)[]
const ZERO_COUNTS = Object.fromEntries(FIELDS.map((field) => [field, 0])) as Counts
/** Outcomes that do not count as failures, because clients recover from them on their own. */
const ORDINARY_OUTCOMES: ReadonlySet<string> = new Set([
  'NONE',
  'NOT_LEADER_OR_FOLLOWER',
  'FENCED_LEADER_EPOCH',
  'UNKNOWN_LEADER_EPOCH',
  'UNKNOWN_TOPIC_OR_PARTITION',
  'OFFSET_OUT_OF_RANGE',
  'OFFSET_MOVED_TO_TIERED_STORAGE',
])
const MAGIC_POSITION = 16
const CURRENT_MAGIC = 2

/**
 * Counts traffic per topic. Only topics with a replica on this broker are counted, so a client cannot create new
 * series.
 */
export class TopicMeter {
  readonly #byTopic = new Map<string, Counts>()
  readonly #expiredProduces
  readonly #expiredFetches

  constructor(metrics: Metrics) {
    for (const field of FIELDS) {
      const read = () => Array.from(this.#byTopic, ([topic, counts]) => ({ labels: { topic }, value: counts[field] }))
      metrics.observeAll?.(topicMetrics[field], read)
    }
    this.#expiredProduces = metrics.counter(waitMetrics.expiredProduces)
    this.#expiredFetches = {
      consumer: metrics.counter(waitMetrics.expiredFetches, { fetcher_type: 'consumer' }),
      follower: metrics.counter(waitMetrics.expiredFetches, { fetcher_type: 'follower' }),
    }
  }

  add(topic: string): void {
    if (!this.#byTopic.has(topic)) this.#byTopic.set(topic, { ...ZERO_COUNTS })
  }

  remove(topic: string): void {
    this.#byTopic.delete(topic)
  }

  /**
   * Starts counting a produce to one partition. Call it before the append, because the log then takes over the records'
   * memory. Returns a function that counts the append's result and returns it unchanged.
   */
  producing(topic: string, records: Uint8Array): (result: ProduceResult) => ProduceResult {
    const sizeBytes = records.length
    const isConverted = records[MAGIC_POSITION] !== CURRENT_MAGIC
    return (result) => {
      const counts = this.#byTopic.get(topic)
      if (counts === undefined) return result
      counts.produceRequests += 1
      if (!isAppended(result)) this.#countFailure(counts, result, sizeBytes)
      else if (!result.isDuplicate) {
        const recordCount = result.lastOffset - result.baseOffset + 1
        counts.messagesIn += recordCount
        counts.bytesIn += sizeBytes
        if (isConverted) counts.produceConversions += recordCount
      }
      return result
    }
  }

  /** Counts a read. Bytes for a consumer are counted later, when they are sent, because its quota may withhold them. */
  fetched(partition: Partition, reader: Reader, result: FetchResult): void {
    const counts = this.#byTopic.get(partition.topic)
    if (counts === undefined) return
    counts.fetchRequests += 1
    if (!ORDINARY_OUTCOMES.has(result.errorName)) counts.failedFetchRequests += 1
    if (reader.kind === 'follower' && partition.image.addingReplicas.includes(reader.brokerId)) {
      counts.reassignmentBytesOut += fetchedBytesOf(result)
    }
  }

  sentToConsumer(topic: string, sizeBytes: number): void {
    const counts = this.#byTopic.get(topic)
    if (counts !== undefined) counts.bytesOut += sizeBytes
  }

  convertedForConsumer(topic: string, batches: Uint8Array): void {
    const counts = this.#byTopic.get(topic)
    const cursor = new BatchCursor(batches)
    while (counts !== undefined && cursor.moveNext()) counts.fetchConversions += cursor.view.recordCount
  }

  fetchExpired({ kind }: Reader): void {
    this.#expiredFetches[kind === 'follower' ? kind : 'consumer'].add(1)
  }

  #countFailure(counts: Counts, { errorName, recordErrors }: ProduceResult, sizeBytes: number): void {
    if (!ORDINARY_OUTCOMES.has(errorName)) counts.failedProduceRequests += 1
    if (errorName === 'MESSAGE_TOO_LARGE' || errorName === 'RECORD_LIST_TOO_LARGE') counts.bytesRejected += sizeBytes
    if (errorName === 'CORRUPT_MESSAGE') counts.invalidCrc += 1
    if (errorName === 'REQUEST_TIMED_OUT') this.#expiredProduces.add(1)
    if (errorName !== 'INVALID_RECORD') return
    // INVALID_RECORD comes with per-record errors only if records lack a key, so count those errors as missing keys.
    if (recordErrors.length > 0) counts.noKey += recordErrors.length
    else counts.invalidRecords += 1
  }
}

function isAppended(result: ProduceResult): result is AppendResult {
  return result.errorName === 'NONE'
}

export function fetchedBytesOf({ records, range }: FetchResult): number {
  return range?.length ?? sizeOfBytes(records)
}
