import { BATCH_HEADER_BYTES, BatchView } from '@ottla/protocol/record'
import { BatchWriter } from './batch-writer.ts'

/** The decompression limit, above any batch that this producer can build. */
const INFLATED_BYTES_MAX = 256 * 1024 * 1024

/**
 * Splits a batch that the broker rejected, and returns the parts by the index of their first record. Each record in
 * `rejected` gets a part of its own. If the broker has named no record, the parts are the two halves.
 */
export async function splitBatch(bytes: Uint8Array, rejected: Iterable<number>): Promise<Map<number, BatchWriter>> {
  const view = new BatchView(bytes)
  const records = [...(await view.decodedRecords(INFLATED_BYTES_MAX))]
  const cuts = [...rejected].flatMap((index) => [index, index + 1])
  if (cuts.length === 0) cuts.push(Math.ceil(records.length / 2))
  const starts = [...new Set([0, ...cuts])].filter((index) => index < records.length).sort((a, b) => a - b)
  const parts = new Map<number, BatchWriter>()
  for (const [index, start] of starts.entries()) {
    const part = records.slice(start, starts[index + 1])
    const sizes = part.map(({ key, value, headers }) => {
      let size = (key?.length ?? 0) + (value?.length ?? 0) + 64
      for (const header of headers) size += header.key.length * 3 + (header.value?.length ?? 0) + 16
      return size
    })
    const writer = new BatchWriter(Buffer.allocUnsafeSlow(sizes.reduce((sum, size) => sum + size, BATCH_HEADER_BYTES)))
    for (const { timestamp, key, value, headers } of part) {
      writer.append(timestamp, key, value, headers.length === 0 ? null : headers)
    }
    parts.set(start, writer)
  }
  return parts
}
