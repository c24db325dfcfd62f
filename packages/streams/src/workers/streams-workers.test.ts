import { type DiskBroker, startDiskBroker } from '@ottla/broker/testing'
import { connect } from '@ottla/client'
import { temporaryDirectory } from '@ottla/platform/testing'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { logAndContinue } from '../index.ts'
import { StreamsWorkers } from './index.ts'

/** The worker module. Node loads it directly, so it needs the built packages. */
const module = new URL('../../testdata/counting-worker.mjs', import.meta.url)
const stateDir = temporaryDirectory(afterAll)
let broker: DiskBroker

beforeAll(async () => {
  broker = await startDiskBroker({ settings: { 'group.initial.rebalance.delay.ms': '0' } })
})

afterAll(() => broker.stop())

test('workers share the tasks, answer calls, and all stop when one fails', { tags: 'slow' }, async () => {
  const bootstrapServers = broker.bootstrap
  const client = await connect({ bootstrapServers })
  const consumer = { groupInstanceId: 'machine', heartbeatIntervalMs: 200 }
  // Vitest's own execArgv would make the workers load the TypeScript sources.
  const workers = new StreamsWorkers(module, { workerCount: 2, execArgv: [], bootstrapServers, stateDir, consumer })
  try {
    await client.admin.createTopic({ name: 'words', partitions: 2 })
    await client.produce(
      'words',
      [0, 1, 1].map((partition) => ({ key: `word ${partition}`, value: '', partition })),
    )
    await workers.start()
    const counts = async () => (await workers.call<[string, number][]>('counts')).map(String).sort()
    await vi.waitFor(async () => expect(await counts()).toEqual(['word 0,1', 'word 1,2']), 120_000)
    expect(new Set((await workers.reports()).map(({ processId }) => processId)).size).toBe(2)
    await expect(workers.call('unknown')).rejects.toMatchObject({ reason: 'unknown-store' })
    await expect(workers.call('toString')).rejects.toThrow('its calls are: counts, unknown')
    await client.produce('words', [{ key: 'word', value: 'poison' }])
    await expect(workers.waitUntil('stopped')).rejects.toMatchObject({ kind: 'processing' })
    await expect(workers.reports()).rejects.toThrow('has ended')
  } finally {
    await Promise.all([workers.close(), client.close()])
  }
})

test.each([
  ['absent.mjs', 'Cannot find module'],
  [new URL('data:text/javascript,export default 1'), 'its default export is not a result of streamsWorker()'],
])('a module that cannot be used fails the start: %s', async (path, message) => {
  const workers = new StreamsWorkers(path, { workerCount: 1 })
  await expect(workers.start()).rejects.toThrow(message)
  expect(workers.state).toBe('failed')
})

test('a function among the options is rejected by name', () => {
  expect(() => new StreamsWorkers(module, { workerCount: 1, processingExceptionHandler: logAndContinue })).toThrow(
    'processingExceptionHandler cannot be passed to a worker',
  )
})
