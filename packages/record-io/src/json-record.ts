import type { RecordToProduce } from '@ottla/client'
import { bytesOfString, elementsOf, HalfCharacterError, type JsonMember, membersOf } from '@ottla/java-compat/raw-json'
import { UsageError } from './user-errors.ts'
import { decodeUtf8 } from './utf8.ts'

/** Encodes a key or value from its JSON. Throws a `UsageError` if it does not match the schema. */
export type Encode = (json: string) => Uint8Array

export interface Encoders {
  readonly key?: Encode
  readonly value?: Encode
}

type Header = NonNullable<RecordToProduce['headers']>[number]

/**
 * Fields in the output of `consume -o json` and `kcat -J` that describe a record's origin, and are ignored when
 * producing.
 */
const originFields: readonly string[] = ['topic', 'offset', 'timestampType', 'tstype', 'broker', 'deliveryCount']
/** The decoded forms that `consume -o ndjson` adds to the raw bytes. */
const decodedFields: readonly string[] = ['keyJson', 'valueJson']

/** Maps the field names of `consume -o json` and `kcat -J` to the names used here. */
const otherNames = new Map([
  ['payload', 'value'],
  ['timestampMs', 'timestamp'],
  ['ts', 'timestamp'],
])

/**
 * Parses a record from a JSON object, either handwritten or printed by `consume -o json` or `kcat -J`. A key or value
 * that is not a string keeps its exact JSON text. Returns `undefined` for a control record, which only brokers write.
 * Throws a `UsageError` for invalid input.
 */
export function recordOfJson(line: Buffer, encoders: Encoders = {}): RecordToProduce | undefined {
  // The raw JSON functions expect one character per byte.
  const text = line.toString('latin1')
  requireObject(text, line)
  const { value, valueBase64, key, keyBase64, headers, partition, timestamp, control } = fieldsOf(text, allFields)
  if (isGiven(control)) return undefined
  return {
    value: encoders.value ? encoded(value, encoders.value) : contentOf('value', value, valueBase64),
    key: encoders.key ? encoded(key, encoders.key) : contentOf('key', key, keyBase64),
    headers: headersOf(headers ?? 'null'),
    ...(isGiven(partition) && { partition: integerOf('partition', partition) }),
    ...(isGiven(timestamp) && { timestampMs: integerOf('timestamp', timestamp) }),
  }
}

/** Encodes a key or value with a schema. The encoder gets the exact JSON text, including a string's quotes. */
function encoded(text: string | undefined, encode: Encode): Uint8Array | null {
  return isGiven(text) ? encode(decodeUtf8(Buffer.from(text, 'latin1'))) : null
}

const allFields = ['value', 'valueBase64', 'key', 'keyBase64', 'headers', 'partition', 'timestamp', 'control'] as const
const headerFields = ['key', 'value', 'valueBase64'] as const

/** Returns the raw JSON text of each field of an object, by name. */
function fieldsOf<Name extends string>(object: string, known: readonly Name[]): Partial<Record<Name, string>> {
  const fields: Partial<Record<Name, string>> = {}
  for (const { name: given, text } of membersOf(object)) {
    if (originFields.includes(given) || decodedFields.includes(given)) continue
    const name = known.find((one) => one === (otherNames.get(given) ?? given))
    if (name === undefined) throw new UsageError(`unknown field ${given}; the fields are ${known.join(', ')}`)
    if (fields[name] !== undefined) throw new UsageError(`${name} is given twice`)
    fields[name] = text
  }
  return fields
}

function isGiven(text: string | undefined): text is string {
  return text !== undefined && text !== 'null'
}

/** Throws unless the line is a JSON object. `text` is the line with one character per byte. */
export function requireObject(text: string, line: Buffer): void {
  if (text.trimStart()[0] === '[')
    throw new UsageError("this is a JSON array, but each line must be one object; convert the file with jq -c '.[]'")
  try {
    JSON.parse(text)
  } catch {
    throw new UsageError(
      `this is not JSON: ${describeSyntaxError(line.toString())} (each line must be one complete object, as jq -c prints)`,
    )
  }
  if (text.trimStart()[0] !== '{') throw new UsageError('this is not a JSON object')
}

/** Returns the JSON parser's error message for the line decoded as UTF-8. */
function describeSyntaxError(text: string): string {
  try {
    JSON.parse(text)
    return 'it has bytes that are not UTF-8 outside of a string'
  } catch (error) {
    return (error as Error).message
  }
}

/**
 * Returns the bytes of a key or value. For bytes that are not UTF-8, `consume -o json` prints Base64 in addition to a
 * lossy text.
 */
function contentOf(name: string, text: string | undefined, base64: string | undefined): Buffer | null {
  const plain = !isGiven(text) ? null : text[0] === '"' ? unquoted(name, text) : Buffer.from(text, 'latin1')
  if (base64 === undefined) return plain
  const bytes = base64[0] === '"' ? ofBase64(unquoted(name, base64).toString()) : undefined
  if (bytes === undefined) throw new UsageError(`${name}Base64 is not Base64`)
  if (plain !== null && plain.toString() !== bytes.toString()) {
    throw new UsageError(`${name} and ${name}Base64 differ; remove one of them`)
  }
  return bytes
}

function ofBase64(text: string): Buffer | undefined {
  return /^[\w+/-]*={0,2}$/.test(text) && text.replace(/=+$/, '').length % 4 !== 1
    ? Buffer.from(text, 'base64')
    : undefined
}

function unquoted(name: string, text: string): Buffer {
  try {
    return bytesOfString(text)
  } catch (error) {
    throw error instanceof HalfCharacterError ? new UsageError(`${name}: ${error.message}`) : error
  }
}

/** Parses headers from a cell that contains their JSON. */
export function headersOfText(json: string): Header[] {
  try {
    JSON.parse(json)
  } catch (error) {
    throw new UsageError(`headers is not valid JSON: ${(error as Error).message}`)
  }
  return headersOf(Buffer.from(json.trim()).toString('latin1'))
}

/** Parses headers from an object, a list of `{key, value}` objects, or a list of alternating names and values. */
function headersOf(text: string): Header[] {
  if (text === 'null') return []
  if (text[0] === '{') return membersOf(text).map(headerOfMember)
  const elements = text[0] === '[' ? elementsOf(text) : undefined
  if (elements?.every((element) => element[0] === '{')) return elements.map(headerOfObject)
  if (
    elements === undefined ||
    elements.length % 2 !== 0 ||
    elements.some((name, at) => at % 2 === 0 && name[0] !== '"')
  ) {
    throw new UsageError(
      'headers must be an object, a list of {"key", "value"}, or a list of alternating names and values',
    )
  }
  const headers: Header[] = []
  for (let at = 0; at < elements.length; at += 2) {
    headers.push(headerOfMember({ name: unquoted('headers', elements[at]!).toString(), text: elements[at + 1]! }))
  }
  return headers
}

function headerOfMember({ name, text }: JsonMember): Header {
  return { key: name, value: contentOf(`header ${name}`, text, undefined) }
}

function headerOfObject(object: string): Header {
  const { key, value, valueBase64 } = fieldsOf(object, headerFields)
  if (key?.[0] !== '"') throw new UsageError('headers: a header has no key')
  const name = unquoted('headers', key).toString()
  return { key: name, value: contentOf(`header ${name}`, value, valueBase64) }
}

/** Parses an integer. `5.0` is accepted, since some programs write integers that way. */
function integerOf(name: string, text: string): number {
  const value = /^[-\d]/.test(text) ? Number(text) : Number.NaN
  if (!Number.isSafeInteger(value)) throw new UsageError(`${name} is ${text}, not an integer up to 2^53`)
  return value
}
