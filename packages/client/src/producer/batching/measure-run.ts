import { BATCH_HEADER_BYTES } from '@ottla/protocol/record'
import { type AtomicRun, listHeaders, type RecordToSend } from '../queued-send.ts'
import { type FieldBytes, RECORD_OVERHEAD_MAX, sizeOf } from './batch-writer.ts'

const RECORD_OVERHEAD_MIN = 7
/** The two lengths of a header. */
const HEADER_OVERHEAD_MAX = 10

/** Measures the run that begins at `start`. Keys and values must be strings or bytes. */
export function measureRun(records: readonly RecordToSend<unknown, unknown>[], start: number): AtomicRun {
  const { partition } = records[start]!
  let end = start
  let fieldBytes = 0
  let headerCount = 0
  for (; end < records.length && records[end]!.partition === partition; end += 1) {
    const { key, value, headers } = records[end]!
    fieldBytes += bytesOf(key) + bytesOf(value)
    if (!headers) continue
    for (const header of listHeaders(headers)) {
      fieldBytes += bytesOf(header.key) + bytesOf(header.value)
      headerCount += 1
    }
  }
  const count = end - start
  const overheadBytes = BATCH_HEADER_BYTES + count * RECORD_OVERHEAD_MAX + headerCount * HEADER_OVERHEAD_MAX
  return { start, end, bytesMin: fieldBytes + count * RECORD_OVERHEAD_MIN, reservedBytes: fieldBytes + overheadBytes }
}

function bytesOf(field: unknown): number {
  return field ? sizeOf(field as FieldBytes) : 0
}
