import { type ConnectSchema, DataError, isJsonText, recursiveStructs } from '@ottla/connect-data'
import { JsonSchemaMapping, ONE_OF } from '@ottla/connect-data/json-schema'
import { stringifyExactJson } from '@ottla/java-compat/json'
import { referencesOf } from '@ottla/serdes/formats'
import { SqlError } from '../../errors.ts'
import { containsType, jsonRoleOf, type SqlType } from '../../types/sql-type.ts'
import { isUnwrapped } from '../formats.ts'
import { JsonCodec } from '../json/json-codec.ts'
import { isInUsedColumn, listenerForAll } from '../losses.ts'
import type { RecordPart } from '../record-part.ts'
import { inferConnectColumns, toConnectSchema, typeOfPart, unwrapIfBare } from './connect-types.ts'
import { checkKeyFields, createRowReader, createRowWriter } from './connect-values.ts'
import { findField, hasMatch } from './field-matching.ts'
import { createJsonRowReader, createJsonRowWriter } from './json-rows.ts'
import { findJsonStructure } from './json-structure.ts'
import type { SchemaLanguage } from './schema-language.ts'
import { findTimeConversion } from './time-units.ts'

const createMapping = () => new JsonSchemaMapping({ 'decimal.format': 'NUMERIC', 'use.optional.for.nonrequired': true })

/** JSON_SR. It uses the faster codec of the format JSON whenever the schema does not affect the result. */
export const jsonSchemaLanguage: SchemaLanguage = {
  schemaType: 'JSON',

  print(part) {
    if (hasOwnTypes(part))
      return JSON.stringify({ title: part.format.schemaFullName, ...describeType(typeOfPart(part)) })
    const schema = toConnectSchema(typeOfPart(part), { keepsFieldNames: true })
    const name = schema.type === 'struct' ? part.format.schemaFullName : undefined
    return createMapping().textOf({ ...schema, optional: isUnwrapped(part), ...(name !== undefined && { name }) })
  },

  async load(text, registry) {
    const mapping = createMapping()
    // JSON Schema can express more than Connect can. The columns of such a schema follow its structure instead.
    const reader = await mapping.reader(text, undefined, registry).catch((error: Error) => {
      if (error.name === 'RegistryClientError') throw error
      return undefined
    })
    const schema = reader?.schema ?? null
    const isTyped =
      schema !== null &&
      schema.fields?.length !== 0 &&
      recursiveStructs(schema).size === 0 &&
      !hasUntypedPart(schema, new Set())
    const references = await referencesOf(text, registry)
    const findStructure = () => {
      try {
        const named = new Map(references.map((one) => [one.name, JSON.parse(one.text)]))
        return findJsonStructure(JSON.parse(text.schema), named)
      } catch (cause) {
        if (!(cause instanceof DataError)) throw cause
        throw new SqlError('format-unsupported-schema', `The JSON Schema has no SQL type: ${cause.message}.`, {
          hint: 'List the columns that you need in the statement.',
          cause,
        })
      }
    }
    return {
      path: new Uint8Array(0),
      adaptFormat: (format) =>
        format.isExact || !isTyped ? unwrapIfBare(findStructure(), { ...format, isExact: true }) : format,
      inferColumns: (part, format) =>
        inferConnectColumns(format.isExact || !isTyped ? findStructure() : schema, part, format),
      async createReader(part) {
        if (hasOwnTypes(part)) return createJsonRowReader(part)
        const needsSchema =
          needsSchemaToRead(schema, new Set()) || hasMatch(typeOfPart(part), schema, findTimeConversion)
        const onAnyLoss = listenerForAll(part, schema)
        if (reader === undefined || !needsSchema) {
          checkKeyFields(part, schema)
          const codec = new JsonCodec(part.columns, isUnwrapped(part), part.unused, {
            onLoss: part.onLoss,
            reportsOthers: onAnyLoss !== undefined && isInferred(part, schema),
          })
          return (payload) => codec.deserialize(payload)
        }
        const watched = createMapping()
        watched.watchLosses((loss) => (onAnyLoss ?? (isInUsedColumn(part, loss) ? part.onLoss : undefined))?.(loss))
        const { schema: own, read } = await watched.reader(text, undefined, registry)
        const toRow = createRowReader(part, own)
        return (payload) => toRow(read(payload).value)
      },
      async createWriter(part) {
        if (hasOwnTypes(part)) return createJsonRowWriter(part, findStructure())
        if (!hasMap(part) && isSameJson(text.schema, jsonSchemaLanguage.print(part, ''))) {
          const codec = new JsonCodec(part.columns, isUnwrapped(part))
          return (row) => codec.serialize(row)!
        }
        if (schema === null) return createJsonRowWriter(part, findStructure())
        const fromRow = createRowWriter(part, schema)
        const { write } = await mapping.writer(text, schema)
        return (row) => write(fromRow(row))
      },
    }
  },
}

/** Returns whether the columns have types that Connect's converter would not give them. Keys keep the bytes of a STRING. */
function hasOwnTypes(part: RecordPart): boolean {
  return part.part === 'value' && (part.format.isExact === true || hasJsonText(typeOfPart(part)))
}

/** Returns whether the columns are those of the schema, so that a property without a column is one that it does not list. */
function isInferred(part: RecordPart, schema: ConnectSchema | null): boolean {
  const covers = (type: SqlType, own: ConnectSchema | null | undefined): boolean => {
    if (type.kind === 'ARRAY' || type.kind === 'MAP')
      return covers(type.kind === 'MAP' ? type.value : type.element, own?.valueSchema)
    if (type.kind !== 'STRUCT') return true
    return (
      type.fields.length === own?.fields?.length &&
      type.fields.every((field) => covers(field.type, findField(own, field)?.schema))
    )
  }
  return covers(typeOfPart(part), schema)
}

function hasJsonText(type: SqlType): boolean {
  return containsType(type, (inner) => jsonRoleOf(inner) !== undefined)
}

function hasUntypedPart(schema: ConnectSchema | null | undefined, seen: Set<unknown>): boolean {
  if (!schema || isJsonText(schema)) return true
  if (schema.type === 'array' || schema.type === 'map') return hasUntypedPart(schema.valueSchema, seen)
  if (schema.fields === undefined || seen.has(schema.fields)) return false
  seen.add(schema.fields)
  return schema.fields.some((field) => hasUntypedPart(field.schema, seen))
}

/** Returns the JSON Schema of a type that may contain JSON text. A map is an object. */
function describeType(type: SqlType): object {
  if (jsonRoleOf(type) !== undefined) return {}
  if (type.kind === 'ARRAY') return { type: ['array', 'null'], items: describeType(type.element) }
  if (type.kind === 'MAP') return { type: ['object', 'null'], additionalProperties: describeType(type.value) }
  if (type.kind !== 'STRUCT') return JSON.parse(createMapping().textOf(toConnectSchema(type, {})))
  const properties = type.fields
    .filter((field) => jsonRoleOf(field.type) !== 'others')
    .map((field, index) => [field.name, { ...describeType(field.type), 'connect.index': index }])
  return { type: ['object', 'null'], properties: Object.fromEntries(properties) }
}

/** Returns whether a schema has a default value, a union, or a map that is stored as an array of entries. */
function needsSchemaToRead(schema: ConnectSchema | null | undefined, seen: Set<unknown>): boolean {
  if (!schema) return false
  if (schema.default !== undefined || schema.name === ONE_OF) return true
  if (schema.type === 'map' && (schema.keySchema?.type !== 'string' || schema.keySchema.optional)) return true
  if (schema.fields === undefined) return needsSchemaToRead(schema.valueSchema, seen)
  if (seen.has(schema.fields)) return false
  seen.add(schema.fields)
  return schema.fields.some((field) => needsSchemaToRead(field.schema, seen))
}

function hasMap(part: RecordPart): boolean {
  return containsType(typeOfPart(part), ({ kind }) => kind === 'MAP')
}

/** A registry may return a schema with its keywords in another order. */
function isSameJson(a: string, b: string): boolean {
  return stringifyExactJson(JSON.parse(a), { isSorted: true }) === stringifyExactJson(JSON.parse(b), { isSorted: true })
}
