import { brotliCompressSync, constants, gzipSync } from 'node:zlib'
import { DataError } from '@ottla/connect'
import { compressSync } from '@ottla/protocol/compression'
import { ByteWriter, ParquetWriter } from 'hyparquet-writer'
import { bySchema, type ObjectFormat } from './object-format.ts'
import { parquetColumn } from './parquet-column.ts'
import type { S3Settings } from './settings.ts'

interface ParquetRow {
  readonly cells: Readonly<Record<string, unknown>>
  readonly bytes: number
}

/** The size of a row group. Each open object buffers one row group in memory. */
const ROW_GROUP_BYTES = 16 * 1024 * 1024

const codecs = {
  snappy: ['SNAPPY', '.snappy'],
  none: ['UNCOMPRESSED', ''],
  uncompressed: ['UNCOMPRESSED', ''],
  gzip: ['GZIP', '.gz'],
  brotli: ['BROTLI', '.br'],
  zstd: ['ZSTD', '.zstd'],
} as const

const compressors = {
  GZIP: (page: Uint8Array) => gzipSync(page),
  BROTLI: (page: Uint8Array) => brotliCompressSync(page, { params: { [constants.BROTLI_PARAM_QUALITY]: 4 } }),
  ZSTD: (page: Uint8Array) => compressSync('zstd', page),
}

export function parquetFormat(settings: S3Settings): ObjectFormat<ParquetRow> {
  const [codec, extension] = codecs[settings['parquet.codec']]
  const compiled = bySchema((schema) => {
    if (schema === null) throw new DataError('ParquetFormat needs records with a schema, and this one has none')
    const isStruct = schema.type === 'struct'
    const fields = isStruct ? (schema.fields ?? []) : [{ name: 'value', schema }]
    return {
      isStruct,
      names: fields.map(({ name }) => name),
      root: parquetColumn('schema', { type: 'struct', fields }),
    }
  })
  return {
    extension: `${extension}.parquet`,
    encode: (schema, value) => {
      const { isStruct, root } = compiled(schema)
      const size = { bytes: 0 }
      return { cells: root.convert(isStruct ? value : { value }, size) as ParquetRow['cells'], bytes: size.bytes }
    },
    open: (schema, write) => {
      const { names, root } = compiled(schema)
      const output = new ByteWriter()
      const writer = new ParquetWriter({ writer: output, schema: [...root.elements], codec, compressors })
      let rows: ParquetRow[] = []
      let bytes = 0
      const writeGroup = (isLast: boolean) => {
        const columnData = names.map((name) => ({ name, data: rows.map(({ cells }) => cells[name]) }))
        // `write` and `finish` need no await, because they are synchronous when the output is in memory.
        if (rows.length > 0) void writer.write({ columnData, rowGroupSize: rows.length })
        if (isLast) void writer.finish()
        write(output.getBytes().slice())
        // Reuse the writer's buffer. Its offset in the file is tracked separately and is unaffected.
        output.index = 0
        rows = []
        bytes = 0
      }
      return {
        append: (row) => {
          rows.push(row)
          bytes += row.bytes
          if (bytes >= ROW_GROUP_BYTES) writeGroup(false)
        },
        end: () => writeGroup(true),
      }
    },
  }
}
