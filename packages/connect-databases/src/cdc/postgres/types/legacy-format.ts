/**
 * The record format of Ottla releases before the connector matched Debezium. A connector that resumes from their offsets
 * keeps it: other key bytes would move rows to other partitions, and other field types could stop its consumers.
 */
import { ConfigError, dateOf, schemas } from '@ottla/connect'
import { numericLimits } from '../../../postgres/postgres-catalog.ts'
import { findColumn } from '../../../sql/database.ts'
import { optional } from '../../../sql/row-struct.ts'
import { compiled } from '../../../sql/settings.ts'
import { INFINITIES } from '../../../sql/sql-time.ts'
import type { CapturedColumn, TableDefinition } from '../../events/captured-table.ts'
import { binaryType, type FieldType } from '../../events/field-types.ts'
import { adjustFieldName, nameTopic } from '../../events/names.ts'
import { StructReader } from '../../events/struct-reader.ts'
import { nameOfTable, splitList } from '../../events/table-selection.ts'
import type { Relation } from '../pgoutput.ts'
import { arrayType, bitsType, hstoreType, knownType, type TypeSettings, variableDecimalType } from './change-types.ts'
import type { ColumnType, UniqueIndex } from './table-catalog.ts'

const WITHOUT_MAPPING = /^(point|geometry|geography|isbn)$/

export function legacyFieldTypeOf(type: ColumnType, settings: TypeSettings): FieldType {
  const { name, modifier, item } = type
  if (item?.delimiter === ',') return arrayType(legacyFieldTypeOf(item, settings), item, { allowsNull: true })
  if (name === 'hstore') return hstoreType(settings, (pairs) => Object.entries(Object.fromEntries(pairs)))
  if (name === 'varbit' || (name === 'bit' && modifier !== 1)) return bitsType(modifier, String)
  const known = WITHOUT_MAPPING.test(name) ? undefined : knownType(type, settings)
  if (known === undefined) {
    const isBinary = settings['include.unknown.datatypes']
    return isBinary
      ? binaryType(settings, (text: string) => Buffer.from(text))
      : { schema: schemas.string(), read: String }
  }
  if (name === 'numeric') return legacyNumeric(known, modifier, settings)
  if (name === 'timestamptz') {
    // A year with a sign has six digits.
    const pad = (_: string, sign: string, year: string) => sign + year.padStart(6, '0')
    return { ...known, read: (text) => String(known.read(text)).replace(/^([+-])(\d+)/, pad) }
  }
  if (name !== 'timestamp') return known
  const wrap = settings['time.precision.mode'] === 'connect' ? dateOf : (ms: bigint) => ms
  return { ...known, read: (text) => (INFINITIES.has(text) ? wrap(INFINITIES.get(text)!) : known.read(text)) }
}

function legacyNumeric(known: FieldType, modifier: number, settings: TypeSettings): FieldType {
  const mode = settings['decimal.handling.mode']
  if (mode === 'double') return known
  if (mode === 'string') return { ...known, read: (text) => (text === 'NaN' ? 'NAN' : text) }
  const limits = numericLimits(modifier)
  if (limits === undefined) return variableDecimalType(String)
  const parameters = { 'connect.decimal.precision': String(limits.precision) }
  return { ...known, schema: schemas.decimal(limits.scale, { parameters }) }
}

/** Returns the parts of a table's definition that the legacy format derives differently. */
export function legacyDefinition(
  relation: Relation,
  columns: readonly CapturedColumn[],
  indexes: readonly UniqueIndex[],
  settings: TypeSettings,
): Pick<TableDefinition, 'keyReader' | 'schemaPrefix'> {
  const { topic } = nameTopic(settings, relation, 'schema')
  const schemaPrefix = topic
    .split('.')
    .map((part) => adjustFieldName(part, settings['schema.name.adjustment.mode']))
    .join('.')
  const fields = findKeyColumns(relation, indexes, settings).map((name) => {
    const index = columns.findIndex((column) => column.name === name)
    const { type, isNullable } = columns[index]!
    const fieldName = adjustFieldName(name, settings['field.name.adjustment.mode'])
    const schema = optional(type!.schema, isNullable)
    return { name: fieldName, index, schema, read: type!.read, unknown: null, unavailable: null }
  })
  const struct = new StructReader(fields, { name: `${schemaPrefix}.Key` })
  return {
    schemaPrefix,
    keyReader: {
      get schema() {
        return fields.length === 0 ? null : struct.schema
      },
      indexes: fields.map(({ index }) => index),
      read: (row) =>
        fields.length === 0 || fields.some(({ index }) => row[index] === undefined)
          ? null
          : struct.read(row, 'unknown'),
    },
  }
}

function findKeyColumns(relation: Relation, indexes: readonly UniqueIndex[], settings: TypeSettings): string[] {
  const table = nameOfTable(relation)
  for (const entry of splitList(settings['message.key.columns'], ';')) {
    const colon = entry.lastIndexOf(':')
    if (!compiled(entry.slice(0, colon))!.test(table)) continue
    return splitList(entry.slice(colon + 1)).map((name) => {
      const column = findColumn(relation.columns, name)
      if (column === undefined) throw new ConfigError(`message.key.columns names ${name}, which ${table} does not have`)
      return column.name
    })
  }
  const index = indexes.find(({ isPrimary, isReplicaIdentity }) => isPrimary || isReplicaIdentity)
  const order = index?.columns ?? []
  return relation.columns
    .filter(({ name, isIdentity }) => (relation.hasDefaultIdentity ? isIdentity : order.includes(name)))
    .map(({ name }) => name)
    .sort((one, other) => order.indexOf(one) - order.indexOf(other))
}
