import { maxOf } from '@ottla/platform'
import { counted, countText, secondsText } from '../output/amounts.ts'
import { printable } from '../output/printable.ts'
import type { GroupActivity, TopicActivity } from './activity.ts'

const LEVELS = '▁▂▃▄▅▆▇█'
const HISTORY_LENGTH = 12
const NAME_WIDTH_MAX = 48

/** Keeps the recent values of each topic or group and draws them as a sparkline. */
export class Trends {
  #values = new Map<string, number[]>()

  /** Appends the latest values, and drops the history of names that are absent. */
  record(latest: readonly (readonly [name: string, value: number | null])[]): void {
    const extended = (name: string, value: number | null) => [
      ...(this.#values.get(name) ?? []),
      ...(value === null ? [] : [value]),
    ]
    this.#values = new Map(latest.map(([name, value]) => [name, extended(name, value).slice(-HISTORY_LENGTH)]))
  }

  graph(name: string): string {
    const values = this.#values.get(name) ?? []
    const largest = maxOf(values) || 1
    return values.map((value) => LEVELS[Math.round((value / largest) * (LEVELS.length - 1))]).join('')
  }
}

const count = (value: number | null) => (value === null ? '-' : countText(value))
const rate = (value: number | null) => (value !== null && value > 0 && value < 10 ? value.toFixed(1) : count(value))

export function topicLines(topics: readonly TopicActivity[], trends: Trends): string[] {
  const rows = topics.map((one) => [
    one.topic,
    count(one.partitions),
    count(one.records),
    rate(one.writeRate),
    trends.graph(one.topic),
  ])
  return aligned(['TOPIC', '>PARTITIONS', '>RECORDS', '>WRITE/S', ''], rows)
}

export function groupLines(groups: readonly GroupActivity[], trends: Trends): string[] {
  const rows = groups.map((one) => [
    ...[one.group, one.state, count(one.members), count(one.lag), rate(one.readRate)],
    ...[outlookOf(one), trends.graph(one.group)],
  ])
  return aligned(['GROUP', 'STATE', '>MEMBERS', '>LAG', '>READ/S', 'OUTLOOK', ''], rows)
}

export function partitionLines({ group, members, partitions }: GroupActivity): string[] {
  const rows = partitions.map(({ topic, partition, offset, end, lag, writeRate, readRate, client, host }) => [
    ...[`${topic}-${partition}`, count(offset), count(end), count(lag), rate(writeRate), rate(readRate)],
    client === null ? '-' : `${client} ${host}`,
  ])
  const title = `${printable(group)}: ${counted(members, 'member')}`
  return [title, ...aligned(['PARTITION', '>OFFSET', '>END', '>LAG', '>WRITE/S', '>READ/S', 'MEMBER'], rows)]
}

function outlookOf({ lag, readRate, catchUpSeconds }: GroupActivity): string {
  if (lag === 0) return 'up to date'
  if (lag === null || readRate === null) return '-'
  if (catchUpSeconds !== null) return `${secondsText(catchUpSeconds)} to go`
  return readRate === 0 ? 'no commits' : 'not gaining'
}

/** Aligns rows in columns. A heading that starts with `>` marks a right-aligned column. */
function aligned(headings: readonly string[], rows: readonly (readonly string[])[]): string[] {
  const shorten = (text: string) =>
    text.length > NAME_WIDTH_MAX ? `${text.slice(0, 30)}…${text.slice(31 - NAME_WIDTH_MAX)}` : text
  const all = [
    headings.map((heading) => heading.replace('>', '')),
    ...rows.map((row) => row.map((cell) => shorten(printable(cell)))),
  ]
  const widths = headings.map((_, column) => all.reduce((width, row) => Math.max(width, row[column]!.length), 0))
  const padded = (cell: string, column: number) =>
    cell[headings[column]![0] === '>' ? 'padStart' : 'padEnd'](widths[column]!)
  return all.map((row) => row.map(padded).join('  ').trimEnd())
}
