import type { ConnectSchema } from '@ottla/connect-data'
import { JsonSchemaMapping, ONE_OF } from '@ottla/connect-data/json-schema'
import { stringifyExactJson } from '@ottla/java-compat/json'
import { SqlError } from '../../errors.ts'
import { containsType } from '../../types/sql-type.ts'
import { isUnwrapped } from '../formats.ts'
import { JsonCodec } from '../json/json-codec.ts'
import type { RecordPart } from '../record-part.ts'
import { inferConnectColumns, toConnectSchema, typeOfPart } from './connect-types.ts'
import { checkKeyFields, createRowReader, createRowWriter } from './connect-values.ts'
import { hasMatch } from './field-matching.ts'
import type { SchemaLanguage } from './schema-language.ts'
import { findTimeConversion } from './time-units.ts'

const createMapping = () => new JsonSchemaMapping({ 'decimal.format': 'NUMERIC', 'use.optional.for.nonrequired': true })

/** JSON_SR. It uses the faster codec of the format JSON whenever the schema does not affect the result. */
export const jsonSchemaLanguage: SchemaLanguage = {
  schemaType: 'JSON',

  print(part) {
    const schema = toConnectSchema(typeOfPart(part), { keepsFieldNames: true })
    const name = schema.type === 'struct' ? part.format.schemaFullName : undefined
    return createMapping().textOf({ ...schema, optional: isUnwrapped(part), ...(name !== undefined && { name }) })
  },

  async load(text, registry) {
    const mapping = createMapping()
    // JSON Schema can express more than Connect can. Records of such a schema can still be read into declared columns.
    const reader = await mapping.reader(text, undefined, registry).catch((error: Error) => {
      if (error.name === 'RegistryClientError') throw error
      return new SqlError('format-unsupported-schema', `The JSON Schema has no SQL type: ${error.message}.`, {
        hint: 'List the columns that you need in the statement.',
        cause: error,
      })
    })
    const requireSchema = () => {
      if (reader instanceof SqlError) throw reader
      return reader.schema
    }
    return {
      path: new Uint8Array(0),
      inferColumns: (part, format) => inferConnectColumns(requireSchema(), part, format),
      createReader(part) {
        const schema = reader instanceof SqlError ? null : reader.schema
        const needsSchema =
          needsSchemaToRead(schema, new Set()) || hasMatch(typeOfPart(part), schema, findTimeConversion)
        if (reader instanceof SqlError || !needsSchema) {
          checkKeyFields(part, schema)
          const codec = new JsonCodec(part.columns, isUnwrapped(part), [], part.warn)
          return (payload) => codec.deserialize(payload)
        }
        const toRow = createRowReader(part, reader.schema)
        return (payload) => toRow(reader.read(payload).value)
      },
      async createWriter(part) {
        if (!hasMap(part) && isSameJson(text.schema, jsonSchemaLanguage.print(part, ''))) {
          const codec = new JsonCodec(part.columns, isUnwrapped(part))
          return (row) => codec.serialize(row)!
        }
        const schema = requireSchema()
        const fromRow = createRowWriter(part, schema)
        const { write } = await mapping.writer(text, schema)
        return (row) => write(fromRow(row))
      },
    }
  },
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
