import { type Client, connect, succeeded } from '@ottla/client'
import { expect, test } from 'vitest'
import { countingSource } from '../testing/counting-source.ts'
import { clusterSettings, type SimulatedConnect, simulateConnect } from '../testing/simulated-connect.ts'
import { FencingWriter } from './fencing-writer.ts'
import { TopicLog } from './topic-log.ts'

async function open({ world }: SimulatedConnect, isOrdered = false) {
  const { platform } = world.node('worker')
  const client = await connect({ bootstrapServers: 'broker:9092', platform, metadataMaxAgeMs: 2_000 })
  const state: Record<string, string | null> = {}
  const options = { client, topic: { name: 'state', partitions: 1 }, isOrdered, logger: platform.logger }
  const log = new TopicLog(options, ({ key, value }) => {
    state[key] = value
  })
  await log.start()
  await log.readToEnd()
  return { log, state, client }
}

async function grow(client: Client, topic: string, count: number): Promise<void> {
  succeeded(await client.admin.topics.createPartitions([{ topic, count }]))
  await client.topic(topic, { fresh: true })
}

test('reads added partitions, both on request and in the background', { tags: 'slow' }, () =>
  simulateConnect(async (scene) => {
    const { log, state } = await open(scene)
    await grow(scene.client, 'state', 2)
    await scene.client.produce('state', [{ key: 'a', value: '1', partition: 1 }])
    await log.readToEnd()
    expect(state).toEqual({ a: '1' })
    await grow(scene.client, 'state', 3)
    await scene.client.produce('state', [{ key: 'a', value: '2', partition: 2 }])
    await scene.eventually(() => expect(state).toEqual({ a: '2' }))
  }),
)

test('prefers the newest record of a key that is in two partitions, and deletes it from both', () =>
  simulateConnect(async (scene) => {
    const { client } = scene
    await client.admin.createTopic({ name: 'state', partitions: 2, configs: { 'cleanup.policy': 'compact' } })
    for (const [partition, value] of ['old', 'new'].entries()) {
      await client.produce('state', [
        { key: 'a', value, partition },
        { key: 'b', value, partition: 1 - partition },
      ])
      await scene.world.sleep(10)
    }
    const { log, state } = await open(scene)
    expect(state).toEqual({ a: 'new', b: 'new' })
    await log.write([{ key: 'a', value: null }])
    const partitions = [0, 1].map((partition) => ({ topic: 'state', partition }))
    expect(await client.admin.partitions.offsetsAt(partitions, 'latest')).toEqual([3, 3])
  }))

test('keeps an ordered log in its first partition', () =>
  simulateConnect(async (scene) => {
    const { log, client } = await open(scene, true)
    await grow(client, 'state', 5)
    await log.write([{ key: 'a', value: 'plain' }])
    const writer = new FencingWriter({ client, topic: 'state', transactionalId: 'leader' })
    await writer.claim()
    await writer.write(log.route([{ key: 'a', value: 'fenced' }]))
    await scene.world.sleep(500)
    expect(await scene.values('state')).toEqual(['plain', 'fenced'])
  }))

test.each(['disabled', 'enabled'])(
  'resumes a source after its internal topics have grown, with exactly-once %s',
  { tags: 'slow' },
  (support) =>
    simulateConnect(async ({ world, client, start, values, eventually }) => {
      const settings = { ...clusterSettings('g'), 'exactly.once.source.support': support }
      for (const count of [1, 2, 3]) {
        const worker = await start('a', [countingSource().plugin], settings)
        await worker.herder.putConnector('x', { 'connector.class': 'Counting', count: `${count}` })
        await eventually(async () => expect(await values('x')).toHaveLength(count))
        await world.sleep(1_500)
        await worker.stop()
        for (const topic of ['g-offset', 'g-status']) await grow(client, topic, count + 3)
      }
      expect(await values('x')).toEqual(['0:1', '0:2', '0:3'])
      // Compaction can remove the earlier offsets only if the last one is in their partition.
      expect(await values('g-offset')).toContain('{"last":3}')
    }),
)
