/** A common interface to the three databases, for this package's tests. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import {
  BINLOG_FLAGS,
  type DatabaseServer,
  findMariadb,
  findPostgres,
  startMariadb,
  startPostgres,
} from './database-server.ts'

export type DatabaseKind = 'PostgreSQL' | 'MariaDB' | 'SQLite'

export interface TestDatabase {
  readonly settings: Readonly<Record<string, string>>
  readonly server?: DatabaseServer
  /** Runs SQL. Double-quoted identifiers work in all three databases. */
  sql(text: string): Promise<string[]>
  stop(): Promise<void>
}

interface SqliteDriver {
  exec(sql: string): void
  prepare(sql: string): { raw(isRaw: boolean): { safeIntegers(areSafe: boolean): { all(): unknown[][] } } }
  close(): void
}

const SQLITE_DRIVER = 'libsql'
const sqlite = (await import(SQLITE_DRIVER).catch(() => undefined)) as
  | { default: new (path: string) => SqliteDriver }
  | undefined

/** Whether a database is not installed. If so, also prints a notice to standard error. */
export function isMissing(kind: DatabaseKind): boolean {
  const found = { PostgreSQL: findPostgres, MariaDB: findMariadb, SQLite: () => sqlite }[kind]()
  if (found === undefined) process.stderr.write(`${kind} is not installed: the tests that need it are skipped\n`)
  return found === undefined
}

export async function openTestDatabase(kind: DatabaseKind): Promise<TestDatabase> {
  if (kind === 'SQLite') return openSqlite()
  // Use an unusual time zone and date style, so that the connectors cannot depend on the server's defaults.
  const server =
    kind === 'MariaDB'
      ? await startMariadb(BINLOG_FLAGS)
      : await startPostgres({ timezone: 'Asia/Kolkata', datestyle: 'German', max_prepared_transactions: '1' })
  if (kind === 'MariaDB')
    await server.sql(
      'mysql',
      `CREATE DATABASE shop; SET GLOBAL time_zone = '+05:30', sql_mode = 'NO_BACKSLASH_ESCAPES'`,
    )
  else await server.sql('postgres', 'CREATE DATABASE shop')
  const session =
    kind === 'MariaDB' ? `SET sql_mode = 'ANSI_QUOTES,NO_BACKSLASH_ESCAPES'` : `SET datestyle = 'ISO, MDY'`
  return {
    settings: {
      'connection.url': server.url('shop'),
      'connection.user': server.user,
      'connection.password': server.password,
    },
    server,
    sql: (text) => server.sql('shop', `${session}; ${text}`),
    stop: server.stop,
  }
}

function openSqlite(): TestDatabase {
  const folder = mkdtempSync(join(tmpdir(), 'ottla-sqlite-'))
  const path = join(folder, 'shop.db')
  const driver = new sqlite!.default(path)
  driver.exec('PRAGMA synchronous = OFF; PRAGMA user_version = 1')
  return {
    settings: { 'connection.url': `jdbc:sqlite:${path}` },
    sql: async (text) => {
      const isQuery = text.startsWith('SELECT')
      // Before a query, read sqlite_master so that the connection notices schema changes.
      driver.exec(isQuery ? 'SELECT count(*) FROM sqlite_master' : text)
      if (!isQuery) return []
      const rows = driver.prepare(text).raw(true).safeIntegers(true).all()
      return rows.map((row) => row.map((cell) => cell ?? 'NULL').join('|'))
    },
    stop: async () => {
      driver.close()
      rmSync(folder, { recursive: true })
    },
  }
}
