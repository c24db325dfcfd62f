import { string, topic } from '@ottla/client'
import { World } from '@ottla/platform/simulated'
import { expect, test } from 'vitest'
import { StreamsBuilder } from '../index.ts'
import { instanceView } from '../query/queryable.ts'
import { TopologyTestDriver } from '../testing/index.ts'
import { ChangeStream } from './change-stream.ts'
import { Router } from './router.ts'
import type { StoreRequest } from './store-request.ts'

test.for([
  ['an unprintable value', { toJSON: () => JSON.parse('') }, /"a change could not be converted to JSON"}\n\n$/],
  ['a client that is 32 MiB behind', { toJSON: () => 'x'.repeat(32 * 1024 * 1024) }, /^destroyed$/],
] as const)('a stream has heartbeats until %s ends it, which does not fail the task', async ([, value, ending]) => {
  const world = new World(1)
  await world.run(async () => {
    let readCount = 0
    const input = topic('in', { key: string(), value: string() })
    const builder = new StreamsBuilder()
    const deserialize = () => ({ toJSON: () => ++readCount && value.toJSON() }) as never
    builder.stream(input).toTable({ store: 's', value: { ...string(), deserialize } })
    const driver = new TopologyTestDriver(builder.build())
    const parts = {
      router: new Router(driver[instanceView](), 'http'),
      clock: world.node('a').platform.clock,
      logger: { error: () => {} },
    }
    const stream = new ChangeStream(parts, {
      store: { name: 's', hasTimestamps: true },
      partitions: [0],
    } as unknown as StoreRequest)
    await stream.open()
    await world.sleep(40_000)
    let text = ''
    while (stream.body.readableLength > 0) text += stream.body.read()
    expect(text).toBe('retry: 1000\n\n:\n\n:\n\n')
    for (const key of ['a', 'b']) await driver.createInputTopic(input).pipeInput(key, 'v')
    stream.end('again')
    await world.sleep(40_000)
    expect(stream.body.destroyed ? 'destroyed' : String(stream.body.read())).toMatch(ending)
    expect(readCount).toBe(1)
  })
})
