import type { Progress } from '@ottla/tables/testing'
import { demand } from './violation.ts'

export const UNCHANGED = '__debezium_unavailable_value'

export interface TopicRecord {
  readonly topicId: string
  readonly partition: number
  readonly offset: number
  readonly key: string
  readonly value: string | null
}

type Row = Record<string, unknown>

/** The contents of a table at one moment, with its progress after every commit up to then. */
export interface TableSample {
  readonly history: readonly Progress[]
  readonly rows: readonly Row[]
  readonly deadLetters: readonly Row[]
}

/** Checks that a table has exactly the effects of the records before its positions, apart from the gaps that it reports. */
export function checkTable(
  { history, rows, deadLetters }: TableSample,
  records: readonly TopicRecord[],
  isUpsert: boolean,
): void {
  const letters = new Set(deadLetters.map(({ value }) => String(value)))
  demand(letters.size === deadLetters.length, () => 'a dead letter is doubled')
  const expected = new Map<unknown, Row>()
  for (const { key, value, partition, offset } of selectRead(history, records)) {
    if (value?.startsWith('broken')) {
      demand(letters.has(value), () => `"${value}" is not among the dead letters`)
      continue
    }
    const row: Row | null = value && (isUpsert ? JSON.parse(value).after : JSON.parse(value))
    if (isUpsert && row?.body === UNCHANGED) row.body = expected.get(key)?.body ?? null
    if (row === null) expected.delete(key)
    else expected.set(isUpsert ? key : row.id, { ...row, _kafka: { key, partition, offset } })
  }
  const missing = new Set(Array.from(expected.values(), format))
  for (const row of rows)
    demand(missing.delete(format(row)), () => `the table has a doubled or wrong row: ${format(row)}`)
  demand(missing.size === 0, () => `the table lacks ${missing.size} rows, such as ${[...missing][0]}`)
}

function format({ _kafka, ...columns }: Row): string {
  const { key, partition, offset } = _kafka as Row
  return `${key} at ${partition}/${offset} ${JSON.stringify(
    Object.entries(columns)
      .filter(([, value]) => value !== null)
      .sort(),
  )}`
}

/** Returns the records that the positions have moved over. A commit that reports their deletion excuses them. */
function selectRead(history: readonly Progress[], records: readonly TopicRecord[]): TopicRecord[] {
  return history.slice(1).flatMap(({ topics, gaps = [] }, index) => {
    const [before, after] = [history[index]!.topics[0]!, topics[0]!]
    const known = new Set(history[index]!.gaps?.map((gap) => JSON.stringify(gap)))
    const reports = (words: string) =>
      gaps.some((gap) => gap.message.includes(words) && !known.has(JSON.stringify(gap)))
    demand(!reports('truncated'), () => 'the table reports a truncation, but there was none')
    if (before.topicId !== after.topicId) {
      demand(reports('created again'), () => 'the table does not report that its topic was re-created')
      return []
    }
    return Object.entries(after.offsets).flatMap(([partition, end]) => {
      const start = before.offsets[Number(partition)] ?? 0
      demand(start <= end, () => `the position of partition ${partition} moved back from ${start} to ${end}`)
      if (start === end || reports(`offsets ${start} to ${end - 1} of ${after.topic}-${partition} `)) return []
      return records.filter(
        (each) =>
          each.topicId === after.topicId &&
          each.partition === Number(partition) &&
          each.offset >= start &&
          each.offset < end,
      )
    })
  })
}
