import type { ConnectSchema } from '@ottla/connect'
import type { ColumnKind } from './database.ts'

const logicalKinds: ReadonlyMap<string | undefined, ColumnKind> = new Map([
  ['org.apache.kafka.connect.data.Decimal', 'decimal'],
  ['org.apache.kafka.connect.data.Date', 'date'],
  ['org.apache.kafka.connect.data.Time', 'time'],
  ['org.apache.kafka.connect.data.Timestamp', 'timestamp'],
  ['io.debezium.data.VariableScaleDecimal', 'decimal'],
])

/** Returns the kind of column that can store a field, or undefined for structs and maps. */
export function kindOfField({ name, type }: ConnectSchema): ColumnKind | undefined {
  return logicalKinds.get(name) ?? (type === 'struct' || type === 'map' ? undefined : type)
}

/** The schema parameter of a struct that is a whole document, so that a field that it lacks has been removed. */
export const WHOLE_DOCUMENT = 'ottla.whole.document'
