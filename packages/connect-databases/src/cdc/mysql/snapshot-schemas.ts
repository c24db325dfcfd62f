/** The first phase of a snapshot: it fixes the binlog position and reads the DDL that is valid there. */

import { ConnectError } from '@ottla/connect'
import { backQuoted } from '../../mysql/mysql-text.ts'
import { explainFailure, SqlError } from '../../sql/sql-error.ts'
import { inHashMapOrder } from '../events/hash-map-order.ts'
import { nameOfTable, type TableId } from '../events/table-selection.ts'
import type { BinlogSession } from './binlog-session.ts'
import { quoteTable } from './schema/ddl-statements.ts'
import type { ServerConnection } from './server/server-connection.ts'
import { findMariadbGtids, type LogPosition, readLogEnd } from './server/server-state.ts'

export interface SnapshotSchemas {
  readonly position: LogPosition
  readonly tables: readonly TableId[]
  /** The statements that rebuild the tables, each with its default database. */
  readonly statements: readonly (readonly [database: string, sql: string])[]
}

/** The errors with which a server denies the global lock, as managed services do. */
const ACCESS_DENIED = ['1045', '1227']
const TABLE_DENIED = ['1142', '1143']

/**
 * Starts a transaction on `rows` whose view of the tables matches the returned position. The session's own connection
 * holds the lock, which is still held on return if `snapshot.locking.mode` is `extended`.
 */
export async function beginSnapshot(session: BinlogSession, rows: ServerConnection): Promise<SnapshotSchemas> {
  const { control, capture } = session
  const mode = capture.settings['snapshot.locking.mode']
  const isGloballyLocked = mode !== 'none' && (await lock(session))
  // Without a lock, MySQL's position is read first. A change between the two steps is then repeated instead of lost.
  const end = await readLogEnd(control)
  await rows.query('SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ')
  await rows.query('START TRANSACTION WITH CONSISTENT SNAPSHOT, READ ONLY')
  const position = session.server.isMariadb
    ? await readMariadbPosition(session, rows)
    : { ...end, gtids: session.tracksGtids ? end.gtids : undefined }
  // MySQL writes a transaction to the binlog before it becomes visible, so the position can be after one that the
  // snapshot lacks. That cannot be ruled out while the server is being written to.
  if (
    mode === 'none' &&
    !session.server.isMariadb &&
    !session.tracksGtids &&
    (await readLogEnd(control)).position !== end.position
  )
    capture.context.reportGap?.({
      code: 'CHANGES_MAYBE_MISSED',
      subject: 'the snapshot',
      at: `${end.file}:${end.position}`,
      detail: 'a snapshot without a lock and without GTIDs began while transactions were committing, and may miss one',
      remedy: 'Take it again with snapshot.locking.mode=minimal or gtid_mode=ON',
    })
  const schemas = await readSchemas(session, isGloballyLocked)
  if (mode === 'minimal') await control.query('UNLOCK TABLES')
  return { ...schemas, position }
}

/** Blocks writes. Returns true if the lock is global, and false if it covers only the captured tables. */
async function lock(session: BinlogSession): Promise<boolean> {
  const { control, capture } = session
  const timeoutSeconds = Math.max(1, Math.ceil(capture.settings['snapshot.lock.timeout.ms'] / 1000))
  await control.query(`SET SESSION lock_wait_timeout = ${timeoutSeconds}`)
  try {
    await control.query('FLUSH TABLES WITH READ LOCK')
    return true
  } catch (error) {
    if (!(error instanceof SqlError && ACCESS_DENIED.includes(error.code ?? ''))) throw error
  }
  capture.context.logger.info({}, 'the global read lock is not permitted, so the snapshot locks the captured tables')
  const tables: string[] = []
  for (const table of await listTables(session))
    if (capture.hasTable(table) || (await queryIfAllowed(control, `SELECT * FROM ${quoteTable(table)} LIMIT 0`)))
      tables.push(`${quoteTable(table)} READ`)
  const advice = 'The user needs RELOAD or LOCK TABLES, unless snapshot.locking.mode=none'
  if (tables.length > 0)
    await control
      .query(`LOCK TABLES ${tables.join(', ')}`)
      .catch(explainFailure('the snapshot cannot lock its tables', advice))
  return false
}

/** A table may be excluded because the user may not read it. */
export function queryIfAllowed(control: ServerConnection, sql: string) {
  return control.query(sql).catch((error: unknown) => {
    if (error instanceof SqlError && TABLE_DENIED.includes(error.code ?? '')) return undefined
    throw error
  })
}

/** MariaDB reports the exact position of a consistent snapshot, even without a lock. */
async function readMariadbPosition(session: BinlogSession, rows: ServerConnection): Promise<LogPosition> {
  const status = new Map(
    (await rows.query("SHOW STATUS LIKE 'binlog_snapshot_%'")).map(([name, value]) => [name, value]),
  )
  const place = { file: status.get('Binlog_snapshot_file')!, position: Number(status.get('Binlog_snapshot_position')) }
  return { ...place, gtids: session.tracksGtids ? await findMariadbGtids(rows, place) : undefined }
}

/** Lists the existing tables whose definitions belong in the schema history. */
export async function listTables({ control, capture }: BinlogSession): Promise<TableId[]> {
  const rows = await control.query(`SELECT table_schema, table_name, table_type FROM information_schema.tables
    WHERE table_type IN ('BASE TABLE', 'SYSTEM VERSIONED')`)
  const tables = rows.map(([schema, name, type]) => ({ schema: schema!, name: name!, isPlain: type === 'BASE TABLE' }))
  const versioned = tables.find((table) => !table.isPlain && capture.hasTable(table))
  if (versioned !== undefined) {
    throw new ConnectError(`${nameOfTable(versioned)} has system versioning, which is not supported; exclude the table`)
  }
  return tables
    .filter((table) => table.isPlain && capture.isInHistory(table))
    .sort((one, other) => (nameOfTable(one) < nameOfTable(other) ? -1 : 1))
}

/** Returns the statements with which Debezium starts a history: it drops and creates each database and table. */
export async function readSchemas(
  session: BinlogSession,
  isGloballyLocked: boolean,
): Promise<Omit<SnapshotSchemas, 'position'>> {
  const { control, server, capture } = session
  const tables = await listTables(session)
  const defaults = ['character_set_server', 'collation_server'].map((name) => `${name}=${server.variables.get(name)}`)
  const statements: [string, string][] = [['', `SET ${defaults.join(', ')}`]]
  for (const table of tables) statements.push([table.schema, `DROP TABLE IF EXISTS ${quoteTable(table)}`])
  const databases = await control.query(
    'SELECT schema_name, default_character_set_name, default_collation_name FROM information_schema.schemata',
  )
  for (const [name, charset, collation] of databases.sort(([one], [other]) => (one! < other! ? -1 : 1))) {
    const database = name!
    const own = tables.filter(({ schema }) => schema === database).map((table) => [nameOfTable(table), table] as const)
    // An empty database is recorded too, because its character set applies to the tables that it gets later.
    if (own.length === 0 && !capture.hasDatabase(database)) continue
    const quoted = backQuoted(database)
    statements.push(
      [database, `DROP DATABASE IF EXISTS ${quoted}`],
      [database, `CREATE DATABASE ${quoted} CHARSET ${charset} COLLATE ${collation}`],
      [database, `USE ${quoted}`],
    )
    // Without the global lock, Debezium collects the statements in a hash map that is just large enough.
    for (const [, table] of isGloballyLocked ? own : inHashMapOrder(own, 1)) {
      const show = `SHOW CREATE TABLE ${quoteTable(table)}`
      const rows = await (capture.hasTable(table) ? control.query(show) : queryIfAllowed(control, show))
      if (rows !== undefined) statements.push([database, rows[0]![1]!])
    }
  }
  return { tables, statements }
}
