import { bufferOf } from '@ottla/platform'
import type { Uuid } from '@ottla/protocol'
import {
  type BatchView,
  type ControlBatchOptions,
  CorruptBatchError,
  RecordBatchBuilder,
  readInt64,
  writeInt64,
} from '@ottla/protocol/record'

/**
 * The control record that ends the part of a log that was copied from another cluster. A log forgets all producers at
 * this record, because its own cluster hands out the same ids. `docs/internals/link-copying.md` has the format.
 */
export interface PromotionMarker {
  /** The promoted topic. A log can also contain the markers of the topics that it was copied from. */
  readonly topicId: Uuid
  /** The offset after the last copied batch. */
  readonly copiedOffset: number
  /** The highest id of the forgotten producers, or -1. */
  readonly producerIdMax: number
}

/** Version 0 and the type "OT", which is far above Kafka's types. Clients and Kafka skip unknown control records. */
const KEY = Buffer.from([0, 0, 0x4f, 0x54])
const COPIED_OFFSET_AT = 2
const PRODUCER_ID_AT = 10
const TOPIC_ID_AT = 18
const VALUE_BYTES = 34

export function promotionMarkerBatch(marker: PromotionMarker, options: ControlBatchOptions): Uint8Array {
  const value = Buffer.alloc(VALUE_BYTES)
  writeInt64(value, COPIED_OFFSET_AT, marker.copiedOffset)
  writeInt64(value, PRODUCER_ID_AT, marker.producerIdMax)
  value.write(marker.topicId, TOPIC_ID_AT, 'base64url')
  const builder = new RecordBatchBuilder({ ...options, isControl: true, initialBytes: 192 })
  builder.append(options.timestampMs, KEY, value)
  return builder.buildSync()
}

/** Decodes a promotion marker. Returns undefined for any other batch. */
export function promotionMarkerOf(batch: BatchView): PromotionMarker | undefined {
  if (!batch.isControl || batch.producerId >= 0 || batch.compression !== 'none') return undefined
  try {
    const cursor = batch.recordCursor()
    if (!cursor.moveNext()) return undefined
    const { key, value } = cursor
    if (key === null || !KEY.equals(key) || value === null || value.length < VALUE_BYTES) return undefined
    return {
      topicId: bufferOf(value).toString('base64url', TOPIC_ID_AT, VALUE_BYTES),
      copiedOffset: readInt64(value, COPIED_OFFSET_AT),
      producerIdMax: readInt64(value, PRODUCER_ID_AT),
    }
  } catch (error) {
    // A malformed control record is skipped, as in Kafka.
    if (error instanceof CorruptBatchError) return undefined
    throw error
  }
}
