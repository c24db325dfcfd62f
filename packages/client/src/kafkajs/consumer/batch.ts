import type { ConsumedBatch } from '../../consumer/records/consumed-batch.ts'
import type { Batch } from '../types/consumer.ts'
import type { KafkaMessage } from '../types/messages.ts'
import { BatchContexts } from './batch-context.ts'
import { messageOf } from './message.ts'

/** Builds the KafkaJS `Batch` of the messages from `fromOffset` on. */
export function batchOf(consumed: ConsumedBatch<Buffer, Buffer>, fromOffset: number): Batch {
  const { topic, partition, highWatermark, nextOffset } = consumed
  const messages: KafkaMessage[] = []
  const contexts = new BatchContexts(consumed)
  for (const record of consumed) {
    if (record.offset >= fromOffset) messages.push(messageOf(record, contexts.at(record.offset)))
  }
  const firstOffset = messages[0]?.offset ?? null
  // The last offset may be a transaction marker that follows the last message.
  const lastOffset = nextOffset - 1
  return {
    topic,
    partition,
    messages,
    highWatermark: String(highWatermark),
    isEmpty: () => messages.length === 0,
    firstOffset: () => firstOffset,
    lastOffset: () => String(lastOffset),
    offsetLag: () => String(highWatermark - 1 - lastOffset),
    offsetLagLow: () => (firstOffset === null ? '0' : String(highWatermark - 1 - Number(firstOffset))),
  }
}
