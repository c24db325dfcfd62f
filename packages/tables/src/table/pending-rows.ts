import { assert, nextTurn } from '@ottla/platform'
import { type Cell, identify, type Row } from '../format/cells.ts'
import { Content } from '../format/manifests.ts'
import type { PartitionSpec, StructType } from '../format/metadata.ts'
import { compilePartitioner } from '../format/partitioning.ts'
import { createLayout } from '../parquet/layout.ts'
import { RowBuffer } from '../parquet/row-buffer.ts'
import type { NewFile } from './snapshot-writer.ts'
import type { Table } from './table.ts'
import { Uploads } from './uploads.ts'

/** Estimates of the heap that a row's position and a column's metrics in one file take. */
const POSITION_BYTES = 8
const METRICS_BYTES = 256

/** Rows that wait for a commit. They become one data file for each partition. */
export class PendingRows {
  readonly schema: StructType
  readonly spec: PartitionSpec
  readonly #buffer: RowBuffer
  readonly #partitionOf: (row: Row) => Row
  readonly #groups = new Map<Cell | undefined, { readonly partition: Row; readonly positions: number[] }>()
  readonly #dropped = new Set<number>()
  #overheadBytes = 0

  constructor(schema: StructType, spec: PartitionSpec) {
    this.schema = schema
    this.spec = spec
    this.#buffer = new RowBuffer(createLayout(schema))
    this.#partitionOf = compilePartitioner(schema, spec)
  }

  get sizeBytes(): number {
    return this.#buffer.sizeBytes + this.#overheadBytes
  }

  /** Returns the row's position for `get` and `drop`. */
  add(row: Row, source?: Uint8Array): number {
    const values = this.#partitionOf(row)
    const key = values.length > 1 || values[0] instanceof Uint8Array ? identify(values) : values[0]
    let group = this.#groups.get(key)
    if (group === undefined) {
      group = {
        partition: values.map((value) => (value instanceof Uint8Array ? Buffer.from(value) : value)),
        positions: [],
      }
      this.#groups.set(key, group)
      this.#overheadBytes += METRICS_BYTES * this.#buffer.layout.leaves.length
    }
    const position = this.#buffer.add(row, source)
    group.positions.push(position)
    this.#overheadBytes += POSITION_BYTES
    return position
  }

  get(position: number): Row {
    return this.#buffer.get(position)
  }

  drop(position: number): void {
    this.#dropped.add(position)
    this.#overheadBytes += 4 * POSITION_BYTES
  }

  /** Writes the data files, and empties the buffer. */
  async flush(table: Table): Promise<NewFile[]> {
    const writer = table.createWriter(this.#buffer.layout)
    const uploads = new Uploads(table.files)
    const added: NewFile[] = []
    for (const { partition, positions } of this.#groups.values()) {
      const kept = this.#dropped.size === 0 ? positions : positions.filter((position) => !this.#dropped.has(position))
      if (kept.length === 0) continue
      await writer.write(this.#buffer, kept, () => nextTurn(table.platform.clock))
      const written = writer.finish()
      assert(Number(written.metrics.record_count) === kept.length, 'a data file does not have the rows of its buffer')
      added.push(table.describeFile(written, Content.data, { specId: this.spec['spec-id'], partition }))
      await uploads.add(added.at(-1)!.file.file_path, written.bytes)
    }
    await uploads.finish()
    this.clear()
    return added
  }

  clear(): void {
    this.#buffer.clear()
    this.#groups.clear()
    this.#dropped.clear()
    this.#overheadBytes = 0
  }
}
