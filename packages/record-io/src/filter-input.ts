import { bufferOf } from '@ottla/platform'
import type { ShownRecord } from './shown-record.ts'

const textOf = (bytes: Uint8Array | null) => (bytes === null ? null : bufferOf(bytes).toString())
const hexOf = (bytes: Uint8Array | null) => (bytes === null ? null : bufferOf(bytes).toString('hex'))

/**
 * Returns a key or value as text. Avro data is returned in Avro's standard JSON encoding, so that a text search does
 * not depend on how the record is displayed.
 */
const unparsed = (record: ShownRecord, part: 'key' | 'value') =>
  record.avro?.standardJson(part) ?? record[`${part}Json`] ?? textOf(record[part])

/**
 * Returns a key or value for the script engine to parse. A string that a schema has already decoded is wrapped in an
 * array, which tells the engine not to parse it again.
 */
function parsable(record: ShownRecord, part: 'key' | 'value', expression: string): string | null | [string] {
  const json = record[`${part}Json`]
  if (json === undefined) return textOf(record[part])
  return json.startsWith('"') && !EXPECTS_QUOTES[part].test(expression) ? [JSON.parse(json)] : json
}

/**
 * Matches expressions such as `key == '"abc"'`, `key.startsWith('"a')` and `JSON.parse(key)`, which expect a string's
 * JSON text with its quotes.
 */
function expectsQuotes(name: string): RegExp {
  const variable = String.raw`(?<![\w$.])${name}\b`
  const before = String.raw`${variable}\s*(?:[=!]==?|\??\.startsWith\()\s*(?:['\x60]"|"\\"|JSON\.stringify)`
  const after = String.raw`(?:"['\x60]|\\"")\s*[=!]==?\s*${variable}(?![.[?])`
  return new RegExp(String.raw`${before}|${after}|JSON\.parse\(\s*${name}\s*\)`)
}

const EXPECTS_QUOTES = { key: expectsQuotes('key'), value: expectsQuotes('value') }

/** The variables that a filter expression can use. `key` and `value` are parsed in the engine if they are JSON. */
const variables: Readonly<Record<string, (record: ShownRecord, expression: string) => unknown>> = {
  key: (record, expression) => parsable(record, 'key', expression),
  value: (record, expression) => parsable(record, 'value', expression),
  keyText: (record) => unparsed(record, 'key'),
  valueText: (record) => unparsed(record, 'value'),
  keyHex: (record) => hexOf(record.key),
  valueHex: (record) => hexOf(record.value),
  headers: (record) => Object.fromEntries(record.headers.map(({ key, value }) => [key, textOf(value)])),
  topic: (record) => record.topic,
  partition: (record) => record.partition,
  offset: (record) => record.offset,
  timestamp: (record) => record.timestampMs,
}

export const VARIABLE_NAMES: readonly string[] = Object.keys(variables)

/**
 * The parts of a record that the script engine receives. It is plain data, so that it can be sent to another thread.
 */
export interface FilterInput extends Pick<ShownRecord, 'topic' | 'partition' | 'offset'> {
  /** A JSON array with the value of each variable that the expression uses. */
  readonly json: string
  /**
   * The names of the Avro union branches that the filter expression may use as properties, such as `string` in
   * `value.note.string`. Includes only branches that the expression mentions and whose wrapper object is left out of
   * the record's displayed JSON.
   */
  readonly avroBranches?: readonly string[] | undefined
}

export function variablesIn(expression: string): string[] {
  return VARIABLE_NAMES.filter((name) => new RegExp(`\\b${name}\\b`).test(expression))
}

/**
 * Returns a warning if the expression has an integer that a JavaScript number cannot hold, and reads parsed JSON.
 * Neighbouring integers then compare as equal.
 */
export function describeRounding(expression: string): string | undefined {
  if (!variablesIn(expression).some((name) => name === 'key' || name === 'value')) return undefined
  const large = expression.match(/(?<![\w.])\d{16,}(?=n?\b(?!\.))/g)?.find((digits) => !Number.isSafeInteger(+digits))
  if (large === undefined) return undefined
  return `compares JSON numbers above 2^53 after rounding them, so ${large} can match its neighbours. For an exact match, search the text, as in valueText.includes('${large}')`
}

export function filterInputOf(record: ShownRecord, names: readonly string[], expression: string): FilterInput {
  const { topic, partition, offset } = record
  const avroBranches = record.avro?.branches.filter((name) => expression.includes(name))
  return {
    topic,
    partition,
    offset,
    avroBranches,
    json: JSON.stringify(names.map((name) => variables[name]!(record, expression))),
  }
}
