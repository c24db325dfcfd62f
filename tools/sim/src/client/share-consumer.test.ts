// @module-tag sim
import { SimulatedCluster } from '@ottla/broker/testing'
import { Client, succeeded } from '@ottla/client'
import { World } from '@ottla/platform/simulated'
import type { ShareFetchResponse } from '@ottla/protocol/messages'
import { expect, it } from 'vitest'

it('locks records at one broker at a time with record_limit, and starves none (KAFKA-19767)', async () => {
  const world = new World(1)
  const settings = { 'share.coordinator.state.topic.num.partitions': '1', 'offsets.topic.num.partitions': '1' }
  const cluster = await SimulatedCluster.prepare(world, { controllerIds: [1], brokerIds: [1, 2, 3], settings })
  await world.run(async () => {
    await cluster.start()
    let acquiredCount = 0
    const onAnswered = ({ api }: { api: { name: string } }, response: unknown) => {
      if (api.name !== 'ShareFetch') return
      const partitions = (response as ShareFetchResponse).responses.flatMap((topic) => topic.partitions)
      acquiredCount += partitions.flatMap(({ acquiredRecords }) => acquiredRecords).length
    }
    const observer = { onAnswered, onSent() {}, onTimedOut() {} }
    const client = new Client({ bootstrapServers: 'node-1:9092', platform: world.node('client').platform, observer })
    await client.admin.createTopic({ name: 'jobs', partitions: 3 })
    const changes = [{ name: 'share.auto.offset.reset', value: 'earliest', operation: 'set' as const }]
    succeeded(await client.admin.configs.alter([{ resource: { type: 'group', name: 'g' }, changes }]))
    const worker = client.shareConsumer({
      groupId: 'g',
      topics: ['jobs'],
      shareAcquireMode: 'record_limit',
      maxPollRecords: 1,
    })
    const seen: number[] = []
    await client.produce(
      'jobs',
      [0, 1, 2, 0, 1, 2, 0, 1, 2].map((partition) => ({ partition, value: 'job' })),
    )
    for await (const { partition } of worker) {
      await world.sleep(200)
      expect(seen.push(partition)).toBe(acquiredCount)
      if (seen.length === 9) break
    }
    expect(new Set(seen.slice(0, 6)).size).toBe(3)
  })
})
