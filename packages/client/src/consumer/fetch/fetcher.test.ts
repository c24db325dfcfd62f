// @ts-nocheck
import { World } from '@ottla/platform/simulated'
import { errorCodes } from '@ottla/protocol'
import { fetchApi } from '@ottla/protocol/messages'
import { beforeEach, expect, it, vi } from 'vitest'
import { StubCluster } from '../../testing/stub-cluster.ts'
import { AssignedPartition } from './assigned-partition.ts'
import { Fetcher } from './fetcher.ts'

let world: World
let stub: StubCluster
let events: string[]
beforeEach(() => {
  world = new World(5)
  stub = new StubCluster(world.node('reader').platform)
  stub.createTopic('t')
  events = []
})

const reading = (options = {}) => {
  const fetcher = new Fetcher({
    cluster: stub.cluster,
    purpose: 'fetch',
    minBytes: 1,
    maxBytes: 1_000,
    maxWaitMs: 500,
    partitionMaxBytes: 100,
    isCommittedOnly: false,
    isCrcChecked: true,
    rackId: '',
    followerMaxAgeMs: 1_000,
    onData: () => events.push('data'),
    onLostPosition: (_, truncatedTo) => events.push(`lost ${truncatedTo}`),
    onFailed: ({ message }) => events.push(message),
    ...options,
  })
  const partition = new AssignedPartition('t', 0)
  partition.moveTo(0)
  fetcher.add(partition)
  return { fetcher, partition }
}
const requests = () => stub.asked.filter(({ api }) => api === 'Fetch').map(({ request }) => request)
/** Overrides the stub's next Fetch response only. */
const answerOnce = (partition, more = {}) => {
  stub.answers.set(fetchApi.key, ({ topics }) => {
    stub.answers.delete(fetchApi.key)
    return { responses: [{ topicId: topics[0].topicId, partitions: [{ partitionIndex: 0, ...partition }] }], ...more }
  })
}

it('prefetches up to a limit and continues when there is room', async () => {
  stub.append('t', 0, ['a'])
  const { fetcher, partition } = reading()
  await world.until(() => partition.buffer.chunks.length === 1)
  for (const value of ['b', 'c', 'd']) {
    stub.append('t', 0, [value])
    await world.advance(50)
  }
  expect(partition.buffer.chunks).toHaveLength(3)
  const count = requests().length
  await world.advance(2_000)
  expect(requests()).toHaveLength(count)
  partition.buffer.shift()
  fetcher.pump()
  await world.until(() => partition.buffer.fetchOffset === 4)
  void fetcher.close()
})

it('resets its position in a recreated topic and discards the records fetched from it', async () => {
  stub.append('t', 0, ['old'])
  const { fetcher, partition } = reading({
    onLostPosition: (lost, truncatedTo) => {
      events.push(`lost ${truncatedTo}`)
      lost.moveTo(undefined)
    },
  })
  await world.until(() => partition.buffer.fetchOffset === 1)
  partition.buffer.shift()
  stub.createTopic('t')
  await world.advance(1_000)
  for (const value of ['first', 'second']) stub.append('t', 0, [value])
  await world.advance(1_000)
  expect(events).toEqual(['data', 'lost undefined'])
  void fetcher.close()
})

it('does not fetch while its buffer is full', async () => {
  stub.append('t', 0, ['x'.repeat(2_000)])
  const { partition, fetcher } = reading()
  await world.until(() => partition.buffer.chunks.length === 1)
  stub.append('t', 0, ['y'])
  await world.advance(1_000)
  expect(partition.buffer.chunks).toHaveLength(1)
  void fetcher.close()
})

it('discards a response for a position that has since moved', async () => {
  const { partition, fetcher } = reading()
  await world.until(() => requests().length === 1)
  partition.moveTo(1)
  stub.append('t', 0, ['a', 'b'])
  await world.until(() => partition.buffer.chunks.length === 1)
  expect(requests()[1].topics[0].partitions[0].fetchOffset).toBe(1)
  void fetcher.close()
})

it.each([
  ['OFFSET_OUT_OF_RANGE', 'lost undefined'],
  ['TOPIC_AUTHORIZATION_FAILED', 't-0: TOPIC_AUTHORIZATION_FAILED: The principal may not do this with the topic.'],
])('reports %s', async (errorName, told) => {
  answerOnce({ errorCode: errorCodes[errorName] })
  const { fetcher } = reading()
  await world.until(() => events.length > 0)
  expect(events).toEqual([told])
  void fetcher.close()
})

it('reports the offset at which the log diverges (KIP-320)', async () => {
  answerOnce({ divergingEpoch: { epoch: 3, endOffset: 5 } })
  const { partition, fetcher } = reading()
  partition.moveTo(9, 4)
  await world.until(() => events.length > 0)
  expect(requests()[0].topics[0].partitions[0]).toMatchObject({ fetchOffset: 9, lastFetchedEpoch: 4 })
  expect(events).toEqual(['lost 5'])
  void fetcher.close()
})

it('does not skip buffered records if the log diverges after them', async () => {
  stub.append('t', 0, ['a', 'b', 'c'])
  const { partition, fetcher } = reading()
  await world.until(() => partition.buffer.chunks.length === 1)
  answerOnce({ divergingEpoch: { epoch: 0, endOffset: 2 } })
  await world.advance(2_000)
  expect([events, partition.position.offset, partition.buffer.chunks.length]).toEqual([['data', 'data'], 0, 1])
  void fetcher.close()
})

it('continues after retriable errors and after the broker evicts the session', async () => {
  stub.append('t', 0, ['a'])
  answerOnce({ errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER })
  const { partition, fetcher } = reading()
  await world.until(() => partition.buffer.chunks.length === 1)
  answerOnce({}, { responses: [], errorCode: errorCodes.FETCH_SESSION_ID_NOT_FOUND })
  stub.append('t', 0, ['b'])
  fetcher.pump()
  await world.until(() => partition.buffer.chunks.length === 2)
  expect(events).toEqual(['data', 'data'])
  void fetcher.close()
})

it('returns to the leader if a follower lacks consumed records, without consuming them again', async () => {
  stub.append('t', 0, ['a'])
  const { partition, fetcher } = reading({ rackId: 'here' })
  await world.until(() => partition.buffer.chunks.length === 1)
  answerOnce({ preferredReadReplica: 1 })
  await world.until(() => partition.buffer.preferredReplica !== undefined)
  answerOnce({ divergingEpoch: { epoch: 0, endOffset: 0 } })
  await world.until(() => partition.buffer.preferredReplica === undefined)
  expect([events, partition.buffer.fetchOffset]).toEqual([['data'], 1])
  void fetcher.close()
})

it('refreshes metadata and backs off if the preferred replica is unknown', async () => {
  stub.answers.set(fetchApi.key, ({ topics }) => {
    return { responses: [{ topicId: topics[0].topicId, partitions: [{ partitionIndex: 0, preferredReadReplica: 7 }] }] }
  })
  const refresh = vi.spyOn(stub.cluster, 'refresh')
  const { fetcher } = reading({ rackId: 'here' })
  await world.advance(1_000)
  expect(refresh).toHaveBeenCalledWith({ topics: new Set(['t']) })
  expect(requests().length).toBeLessThan(30)
  void fetcher.close()
  stub.answers.delete(fetchApi.key)
})

it('fetches from the preferred replica until it returns an error (KIP-392)', async () => {
  answerOnce({ preferredReadReplica: 1 })
  const { partition, fetcher } = reading({ rackId: 'here' })
  await world.until(() => partition.buffer.preferredReplica !== undefined)
  expect(requests()[0].rackId).toBe('here')
  await world.until(() => requests().length > 1)
  answerOnce({ errorCode: errorCodes.OFFSET_OUT_OF_RANGE })
  await world.until(() => partition.buffer.preferredReplica === undefined)
  expect(events).toEqual([])
  void fetcher.close()
})

it("keeps its position after a follower's error, even if the preferred replica was cleared during the request", async () => {
  const { partition, fetcher } = reading({ rackId: 'here' })
  stub.answers.set(fetchApi.key, ({ topics }) => {
    const isOfFollower = partition.buffer.preferredReplica !== undefined
    partition.buffer.preferredReplica = undefined
    const result = isOfFollower ? { errorCode: errorCodes.OFFSET_OUT_OF_RANGE } : { preferredReadReplica: 1 }
    return { responses: [{ topicId: topics[0].topicId, partitions: [{ partitionIndex: 0, ...result }] }] }
  })
  await world.until(() => requests().length > 3)
  expect(events).toEqual([])
  void fetcher.close()
})

it('waits longer while no records arrive, and briefly again after the next one', async () => {
  const { fetcher, partition } = reading({ maxWaitMs: 100, idleWaitMs: 1_000 })
  await world.advance(3_000)
  expect([requests()[0].maxWaitMs, requests().at(-1).maxWaitMs]).toEqual([100, 1_000])
  stub.append('t', 0, ['a'])
  await world.until(() => partition.buffer.chunks.length === 1)
  partition.buffer.shift()
  await world.advance(300)
  expect(requests().at(-1).maxWaitMs).toBe(100)
  void fetcher.close()
})

it('fetches idle partitions in one long request, and a new partition over the other connection', async () => {
  for (const name of ['u', 'v']) stub.createTopic(name)
  const { fetcher } = reading({ maxWaitMs: 100, idleWaitMs: 1_000, soleIdleWaitMs: 5_000 })
  const add = (topic) => {
    const partition = new AssignedPartition(topic, 0)
    partition.moveTo(0)
    fetcher.add(partition)
    return partition
  }
  await world.advance(50)
  add('u')
  await world.advance(4_000)
  expect(requests().flatMap(({ maxWaitMs }) => (maxWaitMs > 100 ? maxWaitMs : []))).toEqual([5_000])
  stub.append('v', 0, ['a'])
  const added = add('v')
  await world.advance(50)
  expect(added.buffer.chunks).toHaveLength(1)
  void fetcher.close()
})

it.each([
  [{}, 8_000_000],
  [{ partitionMaxBytes: 20_000_000 }, 20_000_000],
  [{ minBytes: 10_000_000 }, 20_000_000],
  [{ maxBytes: 5_000 }, 5_000],
])('with %o, asks for a response of at most %i bytes', async (options, expected) => {
  const { fetcher } = reading({ maxBytes: 52_428_800, ...options })
  await world.until(() => requests().length > 0)
  expect(requests()[0].maxBytes).toBe(expected)
  void fetcher.close()
})
