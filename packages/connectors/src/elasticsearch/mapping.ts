import type { ConnectSchema, Field } from '@ottla/connect'
import { logicalTypeOf, scaleOf } from '@ottla/connect/formats'

export interface Mapping {
  readonly type?: string
  readonly fields?: object
  readonly properties?: Readonly<Record<string, Mapping>>
  readonly dynamic?: unknown
  readonly dynamic_templates?: readonly unknown[]
}

const fieldTypes = {
  int8: 'byte',
  int16: 'short',
  int32: 'integer',
  int64: 'long',
  float32: 'float',
  float64: 'double',
  boolean: 'boolean',
  bytes: 'binary',
}

export function findField(parent: Mapping | undefined, name: string): Mapping | undefined {
  return parent?.properties?.[name] ?? name.split('.').reduce((outer, part) => outer?.properties?.[part], parent)
}

/** Returns a mapping for the fields of a schema for which an index has neither a type nor a rule, if there are any. */
export function findMissingMapping(
  schema: ConnectSchema | null | undefined,
  existing: Mapping | undefined,
  around: readonly (readonly Field[])[] = [],
): Mapping | undefined {
  if (!schema || schema.type === 'map' || existing?.type !== undefined) return undefined
  if (String(existing?.dynamic ?? true) !== 'true' || existing?.dynamic_templates?.length) return undefined
  if (schema.type === 'array') return findMissingMapping(schema.valueSchema, existing, around)
  if (schema.type === 'struct') {
    const fields = schema.fields!
    const missing = (around.includes(fields) ? [] : fields).flatMap(({ name, schema: inner }) => {
      const mapping = findMissingMapping(inner, findField(existing, name), [...around, fields])
      return mapping === undefined ? [] : [[name, mapping]]
    })
    return missing.length === 0 ? undefined : { properties: Object.fromEntries(missing) }
  }
  if (existing !== undefined) return undefined
  const logical = logicalTypeOf(schema)
  if (logical !== undefined) return { type: logical === 'decimal' ? 'double' : 'date' }
  if (schema.type === 'string') return { type: 'text', fields: { keyword: { type: 'keyword', ignore_above: 256 } } }
  return { type: fieldTypes[schema.type] }
}

/** Returns the path of a field with fractions that the index would cut off in searches and sums. */
export function findTruncatedField(
  schema: ConnectSchema | null | undefined,
  mapping: Mapping | undefined,
  path: readonly string[] = [],
): string | undefined {
  if (!schema || !mapping) return undefined
  if (schema.type === 'array') return findTruncatedField(schema.valueSchema, mapping, path)
  const hasFraction = schema.type.startsWith('float') || (logicalTypeOf(schema) === 'decimal' && scaleOf(schema) > 0)
  if (hasFraction && /^(byte|short|integer|long)$/.test(mapping.type ?? '')) return path.join('.')
  return schema.fields
    ?.map(({ name, schema: inner }) => findTruncatedField(inner, mapping.properties?.[name], [...path, name]))
    .find(Boolean)
}
