import type { ProducedBatch } from '../../producer/produced-record.ts'
import type { RecordMetadata } from '../types/messages.ts'

/** Builds one `RecordMetadata` per partition from that partition's first batch. */
export function metadataOf(topicName: string, batches: readonly ProducedBatch[]): RecordMetadata[] {
  const found = new Map<number, RecordMetadata>()
  for (const { partition, offset, appendTimeMs, logStartOffset } of batches) {
    if (found.has(partition)) continue
    found.set(partition, {
      topicName,
      partition,
      errorCode: 0,
      baseOffset: String(offset),
      logAppendTime: String(appendTimeMs),
      logStartOffset: String(logStartOffset),
    })
  }
  return [...found.values()]
}
