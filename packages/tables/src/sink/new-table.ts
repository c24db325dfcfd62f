import type { SchemaAndValue, SinkRecord } from '@ottla/connect'
import type { NewTable } from '../catalog/catalog.ts'
import { listColumns } from '../format/columns.ts'
import type { StructField } from '../format/metadata.ts'
import { parsePartitionTerms } from '../format/partition-terms.ts'
import { compilePartitioner, createSpec } from '../format/partitioning.ts'
import { PermanentError } from '../format/permanent-error.ts'
import { findField } from '../rows/change-events.ts'
import { type MappingOptions, NO_COLUMNS, RowMapper } from '../rows/row-mapper.ts'

/** Derives a table from its first record and the values around it. Throws a DataError if the record does not fit. */
export function designTable(
  record: SinkRecord,
  first: SchemaAndValue,
  nearby: readonly SchemaAndValue[],
  options: MappingOptions & { readonly partitionBy: string },
): Pick<NewTable, 'schema' | 'spec'> {
  const terms = parsePartitionTerms(options.partitionBy)!
  const values = () => nearby.map(({ value }) => value)
  let state = new RowMapper(NO_COLUMNS, [], options).evolve(record, first, values)
  for (const { column, transform } of terms) {
    // A tombstone or a schemaless null does not show the type of the partition column.
    const typed = [first, ...nearby].find((data) => findField(data, column).value !== null)
    if (typed !== undefined) state = new RowMapper(state, [], options).evolve(record, typed, values)
    if (!/^(year|month|day|hour)$/.test(transform)) continue
    if (listColumns(state.schema).some(({ name, type }) => name === column && type === 'long'))
      for (const data of [first, ...nearby]) checkMilliseconds(column, Number(findField(data, column).value))
    state = { ...state, schema: { ...state.schema, fields: withTimestamp(state.schema.fields, column) } }
  }
  const spec = createSpec(state.schema, terms)
  compilePartitioner(state.schema, spec)(new RowMapper(state, [], options).map(record, first).row)
  return { schema: state.schema, spec }
}

/** As milliseconds, the seconds of 1973 to 2286 are in the first months of 1970, and finer units are after 5000. */
function checkMilliseconds(column: string, count: number): void {
  const unit =
    count >= 1e17
      ? 'nanoseconds'
      : count >= 1e14
        ? 'microseconds'
        : count >= 1e8 && count < 1e10
          ? 'seconds'
          : undefined
  if (unit === undefined) return
  throw new PermanentError(
    `the partition column ${column} seems to count ${unit}, but an integer is read as milliseconds. Partition by _kafka.timestamp or truncate(${column}, N), or add the transform TimestampConverter$Value with field=${column}, target.type=Timestamp and unix.precision=${unit}`,
  )
}

/** JSON has no timestamps, so partitioning by the time in a string or an integer declares it to be one. */
function withTimestamp(fields: readonly StructField[], path: string): StructField[] {
  return fields.map((field) => {
    const { name, type } = field
    if (name === path && (type === 'string' || type === 'long')) return { ...field, type: 'timestamptz' }
    if (typeof type === 'string' || type.type !== 'struct' || !path.startsWith(`${name}.`)) return field
    return { ...field, type: { ...type, fields: withTimestamp(type.fields, path.slice(name.length + 1)) } }
  })
}
