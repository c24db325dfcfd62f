/** `snapshot.mode=recovery`, which fills an empty schema history with the current definitions. */

import { ConnectError } from '@ottla/connect'
import { LOST_DELETES_REMEDY } from '../events/lost-deletes.ts'
import { nameOfTable, type TableId } from '../events/table-selection.ts'
import { type BinlogEvent, EventType, parseTableMap } from './binlog/binlog-events.ts'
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
const RELEVANT_EVENTS: readonly number[] = [EventType.query, EventType.compressedQuery, EventType.tableMap]

/** A table whose current definition cannot stand for that at the offset. */
interface Change {
  readonly id: TableId
  readonly place: string
  /** Set if a statement for the table cannot be applied to its current definition, as when it adds a column. */
  hasFailure?: true
}

/** Stores the current definitions as those at `position`, unless the binlog shows that they were others there. */
export async function recoverHistory(session: BinlogSession, position: BinlogOffset): Promise<void> {
  const { hasTable } = session.capture
  const schemas = await readSchemas(session, false)
  const catalog = session.createCatalog()
  const tables = schemas.statements.map(([database, sql]) => applyStatement(catalog, sql, database).changes[0]?.id)
  const changes = await findChanges(session, catalog, position)
  for (const change of changes.values()) if (hasTable(change.id)) reportChange(session, change)
  // A table that is not captured may be captured later. A missing definition is an error then, but a wrong one is not.
  const isWrong = (id: TableId | undefined) => id !== undefined && !hasTable(id) && changes.has(nameOfTable(id))
  const statements = schemas.statements.filter((_, index) => !isWrong(tables[index]))
  await recordSchemas(session, { ...schemas, statements, position })
}

function reportChange({ capture: { settings, context } }: BinlogSession, { id, place, hasFailure }: Change): void {
  const subject = nameOfTable(id)
  const detail = `the definition of ${subject} has changed since the offset, at ${place}, so a recovery can misread its rows`
  const reset = `reset the connector's offsets and set snapshot.mode=initial. ${LOST_DELETES_REMEDY}`
  // The task would fail at that statement, after it had skipped the rows before it.
  const wouldFail = hasFailure && !settings['copy.exact'] && !settings['schema.history.internal.skip.unparseable.ddl']
  if (wouldFail || settings['inconsistent.schema.handling.mode'] === 'fail')
    throw new ConnectError(`${detail}. Exclude the table, or ${reset}`)
  context.reportGap?.({
    code: 'CONNECTOR_POSSIBLE_GAP',
    subject,
    at: place,
    detail,
    remedy: `To read it again, ${reset}`,
  })
}

/** Finds the changed tables by their names. `catalog` has the current definitions. */
async function findChanges(session: BinlogSession, catalog: Catalog, position: BinlogOffset) {
  const changes = new Map<string, Change>()
  // The task will read the statements that create these, so it learns their definitions.
  const created = new Map<string, TableId>()
  const written = new Set<string>()
  for await (const { event, file } of readEvents(session, position)) {
    if (event.type === EventType.tableMap) {
      const { database, table } = parseTableMap(event.body)
      written.add(nameOfTable({ schema: database, name: table }))
      continue
    }
    const { sql, database, sqlMode } = readStatement(event, session.server)
    const mode = parseSqlMode(sqlMode, session.server.isMariadb)
    const effect = applyStatement(catalog, sql, database, mode)
    // Without earlier rows, the definition of a dropped table does not matter.
    const dropped = listDropped(effect).filter((id) => written.has(nameOfTable(id)))
    const changed = [...listAltered(effect), ...dropped].filter((id) => !created.has(nameOfTable(id)))
    // A new table took its character set from the database as it was then.
    const inheriting = [...(effect.alteredDatabase === undefined ? [] : created.values())].filter(
      ({ schema }) => schema === effect.alteredDatabase,
    )
    for (const id of [...changed, ...inheriting])
      if (!changes.has(nameOfTable(id))) changes.set(nameOfTable(id), { id, place: `${file}:${event.start}` })
    const failed = effect.failure?.id && changes.get(nameOfTable(effect.failure.id))
    if (failed) failed.hasFailure = true
    for (const { type, id } of effect.changes) if (type === 'CREATE') created.set(nameOfTable(id!), id!)
  }
  return changes
}

/**
 * The catalog already has the effect of each statement, so a clause with IF EXISTS or IF NOT EXISTS is skipped, and most
 * other clauses for columns fail.
 */
function listAltered({ changes, failure, rows, hasSkippedColumn }: StatementEffect): TableId[] {
  if (rows === 'kept' && !hasSkippedColumn) return []
  const altered = changes.flatMap(({ type, id, previousId }) => (type === 'ALTER' ? [previousId, id] : []))
  return [...altered, failure?.id].filter((id) => id !== undefined)
}

function listDropped({ changes, dropped = [] }: StatementEffect): TableId[] {
  return [...dropped, ...changes.flatMap(({ type, id }) => (type === 'DROP' ? id! : []))]
}

/** Yields the statements and table maps from `position` to the current end of the binlog. */
async function* readEvents(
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
      else if (RELEVANT_EVENTS.includes(event.type)) yield { event, file: stream.file }
    }
  } catch (error) {
    if (!stream.hasEnded) throw error
  } finally {
    stream.close()
  }
}
