import { SchemaError } from '../errors.ts'
import type { ConnectValue } from './value.ts'

/** All Connect schema types. */
export const schemaTypes = [
  'int8',
  'int16',
  'int32',
  'int64',
  'float32',
  'float64',
  'boolean',
  'string',
  'bytes',
  'array',
  'map',
  'struct',
] as const

/** The type of a Connect schema. Logical types such as Decimal are one of these with a special name. */
export type SchemaType = (typeof schemaTypes)[number]

/**
 * Describes the type of a key, value or header. A schema is plain data and must not be changed once it is in use.
 * Create schemas with `schemas`.
 */
export interface ConnectSchema {
  readonly type: SchemaType
  /** Whether the value may be null. */
  readonly optional?: boolean
  readonly name?: string
  readonly version?: number
  readonly doc?: string
  readonly parameters?: Readonly<Record<string, string>>
  /** The value that replaces null. */
  readonly default?: ConnectValue
  /** The schema of a map's keys. */
  readonly keySchema?: ConnectSchema | null
  /** The schema of an array's elements or a map's values, or null if they can have any type. */
  readonly valueSchema?: ConnectSchema | null
  /** The fields of a struct, in order. */
  readonly fields?: readonly Field[]
}

/** One field of a struct schema. */
export interface Field {
  readonly name: string
  readonly schema: ConnectSchema
}

/** A value together with its schema. */
export interface SchemaAndValue {
  /** The value's schema, or null for a schemaless value. */
  readonly schema: ConnectSchema | null
  readonly value: ConnectValue
}

/** The optional attributes of a schema, such as `optional`, `name` and `default`. */
export type SchemaOptions = Omit<ConnectSchema, 'type' | 'keySchema' | 'valueSchema' | 'fields'>

type MakeSchema = (options?: SchemaOptions) => ConnectSchema

const typed =
  (type: SchemaType): MakeSchema =>
  (options = {}) => ({ type, ...options })

/**
 * Builders for Connect schemas. A schema is required unless its options say `optional: true`.
 *
 * @example
 * ```ts
 * import { Decimal, type SourceRecordInput, schemas } from '@ottla/connect'
 *
 * const order = schemas.struct(
 *   {
 *     id: schemas.int64(),
 *     total: schemas.decimal(2),
 *     created: schemas.timestamp(),
 *     note: schemas.string({ optional: true }),
 *   },
 *   { name: 'com.example.Order' },
 * )
 *
 * export const record: SourceRecordInput = {
 *   topic: 'orders',
 *   valueSchema: order,
 *   value: { id: 1, total: Decimal.parse('12.30'), created: new Date(), note: null },
 * }
 * ```
 */
export const schemas = {
  int8: typed('int8'),
  int16: typed('int16'),
  int32: typed('int32'),
  int64: typed('int64'),
  float32: typed('float32'),
  float64: typed('float64'),
  boolean: typed('boolean'),
  string: typed('string'),
  bytes: typed('bytes'),
  array: (valueSchema: ConnectSchema | null, options: SchemaOptions = {}): ConnectSchema => ({
    type: 'array',
    ...options,
    valueSchema,
  }),
  map: (
    keySchema: ConnectSchema | null,
    valueSchema: ConnectSchema | null,
    options: SchemaOptions = {},
  ): ConnectSchema => ({ type: 'map', ...options, keySchema, valueSchema }),
  struct: (fields: Readonly<Record<string, ConnectSchema>>, options: SchemaOptions = {}): ConnectSchema =>
    structOf(
      Object.entries(fields).map(([name, schema]) => ({ name, schema })),
      options,
    ),
  /** The Decimal logical type, with `scale` digits after the decimal point. Values are instances of Decimal. */
  decimal: (scale: number, options: SchemaOptions = {}): ConnectSchema => ({
    type: 'bytes',
    name: DECIMAL,
    version: 1,
    ...options,
    parameters: { ...options.parameters, scale: String(scale) },
  }),
  /** The Date logical type. Values are Dates at midnight UTC. */
  date: (options: SchemaOptions = {}): ConnectSchema => ({ type: 'int32', name: DATE, version: 1, ...options }),
  /** The Time logical type. Values are Dates on 1970-01-01 UTC. */
  time: (options: SchemaOptions = {}): ConnectSchema => ({ type: 'int32', name: TIME, version: 1, ...options }),
  /** The Timestamp logical type. Values are Dates. */
  timestamp: (options: SchemaOptions = {}): ConnectSchema => ({
    type: 'int64',
    name: TIMESTAMP,
    version: 1,
    ...options,
  }),
} as const

export const DECIMAL = 'org.apache.kafka.connect.data.Decimal'
export const DATE = 'org.apache.kafka.connect.data.Date'
export const TIME = 'org.apache.kafka.connect.data.Time'
export const TIMESTAMP = 'org.apache.kafka.connect.data.Timestamp'

export type LogicalType = 'decimal' | 'date' | 'time' | 'timestamp'

/** Returns the logical type that a schema's name denotes. Values of logical types are Decimals or Dates. */
export function logicalTypeOf(schema: ConnectSchema): LogicalType | undefined {
  if (schema.name === undefined) return undefined
  return logicalTypes.get(schema.name)
}

const logicalTypes: ReadonlyMap<string, LogicalType> = new Map([
  [DECIMAL, 'decimal'],
  [DATE, 'date'],
  [TIME, 'time'],
  [TIMESTAMP, 'timestamp'],
])

/** Creates a struct schema from a list of fields. Throws a SchemaError for an empty or duplicate field name. */
export function structOf(fields: readonly Field[], options: SchemaOptions = {}): ConnectSchema {
  const names = new Set<string>()
  for (const { name } of fields) {
    if (name === '') throw new SchemaError('a field of a struct has to have a name')
    if (names.has(name)) throw new SchemaError(`a struct cannot have two fields with the name ${JSON.stringify(name)}`)
    names.add(name)
  }
  return { type: 'struct', ...options, fields }
}

export function fieldOf(schema: ConnectSchema, name: string): Field | undefined {
  return schema.fields?.find((field) => field.name === name)
}
