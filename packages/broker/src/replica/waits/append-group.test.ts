import { fetchApi, produceApi } from '@ottla/protocol/messages'
import { expect, it } from 'vitest'
import { batchOf, ServedBroker } from '../../testing/served-broker.ts'

const PARTITIONS = [0, 1, 2, 3, 4, 5]

/** Writes to all partitions in one request while a fetch waits, and returns the topic of each partition that it gets. */
function fetchDuringProduce(served: ServedBroker, names: string[], fetchOffset: number): Promise<string[]> {
  return served.world.run(async () => {
    const partitions = PARTITIONS.map((partition) => ({ partition, fetchOffset, partitionMaxBytes: 10_000 }))
    const topics = names.map((topic) => ({ topic, partitions }))
    const fetching = served.connection.send(fetchApi, { maxWaitMs: 20_000, minBytes: 1, topics }, { versionMax: 12 })
    const producer = await served.simulated.connect()
    await served.world.sleep(100)
    const topicData = names.map((name) => ({
      name,
      partitionData: PARTITIONS.map((index) => ({ index, records: batchOf(1) })),
    }))
    const startMs = served.world.nowMs
    const producing = producer.send(produceApi, { acks: 1, topicData }, { versionMax: 12 })
    const { responses } = await fetching
    expect(served.world.nowMs - startMs).toBeLessThan(1_000)
    await producing
    return responses.flatMap(({ topic, partitions }) =>
      partitions.filter(({ records }) => records?.length).map(() => topic),
    )
  })
}

it('returns all partitions of a produce request in one fetch, also at their first write', async () => {
  const served = await ServedBroker.start('one wake-up')
  await served.createTopic('orders', PARTITIONS.length)
  for (const offset of [0, 1]) expect(await fetchDuringProduce(served, ['orders'], offset)).toHaveLength(6)
})

it('does not wait for logs that must roll a segment first', async () => {
  const served = await ServedBroker.start('slow logs')
  await served.createTopic('orders', PARTITIONS.length)
  await served.createTopic('slow', PARTITIONS.length, { 'segment.ms': '1', 'message.timestamp.type': 'LogAppendTime' })
  await fetchDuringProduce(served, ['slow', 'orders'], 0)
  expect(await fetchDuringProduce(served, ['slow', 'orders'], 1)).toEqual(PARTITIONS.map(() => 'orders'))
})

it('does not wait for logs whose earlier writes hang', async () => {
  const served = await ServedBroker.start('hanging logs')
  for (const name of ['orders', 'slow']) await served.createTopic(name, PARTITIONS.length)
  await fetchDuringProduce(served, ['slow', 'orders'], 0)
  served.world.after(5_000, 'the disk responds', served.simulated.node.disk.faults.hang({ path: /slow-/ }))
  const partitionData = PARTITIONS.map((index) => ({ index, records: batchOf(1) }))
  const other = await served.world.run(() => served.simulated.connect())
  const earlier = other.send(produceApi, { acks: 1, topicData: [{ name: 'slow', partitionData }] }, { versionMax: 12 })
  expect(await fetchDuringProduce(served, ['slow', 'orders'], 1)).toEqual(PARTITIONS.map(() => 'orders'))
  await served.world.run(() => earlier)
})
