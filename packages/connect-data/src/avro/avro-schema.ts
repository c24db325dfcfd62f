import { type AvroType, fullName, type Json, JsonNumber, type Properties, type RecordType } from '@ottla/serdes/formats'
import { DataError } from '../errors.ts'
import { withDetails } from '../values/details.ts'
import { sharedFields } from '../values/recursion.ts'
import {
  type ConnectSchema,
  DECIMAL,
  type Field,
  type SchemaOptions,
  type SchemaType,
  schemas,
  structOf,
} from '../values/schema.ts'
import type { ConnectValue } from '../values/value.ts'
import { readConnectDefault, readDefault } from './avro-default-reader.ts'
import {
  ANYTHING,
  DEFAULT_NAME,
  ENUM,
  FIELD_DEFAULT,
  FIELD_DOC,
  FIXED,
  FIXED_SIZE,
  MAP_ENTRY,
  PRECISION,
  PRECISION_DEFAULT,
  RECORD_DOC,
  UNION,
} from './avro-names.ts'

interface Context {
  readonly hasMetadata: boolean
  readonly records: Map<RecordType, Field[]>
}

interface Place {
  readonly optional?: boolean
  readonly fieldDefault?: Json | undefined
  readonly version?: number | undefined
}

/** Converts an Avro schema to a Connect schema. Returns null for the `Anything` record, which holds schemaless data. */
export function connectSchemaOf(
  type: AvroType,
  version: number | undefined,
  hasMetadata: boolean,
): ConnectSchema | null {
  return schemaOf(type, { hasMetadata, records: new Map() }, { version })
}

export function isAnything(type: AvroType): boolean {
  return type.kind === 'record' && fullName(type) === ANYTHING
}

export function isMapEntry(type: AvroType): type is RecordType {
  if (type.kind !== 'record') return false
  return (
    fullName(type) === `${DEFAULT_NAME.replace('ConnectDefault', MAP_ENTRY)}` ||
    type.properties.get('connect.internal.type') === MAP_ENTRY
  )
}

/** Returns the non-null branch of a union of null and one other type. */
export function onlyBranch(type: AvroType): AvroType | undefined {
  if (type.kind !== 'union' || type.branches.length !== 2) return undefined
  const others = type.branches.filter(({ kind }) => kind !== 'null')
  return others.length === 1 ? others[0] : undefined
}

function schemaOf(type: AvroType, context: Context, place: Place): ConnectSchema | null {
  if (isAnything(type)) return null
  if (type.kind === 'union') {
    const branch = onlyBranch(type)
    if (branch === undefined) return unionOf(type.branches, context)
    // As in Java, an optional field has a default only if its type has `connect.default`.
    const hasDefault = branch.kind !== 'union' && branch.properties.has('connect.default')
    return schemaOf(branch, context, { optional: true, fieldDefault: hasDefault ? place.fieldDefault : undefined })
  }
  const base = baseOf(type, context)
  const options = optionsOf(type, base, place, context.hasMetadata)
  const { optional: _optional, ...schema } = { ...base, ...options }
  const value = defaultOf(place.fieldDefault, type.properties.get('connect.default'), schema) ?? null
  const logicalType = type.properties.get('logicalType')
  const result = {
    ...schema,
    ...(value !== null && { default: value }),
    ...((place.optional || type.kind === 'null') && { optional: true }),
  }
  if (type.kind === 'fixed') withDetails(result, { fixed: { name: fullName(type), size: type.size } })
  return typeof logicalType === 'string' ? withDetails(result, { logicalType }) : result
}

/** Prefers the field's default, because Avro defines its encoding. */
function defaultOf(ofField: Json | undefined, ofType: Json | undefined, schema: ConnectSchema): ConnectValue {
  const value = ofField === undefined ? undefined : readDefault(ofField, schema)
  return value ?? (ofType === undefined ? undefined : readConnectDefault(ofType, schema))
}

function baseOf(type: Exclude<AvroType, { kind: 'union' }>, context: Context): ConnectSchema {
  const { properties } = type
  const logical = properties.get('logicalType')
  const inner = (part: AvroType) => schemaOf(part, context, {})
  switch (type.kind) {
    case 'boolean':
    case 'string':
      return { type: type.kind }
    case 'float':
      return { type: 'float32' }
    case 'double':
      return { type: 'float64' }
    case 'int':
      if (logical === 'date') return schemas.date()
      if (logical === 'time-millis') return schemas.time()
      return { type: intTypeOf(properties) }
    case 'long':
      return logical === 'timestamp-millis' ? schemas.timestamp() : { type: 'int64' }
    case 'bytes':
    case 'fixed':
      return logical === 'decimal' ? decimalSchema(properties) : { type: 'bytes' }
    case 'array':
      if (isMapEntry(type.items))
        return schemas.map(...(type.items.fields.map((field) => inner(field.type)) as [null, null]))
      return schemas.array(inner(type.items))
    case 'map':
      return schemas.map(schemas.string(), inner(type.values))
    case 'enum': {
      const name = fullName(type)
      const symbols = type.symbols.map((symbol) => [`${ENUM}.${symbol}`, symbol] as const)
      return schemas.string({ parameters: Object.fromEntries([[ENUM, name], ...symbols]) })
    }
    case 'record':
      return recordOf(type, context)
    case 'null':
      // Connect has no null type, so Avro's null becomes an optional string, which every sink can store.
      return { type: 'string' }
  }
}

function intTypeOf(properties: Properties): SchemaType {
  const type = properties.get('connect.type')
  return type === 'int8' || type === 'int16' ? type : 'int32'
}

/** The scale of a decimal is optional. Avro ignores a logical type with invalid attributes, which leaves plain bytes. */
function decimalSchema(properties: Properties): ConnectSchema {
  const scale = properties.get('scale') ?? new JsonNumber('0')
  if (!(scale instanceof JsonNumber) || !scale.isWhole) return { type: 'bytes' }
  const precision = properties.get('precision')
  const text = precision instanceof JsonNumber ? precision.text : PRECISION_DEFAULT
  return schemas.decimal(Number(scale.text), text === PRECISION_DEFAULT ? {} : { parameters: { [PRECISION]: text } })
}

function recordOf(type: RecordType, context: Context): ConnectSchema {
  const parameters: [string, string][] = []
  if (context.hasMetadata && type.doc !== undefined) parameters.push([RECORD_DOC, type.doc])
  for (const { name, doc } of type.fields)
    if (context.hasMetadata && doc !== undefined) parameters.push([FIELD_DOC + name, doc])
  const fields = sharedFields(context.records, type, () =>
    type.fields.map(({ name, type: fieldType, defaultValue, aliases }) => {
      const schema = schemaOf(fieldType, context, { fieldDefault: defaultValue === null ? undefined : defaultValue })
      if (schema === null) throw new DataError(`the field ${name} has no schema in Connect`)
      if (defaultValue != null && onlyBranch(fieldType))
        withDetails(schema, { fieldDefault: readDefault(defaultValue, schema) })
      return { name, schema: aliases.length > 0 ? withDetails(schema, { aliases }) : schema }
    }),
  )
  return structOf(fields, parameters.length === 0 ? {} : { parameters: Object.fromEntries(parameters) })
}

/** Converts a union to a struct with one optional field per branch. */
function unionOf(branches: readonly AvroType[], context: Context): ConnectSchema {
  const hasSeveralBytes = branches.filter(({ kind }) => kind === 'bytes' || kind === 'fixed').length > 1
  const fields = branches
    .filter(({ kind }) => kind !== 'null')
    .map((branch) => {
      const name = branchName(branch, branches)
      const schema = schemaOf(branch, context, { optional: true })!
      if (branch.kind !== 'fixed' || !hasSeveralBytes) return { name, schema }
      const parameters = { ...schema.parameters, [FIXED]: fullName(branch), [FIXED_SIZE]: String(branch.size) }
      return { name, schema: { ...schema, parameters } }
    })
  const isOptional = fields.length < branches.length
  return structOf(fields, { name: UNION, ...(isOptional && { optional: true }) })
}

/**
 * Returns the field name for a union branch: its short name, or its full name if another branch has the same short
 * name.
 */
export function branchName(type: AvroType, branches: readonly AvroType[]): string {
  const name = shortName(type)
  const isShared = branches.some((other) => other !== type && shortName(other) === name)
  return isShared && 'name' in type ? fullName(type) : name
}

function shortName(type: AvroType): string {
  return 'name' in type ? type.name : type.kind
}

function optionsOf(
  type: Exclude<AvroType, { kind: 'union' }>,
  base: ConnectSchema,
  { fieldDefault, version }: Place,
  hasMetadata: boolean,
): SchemaOptions {
  const { properties } = type
  const doc = properties.get('connect.doc')
  const ownVersion = properties.get('connect.version')
  const given = properties.get('connect.parameters')
  const name = properties.get('connect.name') ?? ('name' in type && type.kind !== 'fixed' ? fullName(type) : undefined)
  const parameters = {
    ...(name === DECIMAL && { scale: '0' }),
    ...base.parameters,
    ...(hasMetadata && given instanceof Map && textsOf(given)),
    ...textsOf(new Map([...properties].filter(([key]) => key.startsWith('avro')))),
    ...(fieldDefault !== undefined && properties.get('connect.default') === undefined && { [FIELD_DEFAULT]: 'true' }),
  }
  const knownVersion = ownVersion instanceof JsonNumber ? Number(ownVersion.text) : version
  return {
    ...(hasMetadata && typeof doc === 'string' && { doc }),
    ...(base.version === undefined && knownVersion !== undefined && { version: knownVersion }),
    ...(Object.keys(parameters).length > 0 && { parameters }),
    ...(typeof name === 'string' && name !== DEFAULT_NAME && base.name === undefined && { name }),
  }
}

function textsOf(values: ReadonlyMap<string, Json>): Record<string, string> {
  return Object.fromEntries(
    [...values].map(([key, value]) => [key, value instanceof JsonNumber ? value.text : String(value)]),
  )
}
