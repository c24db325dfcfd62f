import { TransientError } from '@ottla/platform'
import { World } from '@ottla/platform/simulated'
import { expect, it } from 'vitest'
import type { Deserializer } from '../../serde/index.ts'
import { StubCluster } from '../../testing/stub-cluster.ts'
import { Consumer } from '../consumer.ts'
import type { ConsumerOptions } from '../consumer-options.ts'

function setUp(options: ConsumerOptions<unknown, unknown>) {
  const world = new World(1)
  const stub = new StubCluster(world.node('consumer').platform)
  stub.createTopic('orders', 2)
  const settings = { groupId: 'g', topics: 'orders', autoOffsetReset: 'earliest', autoCommitIntervalMs: 50 } as const
  return { world, stub, consumer: new Consumer(stub.cluster, { ...settings, ...options }) }
}

/** Fails for the value `new` while the registry is down, and always for the value `bad`. */
function flaky(registry: { isDown: boolean }, isAsync: boolean): Deserializer<string> {
  const read = (bytes: Uint8Array) => {
    const value = Buffer.from(bytes).toString()
    if (value === 'bad') throw new SyntaxError('not a record')
    if (value === 'new' && registry.isDown) throw new Error('no schema', { cause: new TransientError('503') })
    return value
  }
  return { deserialize: isAsync ? async (bytes) => read(bytes) : read }
}

const cases = (['skip', 'stop', 'a function'] as const).flatMap((mode) =>
  (['eachRecord', 'eachBatch'] as const).flatMap((way) => [true, false].map((isAsync) => ({ mode, way, isAsync }))),
)

it.each(cases)('waits for the end of an outage with $mode and $way (async: $isAsync)', ({ mode, way, isAsync }) => {
  const registry = { isDown: true }
  const undecodable = mode === 'a function' ? () => undefined : mode
  const { world, stub, consumer } = setUp({ value: flaky(registry, isAsync), undecodable })
  return world.run(async () => {
    stub.append('orders', 0, mode === 'stop' ? ['new', 'last'] : ['new', 'bad', 'last'])
    stub.append('orders', 1, ['other'])
    const seen: unknown[] = []
    const running = consumer.run(
      way === 'eachRecord'
        ? { eachRecord: ({ value }) => seen.push(value) }
        : { eachBatch: ({ records }) => seen.push(...records.map(({ value }) => value)) },
    )
    await world.sleep(60_000)
    expect([seen, stub.committed.get('0 orders') ?? 0]).toEqual([['other'], 0])
    expect(world.log.tail(5).join()).toContain('a deserializer is unavailable')
    registry.isDown = false
    await world.sleep(10_000)
    expect(seen).toEqual(['other', 'new', 'last'])
    await consumer.close()
    await running
  })
})

it('does not commit a record that is still being handled when a later record fails', () => {
  const { world, stub, consumer } = setUp({ value: flaky({ isDown: true }, true) })
  return world.run(async () => {
    stub.append('orders', 0, ['slow', 'new'])
    const running = consumer.run({ concurrency: 2, by: 'key', eachRecord: () => world.sleep(10_000) })
    await world.sleep(5_000)
    expect(stub.committed.get('0 orders') ?? 0).toBe(0)
    await world.sleep(10_000)
    expect(stub.committed.get('0 orders')).toBe(1)
    await consumer.close()
    await running
  })
})

it('applies a seek to the end if a record is fetched again during the lookup', () => {
  const { world, stub, consumer } = setUp({ value: flaky({ isDown: true }, false) })
  return world.run(async () => {
    const place = { topic: 'orders', partition: 0 }
    stub.append('orders', 0, ['new', 'last'])
    const running = consumer.run({ eachRecord: () => undefined })
    await world.sleep(5_000)
    const { cluster } = stub
    const retrying = cluster.retrying.bind(cluster)
    cluster.retrying = (...args) => world.sleep(30_000).then(() => retrying(...args))
    await consumer.seek(place, 'latest')
    cluster.retrying = retrying
    expect(await consumer.position(place)).toBe(2)
    await consumer.close()
    await running
  })
})
