import { numericLimits } from '../../../postgres/postgres-catalog.ts'
import type { SqlType } from '../../events/column-rules.ts'
import type { ColumnType } from './table-catalog.ts'

const UNLIMITED = 2 ** 31 - 1
/** The length of an unconstrained `numeric`, as Debezium derives it from the log. */
const NUMERIC_LENGTH = 131_089

const FIXED: ReadonlyMap<string, readonly [length: number, scale: number]> = new Map([
  ['int2', [5, 0]],
  ['int4', [10, 0]],
  ['oid', [10, 0]],
  ['int8', [19, 0]],
  ['float4', [8, 8]],
  ['float8', [17, 17]],
  ['bool', [1, 0]],
  ['char', [1, 0]],
  ['date', [13, 0]],
])

/** The number of characters of each time type, without the fraction of a second. */
const TIME_LENGTHS: ReadonlyMap<string, number> = new Map([
  ['time', 8],
  ['timetz', 14],
  ['timestamp', 22],
  ['timestamptz', 28],
])

const SERIALS: ReadonlyMap<string, string> = new Map([
  ['int2', 'smallserial'],
  ['int4', 'serial'],
  ['int8', 'bigserial'],
])

/**
 * Describes a type as PostgreSQL's JDBC driver does. Debezium asks the driver's metadata for a snapshot and derives the
 * type from the log otherwise, and the two results differ for serial and unconstrained numeric columns.
 */
export function describeJdbcType(
  type: ColumnType,
  defaultExpression: string | undefined,
  isSnapshot: boolean,
): SqlType {
  const serial = isSnapshot && defaultExpression?.includes('nextval(') ? SERIALS.get(type.name) : undefined
  return { name: type.domain ?? serial ?? type.name, ...sizeOf(type.item ?? type, isSnapshot) }
}

function sizeOf({ name, modifier }: ColumnType, isSnapshot: boolean): Omit<SqlType, 'name'> {
  const fixed = FIXED.get(name)
  if (fixed !== undefined) return { length: fixed[0], scale: fixed[1] }
  const timeLength = TIME_LENGTHS.get(name)
  const digits = modifier < 0 ? 6 : modifier & 0xffff
  // The driver counts two digits for a precision of one.
  if (timeLength !== undefined)
    return { length: timeLength + (digits === 0 ? 0 : Math.max(digits, 2) + 1), scale: digits }
  if (name === 'interval') return { length: 49, scale: digits }
  if (name === 'numeric') {
    const limits = numericLimits(modifier)
    if (limits !== undefined) return { length: limits.precision, scale: limits.scale }
    return isSnapshot ? { length: 0 } : { length: NUMERIC_LENGTH, scale: 0 }
  }
  const overhead = name === 'varchar' || name === 'bpchar' ? 4 : name === 'bit' || name === 'varbit' ? 0 : undefined
  return { length: modifier < 0 || overhead === undefined ? UNLIMITED : modifier - overhead, scale: 0 }
}
