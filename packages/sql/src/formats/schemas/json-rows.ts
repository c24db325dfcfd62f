/** Reads and writes the JSON_SR records whose columns follow `findJsonStructure`. Nothing gets a default. */
import type { ConnectSchema, OnLoss } from '@ottla/connect-data'
import {
  formatJsonDouble,
  InvalidJsonError,
  isJsonObject,
  type Json,
  type JsonObject,
  parseJson,
  quoteJsonUtf8,
  stringifyJson,
} from '@ottla/java-compat/json'
import { bufferOf } from '@ottla/platform'
import { listEntries } from '../../types/maps.ts'
import { type Field, jsonRoleOf, type SqlType } from '../../types/sql-type.ts'
import type { MapValue, Row, Value } from '../../types/value.ts'
import { ColumnError } from '../column-error.ts'
import { isUnwrapped } from '../formats.ts'
import { convertJson } from '../json/convert-json.ts'
import { parseRecord } from '../json/json-codec.ts'
import { ADD_COLUMN } from '../losses.ts'
import type { RecordPart } from '../record-part.ts'
import { typeOfPart } from './connect-types.ts'
import { findField } from './field-matching.ts'
import { isRequired, OTHERS, rejectsNull } from './json-structure.ts'

type Write = (value: Value) => string

const NO_OTHERS: JsonObject = new Map()

export function createJsonRowReader(part: RecordPart): (payload: Buffer) => Value[] | null {
  const type = typeOfPart(part)
  const isBare = isUnwrapped(part)
  const onExactLoss: OnLoss = (loss) =>
    loss.code === 'FIELD_DROPPED' ? part.onLoss?.({ ...loss, remedy: ADD_COLUMN }) : rejectChange()
  const onLoss = part.format.isExact ? onExactLoss : part.onLoss
  const options = { onLoss, keepsJson: true, reportsOthers: part.copiesAll === true }
  return (payload) => {
    try {
      const value = convertJson(parseRecord(payload), type, options, isBare ? part.columns[0]!.name : '')
      return isBare && value !== null ? [value] : (value as Value[] | null)
    } catch (error) {
      throw isBare ? ColumnError.within(error, { field: part.columns[0]!.name }) : error
    }
  }
}

function rejectChange(): never {
  throw new ColumnError('the number does not fit in its type. Declare the column as a DECIMAL.')
}

export function createJsonRowWriter(part: RecordPart, structure: ConnectSchema): (row: Row) => Uint8Array {
  const write = createWriter(typeOfPart(part), structure)
  return isUnwrapped(part) ? (row) => Buffer.from(write(row[0] as Value)) : (row) => Buffer.from(write(row))
}

function createWriter(type: SqlType, schema: ConnectSchema | null | undefined): Write {
  const write = createPresentWriter(type, schema)
  return (value) => {
    if (value !== null) return write(value)
    if (schema && !schema.optional) throw new ColumnError('the schema requires a value.')
    return 'null'
  }
}

function createPresentWriter(type: SqlType, schema: ConnectSchema | null | undefined): Write {
  if (type.kind === 'STRUCT') return createObjectWriter(type.fields, schema)
  if (type.kind === 'ARRAY') {
    const write = createWriter(type.element, schema?.valueSchema)
    return (value) => `[${(value as Row).map(write).join(',')}]`
  }
  if (type.kind === 'MAP') {
    const write = createWriter(type.value, schema?.valueSchema)
    return (value) =>
      `{${Array.from(listEntries(value as MapValue), ([key, item]) => `${quoteJsonUtf8(String(key))}:${write(item)}`).join(',')}}`
  }
  if (type.kind === 'DOUBLE') return (value) => formatJsonDouble(value as number)
  if (type.kind === 'BYTES') return (value) => `"${bufferOf(value as Uint8Array).toString('base64')}"`
  if (type.kind !== 'STRING') return String
  if (jsonRoleOf(type) === undefined && schema?.name !== OTHERS.schema.name)
    return (value) => quoteJsonUtf8(value as string)
  // A function of JSON text, such as COALESCE, can return another string.
  return (value) => (tryParse(value as string) === undefined ? quoteJsonUtf8(value as string) : (value as string))
}

/**
 * A null is left out, because most optional properties may not be null. It is written if the schema requires its
 * property, or if the other properties list it as null.
 */
function createObjectWriter(columns: readonly Field[], schema: ConnectSchema | null | undefined): Write {
  const names = columns.map((column) => findField(schema ?? {}, column)?.name ?? column.name)
  const othersIndex = columns.findIndex(({ type }) => jsonRoleOf(type) === 'others')
  const writers = columns.map((column, index): ((value: Value, others: JsonObject) => string[]) => {
    if (jsonRoleOf(column.type) === 'others')
      return (value, others) => writeOthers(index === othersIndex ? others : parseOthers(value), columns, names)
    const field = findField(schema ?? {}, column)?.schema
    const [label, write] = [`${quoteJsonUtf8(names[index]!)}:`, createWriter(column.type, field)]
    const [mayBeMissing, mayBeNull] = [!(field && isRequired(field)), !(field && rejectsNull(field))]
    return (value, others) =>
      value === null && mayBeMissing && !(mayBeNull && others.get(column.name) === null) ? [] : [label + write(value)]
  })
  const omitted = schema?.fields?.find((field) => isRequired(field.schema) && !names.includes(field.name))
  return (value) => {
    if (omitted !== undefined)
      throw new ColumnError(`The schema requires the field ${omitted.name}, which has no column.`)
    let at = othersIndex
    try {
      const others = othersIndex < 0 ? NO_OTHERS : parseOthers((value as Row)[othersIndex] ?? null)
      const members = writers.flatMap((write, index) => {
        at = index
        return write((value as Row)[index] ?? null, others)
      })
      return `{${members.join(',')}}`
    } catch (error) {
      throw ColumnError.within(error, { field: columns[at]!.name })
    }
  }
}

function parseOthers(text: Value): JsonObject {
  const others = text === null ? NO_OTHERS : (tryParse(text as string) ?? null)
  if (isJsonObject(others)) return others
  throw new ColumnError('the other properties must be a JSON object.')
}

function writeOthers(others: JsonObject, columns: readonly Field[], names: readonly string[]): string[] {
  return [...others].flatMap(([name, json]) => {
    const isColumn = columns.some(
      (column, index) => jsonRoleOf(column.type) !== 'others' && (column.name === name || names[index] === name),
    )
    if (isColumn && json === null) return []
    if (names.includes(name)) throw new ColumnError(`the property ${name} has the name of another column.`)
    return `${quoteJsonUtf8(name)}:${stringifyJson(json, (number) => number.text)}`
  })
}

function tryParse(text: string): Json | undefined {
  try {
    return parseJson(text)
  } catch (error) {
    if (error instanceof InvalidJsonError) return undefined
    throw error
  }
}
