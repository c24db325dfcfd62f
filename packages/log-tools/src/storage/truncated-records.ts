import type { Disk } from '@ottla/platform'
import { controlRecordType } from '@ottla/protocol/record'
import { jsonLine } from '@ottla/record-io'
import { META_PROPERTIES } from '@ottla/storage/format'
import { joinPath, parseTruncatedFileName } from '@ottla/storage/inspect'
import { readSegmentBatches } from './segment-batches.ts'
import { StorageToolError } from './storage-tool-error.ts'

const DECOMPRESSED_BYTES_MAX = 1024 * 1024 * 1024

/** The records that one truncation has set aside. */
export interface Truncation {
  /** `TOPIC-PARTITION.TIME`, with which the names of its files begin. */
  readonly id: string
  readonly topic: string
  readonly partition: number
  readonly timeMs: number
  readonly isCommitted: boolean
  readonly firstOffset: number
  sizeBytes: number
  /** By offset. */
  readonly files: string[]
}

/** Lists the truncations in log directories. The broker may be running. */
export async function listTruncations(disk: Disk, directories: readonly string[]): Promise<Truncation[]> {
  const found = new Map<string, Truncation>()
  for (const directory of directories) {
    const entries = (await disk.stat(directory)) === undefined ? [] : await disk.list(directory)
    if (!entries.some(({ name }) => name === META_PROPERTIES || parseTruncatedFileName(name) !== undefined)) {
      throw new StorageToolError(`${directory} is not a log directory, and has no .truncated files`)
    }
    for (const { name } of entries) {
      const file = parseTruncatedFileName(name)
      if (file === undefined) continue
      const { baseOffset: firstOffset, ...identity } = file
      const id = `${file.topic}-${file.partition}.${file.timeMs}`
      const truncation = found.get(id) ?? { id, ...identity, firstOffset, sizeBytes: 0, files: [] }
      found.set(id, truncation)
      truncation.files.push(joinPath(directory, name))
      truncation.sizeBytes += (await disk.stat(joinPath(directory, name)))?.sizeBytes ?? 0
    }
  }
  return [...found.values()]
}

/**
 * Writes the records of a truncation as lines of JSON, except those of aborted transactions. Returns warnings, and the
 * damage at which a file could not be read further.
 */
export async function exportTruncation(
  disk: Disk,
  { topic, partition, files }: Truncation,
  write: (lines: string) => Promise<void>,
): Promise<{ readonly warnings: string[]; readonly damage: string[] }> {
  const open = new Map<number, number[]>()
  const abortedBatches = new Set<number>()
  for (const file of files) {
    await readSegmentBatches(disk, file, (batch) => {
      if (!batch.isTransactional) return
      const batches = open.get(batch.producerId) ?? []
      open.set(batch.producerId, batches)
      if (!batch.isControl) return void batches.push(batch.baseOffset)
      open.delete(batch.producerId)
      const isAbort = [...batch.records()].some(({ key }) => controlRecordType(key) === 'ABORT')
      if (isAbort) for (const offset of batches) abortedBatches.add(offset)
    })
  }
  const warnings = [...open].map(
    ([id, [offset]]) => `the transaction of producer ${id} from offset ${offset} has no end`,
  )
  const damage: string[] = []
  for (const file of files) {
    const end = await readSegmentBatches(disk, file, async (batch) => {
      if (batch.isControl || abortedBatches.has(batch.baseOffset)) return
      const { timestampType } = batch
      let lines = ''
      for (const { offset, timestamp, key, value, headers } of await batch.decodedRecords(DECOMPRESSED_BYTES_MAX)) {
        lines += jsonLine({ topic, partition, offset, timestampMs: timestamp, timestampType, key, value, headers }, {})
      }
      await write(lines)
    })
    if (end !== undefined) (end.isTorn ? warnings : damage).push(end.detail)
  }
  return { warnings, damage }
}
