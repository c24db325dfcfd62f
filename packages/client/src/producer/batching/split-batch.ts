import type { KafkaError } from '@ottla/protocol'
import { BATCH_HEADER_BYTES, BatchView } from '@ottla/protocol/record'
import type { RecordToCheck } from '../topic-limits.ts'
import { BatchWriter } from './batch-writer.ts'
import type { ProducerBatch } from './producer-batch.ts'

/** The decompression limit, above any batch that this producer can build. */
const INFLATED_BYTES_MAX = 256 * 1024 * 1024

/** One of the smaller batches that replace a rejected batch. */
export interface BatchPart {
  readonly writer: BatchWriter
  readonly runStarts: number[] | undefined
  /** The broker's error, if it has named one of these records as invalid. */
  readonly error: KafkaError | undefined
}

export async function decodeBatch(bytes: Uint8Array): Promise<RecordToCheck[]> {
  return [...(await new BatchView(bytes).decodedRecords(INFLATED_BYTES_MAX))]
}

/**
 * Splits the records of a batch that the broker rejected. Each record in `rejected` gets a part of its own. If the
 * broker has named no record, the parts are the two halves. A batch with several atomic runs is split only between them.
 */
export function splitBatch(
  records: readonly RecordToCheck[],
  { runStarts }: Pick<ProducerBatch, 'runStarts'>,
  rejected: ReadonlyMap<number, KafkaError>,
): BatchPart[] {
  const cuts = runStarts !== undefined && runStarts.length > 1 ? runStarts : [...records.keys()]
  const errorsByStart = new Map<number, KafkaError | undefined>([[0, undefined]])
  if (rejected.size === 0) errorsByStart.set(cuts[Math.ceil(cuts.length / 2)]!, undefined)
  for (const [index, start] of cuts.entries()) {
    const end = cuts[index + 1] ?? records.length
    let error: KafkaError | undefined
    for (let at = start; at < end; at += 1) error ??= rejected.get(at)
    if (error === undefined) continue
    errorsByStart.set(start, error)
    if (end < records.length) errorsByStart.set(end, undefined)
  }
  const starts = [...errorsByStart.keys()]
  return starts.map((start, index) => {
    const end = starts[index + 1] ?? records.length
    return {
      writer: encodeBatch(records.slice(start, end)),
      runStarts: runStarts && [0, ...runStarts.filter((at) => at > start && at < end).map((at) => at - start)],
      error: errorsByStart.get(start),
    }
  })
}

function encodeBatch(records: readonly RecordToCheck[]): BatchWriter {
  const sizes = records.map(({ key, value, headers }) => {
    let size = (key?.length ?? 0) + (value?.length ?? 0) + 64
    for (const header of headers) size += header.key.length * 3 + (header.value?.length ?? 0) + 16
    return size
  })
  const writer = new BatchWriter(Buffer.allocUnsafeSlow(sizes.reduce((sum, size) => sum + size, BATCH_HEADER_BYTES)))
  for (const { timestamp, key, value, headers } of records) {
    writer.append(timestamp, key, value, headers.length === 0 ? null : headers)
  }
  return writer
}
