import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { BINLOG_FLAGS, type DatabaseServer, startMariadb, startPostgres } from '@ottla/connect-databases/testing'
import { expect, onTestFinished } from 'vitest'
import { runOttla } from './run-ottla.ts'
import { eventually, findAddresses } from './secured-platform.ts'

const CLI = fileURLToPath(new URL('../../bin/ottla.js', import.meta.url))

export type SyncSite = Awaited<ReturnType<typeof startSyncSite>>

/** Starts PostgreSQL, MariaDB, and a broker with a Connect worker and a table server, and with `hasSql` a SQL server. */
export async function startSyncSite({ hasSql = false } = {}) {
  const folder = mkdtempSync(join(tmpdir(), 'ottla-sync-'))
  const [broker = '', controller, connect, tables, sql] = await findAddresses(5)
  const settings = {
    'log.dirs': join(folder, 'data'),
    listeners: `PLAINTEXT://${broker},CONTROLLER://${controller}`,
    'advertised.listeners': `PLAINTEXT://${broker}`,
    'controller.quorum.voters': `1@${controller}`,
    'group.initial.rebalance.delay.ms': 0,
    'iceberg.control.commit.interval-ms': 1000,
  }
  const child = spawn(process.execPath, [
    ...[CLI, 'broker', 'start', '--with', `connect=${connect}`, '--with', `tables=${tables}`],
    ...(hasSql ? ['--with', `sql=${sql}`] : []),
    ...Object.entries(settings).flatMap((entry) => ['--override', entry.join('=')]),
  ])
  const ended = once(child, 'close')
  let log = ''
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (log += chunk))
  const [postgres, mariadb] = await Promise.all([startPostgres(), startMariadb(BINLOG_FLAGS)])
  await eventually(() => expect(child.exitCode !== null || log.includes('ready in'), log).toBe(true))
  expect(child.exitCode, log).toBeNull()
  return {
    folder,
    postgres,
    mariadb,
    broker,
    connectUrl: `http://${connect}`,
    sqlUrl: `http://${sql}`,
    tablesUrl: `http://${tables}`,
    log: () => log,
    urlOf: (server: DatabaseServer, database: string, login = `${server.user}:${server.password}`) =>
      `${server === postgres ? 'postgresql' : 'mariadb'}://${login}@127.0.0.1:${server.port}/${database}`,
    sync: (...args: string[]) =>
      runOttla(
        'sync',
        ...args,
        '-b',
        broker,
        '--url',
        `http://${connect}`,
        ...(args[0] === 'create' ? ['--tables-url', `http://${tables}`] : []),
      ),
    /** Starts a standalone worker beside the site's own, until the test ends. Returns its URL. */
    async startWorker(...settings: string[]) {
      const [listen] = await findAddresses(1)
      const file = join(folder, 'worker.properties')
      const converters = ['key', 'value'].map((part) => `${part}.converter=JsonConverter`)
      const storage = `offset.storage.file.filename=${join(folder, 'offsets')}`
      writeFileSync(file, [`bootstrap.servers=${broker}`, storage, ...converters, ...settings].join('\n'))
      const worker = spawn(process.execPath, [CLI, 'connect', 'start', file, '--listen', listen!], { stdio: 'ignore' })
      onTestFinished(() => void worker.kill('SIGKILL'))
      await eventually(async () => expect((await fetch(`http://${listen}/health`)).ok).toBe(true))
      return `http://${listen}`
    },
    /** Runs the command in a process of its own, and returns its output. */
    runApart: (nodeFlags: readonly string[], ...args: string[]) =>
      new Promise<string>((resolve) =>
        execFile(
          process.execPath,
          [...nodeFlags, CLI, 'sync', ...args, '-b', broker, '--url', `http://${connect}`],
          (_error, out, err) => resolve(out + err),
        ),
      ),
    async stop() {
      child.kill('SIGKILL')
      await Promise.all([ended, postgres.stop(), mariadb.stop()])
      rmSync(folder, { recursive: true })
    },
  }
}
