import { type ConnectSchema, type ConnectValue, DataError, dateOf, int64, schemas } from '@ottla/connect'
import { type Bson, type BsonDocument, isTagged, type TaggedBson } from '../../mongodb/bson.ts'
import { WHOLE_DOCUMENT } from '../../sql/field-kind.ts'
import { type AdjustmentMode, adjustFieldName } from '../events/names.ts'
import { fieldSchemaOf, valueAt } from './change-record.ts'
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
    const schema = items.reduce((all, item) => widen(all, item, name), items[0]?.schema ?? STRING)
    return { schema: schemas.array(schema, optional), value: items.map((item) => item.value) }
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

/** Adds an element's new fields to the schema of an array's elements. The first occurrence of a field decides its type. */
function widen(all: ConnectSchema, item: Converted, name: string): ConnectSchema {
  const added = item.schema.fields?.filter((field) => fieldSchemaOf(all, field.name) === undefined) ?? []
  const wider = added.length === 0 ? all : { ...item.schema, fields: [...all.fields!, ...added] }
  if (fits(wider, item)) return wider
  throw new DataError(`the elements of the array ${name} have conflicting types; set array.encoding=document`)
}

function fits(target: ConnectSchema | undefined, { schema, value }: Converted): boolean {
  if (value === null || value === undefined) return true
  if (target?.type !== schema.type) return false
  if (Array.isArray(value))
    return value.every((item) => fits(target.valueSchema!, { schema: schema.valueSchema!, value: item }))
  if (schema.type !== 'struct') return target.name === schema.name
  return schema.fields!.every((field) =>
    fits(fieldSchemaOf(target, field.name), { schema: field.schema, value: valueAt(value, field.name) }),
  )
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
