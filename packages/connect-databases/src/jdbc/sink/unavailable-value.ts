/**
 * Recognizes the placeholder that Debezium sends instead of a large (TOASTed) PostgreSQL value that an update did not
 * change.
 */
import type { ConnectSchema, ConnectValue } from '@ottla/connect'
import { isPlainObject } from '@ottla/connect/formats'

const TEXT = '__debezium_unavailable_value'
const BYTES = Buffer.from(TEXT)
const HSTORE = JSON.stringify({ [TEXT]: TEXT })
/** The only element of the placeholder for an array of UUIDs. */
const UUID = 'b68a35a7-17ad-35b3-af2a-ae46edb4545a'

/** Returns a test for the placeholder, or undefined if a field with this schema cannot hold one. */
export function placeholderTest({ type }: ConnectSchema): ((value: ConnectValue) => boolean) | undefined {
  switch (type) {
    case 'string':
      return (value) => value === TEXT || value === HSTORE
    case 'bytes':
      return isPlaceholderBytes
    case 'array':
      return (value) => Array.isArray(value) && isPlaceholderArray(value)
    case 'map':
      return (value) => (value instanceof Map ? value.has(TEXT) : isPlainObject(value) && Object.hasOwn(value, TEXT))
    default:
      return undefined
  }
}

function isPlaceholderBytes(value: ConnectValue): boolean {
  return value instanceof Uint8Array && value.length === BYTES.length && BYTES.equals(value)
}

function isPlaceholderArray(items: readonly ConnectValue[]): boolean {
  if (items.length === 1) return items[0] === TEXT || items[0] === UUID || isPlaceholderBytes(items[0])
  return items.length === BYTES.length && items.every((item, index) => Number(item) === BYTES[index])
}
