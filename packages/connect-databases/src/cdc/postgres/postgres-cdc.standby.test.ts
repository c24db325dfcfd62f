// @module-tag release
import { join } from 'node:path'
import { type SourcePosition, type SourceRecordInput, sourceContext } from '@ottla/connect'
import { expect, it, onTestFinished } from 'vitest'
import { PostgresClient } from '../../postgres/postgres-client.ts'
import { findPostgres, ServerProcess, startPostgres } from '../../testing/database-server.ts'
import { testWorker } from '../../testing/fixtures.ts'
import { isMissing } from '../../testing/test-database.ts'
import { valueAt } from '../transforms/change-record.ts'
import { postgresCdc } from './postgres-cdc.ts'

it.skipIf(isMissing('PostgreSQL')).each([true, false])(
  'skips no change of a promoted standby (behind the connector: %s)',
  { timeout: 300_000 },
  async (isBehind) => {
    const primary = await startPostgres({ autovacuum: 'off' })
    onTestFinished(() => primary.stop())
    const { user, password } = primary
    const worker = testWorker()
    let stored: SourcePosition | null = null
    const readUntil = async (port: number, lastId: number) => {
      const properties = {
        'database.hostname': '127.0.0.1',
        'database.port': String(port),
        'database.user': user,
        'database.password': password,
        'database.dbname': 'postgres',
        'topic.prefix': 'db',
      }
      const task = await postgresCdc.startTask(
        properties,
        sourceContext({ properties, offsetOf: async () => stored, ...worker }),
      )
      const records: SourceRecordInput[] = []
      while (valueAt(records.at(-1)?.key as never, 'id') !== lastId) records.push(...(await task.poll()))
      await task.stop?.()
      stored = records.at(-1)!.sourceOffset!
      return records.map(({ key }) => valueAt(key as never, 'id'))
    }
    const [data] = await primary.sql(
      'postgres',
      'CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1); SHOW data_directory',
    )
    await readUntil(primary.port, 1)

    // A copy of the idle server's files has the slot too, like a standby that synchronizes it.
    const standby = new ServerProcess()
    onTestFinished(() => standby.remove())
    await standby.prepare('sh', ['-c', 'cp -a "$0" data && rm data/postmaster.pid && touch data/standby.signal', data!])
    if (isBehind) {
      await primary.sql('postgres', 'SELECT pg_switch_wal(); INSERT INTO t VALUES (2)')
      await readUntil(primary.port, 2)
    }
    await standby.start({
      file: join(findPostgres()!, 'postgres'),
      args: (port) => ['-D', 'data', '-F', '-h', '127.0.0.1', '-k', '', '-p', String(port), '--wal_level=logical'],
      ready: /ready to accept read.only connections/,
      killSignal: 'SIGQUIT',
    })
    const client = await PostgresClient.open({
      host: '127.0.0.1',
      port: standby.port,
      database: 'postgres',
      user,
      password,
      parameters: new Map(),
    })
    await client.query('SELECT pg_promote()')
    for (const id of [3, 4, 5]) {
      await client.query(`INSERT INTO t VALUES (${id})`)
      await client.query('SELECT pg_switch_wal()')
    }
    expect(await readUntil(standby.port, 5)).toEqual([3, 4, 5])
    await client.query('INSERT INTO t VALUES (6)')
    await client.close()
    expect(await readUntil(standby.port, 6)).toEqual([6])
    expect(worker.gaps).toEqual(isBehind ? [expect.stringContaining('changes that the database has lost')] : [])
  },
)
