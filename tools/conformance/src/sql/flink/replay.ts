import { SqlTestDriver } from '@ottla/sql/testing'
import {
  type FlinkCase,
  isUpsertTopic,
  type Recording,
  readCases,
  readLines,
  type TextRecord,
  toRows,
  toText,
} from './cases.ts'

/** Later than all input. It stands for the end of the input, at which Flink closes all windows. */
const END_MS = Date.UTC(2100, 0)

export async function replayFlink(folder: string): Promise<{ name: string; difference: string | undefined }[]> {
  const recordings = new Map(readLines<Recording>(folder, 'results.jsonl').map((one) => [one.digest, one]))
  const input = readLines<TextRecord>(folder, 'input.jsonl')
  const outcomes = []
  for (const one of readCases(folder)) {
    const { rows, error = 'it has no recording; add --record' } = recordings.get(one.digest) ?? {}
    const difference = await runOnOttla(one, input).then(
      (own) =>
        rows === undefined ? `Ottla has ${own.length} rows, but Flink failed: ${error}` : compareRows(own, rows),
      ({ message }: Error) => `Ottla failed: ${message}`,
    )
    outcomes.push({ name: one.name, difference })
  }
  return outcomes
}

async function runOnOttla(one: FlinkCase, input: readonly TextRecord[]): Promise<unknown[]> {
  const sql = new SqlTestDriver({ settings: { 'ksql.dialect': 'flink' }, nowMs: Date.UTC(2026, 0) })
  for (const record of input) await sql.produce(record.topic, record)
  await sql.advanceWatermark(END_MS)
  let rows: unknown[] = []
  for (const text of one.statements) {
    if (/^(SELECT|WITH|\()/i.test(text)) rows = (await sql.query(text)).map(toPlain)
    else await sql.execute(text)
  }
  for (const topic of one.outputTopics) {
    const records = sql.recordsOf(topic).map(({ key, value }) => ({ topic, key: toText(key), value: toText(value) }))
    rows.push(...toRows(records, isUpsertTopic(one, topic)))
  }
  if (sql.processingLog.length > 0 && !one.name.includes('failure')) throw sql.processingLog[0]
  return rows
}

/** Converts a value to the notation of drivers/FlinkRecorder.java. */
function toPlain(value: unknown): unknown {
  if (value instanceof Date) return value.getTime()
  if (value instanceof Map) return [...value].sort(([a], [b]) => (a < b ? -1 : 1)).map(toPlain)
  if (typeof value === 'number' && !Number.isFinite(value)) return String(value)
  if (typeof value === 'bigint') return Number(value)
  return typeof value === 'object' && value !== null ? Object.values(value).map(toPlain) : value
}

/** Compares rows in any order. Sums of doubles depend on the order of their terms, so fractions have ten digits. */
function compareRows(own: readonly unknown[], expected: readonly unknown[]): string | undefined {
  const round = (_key: string, value: unknown) =>
    typeof value === 'number' && Math.abs(value) < 1e9 ? Number(value.toPrecision(10)) : value
  const missing = expected.map((row) => JSON.stringify(row, round))
  const extra = own
    .map((row) => JSON.stringify(row, round))
    .filter((row) => {
      const index = missing.indexOf(row)
      return index < 0 || missing.splice(index, 1).length === 0
    })
  if (expected.length === 0) return 'Flink has no rows, so the case shows nothing'
  if (missing.length + extra.length === 0) return undefined
  const list = (rows: string[]) =>
    rows
      .sort()
      .slice(0, 3)
      .map((row) => `\n  ${row}`)
      .join('')
  return `${missing.length} of Flink's ${expected.length} rows are missing:${list(missing)}\n and ${extra.length} others are there:${list(extra)}`
}
