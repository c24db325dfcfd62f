import { assert } from '@ottla/platform'
import { ByteWriter } from 'hyparquet-writer/src/bytewriter.js'
import { writeIndexes } from 'hyparquet-writer/src/indexes.js'
import { writeMetadata } from 'hyparquet-writer/src/metadata.js'
import { unconvertMinMax } from 'hyparquet-writer/src/unconvert.js'
import { encodeBound, type Scalar } from '../format/cells.ts'
import type { ByColumn, FileMetrics } from '../format/manifests.ts'
import type { Codec } from './codecs.ts'
import { ColumnChunk, ColumnWriter, SEEKABLE_PAGE_BYTES } from './column-writer.ts'
import type { Layout, LayoutNode, Leaf } from './layout.ts'
import type { RowBuffer } from './row-buffer.ts'
import { Statistics } from './statistics.ts'

type RowGroup = Parameters<typeof writeMetadata>[1]['row_groups'][number]

export interface ParquetFile {
  readonly bytes: Uint8Array
  readonly metrics: FileMetrics
}

const MAGIC = Buffer.from('PAR1')
/** The uncompressed size of the rows whose values share a page in each column, and of those in a row group. */
export const PAGE_BYTES = 1024 * 1024
const ROW_GROUP_BYTES = 32 * PAGE_BYTES
/** As in Java, a manifest has metrics for at most this many columns. */
const METRICS_COLUMNS_MAX = 100

/** Writes Parquet files of one schema, one after another. */
export class FileWriter {
  readonly columns: readonly ColumnWriter[]
  /** Whether large values get small pages and an offset index, for `readParquetAt`. */
  isSeekable = false
  readonly #layout: Layout
  readonly #codec: Codec
  readonly #boundBytesMax: number
  readonly #footer = new ByteWriter()
  #pieces: Uint8Array[] = [MAGIC]
  #sizeBytes = MAGIC.length
  #groups: RowGroup[] = []
  #indexes: Parameters<typeof writeIndexes>[1] = []
  #totals: Statistics[] = []
  #groupRows = 0
  #groupBytes = 0

  constructor(layout: Layout, codec: Codec, boundBytesMax = 32) {
    this.#layout = layout
    this.#codec = codec
    this.#boundBytesMax = boundBytesMax
    this.columns = layout.leaves.map((leaf) => new ColumnWriter(leaf, codec))
  }

  /** Appends the rows at these positions. The buffer's layout is the file's, or has only its last columns. */
  async write(buffer: RowBuffer, positions: readonly number[], betweenPages?: () => Promise<void>): Promise<void> {
    const columns = this.columns.slice(-buffer.layout.leaves.length)
    for (let index = 0; index < positions.length;) {
      const endBytes = this.#groupBytes + PAGE_BYTES
      while (index < positions.length && this.#groupBytes < endBytes) {
        index = this.#fillPages(buffer, columns, positions, index)
        for (const column of columns) if (column.isWorthSeeking) await column.endPage(this.#groupRows)
      }
      for (const column of columns) await column.endPage(this.#groupRows)
      if (this.#groupBytes >= ROW_GROUP_BYTES && columns.length === this.columns.length) this.#endGroup()
      if (index < positions.length) await betweenPages?.()
    }
  }

  finish(): ParquetFile {
    if (this.#groupRows > 0) this.#endGroup()
    const rowCount = this.#groups.reduce((sum, group) => sum + group.num_rows, 0n)
    const metadata = {
      version: 1,
      // Java discards the bounds of strings unless it can parse a version here.
      created_by: 'ottla version 1.0.0 (build hyparquet)',
      schema: this.#layout.elements,
      num_rows: rowCount,
      row_groups: this.#groups,
      metadata_length: 0,
    }
    this.#footer.index = 0
    this.#footer.offset = this.#sizeBytes
    writeIndexes(this.#footer, this.#indexes.splice(0))
    writeMetadata(this.#footer, metadata, this.#boundBytesMax)
    const bytes = Buffer.concat([...this.#pieces, this.#footer.getBytes(), MAGIC])
    const metrics = this.#measure(rowCount, bytes.length)
    this.#pieces = [MAGIC]
    this.#sizeBytes = MAGIC.length
    this.#groups = []
    this.#totals = []
    return { bytes, metrics }
  }

  #fillPages(buffer: RowBuffer, columns: readonly ColumnWriter[], positions: readonly number[], first: number): number {
    let index = first
    let sizeBytes = 0
    const stepBytes = this.isSeekable ? SEEKABLE_PAGE_BYTES : PAGE_BYTES
    for (; index < positions.length && sizeBytes < stepBytes; index++)
      sizeBytes += shred(buffer, columns, buffer.layout.root, positions[index]!, 0) - positions[index]!
    this.#groupRows += index - first
    this.#groupBytes += sizeBytes
    return index
  }

  #endGroup(): void {
    const start = this.#sizeBytes
    const uncompressedBytes = this.columns.reduce((sum, { chunk }) => sum + chunk.uncompressedBytes, 0)
    this.#groups.push({
      columns: this.columns.map((column, index) => this.#endChunk(column, index)),
      num_rows: BigInt(this.#groupRows),
      file_offset: BigInt(start),
      total_byte_size: BigInt(uncompressedBytes),
      total_compressed_size: BigInt(this.#sizeBytes - start),
    })
    this.#groupRows = 0
    this.#groupBytes = 0
  }

  #endChunk(column: ColumnWriter, index: number): RowGroup['columns'][number] {
    const { type, path } = column.leaf
    const { pieces, pages, statistics, sizeBytes, uncompressedBytes, dictionaryBytes } = column.chunk
    const start = this.#sizeBytes
    assert(
      column.leaf.repetition > 0 ? statistics.count >= this.#groupRows : statistics.count === this.#groupRows,
      'a column does not have a value for each row',
    )
    column.chunk = new ColumnChunk()
    for (const piece of pieces) this.#pieces.push(piece)
    this.#sizeBytes += sizeBytes
    this.#totals[index] ??= new Statistics()
    this.#totals[index].merge(statistics)
    // The library would scale a decimal that is a number.
    const bounds = statistics.bounds?.map((bound) => (type.name === 'decimal' ? BigInt(bound as number) : bound))
    const null_count = BigInt(statistics.nullCount)
    const chunk: RowGroup['columns'][number] = {
      file_offset: 0n,
      meta_data: {
        type: type.storage,
        encodings: dictionaryBytes > 0 ? ['PLAIN', 'RLE', 'RLE_DICTIONARY'] : ['PLAIN', 'RLE'],
        path_in_schema: path,
        codec: this.#codec.name,
        num_values: BigInt(statistics.count),
        total_compressed_size: BigInt(sizeBytes),
        total_uncompressed_size: BigInt(uncompressedBytes),
        data_page_offset: BigInt(start + dictionaryBytes),
        statistics:
          bounds === undefined ? { null_count } : { null_count, min_value: bounds[0]!, max_value: bounds[1]! },
        ...(dictionaryBytes > 0 && { dictionary_page_offset: BigInt(start) }),
      },
    }
    const page_locations = pages.map(({ offset, firstRow }, at) => ({
      offset: BigInt(start + offset),
      compressed_page_size: (pages[at + 1]?.offset ?? sizeBytes) - offset,
      first_row_index: BigInt(firstRow),
    }))
    if (this.isSeekable) this.#indexes.push({ chunk, offsetIndex: { page_locations } })
    return chunk
  }

  #measure(rowCount: bigint, sizeBytes: number): FileMetrics {
    const collect = <Value>(read: (statistics: Statistics, leaf: Leaf) => Value | undefined) => {
      const values: ByColumn<Value> = []
      this.#layout.leaves.forEach((leaf, index) => {
        const value =
          leaf.repetition === 0 && index < METRICS_COLUMNS_MAX ? read(this.#totals[index]!, leaf) : undefined
        if (value !== undefined) values.push({ key: leaf.id, value })
      })
      return values
    }
    const encode = ({ type, element }: Leaf, bound: Scalar, isUpper: boolean) =>
      bound instanceof Uint8Array
        ? unconvertMinMax(bound, element, isUpper, this.#boundBytesMax)
        : encodeBound(type, bound)
    return {
      record_count: rowCount,
      file_size_in_bytes: BigInt(sizeBytes),
      value_counts: collect(() => rowCount),
      null_value_counts: collect(({ nullCount }) => BigInt(nullCount)),
      nan_value_counts: collect(({ nanCount }, { type }) =>
        type.name === 'float' || type.name === 'double' ? BigInt(nanCount) : undefined,
      ),
      lower_bounds: collect(({ bounds }, leaf) => bounds && encode(leaf, bounds[0], false)),
      upper_bounds: collect(({ bounds }, leaf) => bounds && encode(leaf, bounds[1], true)),
      split_offsets: this.#groups.map((group) => group.file_offset!),
    }
  }
}

/** Distributes a packed field over its columns, and returns the position after it. */
function shred(
  buffer: RowBuffer,
  columns: readonly ColumnWriter[],
  node: LayoutNode,
  start: number,
  repetition: number,
): number {
  let at = start
  if (node.isOptional && buffer.bytes[at++] === 0) {
    for (let leaf = node.firstLeaf; leaf < node.endLeaf; leaf++) columns[leaf]!.addNull(node.definition - 1, repetition)
  } else if (node.kind === 'struct') {
    for (const child of node.children) at = shred(buffer, columns, child, at, repetition)
  } else if (node.kind === 'list') {
    const count = buffer.view.getInt32(at, true)
    at += 4
    if (count === 0)
      for (let leaf = node.firstLeaf; leaf < node.endLeaf; leaf++) columns[leaf]!.addNull(node.definition, repetition)
    for (let index = 0; index < count; index++)
      at = shred(buffer, columns, node.children[0]!, at, index === 0 ? repetition : node.repetition + 1)
  } else {
    const length = node.sizeBytes || 4 + buffer.view.getInt32(at, true)
    columns[node.firstLeaf]!.addValue(buffer, at, length, repetition)
    at += length
  }
  return at
}
