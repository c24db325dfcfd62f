import { int64 } from '@ottla/connect'
import { bufferOf } from '@ottla/platform'
import { parquetMetadata, parquetSchema, type RowGroup, type SchemaTree } from 'hyparquet'
import { getMaxDefinitionLevel, getMaxRepetitionLevel } from 'hyparquet/src/schema.js'
import type { TableFiles } from '../files/table-files.ts'
import { type Cell, parsePrimitive, type Row } from '../format/cells.ts'
import { childrenOf } from '../format/columns.ts'
import type { IcebergType, StructField, StructType } from '../format/metadata.ts'
import { decodeFile, PermanentError } from '../format/permanent-error.ts'
import { ColumnCursor } from './column-cursor.ts'
import { PAGE_BYTES } from './file-writer.ts'
import { locateChunk, PageSeeker } from './page-seeker.ts'
import { decodeBytes } from './row-buffer.ts'

/** One request reads this much of a file's end, which is usually the whole footer or the whole file. */
const TAIL_BYTES = 512 * 1024
const SEEK_TAIL_BYTES = 16 * 1024
const BATCH_ROWS_MAX = 1024
/** This many rows are looked up at once, which bounds the requests in flight. */
const SEEK_ROWS_MAX = 32

type Files = Pick<TableFiles, 'get'>
type StoredFile = { readonly path: string; readonly sizeBytes: number; readonly rowCount?: number }

/** Reads a file's rows in batches. Columns are matched by ID, and those that the file lacks are null. */
export async function* readParquet(files: Files, file: StoredFile, schema: StructType): AsyncGenerator<Row[]> {
  const { groups, cursors, columnOf, read, readRow } = await openFile(files, file, schema, TAIL_BYTES)
  for (const group of groups) {
    for (const cursor of cursors) {
      const chunk = columnOf(group, cursor).meta_data!
      const { position, sizeBytes } = locateChunk(chunk)
      const bytes = await read(position, sizeBytes)
      decodeFile(file.path, () => cursor.open(chunk, bytes))
    }
    const rowCount = Number(group.num_rows)
    const batchRows = Math.min(BATCH_ROWS_MAX, Math.ceil((rowCount * PAGE_BYTES) / Number(group.total_byte_size)))
    for (let left = rowCount; left > 0; left -= batchRows)
      yield decodeFile(file.path, () => Array.from({ length: Math.min(left, batchRows) }, readRow))
  }
}

/** Reads only the rows at these ascending positions. */
export async function* readParquetAt(
  files: Files,
  file: StoredFile,
  schema: StructType,
  positions: readonly number[],
): AsyncGenerator<Row[]> {
  if (positions.length === 0) return
  const { groups, cursors, columnOf, read, readRow } = await openFile(files, file, schema, SEEK_TAIL_BYTES)
  let start = 0
  for (const group of groups) {
    const wanted = positions.map((position) => position - start).filter((row) => row >= 0 && row < group.num_rows)
    start += Number(group.num_rows)
    if (wanted.length === 0) continue
    const seekers = await Promise.all(cursors.map((cursor) => PageSeeker.open(cursor, columnOf(group, cursor), read)))
    const readAt = (row: number) => {
      for (const seeker of seekers) seeker.seek(row)
      return readRow()
    }
    for (let at = 0; at < wanted.length; at += SEEK_ROWS_MAX) {
      const rows = wanted.slice(at, at + SEEK_ROWS_MAX)
      for (const seeker of seekers) await seeker.load(rows, read)
      yield decodeFile(file.path, () => rows.map(readAt))
    }
  }
}

async function openFile(files: Files, file: StoredFile, schema: StructType, tailBytes: number) {
  const { path } = file
  const tailAt = Math.max(0, file.sizeBytes - tailBytes)
  const tail = bufferOf(await files.get(path, { position: tailAt, sizeBytes: file.sizeBytes - tailAt }))
  const read = async (position: number, sizeBytes: number) =>
    position < tailAt
      ? files.get(path, { position, sizeBytes })
      : tail.subarray(position - tailAt).subarray(0, sizeBytes)
  const footerBytes = decodeFile(path, () => {
    if (tail.subarray(-4).toString() !== 'PAR1') throw new Error('it is not a Parquet file')
    return Math.min(file.sizeBytes, tail.readUInt32LE(tail.length - 8) + 8)
  })
  const footer = new Uint8Array(await read(file.sizeBytes - footerBytes, footerBytes))
  const metadata = decodeFile(path, () => parquetMetadata(footer.buffer))
  const rowCount = metadata.row_groups.reduce((sum, group) => sum + Number(group.num_rows), 0)
  if (rowCount !== (file.rowCount ?? rowCount))
    throw new PermanentError(`cannot read ${path}: it has ${rowCount} rows, but its manifest says ${file.rowCount}`)
  const root = parquetSchema(metadata)
  const leaves = listLeaves(root)
  const cursors: ColumnCursor[] = []
  const readRow = decodeFile(path, () => compileFields(schema.fields, [root], cursors))
  const columnOf = (group: RowGroup, cursor: ColumnCursor) => group.columns[leaves.indexOf(cursor.path.at(-1)!)]!
  return { groups: metadata.row_groups, cursors, columnOf, read, readRow }
}

function listLeaves(tree: SchemaTree): SchemaTree[] {
  return tree.children.length === 0 ? [tree] : tree.children.flatMap(listLeaves)
}

function compileFields(fields: readonly StructField[], path: SchemaTree[], cursors: ColumnCursor[]): () => Row {
  const { children } = path.at(-1)!
  if (children.some(({ element }) => element.field_id === undefined)) throw new Error('its columns have no field IDs')
  const first = cursors.length
  const readers = fields.map(({ id, type }) => {
    const stored = children.find(({ element }) => element.field_id === id)
    return stored === undefined ? () => null : compileField(type, [...path, stored], cursors)
  })
  if (cursors.length > first) return () => readers.map((read) => read())
  // All stored fields were dropped, but the levels of one of them still show which structs are null.
  const leafPath = [...path]
  while (leafPath.at(-1)!.children.length > 0) leafPath.push(leafPath.at(-1)!.children[0]!)
  const cursor = new ColumnCursor(leafPath)
  const repetition = getMaxRepetitionLevel(path.slice(1))
  cursors.push(cursor)
  return () => {
    do cursor.take()
    while (cursor.repetition > repetition)
    return fields.map(() => null)
  }
}

function compileField(type: IcebergType, path: SchemaTree[], cursors: ColumnCursor[]): () => Cell {
  if (typeof type === 'string') {
    const { name } = parsePrimitive(type)
    const cursor = new ColumnCursor(path)
    cursors.push(cursor)
    return () => {
      const value = cursor.take()
      if (typeof value === 'bigint') return int64(value)
      return value instanceof Uint8Array ? decodeBytes(name, bufferOf(value)) : value
    }
  }
  const first = cursors.length
  const inner = type.type === 'struct' ? path : [...path, path.at(-1)!.children[0]!]
  const readFields = compileFields(childrenOf(type), inner, cursors)
  const own = cursors.slice(first)
  const lead = own[0]!
  const definition = getMaxDefinitionLevel(path)
  const repetition = getMaxRepetitionLevel(inner.slice(1))
  const skip = (cell: Cell) => {
    for (const cursor of own) cursor.take()
    return cell
  }
  return () => {
    if (lead.definition < definition) return skip(null)
    if (type.type === 'struct') return readFields()
    if (lead.definition === definition) return skip([])
    const items: Cell[] = []
    do items.push(type.type === 'list' ? readFields()[0]! : readFields())
    while (lead.repetition === repetition)
    return items
  }
}
