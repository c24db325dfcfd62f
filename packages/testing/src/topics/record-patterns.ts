import { types } from 'node:util'
import { checkNames } from '../options.ts'
import { contentOf, type TestRecord } from './test-record.ts'

/**
 * The expected form of a record. A string is short for `{ value: string }`. Omitted fields and headers are not
 * compared. A field may be a value, a regular expression, a predicate, or a matcher such as
 * `expect.objectContaining(...)`.
 */
export type RecordPattern =
  | string
  | {
      /** The expected key. */
      readonly key?: unknown
      /** The expected value. */
      readonly value?: unknown
      /** The expected headers, by their names. The record may have others too. */
      readonly headers?: Readonly<Record<string, unknown>>
      /** The expected partition. */
      readonly partition?: unknown
      /** The expected offset. */
      readonly offset?: unknown
      /** The expected timestamp, in milliseconds since 1970. */
      readonly timestampMs?: unknown
    }

type AnyRecord = TestRecord<unknown, unknown>

export function checkPattern(pattern: RecordPattern): void {
  if (typeof pattern === 'string') return
  if (typeof pattern !== 'object' || pattern === null || types.isRegExp(pattern) || ArrayBuffer.isView(pattern)) {
    throw new TypeError(`an expected record is text, or an object such as { key, value }; got ${String(pattern)}`)
  }
  checkNames('an expected record', pattern, ['key', 'value', 'headers', 'partition', 'offset', 'timestampMs'])
}

export function matches(record: AnyRecord, pattern: RecordPattern): boolean {
  if (typeof pattern === 'string') return contentMatches(record.value, pattern)
  const { headers = {}, key, value, ...place } = pattern
  const hasHeader = ([name, wanted]: [string, unknown]) =>
    contentMatches(Object.hasOwn(record.headers, name) ? record.headers[name] : undefined, wanted)
  return (
    Object.entries(place).every(([name, wanted]) => wanted === undefined || equals(record[name as 'offset'], wanted)) &&
    (key === undefined || contentMatches(record.key, key)) &&
    (value === undefined || contentMatches(record.value, value)) &&
    (isMatcher(headers)
      ? equals(record.headers, headers)
      : [...(types.isMap(headers) ? (headers as Map<string, unknown>) : Object.entries(headers))].every(hasHeader))
  )
}

/** Compares a key, value or header. A string also matches its UTF-8 bytes, and the value that it encodes as JSON. */
function contentMatches(actual: unknown, wanted: unknown): boolean {
  if (equals(actual, wanted)) return true
  // A typed topic returns bytes for a key or value without a serde.
  if (types.isUint8Array(actual) && (typeof wanted === 'string' || types.isRegExp(wanted)))
    return equals(contentOf(actual), wanted)
  if (typeof actual !== 'string' || typeof wanted === 'string' || typeof wanted === 'function') return false
  if (ArrayBuffer.isView(wanted)) return equals(Buffer.from(actual), wanted)
  // Do not compare the string as parsed JSON if the expected value is null, a regular expression or a negated matcher.
  // The string "null" must not match a tombstone, and a negated matcher that rejected the string must not then accept
  // its parsed form.
  if (wanted === null || types.isRegExp(wanted) || (isMatcher(wanted) && wanted.inverse)) return false
  try {
    return equals(JSON.parse(actual), wanted)
  } catch (error) {
    if (error instanceof SyntaxError) return false
    throw error
  }
}

function isMatcher(value: unknown): value is { asymmetricMatch(actual: unknown): boolean; inverse?: boolean } {
  return typeof (value as { asymmetricMatch?: unknown } | null)?.asymmetricMatch === 'function'
}

/**
 * Deep equality like `toEqual`, ignoring prototypes and undefined properties. It avoids `instanceof`, which jest's
 * sandbox breaks.
 */
function equals(actual: unknown, wanted: unknown): boolean {
  if (isMatcher(wanted)) return wanted.asymmetricMatch(actual)
  if (typeof wanted === 'function') {
    const result: unknown = wanted(actual)
    if (types.isPromise(result))
      throw new TypeError('a function in an expected record must not be async: it would match everything')
    return Boolean(result)
  }
  if (types.isRegExp(wanted)) return typeof actual === 'string' && actual.search(wanted) >= 0
  if (types.isDate(wanted)) return types.isDate(actual) ? +actual === +wanted : actual === wanted.toJSON()
  if (!isObject(actual) || !isObject(wanted)) return actual === wanted || Object.is(actual, wanted)
  if (ArrayBuffer.isView(actual) || ArrayBuffer.isView(wanted)) {
    return types.isUint8Array(actual) && types.isUint8Array(wanted) && Buffer.compare(actual, wanted) === 0
  }
  if (Object.prototype.toString.call(actual) !== Object.prototype.toString.call(wanted)) return false
  if (types.isMap(actual) || types.isSet(actual)) return equals([...actual], [...(wanted as Iterable<unknown>)])
  const names = new Set([...Object.keys(actual), ...Object.keys(wanted)])
  // Protobuf adds the name of the message, which a test need not repeat.
  if (!('$typeName' in wanted)) names.delete('$typeName')
  return [...names].every((name) => equals(Reflect.get(actual, name), Reflect.get(wanted, name)))
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null
}
