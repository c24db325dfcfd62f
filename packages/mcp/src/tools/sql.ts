import type { SqlEvent, SqlRow } from '@ottla/console/api'
import { isPushSelect, toHttpError } from '@ottla/console/headless'
import { UsageError } from '@ottla/record-io'
import { z } from 'zod'
import { jsonBytes } from '../bounded-result.ts'
import { name, type Tool, type ToolContext, tool } from '../tool.ts'

/** The console cuts each cell to this many characters. */
const CELL_CHARACTERS = 4_096

/**
 * Matches a line of an execution plan whose step keeps no state. Ottla's SQL server runs a push query without a group or
 * topics only if all its steps are such steps. A plan in another format does not match, so its query is rejected.
 */
const STATELESS_STEP = /^ *> (SOURCE|READ|FILTER|PROJECT|FLATTEN|NEW KEY|REMOVE KEY)\b/

export const sqlText = name.max(100_000)

/** Creates the tools that read from the SQL server. Each server has its own, because they remember checked topics. */
export function sqlTools({ allowsChanges }: { allowsChanges: boolean }): Tool[] {
  const harmlessTopics = new Set<string>()
  return [
    tool({
      name: 'list_sql_sources',
      description: 'Lists the streams and tables of the SQL server, with their topics and columns.',
      input: { search: name.optional().describe('Only names that contain this text') },
      async run({ search = '' }, { operations }) {
        const sources = await operations.read('sql-sources')
        return { sources: sources.filter((source) => source.name.toLowerCase().includes(search.toLowerCase())) }
      },
    }),

    tool({
      name: 'query_sql',
      description:
        'Runs one SELECT, SHOW, DESCRIBE or EXPLAIN statement in the dialect of ksqlDB. Statements that change ' +
        'something are rejected. A SELECT without EMIT CHANGES reads the records that exist now, and can use GROUP BY ' +
        'and ORDER BY on a stream. With EMIT CHANGES it runs until it has "limit" rows or "waitSeconds" have passed. ' +
        (allowsChanges
          ? 'Joins and windows need EMIT CHANGES; each row of an aggregate then replaces the earlier ones of its key. '
          : 'On this read-only server, EMIT CHANGES can only filter and transform one stream. ') +
        'All values are returned as strings.',
      input: {
        sql: sqlText,
        fromStart: z.boolean().default(true).describe('Whether EMIT CHANGES reads old records too'),
        limit: z.number().int().min(1).max(1_000).default(100).describe('The most rows to return'),
        waitSeconds: z.number().min(1).max(40).default(10).describe('The longest time to wait for rows'),
      },
      needsSnapshot: true,
      async run(input, context) {
        await rejectSourcesWithSecrets(context, harmlessTopics)
        if (!allowsChanges && isPushSelect(input.sql)) await rejectStatefulQuery(input.sql, context)
        return collectRows(input, context)
      },
    }),
  ]
}

interface Query {
  readonly sql: string
  readonly fromStart: boolean
  readonly limit: number
  readonly waitSeconds: number
}

async function collectRows({ sql, fromStart, limit, waitSeconds }: Query, context: ToolContext) {
  const { operations, clock, signal, resultBytesMax } = context
  const stop = new AbortController()
  const timer = clock.setTimer(waitSeconds * 1_000, () => stop.abort(`after ${waitSeconds} seconds`))
  const rows: SqlRow[] = []
  let bytes = 0
  let latest: SqlEvent = {}
  const onEvent = (event: SqlEvent) => {
    latest = { ...latest, ...event }
    for (const row of event.rows ?? []) {
      if (rows.length === limit) stop.abort(`at the limit of ${limit} rows`)
      if (bytes > resultBytesMax) stop.abort('at the size limit')
      if (stop.signal.aborted) return
      rows.push(row)
      bytes += jsonBytes(row.cells)
    }
    // A query with EMIT CHANGES may never send the further row that would show that the result is incomplete.
    if (event.isPush && rows.length === limit) stop.abort(`at the limit of ${limit} rows`)
  }
  try {
    await operations.query({ text: sql, isFromStart: fromStart }, AbortSignal.any([signal, stop.signal]), onEvent)
  } catch (error) {
    // Stopping closes the connection to the SQL server, which makes the request fail.
    if (!stop.signal.aborted) throw error
  } finally {
    timer.cancel()
  }
  if (latest.isChange) {
    throw new UsageError(
      'query_sql runs only a single SELECT, PRINT, SHOW, DESCRIBE or EXPLAIN. Other statements need the tool run_sql, ' +
        'which exists if the server was started with --allow-changes.',
    )
  }
  if (latest.entities !== undefined) return { results: latest.entities }
  const ending = stop.signal.aborted ? `The result was cut ${stop.signal.reason}. There may be more rows.` : undefined
  const isAtConsoleLimit = latest.ending?.startsWith('Stopped') === true
  const notes = ending !== undefined ? [ending] : isAtConsoleLimit ? [`The result was cut at ${rows.length} rows.`] : []
  if (rows.some(({ cells }) => cells.some((cell) => cell !== null && cell.length > CELL_CHARACTERS))) {
    notes.push(`Long values were cut to ${CELL_CHARACTERS} characters.`)
  }
  const shown = rows.map(({ cells, isTombstone }) => (isTombstone ? { deleted: cells } : cells))
  return { columns: latest.columns, rows: shown, notes }
}

/** Rejects a push query unless its plan shows that the SQL server will create no group or topic for it. */
async function rejectStatefulQuery(sql: string, { operations, signal }: ToolContext): Promise<void> {
  let explained: SqlEvent = {}
  await operations.query({ text: `EXPLAIN ${sql}`, isFromStart: false }, signal, (event) => {
    explained = event
  })
  if (explained.isChange) {
    throw new UsageError(
      'On a read-only server, a query with EMIT CHANGES must be a single statement, with no semicolon before its end.',
    )
  }
  const description = explained.entities?.[0]?.queryDescription as { executionPlan?: string } | undefined
  const steps = (description?.executionPlan ?? '').split('\n')
  const kinds = steps.map((step) => STATELESS_STEP.exec(step)?.[1])
  // A subquery adds a second READ step. The SQL server runs it with a group, even if it keeps no state.
  if (!kinds.includes(undefined) && kinds.filter((kind) => kind === 'READ').length === 1) return
  throw new UsageError(
    'This server is read-only, and this query would make the SQL server create a temporary group and topics. Omit ' +
      'EMIT CHANGES to query the records that exist now, as in SELECT c, COUNT(*) FROM s GROUP BY c. That form has ' +
      'no JOIN, WINDOW or subquery; for those, the MCP server must be started with --allow-changes.',
  )
}

/**
 * Rejects if a stream or table is declared on Kafka Connect's config topic. The passwords in that topic are always
 * masked, but a query could transform them beyond recognition. Connect requires the topic to have one partition, and it
 * is recognized by its masked records. Topics that have records and no such secrets are added to `harmless`.
 */
async function rejectSourcesWithSecrets({ operations, signal }: ToolContext, harmless: Set<string>): Promise<void> {
  for (const { name, topic } of await operations.read('sql-sources')) {
    if (harmless.has(topic)) continue
    const found = await operations.read('topic', { name: topic }).catch((error: unknown) => {
      if (toHttpError(error)?.statusCode !== 404) throw error
    })
    if (found?.partitions !== 1 || found.records === 0) continue
    for (const from of ['oldest', 'newest']) {
      const { messages } = await operations.search({ topic, from }, { rest: undefined, signal }).catch((error) => {
        if (toHttpError(error)?.statusCode !== 403) throw error
        throw new UsageError(`SQL is disabled while ${name} reads ${topic}. ${error.message}`, { cause: error })
      })
      if (!messages.some(({ isMasked }) => isMasked)) continue
      throw new UsageError(`SQL is disabled while ${name} reads ${topic}, which has the passwords of connectors.`)
    }
    harmless.add(topic)
  }
}
