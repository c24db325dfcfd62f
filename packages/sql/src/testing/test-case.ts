import { inspect, isDeepStrictEqual } from 'node:util'
import { isJsonObject, type Json, type JsonObject, parseJson, stringifyJson } from '@ottla/java-compat/json'
import type { Source } from '../catalog/source.ts'
import { suggestName } from '../errors.ts'
import { readRestValue } from '../formats/rest-json.ts'
import { createExporter } from '../functions/user/values.ts'
import { BIGINT } from '../types/sql-type.ts'
import type { SqlTestDriver, TestRecord, TestRow } from './sql-test-driver.ts'

const TIME_COLUMNS = ['ROWTIME', 'WINDOWSTART', 'WINDOWEND']

/**
 * Writes the inputs of a JSON test case to a driver that has run its statements, and returns the differences from the
 * expected outputs. It throws if the test case is not valid. `ottla sql test` is built on it.
 */
export async function runTestCase(driver: SqlTestDriver, json: string): Promise<string[]> {
  const test = requireObject(parseJson(json, { rejectsDuplicates: true }), 'The test', ['inputs', 'outputs', 'errors'])
  const outputs = requireObject(test.get('outputs'), '"outputs"')
  if (outputs.size === 0) throw new Error('"outputs" must name at least one stream or table.')
  for (const input of requireArray(test.get('inputs') ?? [], '"inputs"')) await writeInput(driver, input)
  const differences: string[] = []
  for (const [name, rows] of outputs) {
    const source = findSource(driver, name)
    const expected = requireArray(rows, `The output ${name}`).map((row) => readRow(source, row))
    const actual = (await driver.read(source.name)).map(flattenRecord)
    for (let index = 0; index < Math.max(expected.length, actual.length); index++) {
      const [wanted, found] = [expected[index], actual[index]]
      const names = wanted && Object.keys({ ...wanted, ...(found?.tombstone === true && { tombstone: true }) })
      const compared = found && names ? Object.fromEntries(names.map((one) => [one, found[one] ?? null])) : found
      if (!isDeepStrictEqual(wanted, compared))
        differences.push(`${source.name}, record ${index + 1}: expected ${show(wanted)}, but got ${show(compared)}`)
    }
  }
  const errors = driver.processingLog.map(({ message }) => message)
  const errorCount = toText(test.get('errors') ?? '0')
  if (String(errors.length) !== errorCount)
    differences.push(`Expected ${errorCount} processing errors, but got ${errors.length}`, ...errors)
  return differences
}

async function writeInput(driver: SqlTestDriver, json: Json): Promise<void> {
  if (isJsonObject(json) && json.has('topic')) {
    const input = requireObject(json, 'An input', ['topic', 'key', 'value', 'timestamp'])
    const [key = null, value = null, time = null] = ['key', 'value', 'timestamp'].map((name) => input.get(name))
    return driver.produce(toText(input.get('topic') ?? null), {
      key: key === null ? null : toText(key),
      value: value === null ? null : toText(value),
      timestamp: Number(readRestValue(time, BIGINT)),
    })
  }
  const input = requireObject(json, 'An input', ['into', 'rows'])
  const name = input.get('into')
  if (typeof name !== 'string') throw new Error('An input needs "into" with a stream or table, or "topic".')
  const source = findSource(driver, name)
  for (const item of requireArray(input.get('rows'), `"rows" of ${name}`)) {
    const { tombstone, ...row } = readRow(source, item)
    await (tombstone ? driver.delete(source.name, row) : driver.insert(source.name, row))
  }
}

function findSource({ catalog }: SqlTestDriver, name: string): Source {
  return catalog.sources.get(name) ?? catalog.requireSource(name.toUpperCase())
}

function readRow(source: Source, json: Json): TestRow {
  const columns = [...source.columns, ...TIME_COLUMNS.map((name) => ({ name, type: BIGINT }))]
  const entries = [...requireObject(json, `A row of ${source.name}`)].flatMap(([name, value]) => {
    if (name === 'tombstone' && typeof value === 'boolean') return value ? [[name, true]] : []
    const column = columns.find((one) => one.name === name) ?? columns.find((one) => one.name === name.toUpperCase())
    if (column === undefined) {
      const hint = suggestName(
        name,
        columns.map((one) => one.name),
      )
      throw new Error(`${source.name} has no column ${name}. ${hint ?? ''}`.trim())
    }
    try {
      return [[column.name, createExporter(column.type)(readRestValue(value, column.type))]]
    } catch (cause) {
      throw new Error(`The value for ${source.name}.${column.name} is not valid: ${(cause as Error).message}`, {
        cause,
      })
    }
  })
  return Object.fromEntries(entries)
}

function flattenRecord({ key, value, timestamp, window }: TestRecord): TestRow {
  return {
    ...value,
    ...key,
    ROWTIME: BigInt(timestamp),
    ...(window && { WINDOWSTART: BigInt(window.startMs), WINDOWEND: BigInt(window.endMs) }),
    ...(value === null && { tombstone: true }),
  }
}

function show(row: TestRow | undefined): string {
  return row === undefined ? 'no record' : inspect(row, { depth: null, breakLength: Infinity, compact: true })
}

function toText(json: Json): string {
  return typeof json === 'string' ? json : stringifyJson(json, ({ text }) => text)
}

function requireObject(json: Json | undefined, subject: string, fields?: readonly string[]): JsonObject {
  if (!isJsonObject(json)) throw new Error(`${subject} must be a JSON object.`)
  const unknown = fields && [...json.keys()].find((name) => !fields.includes(name))
  if (unknown !== undefined) throw new Error(`${subject} has the field "${unknown}". Use ${fields?.join(', ')}.`)
  return json
}

function requireArray(json: Json | undefined, subject: string): readonly Json[] {
  if (!Array.isArray(json)) throw new Error(`${subject} must be a JSON array.`)
  return json
}
