import { type ConnectValue, DataError } from '@ottla/connect'
import type { TimeZone } from '@ottla/java-compat/time-zone'
import { bufferOf } from '@ottla/platform'
import type { ColumnType, Dialect, SqlValue } from '../../sql/database.ts'
import { shown } from '../../sql/sql-time.ts'

/** Converts a non-null value. Throws a DataError if the column would not store the value unchanged. */
export type ColumnWriter = (value: ConnectValue) => SqlValue

export interface WriterTarget {
  readonly dialect: Dialect
  readonly zone: TimeZone
  readonly column: ColumnType
}

export function integerOf(value: ConnectValue): number | bigint {
  if (typeof value === 'bigint' && value === BigInt.asIntN(64, value)) return value
  if (Number.isSafeInteger(Number(value))) return Number(value)
  throw new DataError(`${shown(value)} is not a valid integer of 64 bits`)
}

export function bytesOf(value: ConnectValue): Buffer {
  if (ArrayBuffer.isView(value)) return bufferOf(value)
  throw new DataError(`${shown(value)} is not a valid value of type bytes`)
}
