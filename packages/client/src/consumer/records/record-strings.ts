import type { RecordHeader } from '@ottla/protocol/record'

type Field = Uint8Array | string | null

// Keeps a byte order mark, as Java's StringDeserializer does.
const decoder = new TextDecoder('utf-8', { ignoreBOM: true })

/**
 * Returns the key of a record as a UTF-8 string, or `null` if the record has no key.
 *
 * @example
 * ```ts
 * import { type Consumer, headerAsString, keyAsString, valueAsString } from '@ottla/client'
 *
 * declare const consumer: Consumer
 * for await (const record of consumer) {
 *   console.log(keyAsString(record), valueAsString(record), headerAsString(record, 'trace-id'))
 * }
 * ```
 */
export function keyAsString({
  key,
}: {
  /** The key of the record. */
  readonly key: Field
}): string | null {
  return decode(key)
}

/** Returns the value of a record as a UTF-8 string, or `null` for a tombstone. */
export function valueAsString({
  value,
}: {
  /** The value of the record. */
  readonly value: Field
}): string | null {
  return decode(value)
}

/**
 * Returns the last header with this name as a UTF-8 string: `null` if it has no value, `undefined` if there is no such
 * header.
 */
export function headerAsString(
  {
    headers,
  }: {
    /** The headers of the record, in their order. A name can occur several times. */
    readonly headers: readonly RecordHeader[]
  },
  name: string,
): string | null | undefined {
  const header = headers.findLast(({ key }) => key === name)
  return header === undefined ? undefined : decode(header.value)
}

/** Returns all headers of a record as UTF-8 strings, by name. If a name repeats, the last value wins. */
export function headersAsStrings({
  headers,
}: {
  /** The headers of the record, in their order. A name can occur several times. */
  readonly headers: readonly RecordHeader[]
}): Record<string, string | null> {
  return Object.fromEntries(headers.map(({ key, value }) => [key, decode(value)]))
}

function decode(field: Field): string | null {
  return field === null || typeof field === 'string' ? field : decoder.decode(field)
}
