import type { TableDescription, TableSummary } from '@ottla/operations'
import { type ConnectAccess, requestService } from '../connection/connect-api.ts'
import { type OutputFormat, printData, printOutcome, printRows, tableOf } from '../output/format.ts'
import { printable } from '../output/printable.ts'
import { type ConfirmOptions, isConfirmed } from '../prompts/confirm.ts'

type Options = ConnectAccess & { readonly output: OutputFormat }

type CreateOptions = Options &
  Partial<Record<'name' | 'format' | 'mode' | 'partitionBy' | 'interval' | 'onError' | 'tasks' | 'set', unknown>>

const SERVICE = {
  name: 'a table server',
  advice: 'use --url for another server, or start the broker with --with tables',
}
const pathOf = (name: string) => `/tables/${encodeURIComponent(name)}` as const

async function request<T>(access: ConnectAccess, line: `${string} /${string}`, body?: object): Promise<T> {
  return JSON.parse(await requestService(SERVICE, access, line, body && JSON.stringify(body)))
}

export async function createTable(topic: string, options: CreateOptions): Promise<void> {
  const { name, format, mode, partitionBy, interval: intervalMs, onError, tasks, set: settings } = options
  const body = { topic, name, format, mode, partitionBy, intervalMs, onError, tasks, settings }
  const table = await request<{ name: string; hasTopic: boolean; isResumed: boolean }>(options, 'POST /tables', body)
  const sentence = `${table.isResumed ? 'resumed' : 'created'} the table ${table.name} from the topic ${topic}`
  printOutcome(table.hasTopic ? sentence : `${sentence}, which does not exist yet`, table, options.output)
}

export async function listTables(options: Options): Promise<void> {
  printRows(
    await request<TableSummary[]>(options, 'GET /tables'),
    ['name', 'state', 'mode', 'rows', 'lag', 'rejectedCount', 'topics'],
    options.output,
  )
}

export async function describeTable(name: string, options: Options): Promise<void> {
  const table = await request<TableDescription>(options, `GET ${pathOf(name)}`)
  if (options.output !== 'table') return printData(table, options.output)
  const facts = Object.entries({
    table: table.name,
    topics: table.topics.join(', '),
    state: table.state,
    connector: table.connector,
    mode: table.mode,
    rows: table.rows,
    lag: table.lag ?? 'unknown',
    rejected: table.rejectedCount,
    committed: table.committedMs === null ? 'not yet' : new Date(table.committedMs).toISOString(),
    partitions: table.partitionedBy.join(', ') || null,
    location: table.location,
  })
  const columns = table.columns.map(({ name, type, isRequired }) => ({
    column: name,
    required: isRequired ? 'yes' : 'no',
    type,
  }))
  const section = (title: string, lines: readonly string[]) =>
    [`${title}:`, ...lines.map((line) => `  ${printable(line)}`)].join('\n')
  const parts = [
    facts.map(([label, value]) => label.padEnd(12) + printable(String(value ?? '-'))).join('\n'),
    columns.length > 0
      ? tableOf(columns, ['column', 'required', 'type']).trimEnd()
      : 'The table gets its columns from the first record.',
    ...(table.errors.length > 0 ? [section('Errors', table.errors)] : []),
    ...Object.entries(table.readers).map(([engine, code]) => section(engine, code.split('\n'))),
  ]
  process.stdout.write(`${parts.join('\n\n')}\n`)
}

export async function deleteTable(
  name: string,
  options: Options & ConfirmOptions & { readonly purge?: boolean },
): Promise<void> {
  const { purge = false, output } = options
  const action = purge ? `delete the table ${name} with all its rows` : `stop writing the table ${name}`
  if (!(await isConfirmed(options, action, purge ? 'refuse' : 'proceed')))
    return printData({ dryRun: true, action }, output)
  const table = await request<{ name: string }>(options, `DELETE ${pathOf(name)}?purge=${purge}`)
  printOutcome(
    purge ? `deleted ${table.name} and its files` : `${table.name} is no longer written; --purge also deletes its rows`,
    table,
    output,
  )
}
