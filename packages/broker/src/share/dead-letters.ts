import { KafkaError } from '@ottla/protocol'
import { BatchView, RecordBatchBuilder, type RecordView, sizeOfHeaders } from '@ottla/protocol/record'
import type { ShareGroupConfig } from '../config/share-group-config.ts'
import { appendToLeader } from '../coordinator/leader-append.ts'
import type { ShareParts } from '../coordinator/share-host.ts'
import { isInternalTopic } from '../metadata/internal-topic.ts'
import { topicConfigIn } from '../replica/log-config.ts'
import type { DeadRun } from './deliveries.ts'
import type { LogSpan, PartitionReader } from './partition-reader.ts'

export interface DeadLetterSource {
  readonly groupId: string
  readonly topic: string
  readonly partition: number
  readonly reader: PartitionReader
  readonly config: ShareGroupConfig
}

type DeadRecord = Omit<RecordView, 'timestamp'>

/** The names and texts of KIP-1191. */
const PREFIX = '__dlq.errors.'
const MESSAGES = {
  rejected: 'Offset rejected by client.',
  exhausted: 'Offset delivery count exceeded the threshold.',
} as const
const OMITTED_HEADER = 'ottla.dlq.record.omitted'
const ERROR_HEADER = 'ottla.dlq.error'

const READ_BYTES = 1024 * 1024
/** For the header of the batch and the lengths in a record. */
const OVERHEAD_BYTES = 128
const encoder = new TextEncoder()

/**
 * Writes the first records of a run to the dead letter topic of the group, as many as one read gives. Resolves with the last
 * offset that is dealt with and the number of letters; rejects with a `KafkaError`. A retry may write a letter twice.
 */
export async function sendDeadLetters(
  parts: ShareParts,
  source: DeadLetterSource,
  run: DeadRun,
): Promise<{ readonly last: number; readonly count: number }> {
  const { topic, bytesMax } = targetOf(parts, source)
  const read = await source.reader.read(run.first, run.last - run.first + 1, READ_BYTES)
  const batches = [new RecordBatchBuilder()]
  for (const span of read.spans) {
    if (span.isVoid || span.first > run.last) continue
    for (const record of await recordsOf(parts, span, run)) {
      const { key, value, headers, sizeBytes } = letterOf(record, source, run, bytesMax)
      const batch = batches.at(-1)!
      if (batch.recordCount > 0 && batch.sizeBytes + sizeBytes > bytesMax) batches.push(new RecordBatchBuilder())
      batches.at(-1)!.append(parts.clock.now(), key, value, headers)
    }
  }
  source.reader.giveBack(read)
  const partition = source.partition % topic.partitions.length
  const filled = batches.filter(({ recordCount }) => recordCount > 0)
  for (const batch of filled) await appendToLeader(parts, topic, partition, batch.buildSync())
  // Without a span the log has lost the first record, and may have the next.
  const last = Math.min(run.last, read.spans.at(-1)?.last ?? run.first)
  return { last, count: filled.reduce((sum, { recordCount }) => sum + recordCount, 0) }
}

/** A batch that cannot be decoded may be the very reason why workers failed. Its letters only point to it. */
async function recordsOf({ decode, logger }: ShareParts, span: LogSpan, run: DeadRun): Promise<DeadRecord[]> {
  const first = Math.max(span.first, run.first)
  const last = Math.min(span.last, run.last)
  try {
    return [...(await decode(new BatchView(span.bytes!)))].filter(({ offset }) => offset >= first && offset <= last)
  } catch (error) {
    logger.warn({ offset: span.first, error }, 'a batch cannot be decoded; its dead letters get no copies')
    const lost = {
      key: null,
      value: null,
      headers: [{ key: OMITTED_HEADER, value: encoder.encode('cannot be decoded') }],
    }
    return Array.from({ length: last - first + 1 }, (_, index) => ({ ...lost, offset: first + index }))
  }
}

/** The topic has to agree: otherwise the right to change a group's settings would be a right to write to any topic. */
function targetOf({ image, config }: ShareParts, source: DeadLetterSource) {
  const name = source.config.deadLetterTopic
  const topic = image().topicsByName.get(name)
  const refuse = (problem: string) => new KafkaError('INVALID_CONFIG', `The dead letter topic ${name} ${problem}.`)
  if (topic === undefined) throw refuse('does not exist')
  if (name === source.topic) throw refuse('is read by the group itself')
  const settings = topicConfigIn(image(), config(), name)
  if (isInternalTopic(name) || !settings.errorsDeadletterqueueGroupEnable) {
    throw refuse('does not have errors.deadletterqueue.group.enable=true')
  }
  return { topic, bytesMax: settings.maxMessageBytes }
}

/** A record that is too large for the topic is replaced by a letter that only points to it. */
function letterOf(record: DeadRecord, source: DeadLetterSource, run: DeadRun, bytesMax: number) {
  const context = Object.entries({
    topic: source.topic,
    partition: source.partition,
    offset: record.offset,
    group: source.groupId,
    'delivery.count': run.value,
    message: MESSAGES[run.cause],
  }).map(([name, text]) => ({ key: PREFIX + name, value: encoder.encode(String(text)) }))
  const error = run.failure ? { key: ERROR_HEADER, value: encoder.encode(run.failure) } : undefined
  // The error must not make a letter too large even without its copy, or the partition would stop.
  if (error && sizeOfHeaders([...context, error]) + 2 * OVERHEAD_BYTES <= bytesMax) context.push(error)
  if (!source.config.copiesDeadRecords) return sized({ key: null, value: null, headers: context })
  const own = record.headers.filter(({ key }) => !isContextHeader(key))
  const copy = sized({ key: record.key, value: record.value, headers: [...own, ...context] })
  if (copy.sizeBytes <= bytesMax) return copy
  const omitted = { key: OMITTED_HEADER, value: encoder.encode('too large for max.message.bytes') }
  return sized({ key: null, value: null, headers: [...context, omitted] })
}

function isContextHeader(key: string): boolean {
  return key.startsWith(PREFIX) || key === ERROR_HEADER
}

function sized(letter: Pick<RecordView, 'key' | 'value' | 'headers'>) {
  const { key, value, headers } = letter
  return { ...letter, sizeBytes: OVERHEAD_BYTES + (key?.length ?? 0) + (value?.length ?? 0) + sizeOfHeaders(headers) }
}
