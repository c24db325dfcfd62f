import { exitCode } from '@ottla/app-kit/exit-code'
import { addressOfSink, addressOfSource, describeAddress } from '@ottla/connect-databases/sync'
import { findStoppedTables, syncHealth } from '@ottla/operations/internal/work-problems'
import { formatSince } from '../cluster/service-health.ts'
import { withClient } from '../connection/cluster-access.ts'
import { printData, printRows } from '../output/format.ts'
import { printable } from '../output/printable.ts'
import {
  findFailure,
  readEnds,
  type Sync,
  SyncConnectors,
  type SyncOptions,
  type TableOffset,
} from './sync-connectors.ts'

export async function listSyncs(options: SyncOptions): Promise<void> {
  const syncs = await new SyncConnectors(options).list()
  const rows = syncs.map(summarize).map((row) => (options.output === 'table' ? { ...row, state: showState(row) } : row))
  printRows(rows, ['name', 'state', 'from', 'to'], options.output)
}

/** For scripts, a sync that waits is still `running`, and `health` has the rest. */
function showState({ state, health }: ReturnType<typeof summarize>): string {
  return state === 'running' && health.state === 'waiting' ? 'waiting' : state
}

function summarize({ name, source, sink }: Sync) {
  const target = sink?.info.config
  const failures = [source, sink].flatMap((connector) => (connector && findFailure(connector)) ?? [])
  return {
    name,
    state: source === undefined || sink === undefined ? 'incomplete' : failures.length > 0 ? 'stopped' : 'running',
    from: source && describeAddress(addressOfSource(source.info.config)),
    to:
      target &&
      ('connection.url' in target ? describeAddress(addressOfSink(target)) : `tables in ${target['tables.namespace']}`),
    failures,
    health: syncHealth(name, source?.status, sink?.status),
  }
}

export async function showStatus(name: string, options: SyncOptions): Promise<void> {
  const connectors = new SyncConnectors(options)
  const sync = await connectors.findWhole(name)
  const [offsets, applied, gaps, stopped] = await Promise.all([
    connectors.readTables(name),
    connectors.readApplied(name),
    connectors.listGaps(name),
    findStoppedTables(connectors.api, name),
  ])
  const ends = await withClient(options, (client) => readEnds(client, name))
  const tables = [...offsets]
    .sort(([one], [other]) => one.localeCompare(other))
    .map(([table, offset]) => {
      const { topic = '' } = offset
      const own = gaps.filter(({ subject }) => subject === table || subject === topic || subject === `${topic}-0`)
      const lag = Math.max(0, (ends.get(topic) ?? 0) - (applied.get(topic) ?? 0))
      return {
        table,
        state: stopped.has(table) ? 'stopped' : offset.state,
        snapshot: describeSnapshot(offset),
        lag,
        gaps: own.length,
        reason: stopped.get(table) ?? offset.reason,
      }
    })
  const summary = { ...summarize(sync), sourceLagMs: sync.source.status?.connector.lag_ms ?? null }
  if (summary.state !== 'running' || tables.some(({ state }) => state === 'stopped')) process.exitCode = exitCode.failed
  if (options.output !== 'table') return printData({ ...summary, tables, gaps }, options.output)
  const write = (line: string) => process.stdout.write(`${printable(line)}\n`)
  write(`${name}: ${showState(summary)}, from ${summary.from} to ${summary.to}`)
  for (const failure of summary.failures) write(failure)
  const { health } = summary
  if (health.state === 'stopped') write(health.remedy)
  if (health.state === 'waiting') write(`${health.reason}${formatSince(health.sinceMs)}`)
  printRows(tables, ['table', 'state', 'snapshot', 'lag', 'gaps'], 'table')
  for (const { table, state, reason } of tables) if (state === 'stopped' && reason) write(`${table}: ${reason}`)
  for (const { id, message } of gaps) write(`gap ${id}: ${message}`)
  if (gaps.length > 0 || stopped.size > 0)
    write(`ottla sync repair ${name} TABLE copies a table again, and closes its gaps.`)
}

function describeSnapshot({ state, rows = 0, rows_estimate: estimate = 0 }: TableOffset): string {
  if (state === 'waiting') return 'not begun'
  return state === 'reading' && estimate > rows ? `${rows} of about ${estimate} rows` : `${rows} rows`
}
