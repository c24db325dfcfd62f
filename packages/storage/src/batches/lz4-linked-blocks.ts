import { DECOMPRESSED_BYTES_MAX, DecompressionError } from '@ottla/protocol/compression'
import {
  BATCH_HEADER_BYTES,
  BATCH_PREFIX_BYTES,
  BatchCursor,
  BatchView,
  CorruptBatchError,
  LENGTH_AT,
  writeInt32,
} from '@ottla/protocol/record'
import type { Codecs } from './batch-validator.ts'
import { withinLimit } from './large-batches.ts'

/**
 * Recompresses batches that use linked lz4 blocks, on which the Java consumer gets stuck. Appends reject such batches,
 * but older logs may contain them.
 */
export async function withoutLinkedBlocks(bytes: Uint8Array, codecs: Codecs): Promise<Uint8Array> {
  const parts: Uint8Array[] = []
  let sizeBytes = 0
  const cursor = new BatchCursor(bytes)
  while (cursor.moveNext()) {
    const { view } = cursor
    const part = view.hasLinkedBlocks ? await unlinked(new BatchView(view.batchBytes), codecs) : view.batchBytes
    parts.push(part)
    sizeBytes += part.length
  }
  const all = new Uint8Array(sizeBytes)
  let position = 0
  for (const part of parts) {
    all.set(part, position)
    position += part.length
  }
  return all
}

/** Recompresses one batch. A corrupt batch is returned unchanged, so that the consumer detects and reports it. */
async function unlinked(batch: BatchView, codecs: Codecs): Promise<Uint8Array> {
  if (batch.magic !== 2 || !batch.isCrcValid()) return batch.bytes
  try {
    const records = await withinLimit(DECOMPRESSED_BYTES_MAX, async (limitBytes) => {
      const { bytes: plain } = await codecs.decode(batch, limitBytes)
      return codecs.compress('lz4', plain, {})
    })
    const bytes = new Uint8Array(BATCH_HEADER_BYTES + records.length)
    bytes.set(batch.bytes.subarray(0, BATCH_HEADER_BYTES))
    bytes.set(records, BATCH_HEADER_BYTES)
    writeInt32(bytes, LENGTH_AT, bytes.length - BATCH_PREFIX_BYTES)
    new BatchView(bytes).recomputeCrc()
    return bytes
  } catch (error) {
    if (error instanceof DecompressionError || error instanceof CorruptBatchError) return batch.bytes
    throw error
  }
}
