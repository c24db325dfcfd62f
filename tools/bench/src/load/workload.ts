import type { CompressionType } from '@ottla/protocol/compression'
import { RecordBatchBuilder } from '@ottla/protocol/record'

/** The load for one row of the results table. */
export interface Workload {
  readonly name: string
  readonly recordBytes: number
  readonly compression: CompressionType
  /** Overrides the batch size from the command line. */
  readonly batchBytes?: number
  readonly partitions?: number
  /** Whether each connection is an idempotent producer, whose sequence numbers the broker must check. */
  readonly isIdempotent?: true
}

export const workloads: readonly Workload[] = [
  { name: '1 KB', recordBytes: 1_000, compression: 'none' },
  { name: '1 KB idempotent', recordBytes: 1_000, compression: 'none', isIdempotent: true },
  { name: '100 B', recordBytes: 100, compression: 'none' },
  // Small batches, as from a producer without linger, expose the per-request cost.
  { name: '1 KB in batches of 16 KB', recordBytes: 1_000, compression: 'none', batchBytes: 16_384 },
  { name: '1 KB over 16 partitions', recordBytes: 1_000, compression: 'none', batchBytes: 262_144, partitions: 16 },
  { name: '1 KB gzip', recordBytes: 1_000, compression: 'gzip' },
  { name: '1 KB lz4', recordBytes: 1_000, compression: 'lz4' },
  { name: '1 KB zstd', recordBytes: 1_000, compression: 'zstd' },
]

export interface BuiltBatch {
  readonly bytes: Uint8Array
  readonly recordCount: number
  /** The total size of the values, before compression. */
  readonly valueBytes: number
}

/**
 * Builds batches for repeated sending. They differ from each other to defeat caches, and compress about as well as
 * typical JSON.
 */
export async function buildBatches(workload: Workload, bytes: number, count: number): Promise<BuiltBatch[]> {
  const batchBytes = workload.batchBytes ?? bytes
  const random = randomOf(7)
  return Array.from({ length: count }, () => buildBatch(workload, batchBytes, random))
}

function buildBatch({ recordBytes, compression }: Workload, batchBytes: number, random: () => number): BuiltBatch {
  const builder = new RecordBatchBuilder({ compression, initialBytes: batchBytes + 4096 })
  const timestamp = Date.now()
  // The batch size limit applies before compression, as in producers.
  const recordCount = Math.max(1, Math.floor((batchBytes - 100) / (recordBytes + 10)))
  for (let index = 0; index < recordCount; index++) builder.append(timestamp, null, recordValue(recordBytes, random))
  return { bytes: builder.buildSync(), recordCount, valueBytes: recordCount * recordBytes }
}

const fields = ['customer', 'amount', 'currency', 'status', 'region', 'shipped', 'reference', 'discount']

function recordValue(size: number, random: () => number): Uint8Array {
  let text = '{'
  while (text.length < size) {
    const field = fields[Math.floor(random() * fields.length)]
    text += `"${field}":"${Math.floor(random() * 1e9).toString(36)}",`
  }
  return Buffer.from(text.slice(0, size))
}

function randomOf(seed: number): () => number {
  let state = seed
  return () => {
    state = (state * 1_664_525 + 1_013_904_223) % 4_294_967_296
    return state / 4_294_967_296
  }
}
