/** Queries about the server and its binlog. */

import { ConnectError } from '@ottla/connect'
import { SqlError } from '../../../sql/sql-error.ts'
import { GtidSet } from '../binlog/gtid-set.ts'
import type { ServerConnection } from './server-connection.ts'

export interface ServerState {
  readonly isMariadb: boolean
  readonly variables: ReadonlyMap<string, string>
  /** The character set of each collation, by the collation's ID. */
  readonly charsets: ReadonlyMap<number, string>
}

/** A position between two transactions. */
export interface LogPosition {
  readonly file: string
  readonly position: number
  /** The transactions before the position, if the connector tracks them. */
  readonly gtids: GtidSet | undefined
}

const REQUIRED_VARIABLES = { log_bin: 'ON', binlog_format: 'ROW', binlog_row_image: 'FULL' }
const OTHER_VARIABLES = [
  'version',
  'server_id',
  'gtid_mode',
  'innodb_native_foreign_keys',
  'lower_case_table_names',
  'character_set_server',
  'collation_server',
]
const SYNTAX_ERROR = '1064'

export async function readServerState(connection: ServerConnection): Promise<ServerState> {
  const names = [...Object.keys(REQUIRED_VARIABLES), ...OTHER_VARIABLES].map((name) => `'${name}'`)
  const rows = await connection.query(`SHOW GLOBAL VARIABLES WHERE Variable_name IN (${names.join(', ')})`)
  const variables = new Map(rows.map(([name, value]) => [name!, value ?? '']))
  for (const [name, required] of Object.entries(REQUIRED_VARIABLES)) {
    const value = variables.get(name) ?? required
    if (value !== required) throw new ConnectError(`the server has ${name}=${value}, but it must be ${required}`)
  }
  const collations = await connection.query('SELECT id, character_set_name FROM information_schema.collations')
  const charsets = new Map(collations.map(([id, charset]) => [Number(id), charset ?? 'utf8mb4']))
  return { isMariadb: /mariadb/i.test(variables.get('version') ?? ''), variables, charsets }
}

/** Returns the end of the binlog. Its GTIDs are those of MySQL; for MariaDB's, use `findMariadbGtids`. */
export async function readLogEnd(connection: ServerConnection): Promise<LogPosition> {
  const status = await readLogStatus(connection)
  return { file: status[0]!, position: Number(status[1]), gtids: GtidSet.parse(status[4] ?? '') }
}

/** Returns why the binlog with this status lacks the changes of a database, if it does. */
export function findFilterProblem(
  [, , logged, ignored]: readonly (string | null)[],
  database: string,
): string | undefined {
  const isListed = (logged || ignored || '').split(',').includes(database)
  return isListed === Boolean(logged)
    ? undefined
    : `binlog-${logged ? 'do' : 'ignore'}-db keeps ${database} out of the binlog`
}

export async function readLogStatus(connection: ServerConnection): Promise<readonly (string | null)[]> {
  // MySQL 8.4 has only the second of these statements.
  const [status] = await connection.query('SHOW MASTER STATUS').catch((error: unknown) => {
    if (error instanceof SqlError && error.code === SYNTAX_ERROR) return connection.query('SHOW BINARY LOG STATUS')
    throw error
  })
  if (status === undefined) throw new ConnectError('the server does not write a binlog')
  return status
}

/** Returns the size of each binlog file, from the oldest to the newest. */
export async function listLogFiles(connection: ServerConnection): Promise<Map<string, number>> {
  return new Map((await connection.query('SHOW BINARY LOGS')).map(([file, size]) => [file!, Number(size)]))
}

export async function readMysqlGtids(connection: ServerConnection): Promise<{ executed: GtidSet; purged: GtidSet }> {
  const [[executed, purged] = []] = await connection.query('SELECT @@global.gtid_executed, @@global.gtid_purged')
  return { executed: GtidSet.parse(executed ?? ''), purged: GtidSet.parse(purged ?? '') }
}

/** Returns the transactions before a position of MariaDB's binlog, or undefined if no event starts there. */
export async function findMariadbGtids(
  connection: ServerConnection,
  { file, position }: Omit<LogPosition, 'gtids'>,
): Promise<GtidSet | undefined> {
  const name = `_utf8mb4 x'${Buffer.from(file).toString('hex')}'`
  const [[text] = []] = await connection.query(`SELECT BINLOG_GTID_POS(${name}, ${position})`)
  return typeof text === 'string' ? GtidSet.parse(text) : undefined
}

export function hasReached(one: Omit<LogPosition, 'gtids'>, other: Omit<LogPosition, 'gtids'>): boolean {
  return (one.file.localeCompare(other.file, 'en', { numeric: true }) || one.position - other.position) >= 0
}
