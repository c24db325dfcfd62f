import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { succeeded } from '@ottla/client'
import { createLogger } from '@ottla/platform/node'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { type CommandFixture, startCommandFixture } from '../../testing/command-fixture.ts'
import { runOttla } from '../../testing/run-ottla.ts'

const store = mkdtempSync(join(tmpdir(), 'ottla-tiered-'))
const settings = {
  'remote.log.storage.url': store,
  'remote.log.manager.task.interval.ms': '50',
  'rlmm.config.remote.log.metadata.topic.num.partitions': '2',
  'log.retention.check.interval.ms': '50',
  'log.initial.task.delay.ms': '0',
}
const eventually = (check: () => Promise<void>) => vi.waitFor(check, { timeout: 120_000, interval: 100 })
const json = async (...args: string[]) => JSON.parse((await kafka.ottla('tiered', ...args, '-o', 'json')).out)

let kafka: CommandFixture
let written: Awaited<ReturnType<CommandFixture['contents']>>

beforeAll(async () => {
  // An object is corrupted on purpose.
  kafka = await startCommandFixture(settings, { logger: createLogger({ level: 'silent' }) })
  const configs = {
    'remote.storage.enable': 'true',
    'internal.segment.bytes': '1000',
    'local.retention.ms': '1',
    'retention.ms': '-1',
  }
  succeeded(await kafka.client.admin.topics.create([{ name: 'orders', partitions: 3, configs }]))
  for (let id = 0; id < 6; id += 1)
    await kafka.client.produce('orders', [{ partition: id % 2, key: `${id}`, value: 'x'.repeat(600) }])
  await eventually(async () => expect(await json('status')).toMatchObject([{ localBytes: 0, remoteSegments: 6 }]))
  written = await kafka.contents('orders')
})
afterAll(async () => {
  await kafka.stop()
  rmSync(store, { recursive: true })
})

function logOf(partition: number, index: number): string {
  const directory = join(store, readdirSync(store).find((name) => name.startsWith('orders-'))!, `${partition}`)
  return join(
    directory,
    readdirSync(directory)
      .filter((name) => name.endsWith('.log'))
      .sort()[index]!,
  )
}

it('shows the sizes of tiered topics, and finds nothing wrong with their store', async () => {
  expect((await kafka.ottla('tiered', 'status')).out).toMatch(
    /^TOPIC .* REMOTE .*\norders +3 +0 B +3\.9 KiB +6 +0 B +0 +0 +0 +-\n$/,
  )
  const verified = await kafka.ottla(
    'tiered',
    'verify',
    '--server-config',
    kafka.file('server.properties', `remote.log.storage.url=${store}`),
    '--deep',
  )
  expect(verified).toMatchObject({
    code: 0,
    out: '',
    err: expect.stringContaining('checked 6 segments and 20 objects'),
  })
  expect((await kafka.ottla('tiered', 'verify')).err).toContain('name the store with --url')
  expect((await kafka.ottla('tiered', 'restore', 'orders', '--url', store)).err).toContain('nothing to restore')
  expect((await kafka.ottla('migrate', 'check')).code).toBe(0)
})

it('reports a corrupt object in verify, and in the status after a consumer has met it', async () => {
  const path = logOf(1, 1)
  const bytes = readFileSync(path)
  writeFileSync(path, bytes.toString('latin1').replace('xx', 'xy'), 'latin1')
  expect(await json('verify', '--url', store, '--deep')).toMatchObject([
    { problem: 'corrupt', topic: 'orders', partition: 1 },
  ])
  await expect(kafka.contents('orders')).rejects.toMatchObject({ errorName: 'UNKNOWN_SERVER_ERROR' })
  expect(await json('status')).toMatchObject([
    { fetchErrors: 1, lastError: { message: expect.stringContaining('checksum') } },
  ])
  writeFileSync(path, bytes)
})

it('restores a topic in a new cluster, and accepts a lost segment only on request', { tags: 'slow' }, async () => {
  await kafka.stop()
  kafka = await startCommandFixture(settings)
  expect((await runOttla('tiered', 'list', '--url', store)).out).toMatch(/\norders +\S{22} +2 +6 /)
  expect((await kafka.ottla('tiered', 'restore', 'order', '--url', store)).err).toContain('has no topic order;')
  rmSync(logOf(1, 1).replace(/log$/, 'rsm-manifest'))
  expect(await kafka.ottla('tiered', 'restore', 'orders', '--url', store)).toMatchObject({
    code: 1,
    err: expect.stringContaining('partition 1: no segment has the offsets 1 to 1'),
  })
  // The second run finds the topic restored already.
  for (const _run of [1, 2]) {
    expect(await json('restore', 'orders', '--url', store, '--allow-gaps')).toMatchObject([
      { endOffset: 3 },
      { endOffset: 3 },
    ])
  }
  expect(await kafka.contents('orders')).toEqual(written.toSpliced(4, 1))
  expect((await kafka.client.topic('orders')).partitions).toHaveLength(3)
  // The remains of the lost segment count as orphans only once the objects belong to this cluster.
  expect(await json('verify', '--url', store)).toEqual([])
  expect((await kafka.ottla('tiered', 'restore', 'orders', '--url', store, '--allow-gaps', '--take-over')).code).toBe(0)
  await eventually(async () =>
    expect(await json('verify', '--url', store)).toMatchObject([{ problem: 'orphan' }, { problem: 'orphan' }]),
  )
})
