/** Turns a document into a record's key or value. */

import {
  type ConnectSchema,
  type ConnectValue,
  DataError,
  Decimal,
  dateOf,
  type SchemaAndValue,
  schemas,
} from '@ottla/connect'
import { logicalTypeOf, lossIn, planConversion, scalarTypes } from '@ottla/connect/formats'
import type { OnLoss } from '../cdc/transforms/change-record.ts'
import { SchemaCache } from '../cdc/transforms/schema-cache.ts'
import { type Bson, type BsonDocument, isTagged } from '../mongodb/bson.ts'
import { type Driver, toDriverDocument } from '../mongodb/driver.ts'
import { JsonStyle } from '../mongodb/json-writer.ts'
import { EVENT_SCHEMA, parseAvroSchema, TOKEN_SCHEMA } from './avro-schema.ts'
import { inferSchema } from './inferred-schema.ts'
import type { MongoSourceSettings } from './source-settings.ts'

export type OutputFormat = (document: BsonDocument) => SchemaAndValue

const STRING = schemas.string()
const BYTES = schemas.bytes()
const toInteger = {
  int32: planConversion(scalarTypes.number, scalarTypes.int32),
  int64: planConversion(scalarTypes.number, scalarTypes.int64),
}
const toFloat = {
  float32: planConversion(scalarTypes.number, scalarTypes.float32),
  float64: planConversion(scalarTypes.number, scalarTypes.float64),
}

export function outputFormat(
  part: 'key' | 'value',
  settings: MongoSourceSettings,
  driver: Driver,
  onLoss: OnLoss,
): OutputFormat {
  const formatter = settings['output.json.formatter']
  const mode = formatter.endsWith('SimplifiedJson')
    ? 'simplified'
    : formatter.endsWith('ExtendedJson')
      ? 'canonical'
      : 'strict'
  const json = new JsonStyle(mode, ', ')
  const toBytes = (document: BsonDocument) => {
    try {
      return driver.BSON.serialize(toDriverDocument(driver, document))
    } catch (cause) {
      throw cause instanceof RangeError
        ? new DataError('the event is too large for BSON; use the format json', { cause })
        : cause
    }
  }
  const format = settings[`output.format.${part}`]
  if (format === 'json') return (document) => ({ schema: STRING, value: json.write(document) })
  if (format === 'bson') return (document) => ({ schema: BYTES, value: toBytes(document) })
  const setting = `output.schema.${part}` as const
  const converter = new StructConverter(json, toBytes, setting, onLoss)
  if (part === 'value' && settings['output.schema.infer.value']) {
    const cache = new SchemaCache()
    return (document) => {
      const inferred = inferSchema(document)
      const schema = cache.get(STRING, JSON.stringify(inferred), () => inferred)
      return { schema, value: converter.convert(document, schema, '') }
    }
  }
  const schema = settings[setting] ? parseAvroSchema(settings[setting]) : part === 'key' ? TOKEN_SCHEMA : EVENT_SCHEMA
  return (document) => ({ schema, value: converter.convert(document, schema, '') })
}

class StructConverter {
  readonly #json: JsonStyle
  readonly #toBytes: (document: BsonDocument) => Uint8Array
  readonly #setting: string
  readonly #onLoss: OnLoss

  constructor(json: JsonStyle, toBytes: (document: BsonDocument) => Uint8Array, setting: string, onLoss: OnLoss) {
    this.#onLoss = onLoss
    this.#json = json
    this.#toBytes = toBytes
    this.#setting = setting
  }

  convert(value: Bson | undefined, schema: ConnectSchema, path: string): ConnectValue {
    if (value === undefined && schema.default !== undefined) return schema.default
    if ((value === undefined || value === null) && schema.optional) return null
    const converted = value === undefined ? undefined : this.#convertPresent(value, schema, path)
    if (converted !== undefined) return converted
    const problem = value === undefined || value === null ? 'has no value' : `does not fit the type ${schema.type}`
    throw new DataError(`the field ${path} ${problem}. Change ${this.#setting}, or set output.schema.infer.value=true`)
  }

  #convertPresent(value: Bson, schema: ConnectSchema, path: string): ConnectValue | undefined {
    if (value === null) return undefined
    switch (schema.type) {
      case 'string':
        return typeof value === 'string' ? value : this.#json.write(value).replace(/^"(.*)"$/s, '$1')
      case 'boolean':
        return typeof value === 'boolean' ? value : undefined
      case 'bytes':
        if (!isTagged(value))
          return typeof value === 'string'
            ? Buffer.from(value)
            : value instanceof Map
              ? this.#toBytes(value)
              : undefined
        if (value.type === 'numberDecimal' && logicalTypeOf(schema) === 'decimal') return Decimal.parse(value.value)
        return value.type === 'binary' ? value.value : undefined
      case 'array':
        return Array.isArray(value) ? value.map((item) => this.convert(item, schema.valueSchema!, path)) : undefined
      case 'map':
      case 'struct': {
        if (!(value instanceof Map)) return undefined
        const fields = schema.fields ?? Array.from(value.keys(), (name) => ({ name, schema: schema.valueSchema! }))
        return Object.fromEntries(
          fields.map(({ name, schema }) => [
            name,
            this.convert(lookUp(value, name), schema, path ? `${path}.${name}` : name),
          ]),
        )
      }
      default:
        return convertNumber(value, schema, path, this.#onLoss)
    }
  }
}

/** A name with dots is a path, unless the document has a field of that name. */
function lookUp(document: BsonDocument, name: string): Bson | undefined {
  const dot = name.indexOf('.')
  if (dot < 0 || document.has(name)) return document.get(name)
  const inner = document.get(name.slice(0, dot))
  return inner instanceof Map ? lookUp(inner, name.slice(dot + 1)) : undefined
}

/** Returns undefined for a number that an integer type cannot hold, which the Java connector would cut. */
function convertNumber(value: Bson, schema: ConnectSchema, path: string, onLoss: OnLoss): ConnectValue | undefined {
  const isNumeric = isTagged(value) && (value.type === 'double' || value.type === 'date')
  const number = isNumeric ? value.value : isTagged(value) && value.type === 'timestamp' ? value.seconds * 1000 : value
  if (typeof number !== 'number' && typeof number !== 'bigint') return undefined
  const { type } = schema
  if (type === 'float32' || type === 'float64')
    return toFloat[type].convert(number, (code) => onLoss(lossIn(path, code, `a number was rounded to a ${type}`)))
  const exact = toInteger[type === 'int64' ? type : 'int32'].exact(number)
  return exact !== undefined && logicalTypeOf(schema) === 'timestamp' ? dateOf(BigInt(exact)) : exact
}
