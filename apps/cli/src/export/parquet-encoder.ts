import { headersJson, shownBytes } from '@ottla/record-io'
import { ByteWriter, ParquetWriter } from 'hyparquet-writer'
import type { ShownRecord } from '../consume/record-text.ts'

/** The size limit of a Parquet row group. It bounds memory use, since a row group is buffered until it is full. */
const ROW_GROUP_BYTES = 16 * 1024 * 1024
const ROW_BYTES = 100

type Element = ConstructorParameters<typeof ParquetWriter>[0]['schema'][number]

const text = { type: 'BYTE_ARRAY', converted_type: 'UTF8', repetition_type: 'REQUIRED' } as const
const bytes = { type: 'BYTE_ARRAY', repetition_type: 'OPTIONAL' } as const
const long = { type: 'INT64', repetition_type: 'REQUIRED' } as const

/** Copies bytes, because a view would keep the whole fetch response in memory until the row group is written. */
const copied = (view: Uint8Array | null) => view && new Uint8Array(view)

const columns: readonly (readonly [Element, (record: ShownRecord) => unknown])[] = [
  [{ name: 'topic', ...text }, ({ topic }) => topic],
  [{ name: 'partition', type: 'INT32', repetition_type: 'REQUIRED' }, ({ partition }) => partition],
  [{ name: 'offset', ...long }, ({ offset }) => BigInt(offset)],
  [{ name: 'timestamp', ...long, converted_type: 'TIMESTAMP_MILLIS' }, ({ timestampMs }) => BigInt(timestampMs)],
  [{ name: 'key', ...bytes }, ({ key, keyJson }) => copied(shownBytes(key, keyJson))],
  [{ name: 'value', ...bytes }, ({ value, valueJson }) => copied(shownBytes(value, valueJson))],
  [{ name: 'headers', ...text }, ({ headers }) => headersJson(headers)],
]

/** Encodes records as Snappy-compressed Parquet, one row group at a time. */
export function parquetEncoder() {
  const output = new ByteWriter()
  const schema = [{ name: 'record', num_children: columns.length }, ...columns.map(([element]) => element)]
  const writer = new ParquetWriter({ writer: output, schema })
  let cells: unknown[][] = columns.map(() => [])
  let waitingBytes = 0
  const flush = (isLast: boolean): Uint8Array => {
    const columnData = columns.map(([{ name }], index) => ({ name, data: cells[index]! }))
    // Both calls complete synchronously, because the writer is in memory.
    if (waitingBytes > 0) void writer.write({ columnData, rowGroupSize: cells[0]!.length })
    if (isLast) void writer.finish()
    const written = output.getBytes().slice()
    output.index = 0
    cells = columns.map(() => [])
    waitingBytes = 0
    return written
  }
  const add = (records: readonly ShownRecord[]) => {
    for (const record of records) {
      for (const [index, [, cellOf]] of columns.entries()) {
        const cell = cellOf(record)
        cells[index]!.push(cell)
        if (typeof cell === 'string' || cell instanceof Uint8Array) waitingBytes += cell.length
      }
      waitingBytes += ROW_BYTES
    }
    return waitingBytes < ROW_GROUP_BYTES ? new Uint8Array() : flush(false)
  }
  return { add, end: () => flush(true) }
}
