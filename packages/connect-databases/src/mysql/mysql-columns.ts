import type { FieldPacket } from 'mysql2'
import type { Column, ColumnType } from '../sql/database.ts'

const NOT_NULL = 1
const UNSIGNED = 32
const AUTO_INCREMENT = 512
const BINARY_CHARSET = 63

/** Column types by MySQL protocol type number: the signed type, followed by the unsigned type if it differs. */
const types: Readonly<Record<number, readonly ColumnType[]>> = {
  1: [{ kind: 'int8' }, { kind: 'int16' }],
  2: [{ kind: 'int16' }, { kind: 'int32' }],
  3: [{ kind: 'int32' }, { kind: 'int64' }],
  4: [{ kind: 'float32' }],
  5: [{ kind: 'float64' }],
  6: [{ kind: 'string' }],
  7: [{ kind: 'timestamp', isUtc: true }],
  8: [{ kind: 'int64' }],
  9: [{ kind: 'int32' }],
  10: [{ kind: 'date' }],
  11: [{ kind: 'time' }],
  12: [{ kind: 'timestamp' }],
  13: [{ kind: 'int16' }],
  242: [{ kind: 'bytes', typeName: 'vector' }],
  245: [{ kind: 'string', typeName: 'json' }],
  255: [{ kind: 'bytes', typeName: 'geometry' }],
}

const BIT = 16
const DECIMALS = [0, 246]

/**
 * Converts a column definition. `areZeroDatesNull` makes all dates optional, because a NOT NULL column can contain
 * `0000-00-00`.
 */
export function columnOf(field: FieldPacket, areZeroDatesNull: boolean): Column {
  const flags = Number(field.flags)
  const type = typeOf(field, (flags & UNSIGNED) !== 0)
  const hasDate = type.kind === 'date' || type.kind === 'timestamp'
  return {
    ...type,
    name: field.name,
    isNullable: (flags & NOT_NULL) === 0 || (hasDate && areZeroDatesNull),
    isAutoIncrement: (flags & AUTO_INCREMENT) !== 0,
  }
}

function typeOf(field: FieldPacket, isUnsigned: boolean): ColumnType {
  const { columnType = 0, columnLength = 0, decimals, characterSet } = field
  if (DECIMALS.includes(columnType)) {
    // The column length includes the sign and the decimal point.
    return { kind: 'decimal', precision: columnLength - (isUnsigned ? 0 : 1) - (decimals > 0 ? 1 : 0), scale: decimals }
  }
  if (columnType === BIT) return { kind: columnLength === 1 ? 'int8' : 'bytes', typeName: 'bit' }
  return types[columnType]?.at(isUnsigned ? -1 : 0) ?? { kind: characterSet === BINARY_CHARSET ? 'bytes' : 'string' }
}

/** Creates a function that decodes a column's value from the text protocol. */
export function cellReader(field: FieldPacket, areZeroDatesNull: boolean): (bytes: Buffer) => Buffer | string | null {
  const { kind } = typeOf(field, false)
  if (kind === 'bytes') return (bytes) => Buffer.from(bytes)
  if (field.columnType === BIT) return (bytes) => String(bytes[0]! & 1)
  if (!areZeroDatesNull || (kind !== 'date' && kind !== 'timestamp')) return (bytes) => bytes.toString()
  return (bytes) => (bytes.toString().startsWith('0000-00-00') ? null : bytes.toString())
}
