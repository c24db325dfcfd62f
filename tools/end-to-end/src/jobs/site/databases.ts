import { chownSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { type DatabaseServer, startPostgres } from '@ottla/connect-databases/testing'
import pg from 'pg'
import type { Row } from '../observer.ts'
import type { Site } from './site.ts'

export const PASSWORD = 'first-secret'
/** PostgreSQL measures how long a statement waits for a lock, so a slow machine does not count as a blocked application. */
const BLOCKED_MS_MAX = 2000

export type Database = Awaited<ReturnType<typeof createDatabase>>

export async function startDatabaseServer(site: Site): Promise<DatabaseServer> {
  const server = await startPostgres({ timezone: 'UTC' })
  site.defer(() => server.stop())
  return server
}

/** Creates a database, and an owner of the same name who is no superuser, as on a hosted server. */
export async function createDatabase(site: Site, server: DatabaseServer, part: 'source' | 'target', name: string) {
  await server.sql(
    'postgres',
    `CREATE ROLE ${name} LOGIN REPLICATION PASSWORD '${PASSWORD}'; CREATE DATABASE ${name} OWNER ${name};`,
  )
  const port = await site.route(part, server.port)
  /** The observer's sessions have their own login and route, so they outlast the job's outages. */
  const openSession = (role: string, lockTimeoutMs = 0) => {
    const { user, password } = server
    const options = `-c role=${role} -c lock_timeout=${lockTimeoutMs}`
    const pool = new pg.Pool({
      host: '127.0.0.1',
      port: server.port,
      database: name,
      user,
      password,
      options,
      ssl: false,
    })
    let lost: Error | undefined
    pool.on('error', (error) => {
      lost = error
    })
    site.defer(() => pool.end())
    return async (text: string): Promise<Row[]> => {
      if (lost !== undefined) throw lost
      return (await pool.query<[string, string]>({ text, rowMode: 'array' })).rows
    }
  }
  const endSessions = `SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = '${name}';`
  return {
    port,
    url: (password = PASSWORD) => `postgresql://${name}:${password}@127.0.0.1:${port}/${name}`,
    openSession,
    query: openSession(name),
    queryAsApplication: openSession(name, BLOCKED_MS_MAX),
    /** Also ends the job's sessions. With -1, there is no limit. */
    limitConnections: (count: number) =>
      server.sql('postgres', `ALTER ROLE ${name} CONNECTION LIMIT ${count}; ${endSessions}`),
    /** Also ends the job's sessions, because an open one never notices a new password. */
    setPassword: (password: string) =>
      server.sql('postgres', `ALTER ROLE ${name} PASSWORD '${password}'; ${endSessions}`),
  }
}

export async function enableTls(site: Site, server: DatabaseServer): Promise<void> {
  const [data = ''] = await server.sql('postgres', 'SHOW data_directory')
  await site.run(
    `cd "${data}" && openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=db -keyout server.key -out server.crt`,
  )
  const { uid, gid } = statSync(data)
  for (const file of ['server.key', 'server.crt']) chownSync(join(data, file), uid, gid)
  await server.sql('postgres', 'ALTER SYSTEM SET ssl = on; SELECT pg_reload_conf();')
}
