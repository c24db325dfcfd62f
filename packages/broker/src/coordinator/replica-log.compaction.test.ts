import { SeededRandom, World } from '@ottla/platform/simulated'
import * as messages from '@ottla/protocol/messages'
import { batches } from '@ottla/protocol/record'
import { expect, it } from 'vitest'
import { SimulatedCluster } from '../testing/simulated-cluster.ts'

const OFFSETS = '__consumer_offsets'
const groupId = 'shop'
const settings = { 'log.cleaner.backoff.ms': '500', 'transaction.partition.verification.enable': 'false' }

/** Commits offsets in and outside of transactions, with restarts. Returns all responses and the final size of the log. */
async function play(policy: string) {
  const world = new World('compacted offsets')
  const random = new SeededRandom(1)
  const cluster = await SimulatedCluster.prepare(world, { controllerIds: [1], brokerIds: [1], settings })
  return world.run(async () => {
    await cluster.start()
    let connection = await cluster.connect(1)
    const configs = Object.entries({
      'cleanup.policy': policy,
      'segment.ms': '100',
      'delete.retention.ms': '100',
      'min.cleanable.dirty.ratio': '0',
    }).map(([name, value]) => ({ name, value }))
    await connection.send(messages.createTopicsApi, {
      timeoutMs: 5_000,
      topics: [
        { name: OFFSETS, numPartitions: 1, replicationFactor: 1, configs },
        { name: 'orders', numPartitions: 3, replicationFactor: 1 },
      ],
    })
    const responses: unknown[] = []
    const outcomes = new Set<string>()
    for (let step = 1; step <= 80; step++) {
      await world.sleep(300)
      const producerId = random.integer(2)
      const topics = [{ name: 'orders', partitions: [{ partitionIndex: random.integer(3), committedOffset: step }] }]
      const markers = [
        { producerId, transactionResult: random.chance(0.5), topics: [{ name: OFFSETS, partitionIndexes: [0] }] },
      ]
      const send = () =>
        connection.send(
          messages.txnOffsetCommitApi,
          { transactionalId: 't', groupId, producerId, topics },
          { versionMax: 3 },
        )
      const end = () => connection.send(messages.writeTxnMarkersApi, { markers })
      const commit = () => connection.send(messages.offsetCommitApi, { groupId, topics }, { versionMax: 9 })
      const remove = () => connection.send(messages.offsetDeleteApi, { groupId, topics })
      responses.push(await random.pick<() => Promise<unknown>>([send, send, send, end, end, end, commit, remove])())
      if (step % 10 === 0) {
        await cluster.stop()
        await cluster.start()
        await world.sleep(1_000)
        connection = await cluster.connect(1)
      }
      for (const requireStable of [true, false]) {
        const request = { groupId, requireStable, topics: [{ name: 'orders', partitionIndexes: [0, 1, 2] }] }
        const { partitions } = (await connection.send(messages.offsetFetchApi, request, { versionMax: 7 })).topics[0]!
        responses.push(partitions)
        if (step % 10 === 0)
          for (const { errorCode, committedOffset } of partitions) outcomes.add(`${errorCode} ${committedOffset > 0}`)
      }
    }
    // Some loads found pending offsets (UNSTABLE_OFFSET_COMMIT), and some found committed ones.
    expect([...outcomes]).toEqual(expect.arrayContaining(['88 false', '0 true']))
    let recordCount = 0
    for (let fetchOffset = 0, before = -1; fetchOffset > before;) {
      before = fetchOffset
      const topics = [{ topic: OFFSETS, partitions: [{ fetchOffset, partitionMaxBytes: 1_000_000 }] }]
      const fetched = await connection.send(messages.fetchApi, { topics }, { versionMax: 12 })
      for (const batch of batches(fetched.responses[0]!.partitions[0]!.records!)) {
        recordCount += batch.recordCount
        fetchOffset = batch.lastOffset + 1
      }
    }
    return { responses, recordCount }
  })
}

it('committed, aborted and pending offsets continue from a compacted log as from the whole one', {
  tags: 'slow',
}, async () => {
  const [whole, compacted] = [await play('delete'), await play('compact')]
  expect(compacted.responses).toEqual(whole.responses)
  expect(compacted.recordCount).toBeLessThan(whole.recordCount / 2)
})
