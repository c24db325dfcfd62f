import { World } from '@ottla/platform/simulated'
import { createTopicsApi, deleteRecordsApi, produceApi } from '@ottla/protocol/messages'
import { expect, it, onTestFinished, vi } from 'vitest'
import { batchOf } from '../testing/served-broker.ts'
import { SimulatedCluster } from '../testing/simulated-cluster.ts'
import { FetchSessions } from './fetch-sessions.ts'
import { Partition } from './partition.ts'

const PARTITIONS = Array.from({ length: 30 }, (_, partition) => partition)
const WAIT_MS = 4_000

// With retention, each replica has deleted the records by itself before DeleteRecords waits for the follower.
it.each(['-1', '1000'])(
  "a follower's fetches skip idle partitions, and replicate their changes at once (retention %s)",
  {
    tags: 'slow',
  },
  async (retentionMs) => {
    const world = new World('idle partitions')
    const settings = {
      'log.retention.ms': retentionMs,
      'min.insync.replicas': '2',
      'replica.fetch.wait.max.ms': String(WAIT_MS),
    }
    const cluster = await SimulatedCluster.prepare(world, { controllerIds: [1], brokerIds: [1, 2], settings })
    const noted = vi.spyOn(Partition.prototype, 'noteFetch')
    onTestFinished(() => noted.mockRestore())
    const countVisits = (index: number) =>
      (noted.mock.contexts as Partition[]).filter(({ partition }) => partition === index).length
    await world.run(async () => {
      await cluster.start()
      const leader = await cluster.connect(1)
      const assignments = PARTITIONS.map((partitionIndex) => ({ partitionIndex, brokerIds: [1, 2] }))
      const topic = { name: 't', numPartitions: -1, replicationFactor: -1, assignments }
      const { topicId } = (await leader.send(createTopicsApi, { topics: [topic], timeoutMs: 20_000 })).topics[0]!
      // A request times out if it has to wait for the end of the follower's fetch.
      const timeoutMs = WAIT_MS / 10
      const write = async (index: number) => {
        const topicData = [{ topicId, partitionData: [{ index, records: batchOf(1) }] }]
        const { responses } = await leader.send(produceApi, { acks: -1, timeoutMs, topicData })
        expect(responses[0]!.partitionResponses[0]!.errorCode).toBe(0)
      }
      const keepBusy = async (count: number) => {
        for (let index = 0; index < count; index += 1) await write(0).then(() => world.sleep(WAIT_MS / 10))
      }
      await world.sleep(3 * WAIT_MS)
      for (const index of [1, 2, 3]) await write(index)
      await keepBusy(40)
      noted.mockClear()
      await keepBusy(30)
      expect(countVisits(0)).toBeGreaterThanOrEqual(30)
      expect(countVisits(20)).toBe(0)
      for (const partitionIndex of [1, 2, 3]) {
        await write(10 + partitionIndex)
        const topics = [{ name: 't', partitions: [{ partitionIndex, offset: 1 }] }]
        const deleted = await leader.send(deleteRecordsApi, { topics, timeoutMs })
        expect(deleted.topics[0]!.partitions[0]).toMatchObject({ errorCode: 0, lowWatermark: 1 })
      }
      await cluster.stop()
    })
  },
)

it('stops watching partitions that are forgotten or listed again, and those of a closed session', () => {
  const { clock, random } = new World(1).node('n').platform
  const sessions = new FetchSessions({ slotCount: 1, clock, random })
  const targets = PARTITIONS.map((partition) => ({ topic: 't', partition }))
  const begin = (claim: object) =>
    sessions.begin({ isFollower: true, targets: [], forgotten: [], ...claim } as never) as Exclude<
      ReturnType<typeof sessions.begin>,
      string
    >
  const sessionId = begin({ sessionId: 0, sessionEpoch: 0, targets }).sessionIdOf()
  const first = begin({ sessionId, sessionEpoch: 1 })
  const watched = new Set()
  const skipAll = () => {
    const summary = { hasRecords: false, hasError: false, isDiverging: false, highWatermark: 0, logStartOffset: 0 }
    for (const one of first.partitions) {
      one.topicName = 't'
      first.mustInclude(one, summary, () => watched.add(one) && (() => watched.delete(one)))
    }
  }
  skipAll()
  const next = begin({ sessionId, sessionEpoch: 2, targets: [targets[3]], forgotten: [targets[4]] })
  expect([next.partitions.map(({ target }) => target.partition), watched.size]).toEqual([[3], 28])
  begin({ sessionId, sessionEpoch: -1 })
  skipAll()
  expect(watched.size).toBe(0)
})
