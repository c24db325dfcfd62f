import { type ConnectSchema, type ConnectValue, DataError, dateOf, int64, schemas } from '@ottla/connect'
import { type Bson, type BsonDocument, isTagged, type TaggedBson } from '../../mongodb/bson.ts'
import { WHOLE_DOCUMENT } from '../../sql/field-kind.ts'
import { type AdjustmentMode, adjustFieldName } from '../events/names.ts'
import { valueAt } from './change-record.ts'
import { SchemaCache } from './schema-cache.ts'

export interface Converted {
  readonly schema: ConnectSchema
  readonly value: ConnectValue
}

export type ConvertedField = Converted & { readonly name: string }

const optional = { optional: true }
const STRING = schemas.string(optional)
const TIMESTAMP = schemas.timestamp(optional)
const REGEX = schemas.struct({ regex: STRING, options: STRING }, { ...optional, name: 'io.debezium.mongodb.regex' })

/** Converts BSON documents to structs. Each gets a schema that is inferred from its values, by Debezium's rules. */
export class DocumentConverter {
  readonly #arrayEncoding: 'array' | 'document'
  readonly #adjustment: AdjustmentMode
  readonly #schemas = new SchemaCache()

  constructor(arrayEncoding: 'array' | 'document', adjustment: AdjustmentMode) {
    this.#arrayEncoding = arrayEncoding
    this.#adjustment = adjustment
  }

  /** Converts the fields of a document. The names of nested structs start with `schemaName`. */
  convertFields(document: BsonDocument, schemaName: string): ConvertedField[] {
    return [...document].flatMap(([key, value]) => {
      const name = adjustFieldName(key, this.#adjustment)
      return typeOf(value) === 'undefined' ? [] : [{ name, ...this.#convert(value, `${schemaName}.${name}`) }]
    })
  }

  /** Builds the outermost struct. Documents of the same shape get the same schema object. */
  finish(fields: readonly ConvertedField[], name?: string, isMarkedWhole = false): Converted {
    const mark = isMarkedWhole && { parameters: { [WHOLE_DOCUMENT]: 'true' } }
    const { schema, value } = toStruct(fields, name === undefined ? {} : { name, ...mark })
    return { schema: this.#schemas.get(STRING, JSON.stringify(schema), () => schema), value }
  }

  #convert(value: Bson, name: string): Converted {
    if (value === null || typeof value === 'string') return { schema: STRING, value }
    if (typeof value === 'boolean') return { schema: schemas.boolean(optional), value }
    if (typeof value === 'number') return { schema: schemas.int32(optional), value }
    if (typeof value === 'bigint') return { schema: schemas.int64(optional), value: int64(value) }
    if (value instanceof Map)
      return toStruct(this.convertFields(value, name), value.size === 0 ? optional : { ...optional, name })
    if (!Array.isArray(value)) return convertTagged(value, name)
    const types = new Set(value.map(typeOf))
    if (types.size > 1 && (this.#arrayEncoding === 'array' || types.has('document')))
      throw new DataError(
        `the array ${name} has elements of different types (${[...types].join(', ')}); array.encoding=document allows that unless one is a document`,
      )
    if (this.#arrayEncoding === 'document')
      return toStruct(this.convertFields(new Map(value.map((item, index) => [`_${index}`, item])), name), {
        ...optional,
        name,
      })
    const items = value.map((item) => this.#convert(item, name))
    return { schema: schemas.array(unite(items, name), optional), value: items.map((item) => item.value) }
  }
}

function typeOf(value: Bson): string {
  if (isTagged(value)) return value.type
  if (typeof value === 'object') return value === null ? 'null' : Array.isArray(value) ? 'array' : 'document'
  return typeof value === 'number' ? 'int32' : typeof value === 'bigint' ? 'int64' : typeof value
}

function toStruct(fields: readonly ConvertedField[], options: { name?: string; optional?: boolean }): Converted {
  const names = new Set<string>()
  const repeated = fields.find(({ name }) => names.size === names.add(name).size)
  if (repeated !== undefined) throw new DataError(`two fields of a document would have the name ${repeated.name}`)
  return {
    schema: { ...schemas.struct({}, options), fields: fields.map(({ name, schema }) => ({ name, schema })) },
    value: Object.fromEntries(fields.map(({ name, value }) => [name, value])),
  }
}

/** Returns a schema that holds all values exactly. Nulls and empty arrays fit any type. */
function unite(all: readonly Converted[], name: string): ConnectSchema {
  const items = all.filter(({ value }) => value !== null)
  const schema = items[0]?.schema ?? STRING
  const types = new Set(items.map((item) => (item.schema === TIMESTAMP ? 'date' : item.schema.type)))
  if (types.size > 1) {
    const areNumbers = [...types].every((type) => /^(int|float)/.test(type))
    if (areNumbers && !types.has('float64')) return schemas.int64(optional)
    if (areNumbers && items.every(({ value }) => typeof value === 'number')) return schemas.float64(optional)
    throw new DataError(`the elements of the array ${name} have conflicting types; set array.encoding=document`)
  }
  if (schema.type === 'array') {
    const elements = items.flatMap((item) =>
      (item.value as ConnectValue[]).map((value) => ({ schema: item.schema.valueSchema!, value })),
    )
    return schemas.array(unite(elements, name), optional)
  }
  if (schema.type !== 'struct') return schema
  const byName = new Map<string, Converted[]>()
  for (const item of items)
    for (const field of item.schema.fields!) {
      const converted = { schema: field.schema, value: valueAt(item.value, field.name) }
      if (!byName.get(field.name)?.push(converted)) byName.set(field.name, [converted])
    }
  const fields = Array.from(byName, ([field, values]) => ({ name: field, schema: unite(values, name) }))
  return { ...(items.find((item) => item.schema.name !== undefined)?.schema ?? schema), fields }
}

function convertTagged(tagged: TaggedBson, name: string): Converted {
  switch (tagged.type) {
    case 'double':
      return { schema: schemas.float64(optional), value: tagged.value }
    case 'binary':
      return { schema: schemas.bytes(optional), value: tagged.value }
    case 'date':
      return { schema: TIMESTAMP, value: dateOf(tagged.value) }
    case 'timestamp':
      return { schema: TIMESTAMP, value: new Date(tagged.seconds * 1000) }
    case 'regex':
      return { schema: REGEX, value: { regex: tagged.value, options: tagged.options } }
    case 'oid':
    case 'numberDecimal':
    case 'code':
      if (!('scope' in tagged)) return { schema: STRING, value: tagged.value }
      break
    case 'symbol':
    case 'minKey':
    case 'maxKey':
    case 'undefined':
      break
  }
  throw new DataError(`${name} has the BSON type ${tagged.type}, which no Connect type represents`)
}
