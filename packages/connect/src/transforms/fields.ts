import {
  type ConnectSchema,
  type ConnectValue,
  DataError,
  described,
  type Field,
  getOwn,
  isPlainObject,
  nullReplacedIn,
  schemaOfStruct,
  setOwn,
  structOf,
} from '@ottla/connect-data'
import type { ConfigKey } from '../config/config-def.ts'
import type { OnLoss } from './side.ts'

/** Every transform that rebuilds a struct has this setting. */
export const replaceNull = {
  type: 'BOOLEAN',
  default: true,
  importance: 'MEDIUM',
  doc: 'Whether to replace a null field with its default value, if it has one.',
} as const satisfies ConfigKey

export type StructValue = Readonly<Record<string, ConnectValue>>
export type MapValue = StructValue | ReadonlyMap<ConnectValue, ConnectValue>

export function requireStruct(value: ConnectValue): StructValue {
  if (isPlainObject(value)) return value
  throw new DataError(`the transform takes a struct, and not ${described(value)}`)
}

/** Returns a schemaless value as a map. Throws a DataError if it is not one. */
export function requireMap(value: ConnectValue): MapValue {
  if (value instanceof Map) return value
  if (isPlainObject(value) && schemaOfStruct(value) === undefined) return value
  throw new DataError(`without a schema the transform takes a map, and not ${described(value)}`)
}

export function entriesOf(map: MapValue): readonly (readonly [ConnectValue, ConnectValue])[] {
  return map instanceof Map ? [...map] : Object.entries(map)
}

export function entryOf(map: MapValue, name: string): ConnectValue {
  return (map instanceof Map ? map.get(name) : getOwn(map as StructValue, name)) ?? null
}

/** Returns a copy of a map with entries added or replaced. */
export function withEntries(map: MapValue, entries: readonly (readonly [string, ConnectValue])[]): MapValue {
  if (map instanceof Map) return new Map([...map, ...entries])
  const copy = { ...map }
  for (const [name, value] of entries) setOwn(copy, name, value)
  return copy
}

export function mapOf(entries: readonly (readonly [ConnectValue, ConnectValue])[]): MapValue {
  if (entries.some(([key]) => typeof key !== 'string')) return new Map(entries)
  const object = {}
  for (const [key, value] of entries) setOwn(object, key as string, value)
  return object
}

/** Returns a field's value. With `takesDefault`, null is replaced with the field's default. */
export function fieldValue(
  struct: StructValue,
  { name, schema }: Field,
  takesDefault: boolean,
  onLoss?: OnLoss,
): ConnectValue {
  const value = name in Object.prototype ? getOwn(struct, name) : struct[name]
  if ((value !== null && value !== undefined) || !takesDefault) return value ?? null
  if (value === null && schema.optional && (schema.default ?? null) !== null)
    onLoss?.({
      ...nullReplacedIn(name),
      remedy: "Set the transform's replace.null.with.default=false, and send the records again",
    })
  return schema.default ?? null
}

/**
 * Copies a struct schema with different fields. It keeps the name, version, doc and parameters, and keeps `optional`
 * only with `keepsOptional`.
 */
export function withFields(schema: ConnectSchema, fields: readonly Field[], keepsOptional: boolean): ConnectSchema {
  const { name, version, doc, parameters, optional } = schema
  return structOf(fields, {
    ...(name !== undefined && { name }),
    ...(version !== undefined && { version }),
    ...(doc !== undefined && { doc }),
    ...(parameters !== undefined && { parameters }),
    ...(keepsOptional && optional && { optional }),
  })
}

/** Builds a struct value. Throws a DataError if a required field without a default is null. */
export function newStruct(fields: readonly (readonly [Field, ConnectValue])[]): StructValue {
  const struct = {}
  for (const [{ name, schema }, value] of fields) {
    if (value === null && !schema.optional && (schema.default ?? null) === null) {
      throw new DataError(`the field ${JSON.stringify(name)} is null, and its schema is not optional`)
    }
    setOwn(struct, name, value)
  }
  return struct
}

export function fieldsOf(schema: ConnectSchema): readonly Field[] {
  if (schema.type === 'struct') return schema.fields ?? []
  throw new DataError(`a schema of type ${schema.type} has no fields`)
}

/** Memoizes a function by schema identity, so that it runs once per schema instead of once per record. */
export function memoizeBySchema<T>(make: (schema: ConnectSchema) => T): (schema: ConnectSchema) => T {
  const made = new WeakMap<ConnectSchema, { readonly result: T }>()
  return (schema) => {
    let found = made.get(schema)
    if (found === undefined) {
      found = { result: make(schema) }
      made.set(schema, found)
    }
    return found.result
  }
}
