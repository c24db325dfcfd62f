/**
 * The sink keeps at most one position delete file for each data file, and replaces it when more rows are deleted.
 * In memory, the deleted rows of a file are its "marks": one byte per row, which is 1 if the row is deleted.
 */
import type { Row } from '../format/cells.ts'
import { Content } from '../format/manifests.ts'
import type { StructType } from '../format/metadata.ts'
import { readParquet } from '../parquet/file-reader.ts'
import { FileWriter } from '../parquet/file-writer.ts'
import { createLayout } from '../parquet/layout.ts'
import { RowBuffer } from '../parquet/row-buffer.ts'
import { FILE_PATH_ID, type FilePartition, type LiveFile, partitionKeyOf } from './live-files.ts'
import type { NewFile } from './snapshot-writer.ts'
import type { Table } from './table.ts'
import type { Uploads } from './uploads.ts'

const position = { id: FILE_PATH_ID - 1, name: 'pos', required: true, type: 'long' }
const POSITIONS: StructType = { type: 'struct', fields: [position] }
const DELETES: StructType = {
  type: 'struct',
  fields: [{ id: FILE_PATH_ID, name: 'file_path', required: true, type: 'string' }, position],
}

/** The data files of a snapshot, with the position deletes that apply to each. */
export class SnapshotFiles {
  readonly dataFiles: readonly LiveFile[]
  readonly hasEqualityDeletes: boolean
  readonly #table: Pick<Table, 'files'>
  readonly #deletes: ReadonlyMap<string, readonly LiveFile[]>

  constructor(table: Pick<Table, 'files'>, files: readonly LiveFile[]) {
    this.#table = table
    this.dataFiles = files.filter(({ content }) => content === Content.data)
    this.hasEqualityDeletes = files.some(({ content }) => content === Content.equalityDeletes)
    this.#deletes = Map.groupBy(
      files.filter(({ content }) => content === Content.positionDeletes),
      (file) => file.target ?? partitionKeyOf(file),
    )
  }

  /** Returns the delete files that refer to no other data file. */
  deletesOf(file: LiveFile): readonly LiveFile[] {
    return this.#deletes.get(file.path) ?? []
  }

  async readMarks(file: LiveFile): Promise<Uint8Array> {
    const marks = new Uint8Array(file.rowCount)
    for (const deletes of [...this.deletesOf(file), ...(this.#deletes.get(partitionKeyOf(file)) ?? [])]) {
      if (deletes.sequenceNumber < file.sequenceNumber) continue
      const isShared = deletes.target === undefined
      for await (const rows of readParquet(this.#table.files, deletes, isShared ? DELETES : POSITIONS))
        for (const row of rows) if (!isShared || row[0] === file.path) marks[row.at(-1) as number] = 1
    }
    return marks
  }

  /** Reads the rows that are not marked. */
  async *readRows(file: LiveFile, schema: StructType, marks: Uint8Array): AsyncGenerator<Row[]> {
    let index = 0
    for await (const rows of readParquet(this.#table.files, file, schema)) yield rows.filter(() => marks[index++] === 0)
  }
}

export async function writeDeletes(
  table: Table,
  uploads: Uploads,
  target: FilePartition & { readonly path: string },
  marks: Uint8Array,
): Promise<NewFile> {
  const buffer = new RowBuffer(createLayout(POSITIONS))
  const rows: number[] = []
  for (let index = 0; index < marks.length; index++) if (marks[index] === 1) rows.push(buffer.add([index]))
  // Readers find the data file by the bounds of the path, so these are not truncated.
  const writer = new FileWriter(createLayout(DELETES), table.codec, Infinity)
  await writer.columns[0]!.fill(Buffer.from(target.path), rows.length)
  await writer.write(buffer, rows)
  const written = writer.finish()
  const added = table.describeFile(written, Content.positionDeletes, target)
  await uploads.add(added.file.file_path, written.bytes)
  return added
}
