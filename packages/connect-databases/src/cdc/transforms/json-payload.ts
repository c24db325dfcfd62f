/** Turns the JSON payload of an outbox event into a Connect value, with a schema that is inferred from the JSON. */

import { type ConnectSchema, type ConnectValue, Decimal, int64, schemas } from '@ottla/connect'
import { detailsOf, fitsFloat, planConversion, scalarTypes } from '@ottla/connect/formats'
import { withDetails } from '@ottla/connect/internal/changes'
import {
  InvalidJsonError,
  isJsonObject,
  type Json,
  JsonNumber,
  parseJson,
  stringifyJson,
} from '@ottla/java-compat/json'
import type { Gap } from '@ottla/platform/gaps'
import type { OnLoss } from './change-record.ts'

export interface ExpansionOptions {
  /** The name of the outermost struct. The names of inner structs add their paths to it. */
  readonly name: string
  /** Whether a null becomes an optional bytes field. Otherwise it is left out, because it has no type. */
  readonly keepsNulls: boolean
  /** Whether an array without a typed item becomes an array of optional bytes. Otherwise it is left out. */
  readonly keepsEmptyArrays?: boolean
  readonly nameField: (key: string) => string
  readonly onLoss?: OnLoss | undefined
  /** Whether a converter without schemas has to write the same JSON again. */
  readonly isExact?: boolean
}

/** A double keeps every number with this many digits. */
const EXACT_DIGITS = 15
const toInteger = {
  32: planConversion(scalarTypes.number, scalarTypes.int32),
  64: planConversion(scalarTypes.number, scalarTypes.int64),
}
const optional = { optional: true }
const KEEP_AS_STRING = 'set transforms.<alias>.table.expand.json.payload=false and use StringConverter'
const DROPS_ARRAY: Gap = {
  code: 'FIELD_DROPPED',
  subject: 'empty arrays of the payload',
  detail: 'EventRouter drops an empty array of a payload, or one with only nulls',
  remedy: 'To keep it, set transforms.<alias>.table.json.payload.empty.array.behavior=optional_bytes',
}
const MERGES_KEYS: Gap = {
  code: 'FIELD_DROPPED',
  subject: 'keys of the payload with the same field name',
  detail: 'EventRouter gives two keys of a payload the same field name, and drops one',
  remedy: 'Rename one of them',
}

/** The field with the JSON text of an object's properties that have no type, such as nulls and empty arrays. */
const REST_FIELD = '_untyped'
const jsonText = (json: 'text' | 'rest') => withDetails(schemas.string(optional), { json })
const WHOLE_TEXT = jsonText('text')

/** No Connect schema describes the JSON, for example because the items of an array have different types. */
class Untypable extends Error {}

function rejectLoss(): never {
  throw new Untypable()
}

/**
 * Returns undefined if the payload is not a JSON object or array, or if no schema describes it. With `isExact`, any such
 * JSON becomes a string that is marked as JSON.
 */
export function expandJson(
  text: string,
  options: ExpansionOptions,
): { schema: ConnectSchema; value: ConnectValue } | undefined {
  const isNested = /^[{[]/.test(text)
  if (!isNested && !options.isExact) return undefined
  const untyped = options.isExact ? { schema: WHOLE_TEXT, value: text } : undefined
  try {
    const json = parseJson(text)
    const schema = isNested ? inferSchema(json, options.name, options) : undefined
    if (schema === undefined) return untyped
    return { schema, value: convert(json, schema, options.isExact ? { ...options, onLoss: rejectLoss } : options) }
  } catch (error) {
    if (error instanceof InvalidJsonError) return undefined
    if (error instanceof Untypable) return untyped
    throw error
  }
}

function inferSchema(json: Json, name: string, options: ExpansionOptions): ConnectSchema | undefined {
  if (json === null) return options.keepsNulls ? schemas.bytes(optional) : undefined
  if (typeof json === 'string') return schemas.string(optional)
  if (typeof json === 'boolean') return schemas.boolean(optional)
  if (json instanceof JsonNumber) {
    const fits = (bits: 32 | 64) =>
      json.isWhole && json.text.length <= 20 && toInteger[bits].exact(BigInt(json.text)) !== undefined
    return (fits(32) ? schemas.int32 : fits(64) ? schemas.int64 : schemas.float64)(optional)
  }
  if (!isJsonObject(json)) {
    const untyped = options.keepsEmptyArrays ? schemas.bytes(optional) : undefined
    const item = json.map((one) => inferSchema(one, name, options)).reduce(merge, untyped)
    return item && schemas.array(item, optional)
  }
  const fields = new Map<string, ConnectSchema>()
  for (const [key, value] of json) {
    const field = options.nameField(key)
    const schema = inferSchema(value, `${name}.${field}`, options)
    if (options.isExact && field === REST_FIELD) throw new Untypable()
    if (schema !== undefined && !fields.has(field)) fields.set(field, schema)
  }
  if (options.isExact) {
    // The mark lets a struct lack a field that another item of its array has.
    for (const schema of fields.values()) withDetails(schema, { json: 'typed' })
    if (fields.size < json.size) fields.set(REST_FIELD, jsonText('rest'))
  }
  return { type: 'struct', name, ...optional, fields: [...fields].map(([field, schema]) => ({ name: field, schema })) }
}

/** Returns a schema for the values of both schemas. A bytes schema stands for null here, and so fits anything. */
function merge(one: ConnectSchema | undefined, other: ConnectSchema | undefined): ConnectSchema | undefined {
  if (one === undefined || one.type === 'bytes') return other ?? one
  if (other === undefined || other.type === 'bytes') return one
  const numbers = ['int32', 'int64', 'float64']
  const [oneRank, otherRank] = [numbers.indexOf(one.type), numbers.indexOf(other.type)]
  if (oneRank >= 0 && otherRank >= 0) return oneRank >= otherRank ? one : other
  if (one.type !== other.type) throw new Untypable()
  const mark = (merged: ConnectSchema) => withDetails(merged, detailsOf(one) ?? {})
  if (one.type === 'array') return mark({ ...one, valueSchema: merge(one.valueSchema!, other.valueSchema!)! })
  if (one.type !== 'struct') return one
  const fields = new Map<string, ConnectSchema>()
  for (const { name, schema } of [...one.fields!, ...other.fields!]) fields.set(name, merge(fields.get(name), schema)!)
  return mark({ ...one, fields: [...fields].map(([name, schema]) => ({ name, schema })) })
}

function convert(json: Json, schema: ConnectSchema, options: ExpansionOptions): ConnectValue {
  if (json === null || typeof json !== 'object') return json
  if (json instanceof JsonNumber) return schema.type === 'int64' ? int64(BigInt(json.text)) : toNumber(json, options)
  if (!isJsonObject(json)) {
    if (schema.type === 'array') return json.map((item) => convert(item, schema.valueSchema!, options))
    // An empty array has no type of its own, so another item may have given its field any type.
    options.onLoss?.(DROPS_ARRAY)
    return null
  }
  const values = new Map([...json].reverse().map(([key, value]) => [options.nameField(key), value]))
  if (values.size < json.size) options.onLoss?.(MERGES_KEYS)
  if (options.isExact) return convertExactly(values, schema, options)
  const struct = Object.fromEntries(
    schema.fields!.map((field) => [field.name, convert(values.get(field.name) ?? null, field.schema, options)]),
  )
  for (const [name, value] of values) if (value !== null && !Object.hasOwn(struct, name)) options.onLoss?.(DROPS_ARRAY)
  return struct
}

/** Leaves out the fields that the object lacks. */
function convertExactly(values: Map<string, Json>, { fields }: ConnectSchema, options: ExpansionOptions): ConnectValue {
  const entries: [string, ConnectValue][] = []
  for (const { name, schema } of fields!) {
    const value = values.get(name)
    if (value === undefined) continue
    entries.push([name, convert(value, schema, options)])
    values.delete(name)
  }
  if (values.size > 0) entries.push([REST_FIELD, stringifyJson(new Map([...values].reverse()))])
  return Object.fromEntries(entries)
}

function toNumber({ text }: JsonNumber, { onLoss }: ExpansionOptions): number {
  const exact = text.length > EXACT_DIGITS || /e/i.test(text) ? Decimal.parse(text) : undefined
  if (exact !== undefined && !fitsFloat(exact, 64))
    onLoss?.({
      code: 'PRECISION_LOST',
      subject: 'the payload',
      detail: 'EventRouter rounds a number of a payload to a double',
      remedy: `Write it as a string, or ${KEEP_AS_STRING}`,
    })
  return Number(text)
}
