import { applyEffects } from '../engine/effects.ts'
import { isCommandStatement, type PreparedCommand, prepareCommand, preparePushQuery } from '../engine/prepare.ts'
import { SqlError } from '../errors.ts'
import { type PullPlan, planPullQuery } from '../plan/pull-query.ts'
import type { PushPlan } from '../plan/push-query.ts'
import { splitStatements } from '../syntax/split.ts'
import { MemoryCluster } from './memory-cluster.ts'
import { StatementRunner } from './statement-runner.ts'

/** The sources that every script can use. Each has a JSON topic of its own name, with two partitions. */
const SOURCES = [
  ['STREAM', 's', 'k INT KEY, n INT, v STRING, ms BIGINT, a ARRAY<INT>, m MAP<STRING, INT>'],
  ['STREAM', 's2', 'k INT KEY, n INT'],
  ['STREAM', 'headed', "n INT, h BYTES HEADER('h')"],
  ['STREAM', 'timed', 'ms BIGINT', ", TIMESTAMP='ms'"],
  ['STREAM', 'hourly', 'k INT KEY, n INT', ", WINDOW_TYPE='TUMBLING', WINDOW_SIZE='1 HOUR'"],
  ['STREAM', 'visits', 'k INT KEY, n INT', ", WINDOW_TYPE='SESSION'"],
  ['SOURCE STREAM', 'fixed', 'k INT KEY, n INT'],
  ['TABLE', 't', 'k INT PRIMARY KEY, n INT'],
  ['TABLE', 't2', 'k INT PRIMARY KEY, n INT'],
  ['TABLE', 'daily', 'k INT PRIMARY KEY, n INT', ", WINDOW_TYPE='TUMBLING', WINDOW_SIZE='1 DAY'"],
  ['SOURCE TABLE', 'kept', 'k INT PRIMARY KEY, n INT'],
  ['SOURCE TABLE', 'pairs', 'k INT PRIMARY KEY, j INT PRIMARY KEY, n INT'],
]
  .map(
    ([type, name, columns, more = '']) =>
      `CREATE ${type} ${name} (${columns}) WITH (KAFKA_TOPIC='${name}', FORMAT='JSON', PARTITIONS=2${more});`,
  )
  .join('')

interface Planned {
  readonly prepared?: PreparedCommand
  readonly push?: PushPlan
  readonly pull?: PullPlan
}

/** Plans a script without starting its queries, and returns the plan of its last statement. */
export async function planScript(script: string): Promise<Planned & { readonly runner: StatementRunner }> {
  const cluster = new MemoryCluster()
  const runner = new StatementRunner(cluster)
  let last: Planned = {}
  for (const { text } of splitStatements(SOURCES + script)) {
    const statement = runner.parse({ text, position: { line: 1, column: 1 } })
    const context = { ...runner.context, sequence: runner.catalog.queries.size }
    last = {}
    if (isCommandStatement(statement)) {
      const prepared = await prepareCommand(statement, text, context, cluster)
      await applyEffects(prepared, cluster)
      if (prepared.command !== undefined) runner.catalog = runner.catalog.apply(prepared.command)
      last = { prepared }
    } else if (statement.kind !== 'query') await runner.run(statement, text)
    else if (statement.query.emit === undefined) last = { pull: planPullQuery(statement.query, context) }
    else last = { push: await preparePushQuery(statement.query, context, cluster) }
  }
  return { ...last, runner }
}

/** Returns the message or the error of a script's last statement. Positions count from the start of that statement. */
export function describeOutcome(script: string): Promise<string> {
  return planScript(script).then(({ prepared }) => prepared?.message ?? 'accepted', describeError)
}

export function describeError(error: unknown): string {
  if (error instanceof SqlError) return `[${error.code}] ${error.message}`
  throw error
}

/** Joins copies of a pattern, in which `#` becomes the index of the copy. */
export function repeat(pattern: string, count: number, separator = ', '): string {
  return Array.from({ length: count }, (_, index) => pattern.replaceAll('#', String(index))).join(separator)
}
