import { assert, nextTurn, noteSituation, pushAll } from '@ottla/platform'
import { Content } from '../format/manifests.ts'
import { currentSchemaOf, type StructType } from '../format/metadata.ts'
import { PAGE_BYTES } from '../parquet/file-writer.ts'
import { createLayout } from '../parquet/layout.ts'
import { RowBuffer } from '../parquet/row-buffer.ts'
import { type LiveFile, partitionKeyOf } from './live-files.ts'
import { SnapshotFiles, writeDeletes } from './position-deletes.ts'
import type { FileChanges, NewFile } from './snapshot-writer.ts'
import { FencedError, type Table } from './table.ts'
import { Uploads } from './uploads.ts'

export interface CompactionOptions {
  readonly targetBytes: number
  /** The number of small files at which a partition that is still being written is compacted. */
  readonly smallFilesMax: number
  readonly signal: AbortSignal
}

/** This bounds the marks and key digests of a file whose rows compress very well. */
const TARGET_ROWS = 2_000_000
const DELETED_SHARE_MAX = 0.3
/** The small files of a partition are merged into one after this time without a new one. */
export const COLD_MS = 3_600_000
/** One commit rewrites about this many files of the target size. */
const ROUND_WEIGHT = 2

interface Rewrite {
  readonly inputs: readonly { readonly file: LiveFile; readonly marks: Uint8Array }[]
  readonly output: NewFile | undefined
}

/** Merges some of the sink's small files and drops their deleted rows. Returns false if there was nothing to do. */
export async function compact(table: Table, options: CompactionOptions): Promise<boolean> {
  const { metadata } = table
  const snapshot = new SnapshotFiles(table, await table.listFiles(metadata))
  // A rewritten row would escape the equality deletes of another writer.
  const groups = snapshot.hasEqualityDeletes ? [] : planRound(table, snapshot, options)
  if (groups.length === 0) return false
  const rewrites = await rewrite(table, snapshot, currentSchemaOf(metadata), groups, options.signal)
  await table.commit(async (latest) =>
    replaceInputs(table, new SnapshotFiles(table, await table.listFiles(latest)), rewrites),
  )
  noteSituation('table-compacts')
  return true
}

function planRound({ names, platform }: Table, snapshot: SnapshotFiles, options: CompactionOptions): LiveFile[][] {
  const weigh = (file: LiveFile) => Math.max(file.sizeBytes / options.targetBytes, file.rowCount / TARGET_ROWS)
  const isSparse = (file: LiveFile) =>
    snapshot.deletesOf(file).some(({ rowCount }) => rowCount >= file.rowCount * DELETED_SHARE_MAX)
  const own = snapshot.dataFiles.filter(({ path }) => names.createdMsOf(path) !== undefined)
  const groups: LiveFile[][] = []
  for (const files of Map.groupBy(own, partitionKeyOf).values()) {
    const small = files.filter((file) => weigh(file) < 0.5).sort((one, other) => weigh(one) - weigh(other))
    const isCold = small.every(({ path }) => platform.clock.now() - names.createdMsOf(path)! > COLD_MS)
    const merged =
      isCold || small.length >= options.smallFilesMax ? small.slice(0, countToMerge(small.map(weigh), isCold)) : []
    if (merged.length > 0) groups.push(merged.sort((one, other) => one.sequenceNumber - other.sequenceNumber))
    for (const file of files) if (isSparse(file) && !merged.includes(file)) groups.push([file])
  }
  let weight = 0
  return groups
    .sort((one, other) => other.length - one.length)
    .filter((group) => {
      const hasRoom = weight < ROUND_WEIGHT
      for (const file of group) weight += weigh(file)
      return hasRoom
    })
}

/**
 * Returns how many of the smallest files to merge. A row is rewritten only into a file of three times the size or into
 * a final one, so both the number of its rewrites and the number of small files are logarithmic.
 */
function countToMerge(weights: readonly number[], isCold: boolean): number {
  let total = 0
  let count = 0
  for (const [index, weight] of weights.entries()) {
    total += weight
    if (total > 1) break
    if (index > 0 && (isCold || total >= 3 * weight || total > 0.6)) count = index + 1
  }
  return count
}

async function rewrite(
  table: Table,
  snapshot: SnapshotFiles,
  schema: StructType,
  groups: readonly LiveFile[][],
  signal: AbortSignal,
): Promise<Rewrite[]> {
  const buffer = new RowBuffer(createLayout(schema))
  const writer = table.createWriter(buffer.layout)
  const uploads = new Uploads(table.files)
  const positions: number[] = []
  const drain = async () => {
    await writer.write(buffer, positions.splice(0))
    buffer.clear()
  }
  const rewrites: Rewrite[] = []
  for (const group of groups) {
    const inputs = []
    for (const file of group) {
      const marks = await snapshot.readMarks(file)
      inputs.push({ file, marks })
      for await (const rows of snapshot.readRows(file, schema, marks)) {
        for (const row of rows) positions.push(buffer.add(row))
        if (buffer.sizeBytes > PAGE_BYTES / 2) await drain()
        await nextTurn(table.platform.clock)
        signal.throwIfAborted()
      }
    }
    await drain()
    const written = inputs.some(({ marks }) => marks.includes(0)) ? writer.finish() : undefined
    const output = written && table.describeFile(written, Content.data, group[0]!)
    if (written !== undefined) await uploads.add(output!.file.file_path, written.bytes)
    rewrites.push({ inputs, output })
  }
  await uploads.finish()
  return rewrites
}

/** Rows that were deleted during the rewrite are deleted from its output, so that upserts cannot starve compaction. */
async function replaceInputs(table: Table, latest: SnapshotFiles, rewrites: readonly Rewrite[]): Promise<FileChanges> {
  const live = new Map(latest.dataFiles.map((file) => [file.path, file]))
  const valid = rewrites.filter(({ inputs }) => inputs.every(({ file }) => live.has(file.path)))
  if (valid.length === 0 || latest.hasEqualityDeletes)
    throw new FencedError(`the files of ${table.label} changed during compaction`)
  const changes: FileChanges = { added: [], removed: [], isRewrite: true }
  const uploads = new Uploads(table.files)
  for (const { inputs, output } of valid) {
    const carried = new Uint8Array(Number(output?.file.record_count ?? 0))
    let position = 0
    for (const input of inputs) {
      const file = live.get(input.file.path)!
      const marks = await latest.readMarks(file)
      for (let index = 0; index < marks.length; index++) {
        if (input.marks[index] === 0) carried[position++] = marks[index]!
        else if (marks[index] === 0) throw new FencedError(`${table.label} was rolled back during compaction`)
      }
      pushAll(changes.removed, [file, ...latest.deletesOf(file)])
    }
    assert(position === carried.length, 'a compacted file does not have the live rows of its inputs')
    if (output === undefined) continue
    changes.added.push(output)
    if (!carried.includes(1)) continue
    noteSituation('table-carries-deletes-over')
    changes.added.push(await writeDeletes(table, uploads, { ...inputs[0]!.file, path: output.file.file_path }, carried))
  }
  await uploads.finish()
  return changes
}
