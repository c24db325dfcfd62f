/** `snapshot.mode=recovery`, which fills an empty schema history with the current definitions. */

import { ConnectError } from '@ottla/connect'
import { LOST_DELETES_REMEDY } from '../events/lost-deletes.ts'
import { nameOfTable, type TableId } from '../events/table-selection.ts'
import { type BinlogEvent, EventType } from './binlog/binlog-events.ts'
import { BinlogStream } from './binlog/binlog-stream.ts'
import type { BinlogOffset } from './binlog-offset.ts'
import type { BinlogSession } from './binlog-session.ts'
import { readStatement } from './logged-statement.ts'
import type { Catalog } from './schema/catalog.ts'
import { applyStatement, type StatementEffect } from './schema/ddl-statements.ts'
import { parseSqlMode } from './schema/sql-mode.ts'
import { readLogEnd } from './server/server-state.ts'
import { recordSchemas } from './snapshot-reader.ts'
import { readSchemas } from './snapshot-schemas.ts'
import { checkOffset } from './start-position.ts'

const WAIT_MS = 1_000
/** Applied to its own result, such a clause seems to change nothing. */
const REDEFINES_COLUMN = /\b(CHANGE|MODIFY)\b/i

/** Stores the current definitions as those at `position`, unless the binlog shows that they were others there. */
export async function recoverHistory(session: BinlogSession, position: BinlogOffset): Promise<void> {
  const { settings, context } = session.capture
  const schemas = await readSchemas(session, false)
  const catalog = session.createCatalog()
  for (const [database, sql] of schemas.statements) applyStatement(catalog, sql, database)
  const change = await findChange(session, catalog, position)
  if (change !== undefined) {
    const problem = `the definition of ${change.table} has changed since the offset, at ${change.place}, so a recovery could misread its rows`
    const mode = settings['inconsistent.schema.handling.mode']
    if (mode === 'fail') {
      throw new ConnectError(
        `${problem}. Exclude the table, or reset the connector's offsets and set snapshot.mode=initial. ${LOST_DELETES_REMEDY}`,
      )
    }
    context.logger.warn({ problem, mode }, 'recovering the schema history although a table has changed')
  }
  await recordSchemas(session, { ...schemas, position })
}

/** Finds the first change of a captured table that existed at `position`. `catalog` has the current definitions. */
async function findChange(session: BinlogSession, catalog: Catalog, position: BinlogOffset) {
  const created = new Set<string>()
  const isOld = (id: TableId) => session.capture.hasTable(id) && !created.has(nameOfTable(id))
  for await (const { event, file } of readQueries(session, position)) {
    const { sql, database, sqlMode } = readStatement(event, session.server)
    const effect = applyStatement(catalog, sql, database, parseSqlMode(sqlMode, session.server.isMariadb))
    const changed = listChanged(effect, sql).find(isOld)
    if (changed !== undefined) return { table: nameOfTable(changed), place: `${file}:${event.start}` }
    for (const { type, id } of effect.changes) if (type === 'CREATE') created.add(nameOfTable(id!))
  }
  return undefined
}

function listChanged({ changes, dropped = [], failure, rows }: StatementEffect, sql: string): TableId[] {
  if (rows === 'kept' && !REDEFINES_COLUMN.test(sql)) return []
  const altered = changes.flatMap(({ type, id, previousId }) => (type === 'ALTER' ? [previousId, id] : []))
  return [...altered, ...dropped, failure?.id].filter((id) => id !== undefined)
}

/** Yields the query events from `position` to the current end of the binlog. */
async function* readQueries(
  session: BinlogSession,
  position: BinlogOffset,
): AsyncIterable<{ event: BinlogEvent; file: string }> {
  const { settings } = session.capture
  const start = await checkOffset(session, position)
  const end = await readLogEnd(session.control)
  const silenceMaxMs = settings['connect.keep.alive'] ? settings['connect.keep.alive.interval.ms'] : 0
  const request = { ...start, isMariadb: session.server.isMariadb, serverId: 0, silenceMaxMs }
  const stream = await BinlogStream.open(await session.connectForBinlog(), request)
  try {
    for (;;) {
      const event = stream.next()
      if (event === undefined) await stream.wait(WAIT_MS)
      else if (stream.file === end.file && event.start >= end.position) return
      else if (event.type === EventType.query || event.type === EventType.compressedQuery)
        yield { event, file: stream.file }
    }
  } catch (error) {
    if (!stream.hasEnded) throw error
  } finally {
    stream.close()
  }
}
