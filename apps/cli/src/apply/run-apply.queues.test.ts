import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { BadRecordError, connect, type ShareRecord, valueAsString } from '@ottla/client'
import { startPlatform, type TestKafka } from '@ottla/testing'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { runOttla } from '../testing/run-ottla.ts'

const folder = mkdtempSync(join(tmpdir(), 'ottla-queues-'))
let kafka: TestKafka

const ottla = (...args: string[]) => runOttla(...args, '-b', kafka.bootstrapServers)

function run(command: string, content: string, ...flags: string[]) {
  writeFileSync(join(folder, 'kafka.yaml'), content)
  return ottla(command, join(folder, 'kafka.yaml'), ...flags)
}

beforeAll(async () => {
  writeFileSync(join(folder, 'first.yaml'), 'queues: { mails: }')
  kafka = await startPlatform({ apply: join(folder, 'first.yaml') })
}, 60_000)

afterAll(async () => {
  await kafka?.close()
  rmSync(folder, { recursive: true })
})

test('a queue without fields has earlier jobs, delays, priorities and dead letters that can be replayed', async () => {
  const warn = vi.fn()
  const logger = { warn, error: warn, info() {}, debug() {} }
  await using client = await connect({ bootstrapServers: kafka.bootstrapServers, defaults: 'safe-v2', logger })
  const producer = client.producer()
  await producer.send('mails', { value: 'tomorrow' }, { delayMs: 86_400_000 })
  await producer.send('mails', {
    value: 'bad',
    timestampMs: Date.now() - 3_600_000,
    headers: { 'ottla.delay.ms': '3600000' },
  })
  await producer.send('mails', { value: 'urgent' }, { priority: 1 })
  const calls: unknown[] = []
  const eachRecord = (job: ShareRecord) => {
    if (calls.push(valueAsString(job)) === 2) throw new BadRecordError('no address')
  }
  void client.shareConsumer({ groupId: 'mails', topics: ['mails'] }).run({ eachRecord, onFailure: 'retry' })
  const list = async () => JSON.parse((await ottla('dead-letters', 'list', '--queue', 'mails', '-o', 'json')).out)
  const letter = { source: 'mails', pending: 1, lastError: expect.stringContaining('no address') }
  await expect.poll(list, { timeout: 30_000 }).toMatchObject([letter])
  expect(await ottla('dead-letters', 'replay', '--queue', 'mails', '--yes')).toMatchObject({ code: 0 })
  await expect.poll(() => calls, { timeout: 30_000 }).toEqual(['urgent', 'bad', 'bad'])
  expect(warn.mock.calls.filter(([, message]) => /drops|ignores/.test(message))).toEqual([])
  expect((await ottla('dead-letters', 'list', '--queue', 'male')).err).toContain('has no dead letter topic')

  const current = (await ottla('plan', '--current')).out
  expect(current).toContain('deadLetterTopic: mails-dead')
  expect(await run('plan', current, '--check')).toMatchObject({ out: 'no changes\n', code: 0 })
}, 90_000)

test('a changed queue ends with the settings of its new version', async () => {
  const first = `
topics: { failed: { config: { retention.ms: 30d } } }
queues:
  renderers: { topic: videos, partitions: 2, attempts: 3, priorities: [paid], deadLetterTopic: failed }
  checkers: { topic: videos, start: latest, groupConfig: { share.record.lock.duration.ms: 1m } }`
  expect(await run('apply', first, '--yes')).toMatchObject({ err: expect.stringContaining('applied 5 changes') })
  expect(await run('plan', first, '--check')).toMatchObject({ out: 'no changes\n', err: '', code: 0 })
  const second = 'queues: { renderers: { topic: videos, delays: false, deadLetterTopic: false } }'
  expect((await run('apply', second, '--yes')).err).toContain('--allow-data-loss')
  expect(await run('apply', second, '--yes', '--allow-data-loss')).toMatchObject({ code: 0 })
  const { out } = await ottla('configs', 'describe', '--group', 'renderers')
  expect(out.match(/\b(share|errors)\.\S+/g)).toEqual([
    'share.auto.offset.reset',
    'share.isolation.level',
    'share.priority.header.enable',
  ])
})

test('a dead letter topic keeps its letters if the file lists it for another reason', async () => {
  const file = `
topics: { listed-dead: { partitions: 2 } }
queues: { listers: { topic: listed, deadLetterTopic: listed-dead } }`
  expect(await run('apply', file, '--yes')).toMatchObject({ code: 0 })
  expect((await ottla('configs', 'describe', '--topic', 'listed-dead')).out).toMatch(/retention\.ms\W+-1/)
})

test('warns of jobs that an early worker has skipped, and of dead letters that stay behind', async () => {
  await using client = await connect({ bootstrapServers: kafka.bootstrapServers, defaults: 'safe-v2' })
  await client.admin.createTopic({ name: 'early', partitions: 1 })
  await client.produce('early', [{ value: 'skipped' }])
  const worker = client.shareConsumer({ groupId: 'early', topics: ['early'] })
  void worker.run({ eachRecord() {} })
  const readStart = async () => (await client.admin.groups.share.offsets([{ groupId: 'early' }]))[0]
  await expect.poll(readStart, { timeout: 30_000 }).toMatchObject({ offsets: [{ startOffset: 1 }] })
  await worker.close()
  const { err } = await run('apply', 'queues: { early: }', '--yes')
  expect(await ottla(.../stop the workers and run ottla (.*)/.exec(err)![1]!.split(' '))).toMatchObject({ code: 0 })
  expect(await readStart()).toMatchObject({ offsets: [{ startOffset: 0 }] })

  const renamed = await run('apply', 'queues: { early: { deadLetterTopic: late } }', '--yes')
  expect(renamed.err).toContain('its earlier dead letters stay in early-dead')
}, 60_000)

test.each([
  ['queues: { q: { attempts: 1 } }', 'needs at least 2 attempts'],
  ['queues: { q: { attempts: 50 } }', 'queue q: share.delivery.count.limit must be at most'],
  ['queues: { q: { attemps: 3 } }', 'attempts'],
  ['queues: { q: { deadLetterTopic: q } }', 'cannot read its own dead letters'],
  ['queues: { q: { groupConfig: { share.lock: 1 } } }', 'has no group setting share.lock'],
  ['queues: { "a b": }', 'is not a topic name'],
  ['{ topics: { q: }, queues: { q: { partitions: 2 } } }', 'q is already declared'],
])('rejects %s', async (content, message) => {
  const { out, err, code } = await run('apply', content, '--yes')
  expect([out + err, code === 0]).toEqual([expect.stringContaining(message), false])
  expect((await ottla('topics', 'list')).out).not.toContain('q-dead')
})
