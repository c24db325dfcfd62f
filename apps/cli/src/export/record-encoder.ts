import { CSV_COLUMNS, csvLine, exportRow, type ShownRecord } from '@ottla/record-io'
import { printedRecords } from '../consume/record-text.ts'
import type { FileFormat } from './file-format.ts'

/** Encodes records incrementally as the contents of a file. */
export interface RecordEncoder {
  add(records: readonly ShownRecord[]): Uint8Array
  end(): Uint8Array
}

export async function recordEncoder(format: FileFormat, path: string): Promise<RecordEncoder> {
  if (format === 'parquet') return (await import('./parquet-encoder.ts')).parquetEncoder()
  if (format === 'csv') return csvEncoder(/\.tsv$/i.test(path) ? '\t' : ',')
  return { add: (records) => printedRecords(records, 'ndjson'), end: () => new Uint8Array() }
}

function csvEncoder(delimiter: string): RecordEncoder {
  let head = csvLine(CSV_COLUMNS, delimiter)
  const add = (records: readonly ShownRecord[]) => {
    const text = head + records.map((record) => exportRow(record, delimiter)).join('')
    head = ''
    return Buffer.from(text)
  }
  return { add, end: () => add([]) }
}
