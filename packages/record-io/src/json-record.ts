import type { RecordToProduce } from '@ottla/client'
import { bytesOfString, elementsOf, HalfCharacterError, type JsonMember, membersOf } from '@ottla/java-compat/raw-json'
import { UsageError } from './user-errors.ts'

/** Makes the bytes of a key or value from its JSON; throws a `UsageError` where the schema does not take it. */
export type Encode = (json: string) => Uint8Array

export interface Encoders {
  readonly key?: Encode
  readonly value?: Encode
}

type Header = NonNullable<RecordToProduce['headers']>[number]

/** What `consume -o json` and `kcat -J` say of where a record was, which has no say in where it goes. */
const ofItsFormerPlace: readonly string[] = ['topic', 'offset', 'timestampType', 'tstype', 'broker', 'deliveryCount']
/** What `consume -o ndjson` decodes beside the bytes. */
const decodedFields: readonly string[] = ['keyJson', 'valueJson']

/** What `consume -o json` and `kcat -J` call the fields that have other names here. */
const otherNames = new Map([
  ['payload', 'value'],
  ['timestampMs', 'timestamp'],
  ['ts', 'timestamp'],
])

/**
 * One record from a JSON object: as a person types it, as `consume -o json` prints it, or as `kcat -J` does. A key or
 * value that is not a string goes as the text that stands there. Throws a `UsageError` that says what is wrong.
 * A control record gives `undefined`: only brokers write those.
 */
export function recordOfJson(line: Buffer, encoders: Encoders = {}): RecordToProduce | undefined {
  // One character for each byte, see json-text.ts.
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

/** With a schema, the text that stands there is the value, a string with its quotes. */
function encoded(text: string | undefined, encode: Encode): Uint8Array | null {
  return isGiven(text) ? encode(Buffer.from(text, 'latin1').toString()) : null
}

const allFields = ['value', 'valueBase64', 'key', 'keyBase64', 'headers', 'partition', 'timestamp', 'control'] as const
const headerFields = ['key', 'value', 'valueBase64'] as const

/** The members of an object by name, each as it stands there. */
function fieldsOf<Name extends string>(object: string, known: readonly Name[]): Partial<Record<Name, string>> {
  const fields: Partial<Record<Name, string>> = {}
  for (const { name: given, text } of membersOf(object)) {
    if (ofItsFormerPlace.includes(given) || decodedFields.includes(given)) continue
    const name = known.find((one) => one === (otherNames.get(given) ?? given))
    if (name === undefined) throw new UsageError(`unknown field ${given}; there are ${known.join(', ')}`)
    if (fields[name] !== undefined) throw new UsageError(`${name} is given twice`)
    fields[name] = text
  }
  return fields
}

function isGiven(text: string | undefined): text is string {
  return text !== undefined && text !== 'null'
}

/** `text` is the line with one character for each byte. */
export function requireObject(text: string, line: Buffer): void {
  try {
    JSON.parse(text)
  } catch {
    throw new UsageError(
      `this is not JSON: ${whyNot(line.toString())} (each line has to hold one whole object; jq -c makes such lines)`,
    )
  }
  if (text.trimStart()[0] !== '{') throw new UsageError('this is not a JSON object')
}

/** The parser's own words, about the text as people read it. */
function whyNot(text: string): string {
  try {
    JSON.parse(text)
    return 'it has bytes that are not UTF-8 outside of a string'
  } catch (error) {
    return (error as Error).message
  }
}

/**
 * The bytes of a key or a value. `consume -o json` gives those that are not UTF-8 in Base64 too, beside a text that only
 * resembles them.
 */
function contentOf(name: string, text: string | undefined, base64: string | undefined): Buffer | null {
  const plain = !isGiven(text) ? null : text[0] === '"' ? unquoted(name, text) : Buffer.from(text, 'latin1')
  if (base64 === undefined) return plain
  const bytes = base64[0] === '"' ? ofBase64(unquoted(name, base64).toString()) : undefined
  if (bytes === undefined) throw new UsageError(`${name}Base64 is not Base64`)
  if (plain !== null && plain.toString() !== bytes.toString()) {
    throw new UsageError(`${name} and ${name}Base64 differ; leave out the one that is not meant`)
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

/** Headers from a cell that holds their JSON. */
export function headersOfText(json: string): Header[] {
  try {
    JSON.parse(json)
  } catch (error) {
    throw new UsageError(`headers is not valid JSON: ${(error as Error).message}`)
  }
  return headersOf(Buffer.from(json.trim()).toString('latin1'))
}

/** An object, a list of objects with key and value, or names and values in turn. */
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
    throw new UsageError('headers is neither an object, nor a list of {"key", "value"}, nor names and values in turn')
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
  if (key?.[0] !== '"') throw new UsageError('headers: one has no key')
  const name = unquoted('headers', key).toString()
  return { key: name, value: contentOf(`header ${name}`, value, valueBase64) }
}

/** `5.0` is one too: some programs write whole numbers so. */
function integerOf(name: string, text: string): number {
  const value = /^[-\d]/.test(text) ? Number(text) : Number.NaN
  if (!Number.isSafeInteger(value)) throw new UsageError(`${name} is ${text}, not a whole number up to 2^53`)
  return value
}
