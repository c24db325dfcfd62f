/** Converts Connect values to BSON. */

import { type ConnectSchema, type ConnectValue, DataError, Decimal, millisecondsOf, TypedNumber } from '@ottla/connect'
import { bytesOf, getOwn } from '@ottla/connect/formats'
import { decimalOf } from '../jdbc/sink/column-writer.ts'
import type { Bson, BsonDocument } from '../mongodb/bson.ts'
import { parseDocument, unwrapType } from '../mongodb/json-parser.ts'
import { kindOfField } from '../sql/field-kind.ts'

type Schema = ConnectSchema | null | undefined

/** Converts a struct, a map, or a string with Extended JSON. `part` names the value in an error. */
export function toDocument(schema: Schema, value: ConnectValue, part: string): BsonDocument {
  const document = typeof value === 'string' ? parseDocument(value) : toBson(schema, value)
  if (document instanceof Map) return document
  throw new DataError(`the ${part} has to be a struct, a map or a JSON document`)
}

function toBson(schema: Schema, value: ConnectValue): Bson {
  if (value === null || value === undefined) return null
  if (typeof value === 'number' || value instanceof TypedNumber) {
    const number = Number(value)
    const type =
      schema?.type ?? (value instanceof TypedNumber ? value.type : Number.isSafeInteger(number) ? 'int64' : 'float64')
    return type === 'int64' ? BigInt(number) : type.startsWith('int') ? number : { type: 'double', value: number }
  }
  if (typeof value !== 'object') return value
  if (value instanceof Decimal || (schema && kindOfField(schema) === 'decimal'))
    return { type: 'numberDecimal', value: decimalOf(value).toString() }
  if (value instanceof Date) return { type: 'date', value: BigInt(millisecondsOf(value)) }
  if (ArrayBuffer.isView(value)) return { type: 'binary', subtype: 0, value: Buffer.from(bytesOf(value)!) }
  if (Array.isArray(value)) return value.map((item) => toBson(schema?.valueSchema, item))
  if (schema?.type === 'struct')
    return new Map(
      schema.fields!.map((field) => [
        field.name,
        toBson(field.schema, getOwn(value as Record<string, ConnectValue>, field.name)),
      ]),
    )
  const entries: [ConnectValue, ConnectValue][] = value instanceof Map ? [...value] : Object.entries(value)
  if (entries.some(([key]) => typeof key === 'object'))
    throw new DataError('the keys of a map have to be strings or numbers')
  const document = new Map(entries.map(([key, item]) => [String(key), toBson(schema?.valueSchema, item)]))
  return schema ? document : unwrapType(document)
}
