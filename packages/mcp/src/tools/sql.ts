import type { SqlEvent, SqlRow } from '@ottla/console/api'
import { toHttpError } from '@ottla/console/headless'
import { UsageError } from '@ottla/record-io'
import { z } from 'zod'
import { jsonBytes } from '../bounded-result.ts'
import { name, type Tool, type ToolContext, tool } from '../tool.ts'

/** The console cuts each cell to this many characters. */
const CELL_CHARACTERS = 4_096

export const sqlText = name.max(100_000)

/** Creates the tools that read from the SQL server. Each server has its own, because they remember checked topics. */
export function sqlTools(): Tool[] {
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
        'something are rejected. A SELECT with EMIT CHANGES, which joins and GROUP BY need, runs until it has "limit" ' +
        'rows or "waitSeconds" have passed, and each row of an aggregate replaces the earlier ones of its key. All ' +
        'values are returned as strings.',
      input: {
        sql: sqlText,
        fromStart: z.boolean().default(true).describe('Whether EMIT CHANGES reads old records too'),
        limit: z.number().int().min(1).max(1_000).default(100).describe('The most rows to return'),
        waitSeconds: z.number().min(1).max(40).default(10).describe('The longest time to wait for rows'),
      },
      needsSnapshot: true,
      async run(input, context) {
        await rejectSourcesWithSecrets(context, harmlessTopics)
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
      'query_sql runs only a single SELECT, SHOW, DESCRIBE or EXPLAIN. Other statements need the tool run_sql, ' +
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
      const { messages } = await operations.search({ topic, from }, { rest: undefined, signal })
      if (!messages.some(({ isMasked }) => isMasked)) continue
      throw new UsageError(`SQL is disabled while ${name} reads ${topic}, which has the passwords of connectors.`)
    }
    harmless.add(topic)
  }
}
