import type { StoreWrite } from '../state/state-store.ts'
import type { QueryableSpec } from '../state/store-builder.ts'
import type { VersionedRecord } from '../state/versioned-store.ts'
import { Windowed } from '../windowed.ts'

/** Formats an entry of any kind of store as JSON for HTTP clients. */
export function entryToJson({ hasTimestamps }: QueryableSpec, { key, entry }: StoreWrite): string {
  const place = key instanceof Windowed ? { key: key.key, window: key.window } : { key }
  const content: Partial<VersionedRecord<unknown>> =
    hasTimestamps && entry !== null ? (entry as object) : { value: entry }
  return JSON.stringify(
    { ...place, value: content.value, timestamp: content.timestamp, validTo: content.validTo },
    replace,
  )
}

/** A JSON replacer for deserialized values that JSON cannot express: bytes, maps, sets and bigints. */
function replace(this: Record<string, unknown>, name: string, value: unknown): unknown {
  // `value` has already been through `Buffer.toJSON`.
  const original = this[name]
  if (original instanceof Uint8Array) return Buffer.from(original).toString('base64')
  if (value instanceof Map || value instanceof Set) return [...value]
  return typeof value === 'bigint' ? String(value) : value
}
