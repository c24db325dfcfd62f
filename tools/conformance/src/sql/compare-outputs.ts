import { isDeepStrictEqual } from 'node:util'
import { type CaseRecord, type CaseResult, formatJson, type SqlCase } from './case.ts'
import { formatDecoded, matches } from './records/decoded.ts'
import type { DecodedRecord } from './records/record-codec.ts'

/** Compares the records of each topic that a case names with its expected ones. Returns undefined if they agree. */
export async function compareOutputs(
  sqlCase: SqlCase,
  read: (topic: string) => Promise<readonly DecodedRecord[]>,
): Promise<CaseResult | undefined> {
  const { outputs = [], statements } = sqlCase
  for (const topic of new Set(outputs.map((record) => record.topic))) {
    const expected = outputs.filter((record) => record.topic === topic)
    const actual = await read(topic)
    const isEqual = (wanted: CaseRecord | undefined, found: DecodedRecord | undefined) =>
      wanted !== undefined && found !== undefined && isSameRecord(wanted, found, sqlCase)
    const count = Math.max(expected.length, actual.length)
    const index = Array.from({ length: count }).findIndex((_, at) => !isEqual(expected[at], actual[at]))
    if (index < 0) continue
    // ksqlDB's EMIT FINAL loses the windows that a jump in time has put beyond the retention. Ottla emits them.
    const foundCount = actual.reduce((matched, record) => matched + Number(isEqual(expected[matched], record)), 0)
    if (foundCount === expected.length && statements.some((text) => /EMIT\s+FINAL/i.test(text))) {
      return { outcome: 'intended', detail: `EMIT FINAL emits ${actual.length - foundCount} windows that ksqlDB loses` }
    }
    const wanted = expected[index]
    const found = actual[index]
    const lines = [
      `record ${index + 1} of ${topic} (${expected.length} expected, ${actual.length} written)`,
      `expected ${wanted ? describe(formatJson(wanted.key ?? null), formatJson(wanted.value ?? null), wanted) : 'none'}`,
      `actual   ${found ? describe(formatDecoded(found.key), formatDecoded(found.value), found) : 'none'}`,
    ]
    return { outcome: 'differs', detail: lines.join('\n') }
  }
  return undefined
}

function isSameRecord(expected: CaseRecord, actual: DecodedRecord, { inputs, kind }: SqlCase): boolean {
  const { timestamp, window, headers = [] } = expected
  const hasTimestamp = timestamp !== undefined && (timestamp !== 0 || inputs !== undefined)
  return (
    matches(expected.key ?? null, actual.key) &&
    matches(expected.value ?? null, actual.value) &&
    (!hasTimestamp || timestamp === actual.timestamp) &&
    isDeepStrictEqual(window && { ...window, type: window.type.toLowerCase() }, actual.window) &&
    (kind === 'rest' || isDeepStrictEqual(headers, actual.headers))
  )
}

function describe(
  key: string,
  value: string,
  { timestamp, window, headers = [] }: Omit<CaseRecord, 'key' | 'value'>,
): string {
  const bounds = window ? ` ${window.type}[${window.start}, ${window.end}]` : ''
  const time = timestamp === undefined ? '' : ` at ${timestamp}`
  return `${key}${bounds} => ${value}${time}${headers.length > 0 ? ` headers ${JSON.stringify(headers)}` : ''}`
}
