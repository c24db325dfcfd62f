import { type DiskBroker, startDiskBroker } from '@ottla/broker/testing'
import { type Client, connect, succeeded } from '@ottla/client'
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest'
import { TopicScan, type TopicScanOptions } from '../index.ts'

let broker: DiskBroker
let client: Client

beforeAll(async () => {
  broker = await startDiskBroker({ settings: { 'transaction.state.log.num.partitions': '1' } })
  client = await connect({ bootstrapServers: broker.bootstrap })
  succeeded(await client.admin.topics.create([{ name: 'orders', partitions: 3 }, { name: 'live' }]))
  const producer = client.producer({ transactionalId: 'scan' })
  const record = (partition: number, value: string, timestampMs: number) => ({ partition, value, timestampMs })
  const records = [record(0, 'a', 1000), record(0, 'b', 3000), record(0, 'c', 2000), record(1, 'd', 1000)]
  await producer.transaction(({ send }) => send('orders', records))
  await producer.begin()
  await producer.send('orders', record(1, 'aborted', 5000))
  await producer.abort()
  // The next transaction can begin only after the markers of the earlier ones are written.
  await producer.transaction(({ send }) => send('live', { value: 'old' }))
})

afterAll(async () => {
  await client.close()
  await broker.stop()
})

test.each<[Partial<TopicScanOptions>, string]>([
  [{}, 'a b c d'],
  [{ isolationLevel: 'read_uncommitted' }, 'a aborted b c d'],
  [{ partitions: [1, 2] }, 'd'],
  [{ fromOffset: 1, toOffset: 1 }, 'b'],
  [{ fromOffset: 100 }, ''],
  [{ fromTimestampMs: 2500 }, 'b c'],
  [{ from: 'latest' }, ''],
])('reads %j up to the end, past transaction markers', async (options, expected) => {
  const values: string[] = []
  for await (const records of await TopicScan.open(client, { topic: 'orders', ...options })) {
    values.push(...records.map(({ value }) => Buffer.from(value!).toString()))
  }
  expect(values.sort().join(' ')).toBe(expected)
  expect(await client.admin.groups.list()).toEqual([])
})

test('follows a topic from the moment of opening until its signal aborts', async () => {
  const stop = new AbortController()
  const scan = await TopicScan.open(client, { topic: 'live', from: 'latest', follows: true, signal: stop.signal })
  await client.produce('live', [{ value: 'new' }])
  const batches = scan[Symbol.asyncIterator]()
  expect(String(Buffer.from((await batches.next()).value[0].value))).toBe('new')
  const waiting = batches.next()
  stop.abort(new Error('stopped'))
  await expect(waiting).rejects.toThrow('stopped')
})

test('follows a partition that is added while another one has records', async () => {
  succeeded(await client.admin.topics.create([{ name: 'growing', partitions: 1 }]))
  const scan = await TopicScan.open(client, { topic: 'growing', follows: true })
  await client.produce('growing', [{ value: 'first' }])
  const partitions: number[] = []
  for await (const [record] of scan) {
    if (partitions.push(record!.partition) === 2) break
    succeeded(await client.admin.topics.createPartitions([{ topic: 'growing', count: 2 }]))
    await vi.waitFor(
      async () => expect((await client.topic('growing', { fresh: true })).partitions).toHaveLength(2),
      30_000,
    )
    await client.produce('growing', [{ partition: 1, value: 'second' }])
    const monotonicMs = client.clock.monotonicMs.bind(client.clock)
    const skipped = vi.spyOn(client.clock, 'monotonicMs').mockImplementation(() => monotonicMs() + 10_000)
    onTestFinished(() => skipped.mockRestore())
  }
  expect(partitions).toEqual([0, 1])
})

test('rejects a partition that does not exist', async () => {
  await expect(TopicScan.open(client, { topic: 'live', partitions: [1] })).rejects.toThrow('has no partition 1')
})
