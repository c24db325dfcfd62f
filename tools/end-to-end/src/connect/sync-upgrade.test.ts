// @module-tag release

/** Takes a sync of release 0.5.0 through an upgrade, and then through the losses that it has to repair by itself. */
import { connect, succeeded } from '@ottla/client'
import { findPostgres, startPostgres } from '@ottla/connect-databases/testing'
import { BrokerProcess, ConnectProcess, ottla, ottlaFile, runProgram } from '@ottla/rig'
import { expect, onTestFinished, test } from 'vitest'
import { oldBuild } from '../upgrade/old-build.ts'

const WITHIN = { timeout: 240_000, interval: 1000 }
const ORDERS = { topic: 'sync.shop.public.orders', partition: 0 }
const ROW_COUNT = 10_000
const DIGEST = `SELECT count(*), md5(string_agg(to_jsonb(o)::text, '' ORDER BY id)) FROM orders o`

test.skipIf(!findPostgres())(
  'a sync of 0.5.0 continues without a new copy, and heals',
  { timeout: 1_800_000 },
  async () => {
    const old = await oldBuild('0.5.0', () => {})
    const postgres = await startPostgres()
    onTestFinished(postgres.stop)
    const broker = await BrokerProcess.launch(ottla(), { settings: { 'group.initial.rebalance.delay.ms': '0' } })
    onTestFinished(() => broker.dispose())
    const { bootstrap, folder } = broker
    await using client = await connect({ bootstrapServers: bootstrap })
    const startWorker = async (file: string, groupId: string) => {
      const program = { name: groupId, file: process.execPath, args: [file, 'connect-distributed'] }
      const started = await ConnectProcess.prepare(program, { bootstrap, folder, groupId })
      onTestFinished(() => started.end('SIGKILL'))
      await started.start()
      return started
    }
    let worker = await startWorker(old, 'main')
    const sync = async (file: string, ...args: string[]) => {
      const { code, stdout, stderr } = await runProgram(process.execPath, [
        file,
        'sync',
        ...args,
        '-b',
        bootstrap,
        '--url',
        `http://${worker.workerId}`,
      ])
      return `${stdout}${stderr}exit ${code}`
    }
    const expectStatus = (pattern: RegExp) =>
      expect.poll(() => sync(ottlaFile(), 'status', 'shop'), WITHIN).toMatch(pattern)
    const expectCopy = async (database = 'copy') =>
      expect.poll(() => postgres.sql(database, DIGEST), WITHIN).toEqual(await postgres.sql('shop', DIGEST))
    const expectClean = () => expectCopy().then(() => expectStatus(/orders +streaming +\d+ rows +0 +0 +20\S+Z\nexit 0/))
    const countRecords = async () => (await client.admin.partitions.bounds(ORDERS)).latest
    const urlOf = (name: string) =>
      `postgresql://${postgres.user}:${postgres.password}@127.0.0.1:${postgres.port}/${name}`

    for (const name of ['shop', 'copy', 'late']) await postgres.sql('postgres', `CREATE DATABASE ${name}`)
    await postgres.sql(
      'shop',
      `CREATE TABLE orders (id int PRIMARY KEY, total int, note jsonb); INSERT INTO orders SELECT n, n, '{}' FROM generate_series(1, ${ROW_COUNT}) n`,
    )
    const chunks = ['--set-source', 'incremental.snapshot.chunk.size=100']
    expect(await sync(old, 'create', 'shop', '--from', urlOf('shop'), '--to', urlOf('copy'), ...chunks)).toContain(
      'exit 0',
    )
    await expectCopy()
    await expectStatus(/orders +streaming +\d+ rows +0/)
    await postgres.sql('copy', 'CREATE VIEW notes AS SELECT id, note FROM orders')
    await worker.end('SIGTERM')
    await postgres.sql('shop', 'UPDATE orders SET total = 0 WHERE id = 1')
    worker = await startWorker(ottlaFile(), 'main')
    await expectClean()
    expect(await countRecords()).toBe(ROW_COUNT + 2)

    // A sink of 0.5.0 gets the same records, of a read that a kill interrupts.
    const late = await startWorker(old, 'late')
    const settings = await worker.request<Record<string, string>>('GET /connectors/sync-shop-sink/config')
    await late.put('late', { ...settings, name: 'late', 'connection.url': postgres.url('late') })
    await postgres.sql('copy', 'INSERT INTO orders VALUES (-1)')
    await postgres.sql('shop', 'ALTER TABLE orders ADD paid boolean DEFAULT true; DELETE FROM orders WHERE id = 2')
    await expect.poll(countRecords, { ...WITHIN, interval: 20 }).toBeGreaterThan(1.3 * ROW_COUNT)
    await worker.end('SIGKILL')
    expect(Number(await postgres.sql('copy', 'SELECT count(*) FROM notes'))).toBeGreaterThanOrEqual(ROW_COUNT - 1)
    await worker.start()
    await expectClean()
    await expectCopy('late')
    await late.end('SIGKILL')

    expect(await sync(ottlaFile(), 'update', 'shop', '--upgrade')).toContain('exit 0')
    await worker.request('PUT /connectors/sync-shop-sink/stop')
    await expect.poll(() => worker.tasks(), WITHIN).toHaveLength(1)
    const overtaken = (await countRecords()) + 1
    await postgres.sql('shop', 'DELETE FROM orders WHERE id > 100')
    await expect.poll(countRecords, WITHIN).toBeGreaterThan(overtaken)
    succeeded(await client.admin.topics.deleteRecords([{ ...ORDERS, offset: overtaken }]))
    await worker.request('PUT /connectors/sync-shop-sink/resume')
    await expectClean()

    const before = await countRecords()
    await postgres.sql('shop', 'ALTER TABLE orders DROP note, ADD tax int DEFAULT 7')
    await expectStatus(/orders +blocked.*view notes.*exit 1/s)
    await postgres.sql('copy', 'DROP VIEW notes')
    await expectClean()
    expect(await countRecords()).toBe(before + 1)

    await postgres.sql('copy', 'DROP TABLE orders')
    await expectClean()
  },
)
