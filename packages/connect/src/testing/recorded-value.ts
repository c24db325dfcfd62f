import {
  type ConnectSchema,
  type ConnectValue,
  Decimal,
  dateOf,
  float64,
  int64,
  isInt64,
  logicalTypeOf,
  millisecondsOf,
  type NumberType,
  Struct,
  schemaOfStruct,
  setOwn,
  TypedNumber,
} from '@ottla/connect-data'

/** JSON in which each value is tagged with its Java type: `{"int32": 5}`, `{"struct": {"id": {"int64": "5"}}}`. */
export type RecordedValue =
  | null
  | boolean
  | string
  | readonly RecordedValue[]
  // biome-ignore lint/suspicious/noExplicitAny: each key has a form of its own, and what the recording says is taken as it is.
  | { readonly [key: string]: any }

type Tagged = Readonly<Record<string, never>> & { readonly schema?: RecordedSchema }

export type RecordedSchema = Omit<ConnectSchema, 'default'> & { readonly default?: RecordedValue }

/** A Java value that has no Connect type. */
class Foreign {
  readonly #text: string

  constructor(text: string) {
    this.#text = text
  }

  toString(): string {
    return this.#text
  }
}

export function schemaFrom(recorded: RecordedSchema | null | undefined): ConnectSchema | null {
  if (recorded === null || recorded === undefined) return null
  const { default: defaultValue, fields, keySchema, valueSchema, ...rest } = recorded
  const schema: ConnectSchema = {
    ...rest,
    ...(keySchema !== undefined && { keySchema: schemaFrom(keySchema as RecordedSchema | null) }),
    ...(valueSchema !== undefined && { valueSchema: schemaFrom(valueSchema as RecordedSchema | null) }),
    ...(fields !== undefined && {
      fields: fields.map(({ name, schema: field }) => ({ name, schema: schemaFrom(field as RecordedSchema)! })),
    }),
  }
  return defaultValue === undefined ? schema : { ...schema, default: valueFrom(defaultValue, schema) }
}

/** Converts a recorded value to a Connect value. `schema` is the value's schema, or null if it has none. */
export function valueFrom(recorded: RecordedValue, schema: ConnectSchema | null): ConnectValue {
  if (recorded === null || typeof recorded !== 'object') return recorded
  if (Array.isArray(recorded)) return recorded.map((item) => valueFrom(item, schema?.valueSchema ?? null))
  const [[kind, content]] = Object.entries(recorded as Tagged) as [[string, never]]
  switch (kind) {
    case 'utf16':
      return Buffer.from(content, 'hex').swap16().toString('utf16le')
    case 'int64':
      return schema === null || schema.type === 'int64' ? int64(BigInt(content)) : BigInt(content)
    case 'int8':
    case 'int16':
    case 'int32':
    case 'float32':
    case 'float64':
      return numberFrom(kind, kind === 'float32' ? Math.fround(Number(content)) : Number(content), schema)
    case 'bytes':
      return Buffer.from(content, 'hex')
    case 'buffer': {
      const bytes = Buffer.from(content, 'hex')
      return new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
    }
    case 'bigint':
      return Object(BigInt(content)) as never
    case 'decimal':
      return new Decimal(BigInt(content), (recorded as { scale: number }).scale)
    case 'date':
      return dateOf(BigInt(content))
    case 'map':
      return mapFrom(content, schema)
    case 'struct':
      return structFrom(content, (recorded as Tagged).schema, schema)
    default:
      return new Foreign(kind === 'java' ? String((recorded as { text?: string }).text) : content) as never
  }
}

function numberFrom(type: NumberType, value: number, schema: ConnectSchema | null): ConnectValue {
  if (schema?.type === type && logicalTypeOf(schema) === undefined) return value
  return schema === null && type === 'float64' ? float64(value) : new TypedNumber(type, value)
}

function mapFrom(entries: readonly [RecordedValue, RecordedValue][], schema: ConnectSchema | null): ConnectValue {
  const read = entries.map(
    ([key, value]) =>
      [valueFrom(key, schema?.keySchema ?? null), valueFrom(value, schema?.valueSchema ?? null)] as const,
  )
  const isObject = schema?.type !== 'struct' && (schema?.keySchema?.type ?? 'string') === 'string'
  if (!isObject || read.some(([key]) => typeof key !== 'string')) return new Map(read)
  const object = {}
  for (const [key, value] of read) setOwn(object, key as string, value)
  return object
}

function structFrom(
  fields: Readonly<Record<string, RecordedValue>>,
  own: RecordedSchema | undefined,
  around: ConnectSchema | null,
): ConnectValue {
  const schema = own === undefined ? around : schemaFrom(own)
  const object = {}
  for (const [name, value] of Object.entries(fields)) {
    setOwn(object, name, valueFrom(value, schema?.fields?.find((field) => field.name === name)?.schema ?? null))
  }
  return own === undefined ? object : new Struct(schema!, object)
}

/** Formats a value canonically for comparison. Types matter, but the order of map entries does not. */
export function textOf(value: ConnectValue, schema: ConnectSchema | null): string {
  if (value === null || value === undefined) return 'null'
  if (typeof value === 'number') return `${typeOfNumber(value, schema)} ${Object.is(value, -0) ? '-0' : value}`
  if (typeof value === 'bigint') return `int64 ${value}`
  if (typeof value !== 'object') return JSON.stringify(value)
  if (value instanceof TypedNumber) return `${value.type} ${Object.is(Number(value), -0) ? '-0' : value}`
  if (value instanceof Decimal) return `decimal ${value.unscaled} scale ${value.scale}`
  if (value instanceof Date) return `date ${millisecondsOf(value)}`
  if (value instanceof Uint8Array) return `bytes ${Buffer.from(value).toString('hex')}`
  if (value instanceof DataView) return `buffer of ${value.byteLength}`
  if (Array.isArray(value)) return `[${value.map((item) => textOf(item, schema?.valueSchema ?? null)).join(', ')}]`
  if (value instanceof Map) return mapText([...value], schema)
  const own = schemaOfStruct(value)
  const structSchema = own ?? schema
  if (structSchema?.type !== 'struct') return mapText(Object.entries(value as object), schema)
  const fields = structSchema.fields!.map(
    ({ name, schema: field }) => `${name}: ${textOf((value as Record<string, ConnectValue>)[name], field)}`,
  )
  return `struct {${fields.join(', ')}}`
}

function typeOfNumber(value: number, schema: ConnectSchema | null): string {
  if (schema === null) return isInt64(value) ? 'int64' : 'float64'
  return logicalTypeOf(schema) === undefined ? schema.type : 'int64'
}

function mapText(entries: readonly (readonly [ConnectValue, ConnectValue])[], schema: ConnectSchema | null): string {
  const shown = entries.map(
    ([key, value]) => `${textOf(key, schema?.keySchema ?? null)}: ${textOf(value, schema?.valueSchema ?? null)}`,
  )
  return `map {${shown.sort().join(', ')}}`
}

/** Formats a schema canonically for comparison. */
export function schemaText(schema: ConnectSchema | null | undefined): string {
  if (schema === null || schema === undefined) return 'none'
  const parts: string[] = [schema.type]
  if (schema.optional) parts.push('optional')
  if (schema.name !== undefined) parts.push(`name ${JSON.stringify(schema.name)}`)
  if (schema.version !== undefined) parts.push(`version ${schema.version}`)
  if (schema.doc !== undefined) parts.push(`doc ${JSON.stringify(schema.doc)}`)
  const parameters = Object.entries(schema.parameters ?? {}).sort()
  if (parameters.length > 0) parts.push(`parameters ${JSON.stringify(parameters)}`)
  if (schema.default !== undefined && schema.default !== null) parts.push(`default ${textOf(schema.default, schema)}`)
  if (schema.type === 'map') parts.push(`keys (${schemaText(schema.keySchema)})`)
  if (schema.type === 'map' || schema.type === 'array') parts.push(`values (${schemaText(schema.valueSchema)})`)
  if (schema.type === 'struct') {
    parts.push(`fields {${schema.fields!.map((field) => `${field.name}: ${schemaText(field.schema)}`).join(', ')}}`)
  }
  return parts.join(' ')
}
