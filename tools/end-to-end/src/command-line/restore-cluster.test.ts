// @module-tag end-to-end
import { mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { connect } from '@ottla/client'
import { BrokerProcess, ottla } from '@ottla/rig'
import { expect, onTestFinished, test, vi } from 'vitest'
import { documented, runOttla } from './documented.ts'
import { OttlaCommand } from './ottla-command.ts'

const PAGE = 'restore-cluster.md'
const PATIENCE = { timeout: 120_000, interval: 200 }

test('a lost cluster comes back from its store and a backup, and gets its default retention again', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'ottla-restore-test-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  const [store, properties] = [join(folder, 'cold'), join(folder, 'store.properties')]
  writeFileSync(properties, `remote.log.storage.url=${store}\n`)
  const settings = {
    'remote.log.storage.url': store,
    'remote.log.manager.task.interval.ms': '200',
    'remote.log.snapshot.interval.ms': '500',
    'offsets.topic.num.partitions': '1',
    'transaction.state.log.num.partitions': '1',
  }
  const launch = async (name: string) => {
    mkdirSync(join(folder, name))
    const broker = await BrokerProcess.launch(ottla(), { folder: join(folder, name), settings })
    onTestFinished(() => broker.dispose())
    const run = (command: string, input?: string) => runOttla([...command.split(' '), '-b', broker.bootstrap], input)
    return { broker, run }
  }

  const old = await launch('old')
  await old.run('topics create orders --config remote.storage.enable=true --config segment.ms=1000')
  await old.run('topics create accounts --config cleanup.policy=compact')
  await old.run('produce accounts --key ann', '7\n')
  const client = await connect({ bootstrapServers: old.broker.bootstrap, logger: false })
  const producer = client.producer({ transactionalId: 'checkout' })
  await producer.transaction((transaction) => transaction.send('orders', [{ value: 'tea' }]))
  await client.close()
  await vi.waitFor(async () => {
    expect(JSON.parse(await old.run('tiered status -o json'))).toMatchObject([{ uncopiedAgeMs: 0 }])
  }, PATIENCE)
  const savedMs = () =>
    readdirSync(join(store, 'ottla-clusters'), { recursive: true, withFileTypes: true })
      .filter((entry) => entry.name === 'metadata')
      .map((entry) => statSync(join(entry.parentPath, entry.name)).mtimeMs)
  const copiedMs = Date.now()
  await vi.waitFor(() => expect(savedMs().map((timeMs) => timeMs > copiedMs)).toEqual([true]), PATIENCE)
  await old.broker.stop()

  const next = await launch('next')
  const values = {
    'server.properties': properties,
    'BROKER:9092': next.broker.bootstrap,
    '/backup/copy': join(folder, 'old', 'data'),
    '19092': '0',
  }
  await vi.waitFor(() => next.run('topics describe __remote_log_metadata'), PATIENCE)
  const plan = new OttlaCommand(...documented(PAGE, /--dry-run/, values))
  await plan.exitCode()
  expect(plan.errors).toContain('note: orders had transactions')
  expect(plan.output).toMatch(/^accounts +1 +none/m)
  const restore = new OttlaCommand(...documented(PAGE, /--take-over/, values))
  expect(await restore.exitCode(), restore.errors).toBe(0)

  const opened = new OttlaCommand(...documented(PAGE, /^backup open/, values))
  onTestFinished(() => opened.signal('SIGKILL'))
  await opened.printed('Ctrl-C')
  await runOttla(documented(PAGE, /^copy/, { ...values, '127.0.0.1:19092': /127[\d.:]+/.exec(opened.output)![0] }))
  opened.signal('SIGINT')
  await opened.exitCode()
  expect(await next.run('consume accounts --from-beginning -e --key ann')).toBe('7\n')
  expect(await next.run('consume orders --from-beginning -e --isolation read-committed')).toBe('tea\n')

  expect(restore.errors).toContain('ottla configs delete --topic orders retention.ms retention.bytes')
  const readRetention = () => next.run('configs describe --topic orders retention.ms -o json')
  expect(await readRetention()).toContain('"-1"')
  await runOttla(documented(PAGE, /^configs delete/, values))
  expect(await readRetention()).toContain('"604800000"')
})
