import { connect, succeeded } from '@ottla/client'
import { World } from '@ottla/platform/simulated'
import { DELIVER_AT_HEADER } from '@ottla/protocol/internal/job-headers'
import { afterEach, expect, it, vi } from 'vitest'
import { SimulatedBroker } from '../testing/index.ts'
import { PagePool } from './page-pool.ts'
import { PartitionReader } from './partition-reader.ts'

const COUNT = 3_000
const textOf = (offset: number) => `${offset}`.padEnd(offset % 500 === 7 ? 10_000 : 40, '.')

afterEach(() => void vi.restoreAllMocks())

/** Consumes records that are due in scattered order within six seconds. One of them is released once. */
async function workOff(options: { compressionType?: 'snappy'; trimTo?: number } = {}) {
  const world = new World('prefetch')
  const broker = await SimulatedBroker.prepare(world, {})
  return world.run(async () => {
    await broker.start()
    const { clientPlatform: platform } = broker
    await using client = await connect({ bootstrapServers: `${broker.node.name}:${broker.port}`, platform })
    await client.admin.createTopic({ name: 'jobs' })
    const settings = { 'share.auto.offset.reset': 'earliest', 'share.delivery.delay.headers.enable': 'true' }
    const changes = Object.entries(settings).map(([name, value]) => ({ name, value, operation: 'set' as const }))
    succeeded(await client.admin.configs.alter([{ resource: { type: 'group', name: 'g' }, changes }]))
    const firstMs = platform.clock.now() + 20_000
    const dueMsOf = (offset: number) => firstMs + ((offset * 1_237) % COUNT) * 2
    const producer = client.producer({ compressionType: options.compressionType ?? 'none' })
    const records = Array.from({ length: COUNT }, (_, offset) => ({
      value: textOf(offset),
      headers: [{ key: DELIVER_AT_HEADER, value: String(dueMsOf(offset)) }],
    }))
    for (let from = 0; from < COUNT; from += 50) await producer.send('jobs', records.slice(from, from + 50))
    const worker = client.shareConsumer({ groupId: 'g', topics: 'jobs' })
    expect(await worker.poll({ timeoutMs: 10_000 })).toEqual([])
    const { trimTo = 0 } = options
    succeeded(await client.admin.topics.deleteRecords([{ topic: 'jobs', partition: 0, offset: trimTo }]))
    const read = vi.spyOn(PartitionReader.prototype, 'read')
    const offsets: number[] = []
    while (platform.clock.now() < firstMs + 25_000) {
      for (const record of await worker.poll()) {
        const { offset, value, deliveryCount } = record
        expect(Buffer.from(value!).toString()).toBe(textOf(offset))
        expect(platform.clock.now() - dueMsOf(offset)).toSatisfy((lateMs: number) => lateMs >= 0 && lateMs < 100)
        if (offset === 2_500 && deliveryCount === 1) record.release()
        else offsets.push(offset)
      }
    }
    expect(offsets.sort((a, b) => a - b)).toEqual(Array.from({ length: COUNT - trimTo }, (_, index) => trimTo + index))
    return read.mock.calls.length
  })
}

it.each([{}, { compressionType: 'snappy' }, { trimTo: 400 }] as const)(
  'delivers scattered records once, whole and in time, with few reads, and frees its memory: %j',
  { tags: 'slow' },
  async (options) => {
    const take = vi.spyOn(PagePool.prototype, 'take')
    expect(await workOff(options)).toBeLessThan(COUNT / 20)
    expect((take.mock.contexts[0] as PagePool).takenCount).toBe(0)
  },
)

it('reads the records from the log if the prefetch memory is exhausted', { tags: 'slow' }, async () => {
  vi.spyOn(PagePool.prototype, 'take').mockReturnValue(undefined)
  expect(await workOff()).toBeGreaterThan(COUNT / 2)
})
