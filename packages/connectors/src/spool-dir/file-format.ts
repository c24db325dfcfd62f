import type { ConnectSchema, ConnectValue } from '@ottla/connect'
import type { TextFile } from '../text/text-file.ts'

/** The maximum row length in characters. It keeps a file with an unclosed quote from exhausting memory. */
export const ROW_LENGTH_MAX = 32 * 1024 * 1024

export interface RowData {
  readonly keySchema?: ConnectSchema | null
  readonly key?: ConnectValue
  readonly valueSchema: ConnectSchema
  readonly value: ConnectValue
  readonly timestamp?: number | undefined
}

export interface Row {
  /** The row's position in the file, starting at 1. */
  readonly offset: number
  /** The row's text, which is added to the file's running checksum. */
  readonly text: string
  /** Converts the row. Throws a DataError that names the line and the column. */
  read(): RowData
}

export interface FileFormat {
  /** The file encoding, if the format has its own setting for it. */
  readonly charset?: { readonly setting: string; readonly value: string }
  /** Yields the rows in batches. On an error, it yields all earlier rows and then throws. */
  rowsOf(file: TextFile): AsyncGenerator<readonly Row[]>
}
