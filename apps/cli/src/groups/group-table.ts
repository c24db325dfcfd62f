import type { Client } from '@ottla/client'
import { groupByTopic, sortPartitions } from '@ottla/operations'
import { maxOf } from '@ottla/platform'

export interface Column<Row> {
  readonly title: string
  readonly width: number
  readonly cell: (row: Row) => string | number | null | undefined
}

/** Defines a column that shows one field of each row. */
export function column<Row extends Record<Name, string | number | null | undefined>, Name extends string>(
  title: string,
  width: number,
  name: Name,
): Column<Row> {
  return { title, width, cell: (row) => row[name] }
}

/**
 * Formats a table like Kafka's tools: columns have a minimum width and one space between them, and missing values are
 * `-`.
 */
export function kafkaTable<Row>(
  columns: readonly Column<Row>[],
  rows: readonly Row[],
  { isPadded = false } = {},
): string {
  const lines = [
    columns.map(({ title }) => title),
    ...rows.map((row) => columns.map(({ cell }) => formatCell(cell(row)))),
  ]
  const widths = columns.map(({ width }, index) => Math.max(width, maxOf(lines.map((line) => line[index]!.length))))
  const padded = lines
    .map((line) => line.map((cell, index) => cell.padEnd(widths[index]!)).join(' '))
    .map((line) => (isPadded ? line : line.trimEnd()))
  return `${padded.join('\n')}\n`
}

function formatCell(value: string | number | null | undefined): string {
  return value === null || value === undefined || value === '' ? '-' : String(value)
}

/** Formats partitions like Kafka's tools: `orders:0,1, payments:2`. */
export function assignmentText(partitions: readonly { readonly topic: string; readonly partition: number }[]): string {
  const topics = [...groupByTopic(sortPartitions(partitions))]
  return topics.map(([topic, own]) => `${topic}:${own.map(({ partition }) => partition).join(',')}`).join(', ')
}

/** Returns the rows as data, together with a function that formats them as a table. */
export function tableOf<Row>(rows: readonly Row[], columns: readonly Column<Row>[]) {
  return { rows: rows as readonly object[], text: (style?: { isPadded: boolean }) => kafkaTable(columns, rows, style) }
}

export function coordinatorText(client: Client, coordinatorId: number): string {
  const coordinator = client.metadata.brokers.get(coordinatorId)
  return `${coordinator === undefined ? '' : `${coordinator.host}:${coordinator.port}  `}(${coordinatorId})`
}
