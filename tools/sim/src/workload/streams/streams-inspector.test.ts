// @module-tag sim
import { expect, test } from 'vitest'
import { play } from '../../client/stage.ts'
import { StreamsInspector } from './streams-inspector.ts'
import { drawStreamsPlan } from './streams-plan.ts'
import { outputTopics } from './streams-program.ts'

test('the output is not stable while an abandoned transaction hides committed results', () =>
  play(async (stage) => {
    const client = stage.client()
    for (const name of outputTopics) await client.admin.createTopic({ name, partitions: 1 })
    const inspector = new StreamsInspector(client, { ...drawStreamsPlan(stage.world.random), partitionCount: 1 })
    const abandoned = client.producer({ transactionalId: 'lost-disk', transactionTimeoutMs: 10_000 })
    await abandoned.begin()
    await abandoned.send('totals', [{ key: 'a', value: '1' }])
    await client.produce('totals', [{ key: 'a', value: '2' }])
    expect(await inspector.isOutputStable()).toBe(false)
    await stage.world.sleep(30_000)
    expect(await inspector.isOutputStable()).toBe(true)
    expect((await inspector.results()).totals).toEqual([{ key: 'a', value: '2' }])
  }))
