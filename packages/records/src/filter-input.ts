import { bufferOf, type ShownRecord } from './shown-record.ts'

const textOf = (bytes: Uint8Array | null) => (bytes === null ? null : bufferOf(bytes).toString())
const hexOf = (bytes: Uint8Array | null) => (bytes === null ? null : bufferOf(bytes).toString('hex'))

/** What an expression can name. `key` and `value` are parsed in the engine, where they are JSON. */
const variables: Readonly<Record<string, (record: ShownRecord) => unknown>> = {
  key: (record) => record.keyJson ?? textOf(record.key),
  value: (record) => record.valueJson ?? textOf(record.value),
  keyText: (record) => record.keyJson ?? textOf(record.key),
  valueText: (record) => record.valueJson ?? textOf(record.value),
  keyHex: (record) => hexOf(record.key),
  valueHex: (record) => hexOf(record.value),
  headers: (record) => Object.fromEntries(record.headers.map(({ key, value }) => [key, textOf(value)])),
  topic: (record) => record.topic,
  partition: (record) => record.partition,
  offset: (record) => record.offset,
  timestamp: (record) => record.timestampMs,
}

export const VARIABLE_NAMES: readonly string[] = Object.keys(variables)

/** What the engine gets of a record. It is plain data, so that it can go to another thread. */
export interface FilterInput extends Pick<ShownRecord, 'topic' | 'partition' | 'offset'> {
  /** An array with the value of each variable that the expression names. */
  readonly json: string
  /** For readable Avro: those of the record's `avroBranches` that the expression mentions. */
  readonly avroBranches?: readonly string[] | undefined
}

export function variablesIn(expression: string): string[] {
  return VARIABLE_NAMES.filter((name) => new RegExp(`\\b${name}\\b`).test(expression))
}

export function filterInputOf(record: ShownRecord, names: readonly string[], expression: string): FilterInput {
  const { topic, partition, offset } = record
  const avroBranches = record.avroBranches?.filter((name) => expression.includes(name))
  return { topic, partition, offset, avroBranches, json: JSON.stringify(names.map((name) => variables[name]!(record))) }
}
