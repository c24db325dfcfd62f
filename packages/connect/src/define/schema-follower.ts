import {
  type ConnectSchema,
  type ConnectValue,
  type Decimal,
  detailsOf,
  type Field,
  getOwn,
  isPlainObject,
  isSameSchema,
  kindOfValue,
  logicalTypeOf,
  numberCheck,
  scaleOf,
  schemaOfStruct,
  schemas,
} from '@ottla/connect-data'
import { withDetails } from '@ottla/connect-data/internal'

type Hint = ConnectSchema | null | undefined
type Fields = Readonly<Record<string, ConnectValue>>

const DAY_MS = 86_400_000
const optional = { optional: true }
/** The schemas of values that have shown no type, such as a null. */
const placeholders = new WeakSet<ConnectSchema>()

/** Finds the schemas of a transform's results. A part keeps its schema for as long as its value fits it. */
export class SchemaFollower {
  readonly #declared: ConnectSchema | undefined
  /** Converters compile each schema object once, so an equal result gets the same object. */
  readonly #lastByInput = new WeakMap<ConnectSchema, ConnectSchema>()
  #last: ConnectSchema | undefined

  constructor(fields?: Readonly<Record<string, ConnectSchema>>) {
    this.#declared = fields && schemas.struct(fields)
  }

  /** A value without a schema stays without one, and a tombstone has none. */
  follow(value: ConnectValue, input: ConnectSchema | null): ConnectSchema | null {
    if (input === null || value === null) return null
    const last = this.#lastByInput.get(input) ?? this.#last
    const found = describe([value], [this.#declared && withFields(input, this.#declared), input, last])
    if (found === null) return null
    this.#last = found !== input && isSameSchema(found, last) ? last! : found
    this.#lastByInput.set(input, this.#last)
    return this.#last
  }
}

function withFields(input: ConnectSchema, { fields = [] }: ConnectSchema): ConnectSchema {
  if (input.type !== 'struct') return { type: 'struct', fields }
  const kept = input.fields!.filter(({ name }) => !fields.some((field) => field.name === name))
  return { ...input, fields: [...kept, ...fields] }
}

/** Returns a schema for all the values, or null if they have different types. The first hint that fits wins. */
function describe(all: readonly ConnectValue[], given: readonly Hint[]): ConnectSchema | null {
  const hints = given.filter((hint): hint is ConnectSchema => Boolean(hint) && !isText(hint!))
  const values = all.filter((value) => value !== null && value !== undefined)
  const found = describePresent(values, hints)
  return found === null || found.optional || values.length === all.length ? found : derive(found, optional)
}

function describePresent(values: readonly ConnectValue[], hints: readonly ConnectSchema[]): ConnectSchema | null {
  if (values.length === 0) return hints.find((hint) => !placeholders.has(hint)) ?? createPlaceholder()
  if (values.every(Array.isArray)) {
    const lists = hints.filter(({ type }) => type === 'array')
    const item = describe(
      values.flat(),
      lists.map(({ valueSchema }) => valueSchema),
    )
    return lists[0] === undefined ? schemas.array(item, optional) : derive(lists[0], { valueSchema: item })
  }
  if (values.every((value) => isPlainObject(value) || value instanceof Map)) return describeObjects(values, hints)
  return hints.find((hint) => !placeholders.has(hint) && values.every((value) => fits(value, hint))) ?? infer(values)
}

function describeObjects(values: readonly ConnectValue[], hints: readonly ConnectSchema[]): ConnectSchema | null {
  const [first] = hints.filter(({ type }) => type === 'struct' || type === 'map')
  if (first?.type !== 'map' && values.every(isPlainObject)) {
    const own = schemaOfStruct(values[0]!)
    return describeStruct(values, [...(own ? [own] : []), ...hints.filter(({ type }) => type === 'struct')])
  }
  const entries = values.flatMap((value): [ConnectValue, ConnectValue][] =>
    value instanceof Map ? [...value] : Object.entries(value as Fields),
  )
  const map = first?.type === 'map' ? first : schemas.map(null, null, optional)
  return derive(map, {
    keySchema: describe(
      entries.map(([key]) => key),
      [map.keySchema ?? schemas.string()],
    ),
    valueSchema: describe(
      entries.map(([, item]) => item),
      [map.valueSchema],
    ),
  })
}

function describeStruct(values: readonly Fields[], hints: readonly ConnectSchema[]): ConnectSchema | null {
  const [base] = hints
  const known = hints.map(({ fields = [] }) => new Map(fields.map((field) => [field.name, field])))
  const present = new Set(values.flatMap((value) => Object.keys(value)))
  // A field that came from JSON is absent from some values of the same schema.
  const isKept = ({ name, schema }: Field) => present.has(name) || detailsOf(schema)?.json === 'typed'
  const fields: Field[] = []
  for (const name of new Set([...(base?.fields ?? []).filter(isKept).map(({ name }) => name), ...present])) {
    const items = values.map((value) => getOwn(value, name))
    const schema = describe(
      items,
      known.map((byName) => byName.get(name)?.schema),
    )
    if (schema === null || name === '') return null
    const field = known[0]?.get(name)
    const mayBeAbsent = items.includes(undefined) && detailsOf(schema)?.json === undefined
    // The mark keeps JSON from gaining a null for a property that an object lacks.
    if (mayBeAbsent) fields.push({ name, schema: withDetails(copy(schema), { json: 'typed' }) })
    else fields.push(field?.schema === schema ? field : { name, schema })
  }
  if (base === undefined) return { type: 'struct', ...optional, fields }
  const isSame = fields.length === base.fields!.length && fields.every((field, at) => field === base.fields![at])
  return isSame ? base : derive(base, { fields, default: undefined })
}

function fits(value: ConnectValue, schema: ConnectSchema): boolean {
  const kind = kindOfValue(value)
  const logical = logicalTypeOf(schema)
  if (logical === 'decimal') return kind === 'decimal' && (value as Decimal).scale <= scaleOf(schema)
  if (logical === undefined) return kind === schema.type || numberCheck(schema.type)?.(value) !== undefined
  if (kind !== 'date') return false
  const timeMs = (value as Date).getTime()
  return logical === 'timestamp' || (logical === 'date' ? timeMs % DAY_MS === 0 : timeMs >= 0 && timeMs < DAY_MS)
}

/** Every number is a float64, or a field would change its type whenever its value is an integer. */
function infer(values: readonly ConnectValue[]): ConnectSchema | null {
  const kinds = new Set(values.map((value) => (typeof value === 'number' ? 'float64' : kindOfValue(value))))
  const [kind] = kinds
  if (kinds.size > 1) return null
  if (kind === 'date') return schemas.timestamp(optional)
  if (kind === 'decimal')
    return schemas.decimal(
      values.reduce((scale: number, value) => Math.max(scale, (value as Decimal).scale), 0),
      optional,
    )
  return kind !== undefined && kind in schemas ? { type: kind as ConnectSchema['type'], ...optional } : null
}

function createPlaceholder(): ConnectSchema {
  const schema = schemas.string(optional)
  placeholders.add(schema)
  return schema
}

/** Whether a schema stands for JSON that the transform has got parsed. */
function isText(schema: ConnectSchema): boolean {
  return (detailsOf(schema)?.json ?? 'typed') !== 'typed'
}

function copy(schema: ConnectSchema, changes: Partial<ConnectSchema> = {}): ConnectSchema {
  const copied = withDetails({ ...schema, ...changes }, detailsOf(schema) ?? {})
  if (placeholders.has(schema)) placeholders.add(copied)
  return copied
}

/** Returns the schema itself if it already has these attributes. */
function derive(schema: ConnectSchema, changes: Partial<ConnectSchema>): ConnectSchema {
  const isSame = Object.entries(changes).every(([name, value]) => schema[name as keyof ConnectSchema] === value)
  return isSame ? schema : copy(schema, changes)
}
