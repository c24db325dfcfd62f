/** Access to the parts of a change event, for transforms. */

import type { ConnectRecord, ConnectSchema, ConnectValue } from '@ottla/connect'
import type { Gap } from '@ottla/platform/gaps'

export type Struct = Readonly<Record<string, ConnectValue>>

/** Reports a possible gap. */
export type OnLoss = (gap: Gap) => void

/**
 * Whether a record is a change event. A schemaless value, as from JsonConverter with schemas.enable=false, is
 * recognized by its fields.
 */
export function isEnvelope({ value, valueSchema }: ConnectRecord): boolean {
  if (value === null || value === undefined) return false
  if (valueSchema !== null) return valueSchema.name?.endsWith('.Envelope') ?? false
  return (
    typeof value === 'object' &&
    ['op', 'source'].every((name) => Object.hasOwn(value, name)) &&
    ('after' in value || 'before' in value)
  )
}

export function fieldSchemaOf(schema: ConnectSchema | null | undefined, name: string): ConnectSchema | undefined {
  return schema?.fields?.find((field) => field.name === name)?.schema
}

export function valueAt(struct: ConnectValue, ...path: readonly string[]): ConnectValue {
  return path.reduce<ConnectValue>(
    (part, name) => (part && Object.hasOwn(part as Struct, name) ? ((part as Struct)[name] ?? null) : null),
    struct,
  )
}
