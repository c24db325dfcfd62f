import { BATCH_HEADER_BYTES, BatchView } from '@ottla/protocol/record'
import { BatchWriter } from './batch-writer.ts'

/** The decompression limit, above any batch that this producer can build. */
const INFLATED_BYTES_MAX = 256 * 1024 * 1024

/** Splits a batch that the broker rejected as too large into two halves. */
export async function splitBatch(bytes: Uint8Array): Promise<BatchWriter[]> {
  const view = new BatchView(bytes)
  const records = [...(await view.decodedRecords(INFLATED_BYTES_MAX))]
  const middle = Math.ceil(records.length / 2)
  return [records.slice(0, middle), records.slice(middle)].map((half) => {
    const sizes = half.map(({ key, value, headers }) => {
      let size = (key?.length ?? 0) + (value?.length ?? 0) + 64
      for (const header of headers) size += header.key.length * 3 + (header.value?.length ?? 0) + 16
      return size
    })
    const writer = new BatchWriter(Buffer.allocUnsafeSlow(sizes.reduce((sum, size) => sum + size, BATCH_HEADER_BYTES)))
    for (const { timestamp, key, value, headers } of half) {
      writer.append(timestamp, key, value, headers.length === 0 ? null : headers)
    }
    return writer
  })
}
