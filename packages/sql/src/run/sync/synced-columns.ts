/** Reads the columns that a live view uses from the events of a sync. */

import type { TableLayout } from '@ottla/connect/internal/sync-records'
import { type ConnectSchema, type ConnectValue, decimalOf } from '@ottla/connect-data'
import { bigintFromBytes } from '@ottla/java-compat/decimal'
import type { SyncedTable } from '../../catalog/live-view.ts'
import { SqlDecimal } from '../../types/decimal.ts'
import { type DecimalType, fitDecimal } from '../../types/decimal-math.ts'
import { EvaluationError } from '../../types/evaluation-error.ts'
import { clockOf, isInfinite, parseIsoTime, timeOf } from '../../types/postgres-time.ts'
import { formatPostgresType, type PostgresType, parsePostgresType, storedTypeOf } from '../../types/postgres-type.ts'
import { toBigintValue, type Value } from '../../types/value.ts'

/** Debezium's numbers for `infinity`, in microseconds and in days. That of `-infinity` is about as far below zero. */
export const INFINITY = { micros: 9223372036825200000n, days: 2 ** 31 - 1 }
export const NEGATIVE_INFINITY = { micros: -9223372036832400000n, days: -(2 ** 31) }

/** Returns why the view cannot read a table that has this layout, or undefined if it can. */
export function findMisfit(table: SyncedTable, layout: TableLayout, schema: ConnectSchema | null): string | undefined {
  for (const { name, type } of table.columns) {
    const field = schema?.fields?.find((one) => one.name === name)
    if (field === undefined) return `its column ${name} was dropped or renamed`
    // The layout has no type for a varchar or an enum.
    const { name: semantic } = field.schema.valueSchema ?? field.schema
    const declared =
      layout.types?.get(name) ??
      `${semantic === 'io.debezium.data.Enum' ? 'enum' : 'text'}${field.schema.type === 'array' ? '[]' : ''}`
    const now = parsePostgresType(declared)
    if (!fits(type, now, table.pinsIntegers))
      return `its column ${name} has become ${declared}, but the view was computed for another ${now?.kind === type.kind && type.kind !== 'opaque' ? 'size' : `type, ${formatPostgresType(type)}`}`
    if (type.kind === 'enum' && type.labels && type.labels.join() !== field.schema.parameters?.allowed)
      return `its column ${name} has other labels, whose order the view does not know`
  }
  const { key } = table
  if (key === undefined || layout.keyNames.every((name) => key.includes(name))) return undefined
  return `its primary key is no longer ${key.join(', ')}`
}

function fits(planned: PostgresType, now: PostgresType | undefined, pinsIntegers: boolean): boolean {
  if (planned.kind === 'array' && now?.kind === 'array') return fits(planned.element, now.element, pinsIntegers)
  if (planned.kind === 'integer' && now?.kind === 'integer')
    // The sum of a bigint is a numeric.
    return planned.isWide ? now.isWide === true : !now.isWide || !pinsIntegers
  if (planned.kind === 'numeric' && now?.kind === 'numeric')
    return planned.minScale === undefined ? now.scale <= planned.scale : now.minScale === planned.minScale
  return now !== undefined && formatPostgresType(planned) === formatPostgresType(now)
}

/** The reader takes a value that is not null. It throws an `EvaluationError` for one that a view cannot hold. */
export function compileColumn(type: PostgresType, schema: ConnectSchema): (value: ConnectValue) => Value {
  switch (type.kind) {
    case 'integer':
      return (value) => (typeof value === 'bigint' ? toBigintValue(value) : Number(value))
    case 'numeric': {
      const stored = storedTypeOf(type) as DecimalType
      return (value) => fitDecimal(schema.type === 'struct' ? readVariable(value) : readFixed(value), stored)
    }
    case 'double':
    case 'real':
      return (value) => {
        if (Number.isFinite(Number(value))) return Number(value)
        throw new EvaluationError(`A view cannot hold the number ${Number(value)}.`)
      }
    case 'array': {
      const read = compileColumn(type.element, schema.valueSchema!)
      return (values) => (values as readonly ConnectValue[]).map((value) => (value === null ? null : read(value)))
    }
    case 'time':
      return (value) => clockOf(Number(value) * (schema.name === 'io.debezium.time.Time' ? 1000 : 1))
    case 'date':
      return (value) =>
        findInfinity(Number(value), INFINITY.days) ?? timeOf(BigInt(Number(value)) * 86_400_000_000n, 'date')
    case 'timestamp': {
      const unit = schema.name === 'io.debezium.time.Timestamp' ? 1000n : 1n
      return (value) => {
        const micros = BigInt(value as number | bigint) * unit
        return findInfinity(micros, INFINITY.micros) ?? timeOf(micros, 'timestamp')
      }
    }
    case 'timestamptz':
      return (value) => (isInfinite(value as string) ? (value as string) : `${parseIsoTime(value as string).local}Z`)
    default:
      return (value) => value as Value
  }
}

function findInfinity(count: number | bigint, limit: number | bigint): string | undefined {
  return count >= limit ? 'infinity' : count <= -limit ? '-infinity' : undefined
}

function readFixed(value: ConnectValue): SqlDecimal {
  const { unscaled, scale } = decimalOf(value)
  return new SqlDecimal(unscaled, scale)
}

function readVariable(value: ConnectValue): SqlDecimal {
  const { scale, value: bytes } = value as { scale: number; value: Uint8Array }
  return new SqlDecimal(bigintFromBytes(bytes), scale)
}
