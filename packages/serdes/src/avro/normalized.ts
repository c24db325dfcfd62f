import { formatJsonDouble, isJsonObject, type Json, JsonNumber } from '@ottla/java-compat/json'
import { shortestFloat } from '@ottla/java-compat/numbers'
import type { AvroType, Field, FixedType, NamedType, Properties } from './type.ts'

/**
 * Normalizes a type, so that schemas which differ only in insignificant order or in how they write a default become
 * equal. Types in `known` come from references and are left unchanged.
 */
export function normalized(type: AvroType, known: ReadonlySet<NamedType>): AvroType {
  return new Normalizer(known).type(type)
}

class Normalizer {
  /** The normalized form of each named type, which may be used again, even recursively. */
  readonly #done: Map<NamedType, NamedType>

  constructor(known: ReadonlySet<NamedType>) {
    this.#done = new Map([...known].map((type) => [type, type]))
  }

  type(type: AvroType): AvroType {
    switch (type.kind) {
      case 'union':
        return { ...type, branches: type.branches.map((branch) => this.type(branch)) }
      case 'array':
        return { ...type, items: this.type(type.items), properties: sortedProperties(type) }
      case 'map':
        return { ...type, values: this.type(type.values), properties: sortedProperties(type) }
      case 'record':
      case 'enum':
      case 'fixed':
        return this.#done.get(type) ?? this.#named(type)
      default:
        return { ...type, properties: sortedProperties(type) }
    }
  }

  #named(type: NamedType): NamedType {
    const common = {
      doc: type.doc === '' ? undefined : type.doc,
      aliases: type.aliases.toSorted(),
      properties: sortedProperties(type),
    }
    if (type.kind !== 'record') {
      const done = { ...type, ...common }
      this.#done.set(type, done)
      return done
    }
    const fields: Field[] = []
    const record = { ...type, ...common, isError: false, fields }
    this.#done.set(type, record)
    for (const field of type.fields) fields.push(this.#field(field))
    return record
  }

  #field(field: Field): Field {
    const { type, aliases, defaultValue, properties } = field
    return {
      ...field,
      type: this.type(type),
      aliases: aliases.toSorted(),
      defaultValue: defaultValue === undefined ? undefined : typedValue(defaultValue, type),
      properties: new Map(sortedEntries(properties)),
    }
  }
}

/**
 * Formats a default according to its type, such as 0.0 for a double. A value that does not match the type is left
 * unchanged.
 */
function typedValue(value: Json, type: AvroType | undefined): Json {
  // The default of a union belongs to its first branch.
  if (type?.kind === 'union') return typedValue(value, type.branches[0])
  if (value instanceof JsonNumber) {
    if (type?.kind === 'double') return new JsonNumber(formatJsonDouble(Number(value.text)))
    return type?.kind === 'float' ? new JsonNumber(formatJsonDouble(shortestFloat(Number(value.text)))) : value
  }
  if (isJsonObject(value)) {
    const typeOf = (key: string) => {
      if (type?.kind === 'map') return type.values
      return type?.kind === 'record' ? type.fields.find(({ name }) => name === key)?.type : undefined
    }
    return new Map(sortedEntries(value).map(([key, one]) => [key, typedValue(one, typeOf(key))]))
  }
  if (!Array.isArray(value)) return value
  const items = type?.kind === 'array' ? type.items : undefined
  return (value as readonly Json[]).map((one) => typedValue(one, items))
}

/** Sorts properties by name, except that those of a logical type come first. */
function sortedProperties(type: Exclude<AvroType, { readonly kind: 'union' }>): Properties {
  const { properties } = type
  const sorted = new Map(sortedEntries(properties))
  const logicalType = properties.get('logicalType')
  if (logicalType === undefined || !isLogical(type, logicalType)) return sorted
  const first: [string, Json][] = [['logicalType', logicalType]]
  if (logicalType === 'decimal') {
    first.push(['precision', properties.get('precision')!])
    if (wholeNumber(properties.get('scale')) > 0) first.push(['scale', properties.get('scale')!])
  }
  return new Map([...first, ...sorted])
}

const logicalTypes: Readonly<Record<string, readonly string[]>> = {
  int: ['date', 'time-millis'],
  long: [
    'time-micros',
    ...['millis', 'micros', 'nanos'].flatMap((unit) => [`timestamp-${unit}`, `local-timestamp-${unit}`]),
  ],
  string: ['uuid'],
  bytes: ['big-decimal'],
}

/** Returns whether a logical type is valid for a type. Avro treats an invalid one as an ordinary property. */
function isLogical(type: AvroType & { readonly properties: Properties }, name: Json): boolean {
  if (name === 'decimal' && (type.kind === 'bytes' || type.kind === 'fixed')) {
    const precision = wholeNumber(type.properties.get('precision'))
    const scale = wholeNumber(type.properties.get('scale') ?? new JsonNumber('0'))
    const precisionMax = type.kind === 'fixed' ? digitsOf(type) : Number.POSITIVE_INFINITY
    return precision > 0 && precision <= precisionMax && scale >= 0 && scale <= precision
  }
  if (type.kind === 'fixed') return (name === 'uuid' && type.size === 16) || (name === 'duration' && type.size === 12)
  return typeof name === 'string' && logicalTypes[type.kind]?.includes(name) === true
}

/** Returns the largest decimal precision that a `fixed` of this size can hold. */
function digitsOf({ size }: FixedType): number {
  return Math.floor(Math.log10(2) * (8 * size - 1))
}

function wholeNumber(value: Json | undefined): number {
  return value instanceof JsonNumber && value.isWhole ? Number(value.text) : -1
}

function sortedEntries(object: ReadonlyMap<string, Json>): [string, Json][] {
  return [...object]
    .map(([key, value]): [string, Json] => [key, sorted(value)])
    .sort(([one], [other]) => (one < other ? -1 : 1))
}

function sorted(value: Json): Json {
  if (isJsonObject(value)) return new Map(sortedEntries(value))
  return Array.isArray(value) ? (value as readonly Json[]).map(sorted) : value
}
