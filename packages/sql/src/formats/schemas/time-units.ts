import {
  type ConnectSchema,
  durationType,
  isTimeType,
  planConversion,
  scalarTypeOf,
  timestampType,
} from '@ottla/connect-data'
import type { SqlType } from '../../types/sql-type.ts'

/**
 * Returns the conversion to milliseconds for a TIME or TIMESTAMP column, if Avro's logical type or Debezium's semantic
 * type gives its integers another unit.
 */
export function findTimeConversion({ kind }: SqlType, schema: ConnectSchema) {
  const from = kind === 'TIME' || kind === 'TIMESTAMP' ? scalarTypeOf(schema) : undefined
  if (!isTimeType(from) || from.unit === 'milliseconds' || (from.kind === 'date' && kind === 'TIME')) return undefined
  // As in ksqlDB, either column takes either kind of count. `checkTime` then checks its range.
  const isSinceEpoch = from.kind === 'date' || from.kind === 'timestamp'
  return planConversion(from, isSinceEpoch ? timestampType('milliseconds') : durationType('milliseconds'))
}
