import { quoteJsonUtf8 } from '@ottla/java-compat/json'
import { DataError } from '../errors.ts'
import { int64Types, isTimeType } from '../scalars/scalar-type.ts'
import { keepName, type Rename, renamedFullName, scrubbedForAvro } from '../scrubbed-name.ts'
import { detailsOf } from '../values/details.ts'
import { scaleOf } from '../values/logical-value.ts'
import { isSameSchema } from '../values/same-schema.ts'
import { type ConnectSchema, type Field, logicalTypeOf, type SchemaType } from '../values/schema.ts'
import { avroDefault } from './avro-default.ts'
import {
  ANYTHING,
  DEFAULT_NAME,
  ENUM,
  FIELD_DEFAULT,
  FIELD_DOC,
  FIXED,
  FIXED_SIZE,
  MAP_ENTRY,
  NAMESPACE,
  PRECISION,
  PRECISION_DEFAULT,
  RECORD_DOC,
  splitName,
  UNION,
} from './avro-names.ts'

export interface AvroTextOptions {
  /** Whether to store Connect's metadata (`connect.*` properties) in the Avro schema. */
  readonly hasMetadata: boolean
  /** Whether strings that were read from enums are written back as enums. */
  readonly keepsEnums: boolean
  /** Whether `fixed`, the aliases of fields, and the logical types that Connect does not have, are written back as they were read. */
  readonly keepsTypes?: boolean
  /** Maps record and field names to their Avro names. */
  readonly rename?: Rename
}

const primitives: Partial<Record<SchemaType, string>> = {
  int8: 'int',
  int16: 'int',
  int32: 'int',
  int64: 'long',
  float32: 'float',
  float64: 'double',
  boolean: 'boolean',
  string: 'string',
  bytes: 'bytes',
}

const logicalNames = { date: 'date', time: 'time-millis', timestamp: 'timestamp-millis', decimal: 'decimal' } as const

const anythingFields = ['boolean', 'bytes', 'double', 'float', 'int', 'long', 'string']
  .map((type) => `{"name":"${type}","type":["null","${type}"],"default":null}`)
  .join(',')

/** The Avro schema for schemaless values: a record with one optional field per type. */
const anything = `{"type":"record","name":"Anything","namespace":"${NAMESPACE}","fields":[${anythingFields},{"name":"array","type":["null",{"type":"array","items":"Anything"}],"default":null},{"name":"map","type":["null",{"type":"array","items":{"type":"record","name":"${MAP_ENTRY}","fields":[{"name":"key","type":"Anything"},{"name":"value","type":"Anything"}]}}],"default":null}]}`

/**
 * Converts a Connect schema to the Avro schema that Confluent's converter registers, with properties in the same order.
 */
export function avroText(schema: ConnectSchema | null, options: AvroTextOptions): string {
  return new AvroWriter(options).type(schema)
}

/**
 * Returns the full name of a struct's record. Its namespace is always made valid: Avro checks namespaces only since 1.12,
 * so working setups have ones such as `my-shop.public`. `connect.name` keeps the original.
 */
export function recordNameOf({ name = DEFAULT_NAME }: ConnectSchema, rename: Rename): string {
  const start = name.lastIndexOf('.') + 1
  return renamedFullName(name.slice(0, start), scrubbedForAvro) + rename(name.slice(start))
}

class AvroWriter {
  readonly #options: AvroTextOptions
  readonly #rename: Rename
  /** The JSON of each named type, keyed by full name. */
  readonly #named = new Map<string, string>()
  /** The fields of each record that has been written or is being written, keyed by full name. */
  readonly #records = new Map<string, readonly Field[]>()

  constructor(options: AvroTextOptions) {
    this.#options = options
    this.#rename = options.rename ?? keepName
  }

  type(schema: ConnectSchema | null): string {
    if (schema === null) return this.#once(ANYTHING, anything)
    if (schema.type === 'struct' && schema.name === UNION) return this.#union(schema)
    const type = this.#required(schema)
    if (!schema.optional) return type
    return schema.type !== 'struct' && (schema.default ?? null) !== null ? `[${type},"null"]` : `["null",${type}]`
  }

  #required(schema: ConnectSchema): string {
    switch (schema.type) {
      case 'array':
        return this.#object(schema, '"type":"array"', `"items":${this.type(schema.valueSchema ?? null)}`)
      case 'map':
        return this.#map(schema)
      case 'struct':
        return this.#record(schema)
      case 'bytes':
        if (this.#options.keepsTypes && detailsOf(schema)?.fixed !== undefined) return this.#fixed(schema)
        return this.#object(schema, '"type":"bytes"', ...decimalParts(schema))
      default:
        if (this.#options.keepsEnums && schema.parameters?.[ENUM] !== undefined) return this.#enum(schema)
        return this.#object(schema, `"type":"${primitives[schema.type]}"`)
    }
  }

  #map(schema: ConnectSchema): string {
    const { keySchema = null, valueSchema = null } = schema
    if (keySchema?.type === 'string' && !keySchema.optional) {
      return this.#object(schema, '"type":"map"', `"values":${this.type(valueSchema)}`)
    }
    const name = schema.name ?? `${NAMESPACE}.${MAP_ENTRY}`
    const { namespace, short } = splitName(name)
    const fields = [this.#field('key', keySchema), this.#field('value', valueSchema)]
    const mark = schema.name === undefined ? '' : `,"connect.internal.type":"${MAP_ENTRY}"`
    const entry = `{"type":"record","name":${quoteJsonUtf8(short)},"namespace":${quoteJsonUtf8(namespace)},"fields":[${fields.join(',')}]${mark}}`
    return this.#object(schema, '"type":"array"', `"items":${this.#once(name, entry)}`)
  }

  #record(schema: ConnectSchema): string {
    const { parameters = {}, fields = [] } = schema
    const name = recordNameOf(schema, this.#rename)
    const known = this.#records.get(name)
    if (known !== undefined && isSameSchema({ type: 'struct', fields: known }, { type: 'struct', fields }))
      return quoteJsonUtf8(name)
    if (known !== undefined) throw nameClash(name)
    this.#records.set(name, fields)
    const { namespace, short } = splitName(name)
    const doc = parameters[RECORD_DOC]
    const parts = ['"type":"record"', `"name":${quoteJsonUtf8(short)}`, `"namespace":${quoteJsonUtf8(namespace)}`]
    if (doc !== undefined) parts.push(`"doc":${quoteJsonUtf8(doc)}`)
    const texts = fields.map((field) =>
      this.#field(field.name, field.schema, parameters[FIELD_DOC + field.name], this.#listAliases(field, fields)),
    )
    parts.push(`"fields":[${texts.join(',')}]`)
    return this.#once(name, this.#object(schema, ...parts))
  }

  /** Leaves out a name that a field has taken since, because a reader would then match both fields with it. */
  #listAliases({ schema }: Field, fields: readonly Field[]): string[] {
    const aliases = (this.#options.keepsTypes && detailsOf(schema)?.aliases) || []
    return aliases
      .map((alias) => this.#rename(alias))
      .filter((alias) => !fields.some(({ name }) => this.#rename(name) === alias))
  }

  #field(name: string, schema: ConnectSchema | null, doc?: string, aliases: readonly string[] = []): string {
    const parts = [`"name":${quoteJsonUtf8(this.#rename(name))}`, `"type":${this.type(schema)}`]
    if (doc !== undefined) parts.push(`"doc":${quoteJsonUtf8(doc)}`)
    if (schema !== null && (schema.default ?? null) !== null) {
      parts.push(`"default":${avroDefault(schema.default, schema)}`)
    } else if (schema?.optional) parts.push('"default":null')
    if (aliases.length > 0) parts.push(`"aliases":[${aliases.map((alias) => quoteJsonUtf8(alias)).join(',')}]`)
    return `{${parts.join(',')}}`
  }

  #union({ fields = [], optional }: ConnectSchema): string {
    // A union can have only one string and one bytes branch, so its other enums and fixed types must keep their names.
    const hasSeveralStrings = fields.filter(({ schema }) => schema.type === 'string').length > 1
    const branches = fields.map(({ schema }: Field) => {
      if (hasSeveralStrings && schema.parameters?.[ENUM] !== undefined) return this.#enum(schema)
      return schema.parameters?.[FIXED] === undefined ? this.#required(schema) : this.#fixed(schema)
    })
    return `[${[...(optional ? ['"null"'] : []), ...branches].join(',')}]`
  }

  #fixed(schema: ConnectSchema): string {
    const { name, size } = detailsOf(schema)?.fixed ?? {
      name: schema.parameters![FIXED]!,
      size: schema.parameters![FIXED_SIZE],
    }
    const { namespace, short } = splitName(name)
    const parts = ['"type":"fixed"', `"name":${quoteJsonUtf8(short)}`, `"namespace":${quoteJsonUtf8(namespace)}`]
    return this.#once(name, this.#object(schema, ...parts, `"size":${Number(size)}`, ...decimalParts(schema)))
  }

  #enum(schema: ConnectSchema): string {
    const parameters = schema.parameters!
    const { namespace, short } = splitName(parameters[ENUM]!)
    const symbols = Object.entries(parameters).filter(([name]) => name.startsWith(`${ENUM}.`))
    const parts = ['"type":"enum"', `"name":${quoteJsonUtf8(short)}`, `"namespace":${quoteJsonUtf8(namespace)}`]
    parts.push(`"symbols":[${symbols.map(([, symbol]) => quoteJsonUtf8(symbol)).join(',')}]`)
    return this.#once(parameters[ENUM]!, this.#object(schema, ...parts))
  }

  /** Returns a named type's definition on first use, and only its name after that. */
  #once(name: string, text: string): string {
    const known = this.#named.get(name)
    if (known === undefined) {
      this.#named.set(name, text)
      return text
    }
    if (known === text) return quoteJsonUtf8(name)
    throw nameClash(name)
  }

  #object(schema: ConnectSchema, ...parts: readonly string[]): string {
    const all = [...parts, ...(this.#options.hasMetadata ? metadataOf(schema) : [])]
    const logical = logicalTypeOf(schema)
    if (logical !== undefined) all.push(`"logicalType":"${logicalNames[logical]}"`)
    const other = logical === undefined && this.#options.keepsTypes ? otherLogicalTypeOf(schema) : undefined
    if (other !== undefined) all.push(`"logicalType":${quoteJsonUtf8(other)}`)
    for (const [name, value] of Object.entries(schema.parameters ?? {})) {
      if (name.startsWith('avro')) all.push(`${quoteJsonUtf8(name)}:${quoteJsonUtf8(value)}`)
    }
    return `{${all.join(',')}}`
  }
}

/** Returns a logical type of Avro's that Connect does not have. The same detail also holds other formats' types. */
function otherLogicalTypeOf(schema: ConnectSchema): string | undefined {
  const { logicalType, fixed } = detailsOf(schema) ?? {}
  const isAvro =
    fixed !== undefined ||
    logicalType === 'uuid' ||
    logicalType === 'big-decimal' ||
    isTimeType(int64Types.get(logicalType))
  return isAvro ? logicalType : undefined
}

function decimalParts(schema: ConnectSchema): readonly string[] {
  if (logicalTypeOf(schema) !== 'decimal') return []
  return [`"scale":${scaleOf(schema)}`, `"precision":${Number(schema.parameters?.[PRECISION] ?? PRECISION_DEFAULT)}`]
}

function metadataOf(schema: ConnectSchema): readonly string[] {
  const { doc, version, parameters = {}, default: defaultValue = null, name, type } = schema
  const kept = Object.entries(parameters).filter(([key]) => key !== FIELD_DEFAULT)
  const parts: string[] = []
  if (doc !== undefined) parts.push(`"connect.doc":${quoteJsonUtf8(doc)}`)
  if (version !== undefined) parts.push(`"connect.version":${version}`)
  if (kept.length > 0) {
    const texts = kept.map(([key, value]) => `${quoteJsonUtf8(key)}:${quoteJsonUtf8(value)}`)
    parts.push(`"connect.parameters":{${texts.join(',')}}`)
  }
  if (defaultValue !== null && parameters[FIELD_DEFAULT] === undefined) {
    parts.push(`"connect.default":${avroDefault(defaultValue, schema)}`)
  }
  if (name !== undefined) parts.push(`"connect.name":${quoteJsonUtf8(name)}`)
  if (type === 'int8' || type === 'int16') parts.push(`"connect.type":"${type}"`)
  return parts
}

function nameClash(name: string): DataError {
  return new DataError(
    name === DEFAULT_NAME
      ? 'there are two structs without a name in the schema; in Avro each of them needs one'
      : `there are two structs with the name ${name} and different fields`,
  )
}
