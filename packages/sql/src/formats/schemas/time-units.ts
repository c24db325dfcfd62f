import { type ConnectSchema, type ConnectValue, detailsOf } from '@ottla/connect-data'
import { DAY_MS } from '@ottla/java-compat/dates'
import type { SqlType } from '../../types/sql-type.ts'

/**
 * Returns the conversion to milliseconds for a TIME or TIMESTAMP column, if Avro's logical type or Debezium's semantic
 * type gives its integers another unit. It rounds down.
 */
export function findTimeConversion(
  { kind }: SqlType,
  schema: ConnectSchema,
): ((value: ConnectValue) => number) | undefined {
  if (kind !== 'TIME' && kind !== 'TIMESTAMP') return undefined
  const name = detailsOf(schema)?.logicalType ?? schema.name ?? ''
  if (kind === 'TIMESTAMP' && /^(date|(io\.debezium\.time|org\.apache\.kafka\.connect\.data)\.Date)$/.test(name))
    return (value) => Number(value) * DAY_MS
  if (!/-(micros|nanos)$|^io\.debezium\.time\.(Micro|Nano)Time/.test(name)) return undefined
  const unitsPerMs = /micro/i.test(name) ? 1000n : 1_000_000n
  return (value) => {
    const units = BigInt(value as number | bigint)
    return Number(units / unitsPerMs) - (units % unitsPerMs < 0n ? 1 : 0)
  }
}
