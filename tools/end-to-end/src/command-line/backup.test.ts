// @module-tag end-to-end
import {
  appendFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { endTransactionBatch, RecordBatchBuilder } from '@ottla/protocol/record'
import { BrokerProcess, ottla } from '@ottla/rig'
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest'
import { documented, runOttla } from './documented.ts'
import { OttlaCommand } from './ottla-command.ts'

const FIRST_SEGMENT = `${'0'.repeat(20)}.log`
const RECORDS = Array.from({ length: 500 }, (_, number) => `record ${number}\n`).join('')
const folder = mkdtempSync(join(tmpdir(), 'ottla-backup-test-'))
const [data, store, properties] = [join(folder, 'data'), join(folder, 'cold'), join(folder, 'server.properties')]
const values = { '/backup/copy': data, '19092': '0', 'server.properties': properties }

beforeAll(async () => {
  const settings = {
    'remote.log.storage.url': store,
    'remote.log.manager.task.interval.ms': '500',
    'log.retention.check.interval.ms': '500',
    'log.initial.task.delay.ms': '0',
  }
  const broker = await BrokerProcess.launch(ottla(), { folder, settings })
  try {
    const run = (command: string, input?: string) => runOttla([...command.split(' '), '-b', broker.bootstrap], input)
    await run('topics create clicks --config remote.storage.enable=true --config local.retention.ms=1000')
    await run('topics create orders')
    await run('topics create connect-configs')
    await run('topics create shop-workers')
    await run('produce shop-workers --key connector-copy', '{"properties":{"password":"hunter2"}}\n')
    for (const topic of ['clicks', 'orders']) await run(`produce ${topic}`, RECORDS)
    await run('consume orders --from-beginning --group billing --max 200')
    await vi.waitUntil(() => !existsSync(join(data, 'clicks-0', FIRST_SEGMENT)), { timeout: 120_000 })
    await expect(runOttla(['backup', 'verify', data])).rejects.toThrow('is in use')
    await broker.stop()
  } finally {
    await broker.dispose()
  }
  writeFileSync(properties, `remote.log.storage.url=${store}\ncontroller.quorum.bootstrap.servers=127.0.0.1:1\n`)
})

afterAll(() => rmSync(folder, { recursive: true, force: true }))

function listFiles(): string[] {
  return readdirSync(folder, { recursive: true }).map((name) => `${name} ${statSync(join(folder, `${name}`)).mtimeMs}`)
}

test('a backup opens with its records and offsets, and neither it nor the store changes', async () => {
  const before = listFiles()
  const report = await runOttla(documented('backup.md', /^backup verify/, values))
  expect(report).toMatch(/^orders +1 +0 +500$/m)
  expect(report).toContain('connect-configs has the settings and passwords of connectors')
  const opened = new OttlaCommand(...documented('backup.md', /^backup open/, values))
  onTestFinished(() => opened.signal('SIGKILL'))
  await opened.printed('Ctrl-C')
  const run = (command: string) => runOttla([...command.split(' '), '-b', /127[\d.:]+/.exec(opened.output)![0]])
  expect(await run('consume clicks --from-beginning -e')).toBe(RECORDS)
  expect(await run('consume orders --group billing --max 1')).toBe('record 200\n')
  await expect(run('topics alter connect-configs --partitions 2')).rejects.toThrow('link backup')
  await expect(run('topics alter shop-workers --partitions 2')).rejects.toThrow('link backup')
  expect(report).toContain('shop-workers has the settings and passwords of connectors')
  await run('topics delete clicks --yes')
  await vi.waitUntil(() => opened.errors.includes('topics deleted'), { timeout: 60_000 })
  opened.signal('SIGINT')
  expect(await opened.exitCode()).toBe(0)
  expect(listFiles()).toEqual(before)
})

test('verify reports a damaged batch and a missing replica', async () => {
  const copy = join(folder, 'damaged')
  cpSync(data, copy, { recursive: true })
  const bytes = readFileSync(join(copy, 'orders-0', FIRST_SEGMENT))
  writeFileSync(join(copy, 'orders-0', FIRST_SEGMENT), bytes.fill(7, 100, 110))
  rmSync(join(copy, 'clicks-0'), { recursive: true })
  await expect(runOttla(['backup', 'verify', copy])).rejects.toThrow(/clicks-0, but its log is missing.*damaged batch/s)
})

test.each([0, 100])('verify reports a last segment that was cut to %i bytes after it was synced', async (size) => {
  const copy = join(folder, `cut-${size}`)
  cpSync(data, copy, { recursive: true })
  truncateSync(join(copy, 'orders-0', FIRST_SEGMENT), size)
  await expect(runOttla(['backup', 'verify', copy])).rejects.toThrow(/orders-0 ends at offset \d+, but .* 500/)
})

test('verify reports a missing first segment', async () => {
  const copy = join(folder, 'headless')
  cpSync(data, copy, { recursive: true })
  rmSync(join(copy, 'orders-0', FIRST_SEGMENT))
  writeFileSync(join(copy, 'orders-0', `${'500'.padStart(20, '0')}.log`), '')
  await expect(runOttla(['backup', 'verify', copy])).rejects.toThrow(`${FIRST_SEGMENT} is missing`)
})

test('verify reports a lost transaction index, unless a broker would rebuild it', async () => {
  const copy = join(folder, 'aborted')
  cpSync(data, copy, { recursive: true })
  const producer = { producerId: 7, producerEpoch: 0, partitionLeaderEpoch: 0 }
  const batch = new RecordBatchBuilder({ ...producer, baseOffset: 500, baseSequence: 0, isTransactional: true })
  batch.append(1, null, Buffer.from('cancelled'))
  const end = { baseOffset: 501, result: 'ABORT', coordinatorEpoch: 0, timestampMs: 1 } as const
  const segment = join(copy, 'orders-0', FIRST_SEGMENT)
  appendFileSync(segment, Buffer.concat([batch.buildSync(), endTransactionBatch({ ...producer, ...end })]))
  await expect(runOttla(['backup', 'verify', copy])).rejects.toThrow('has lost its .txnindex')
  rmSync(segment.replace(/log$/, 'index'))
  expect(await runOttla(['backup', 'verify', copy])).toMatch(/^orders +1 +0 +501$/m)
})

test('open removes its copy when its terminal is closed', async () => {
  const work = join(folder, 'work')
  const args = ['backup', 'open', data, '--port', '0', '--work-dir', work]
  await expect(runOttla(args)).rejects.toThrow('choose another with --work-dir')
  mkdirSync(work)
  const opened = new OttlaCommand(...args)
  onTestFinished(() => opened.signal('SIGKILL'))
  await opened.printed('Ctrl-C')
  opened.signal('SIGHUP')
  await opened.exitCode()
  expect(readdirSync(work)).toEqual([])
})

test('a wrong directory is not taken for one without truncations or with older metadata', async () => {
  await expect(runOttla(['storage', 'truncated', store])).rejects.toThrow('is not a log directory')
  const [other, settings] = [join(folder, 'second-disk'), join(folder, 'controller.properties')]
  cpSync(join(data, 'meta.properties'), join(other, 'meta.properties'))
  const node = 'node.id=1\nprocess.roles=controller\ncontroller.listener.names=C\nlisteners=C://127.0.0.1:1'
  writeFileSync(settings, `${node}\ncontroller.quorum.voters=1@127.0.0.1:1\nlog.dirs=${data}\n`)
  const recover = ['quorum', 'recover', '-c', settings, '--from', other, '--dry-run']
  await expect(runOttla(recover)).rejects.toThrow(`there is no metadata log in ${other}`)
})

test('records that were set aside are listed and exported', async () => {
  const name = `orders-0.1766900000000.${'0'.repeat(20)}.committed.truncated`
  cpSync(join(data, 'orders-0', FIRST_SEGMENT), join(folder, name))
  const follow = (pattern: RegExp, ID = '') => runOttla(documented('lost-records.md', pattern, { DATA: folder, ID }))
  const id = (await follow(/truncated DATA$/)).split('\n')[1]!.split(' ')[0]
  const lines = (await follow(/--export/, id)).trim().split('\n')
  expect(lines.map((line) => `${JSON.parse(line).value}\n`).join('')).toBe(RECORDS)
})
