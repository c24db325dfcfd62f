// @ts-nocheck

import { gunzipSync } from 'node:zlib'
import { errorCodes } from '@ottla/protocol'
import { fetchApi, listOffsetsApi } from '@ottla/protocol/messages'
import { RecordBatchBuilder } from '@ottla/protocol/record'
import { expect, it, vi } from 'vitest'
import { parseSettings } from '../../config/parse-settings.ts'
import { ConnectionError } from '../../connection/connection-error.ts'
import { play, t0, t1 } from '../../testing/consumer-scene.ts'
import { consumerSettings } from '../consumer-settings.ts'
import { PartitionFeeds } from './partition-feeds.ts'

function setUp({ stub }, settings = {}, more = {}) {
  const [onData, onFailed] = [vi.fn(), vi.fn()]
  const config = parseSettings(consumerSettings, settings, { owner: 'consumer' })
  return {
    onData,
    onFailed,
    feeds: new PartitionFeeds({ cluster: stub.cluster, name: 'x', config, onData, onFailed, ...more }),
  }
}
const fetched = (partition) => ({ responses: [{ topic: 't', partitions: [partition] }] })
const offsetsIn = (batch) => batch?.records.map(({ offset }) => offset)
function batchOf(options) {
  const builder = new RecordBatchBuilder(options)
  builder.append(1_700_000_000_000, null, Buffer.from('a'), [])
  return builder.build()
}

it('delivers a partition from an offset, and stops fetching it when it is closed', () =>
  play(async (scene) => {
    const { stub, sleep } = scene
    const { feeds, onData } = setUp(scene)
    stub.append('t', 0, ['a', 'b', 'c'])
    const feed = feeds.open(t0, 1)
    expect([feed.take(), feed.endOffset, feed.arrival]).toEqual([undefined, -1, 0])
    await sleep(600)
    expect([feed.position, offsetsIn(feed.take()), feed.take()]).toEqual([1, [1, 2], undefined])
    expect(feed).toMatchObject({ position: 3, endOffset: 3, arrival: 1, isOutOfRange: false })
    expect(onData).toHaveBeenCalledOnce()
    stub.append('t', 0, ['d'])
    await sleep(10)
    feed.close()
    stub.asked.length = 0
    await sleep(2_000)
    expect([feed.take(), feed.position, stub.asked]).toEqual([undefined, 3, []])
  }))

it('reports an offset that is out of range or missing, without a reset policy', () =>
  play(async (scene) => {
    const { sleep, sent } = scene
    const { feeds, onData, onFailed } = setUp(scene)
    const feed = feeds.open(t0, 9)
    await sleep(1_000)
    expect([feed.isOutOfRange, onData.mock.calls.length, sent('Fetch').length]).toEqual([true, 1, 1])
    feeds.open(t1, undefined)
    await sleep(10)
    expect(onFailed.mock.calls).toMatchObject([[{ kind: 'invalid-state' }]])
  }))

it.each([9, undefined])('applies the reset policy to the offset %s', (offset) =>
  play(async (scene) => {
    const { stub, sleep } = scene
    stub.append('t', 0, ['a'])
    const feed = setUp(scene, {}, { resetOf: () => ({ kind: 'earliest' }) }).feeds.open(t0, offset)
    await sleep(10)
    expect([offsetsIn(feed.take()), feed.isOutOfRange]).toEqual([[0], false])
  }),
)

it('fetches beyond a full buffer only on demand, one response each time', () =>
  play(async (scene) => {
    const { stub, sleep } = scene
    const { feeds } = setUp(scene, { fetchMaxBytes: 10 })
    stub.append('t', 0, ['a'])
    const full = feeds.open(t0, 0)
    await sleep(10)
    stub.append('t', 1, ['b'])
    const feed = feeds.open(t1, 0)
    await sleep(10)
    expect(feed.take()).toBeUndefined()
    feed.demand()
    await sleep(10)
    stub.append('t', 1, ['c'])
    expect(offsetsIn(feed.take())).toEqual([0])
    await sleep(10)
    expect(feed.take()).toBeUndefined()
    full.close()
    await sleep(10)
    expect(offsetsIn(feed.take())).toEqual([1])
  }))

it.each([
  ['read_committed', 4],
  ['read_uncommitted', 6],
])("looks up an end that is older than another partition's records, with %s", (isolationLevel, endOffset) =>
  play(async (scene) => {
    const { stub, sleep, sent, respond } = scene
    const { feeds, onData } = setUp(scene, { isolationLevel })
    respond(fetchApi, fetched({ highWatermark: 6, lastStableOffset: 4 }))
    const idle = feeds.open(t0, 0)
    await sleep(10)
    expect([idle.endOffset, idle.confirmEnd(0), idle.confirmEnd(1)]).toEqual([endOffset, true, true])
    respond(fetchApi, {})
    feeds.open(t1, 0)
    await sleep(10)
    respond(listOffsetsApi, { topics: [{ name: 't', partitions: [{ offset: 8 }] }] })
    expect([idle.confirmEnd(2), idle.confirmEnd(2)]).toEqual([false, false])
    await sleep(10)
    expect([idle.endOffset, idle.confirmEnd(2), onData.mock.calls.length]).toEqual([8, true, 1])
    expect(sent('ListOffsets')).toMatchObject([
      { isolationLevel: Number(endOffset === 4), topics: [{ partitions: [{ timestamp: -1 }] }] },
    ])
    idle.confirmEnd(3)
    await sleep(10)
    expect([idle.endOffset, sent('ListOffsets').length]).toEqual([8, 2])
    feeds.close()
    stub.asked.length = 0
    idle.confirmEnd(3)
    await sleep(2_000)
    expect([stub.asked, onData.mock.calls.length]).toEqual([[], 2])
  }),
)

it.each([
  [1, 5_000],
  [2, 500],
])('with fetch.min.bytes=%i, waits %i ms for an idle partition', (fetchMinBytes, maxWaitMs) =>
  play(async (scene) => {
    const { sleep, sent } = scene
    setUp(scene, { fetchMinBytes }).feeds.open(t0, 0)
    await sleep(2_000)
    expect(sent('Fetch').at(-1)).toMatchObject({ maxWaitMs, minBytes: fetchMinBytes })
  }),
)

it('keeps its position while a batch is decompressed', () =>
  play(async (scene) => {
    const { stub, sleep, respond } = scene
    const records = await batchOf({ compression: 'gzip' })
    stub.codecs = { decompress: (_, compressed) => sleep(50).then(() => gunzipSync(compressed)) }
    respond(
      fetchApi,
      fetched({ records: Buffer.concat([records, await batchOf({ compression: 'gzip', baseOffset: 1 })]) }),
    )
    const { feeds, onData } = setUp(scene, { fetchMaxBytes: 10 })
    const feed = feeds.open(t0, 0)
    await sleep(10)
    expect([feed.take(), feed.take()]).toEqual([undefined, undefined])
    respond(fetchApi, () => new Promise(() => undefined))
    await sleep(200)
    expect([feed.position, onData.mock.calls.length]).toEqual([0, 2])
    expect(feed.take().records).toMatchObject([{ offset: 0, timestampMs: 1_700_000_000_000 }, { offset: 1 }])
    expect([feed.position, feed.take()]).toEqual([2, undefined])
  }))

it.each([
  ['FETCH_SESSION_ID_NOT_FOUND', 0],
  ['INVALID_FETCH_SESSION_EPOCH', 7],
  ['FETCH_SESSION_TOPIC_ID_ERROR', 7],
])('sends a full request at once after %s', (name, sessionId) =>
  play(async (scene) => {
    const { sleep, sent, respond } = scene
    respond(fetchApi, { sessionId: 7 }, name)
    setUp(scene).feeds.open(t0, 0)
    await sleep(10)
    expect(sent('Fetch')).toMatchObject([
      { sessionId: 0, sessionEpoch: 0 },
      { sessionId: 7, sessionEpoch: 1, topics: [] },
      { sessionId, sessionEpoch: 0, topics: [{ topic: 't' }] },
    ])
  }),
)

it.each([
  ['CLUSTER_AUTHORIZATION_FAILED', 1, 0],
  [new ConnectionError('unreachable', 'away'), 0, 1],
  [fetched({ errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER }), 0, 1],
  [fetched({ errorCode: errorCodes.INVALID_REQUEST }), 1, 0],
  [fetched({ errorCode: errorCodes.UNSUPPORTED_VERSION }), 1, 0],
])(
  'backs off after a failed fetch, and starts the backoff again after a success (%#)',
  (response, failureCount, refreshCount) =>
    play(async (scene) => {
      const { stub, sleep, sent, respond } = scene
      const refresh = vi.spyOn(stub, 'refresh')
      respond(fetchApi, response, response, fetched({}), response)
      const { feeds, onFailed } = setUp(scene)
      feeds.open(t0, 0)
      await sleep(50)
      expect([onFailed.mock.calls.length, refresh.mock.calls.length]).toEqual([failureCount, refreshCount])
      for (const count of [1, 2, 2, 4, 5]) {
        expect(sent('Fetch')).toHaveLength(count)
        await sleep(100)
      }
    }),
)

it('takes a new leader from the response, without asking for metadata', () =>
  play(async (scene) => {
    const { stub, sleep, respond } = scene
    const [refresh, learn] = [vi.spyOn(stub, 'refresh'), vi.spyOn(stub, 'learnLeaders')]
    const currentLeader = { leaderId: 0, leaderEpoch: 4 }
    respond(fetchApi, fetched({ errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER, currentLeader }))
    setUp(scene).feeds.open(t0, 0)
    await sleep(1_000)
    expect([learn.mock.calls, refresh.mock.calls]).toEqual([[[[{ ...t0, ...currentLeader }], []]], []])
  }))

it('waits for a leader, and fetches a topic without an id by name', () =>
  play(async (scene) => {
    const { stub, sleep, sent, publish } = scene
    const send = vi.spyOn(await stub.connection(), 'send')
    publish([{ name: 't', partitions: [{ leaderId: 5 }] }])
    const refresh = vi.spyOn(stub, 'refresh').mockRejectedValue(new ConnectionError('unreachable', 'away'))
    setUp(scene, { fetchMaxWaitMs: 40_000, clientRack: 'x' }).feeds.open(t0, 0)
    await sleep(1_500)
    expect([refresh.mock.calls.length, sent('Fetch')]).toEqual([2, []])
    publish([{ name: 't', partitions: [{ leaderId: 1, leaderEpoch: 3 }] }])
    await sleep(10)
    expect(send.mock.calls).toMatchObject([
      [
        {},
        {
          rackId: 'x',
          isolationLevel: 0,
          topics: [{ partitions: [{ currentLeaderEpoch: 3, lastFetchedEpoch: -1, partitionMaxBytes: 1_048_576 }] }],
        },
        { versionMax: 12, timeoutMs: 45_000 },
      ],
    ])
  }))

it.each([
  [6, -1],
  [11, -1],
  [12, 2],
])('with Fetch version %i, sends the last epoch as %i', (version, lastFetchedEpoch) =>
  play(async (scene) => {
    const { stub, sleep, sent, respond } = scene
    stub.versions.set(fetchApi.key, version)
    respond(fetchApi, fetched({ records: await batchOf({ partitionLeaderEpoch: 2 }) }))
    setUp(scene).feeds.open(t0, 0)
    await sleep(10)
    expect(sent('Fetch')[1].topics[0].partitions).toMatchObject([{ fetchOffset: 1, lastFetchedEpoch }])
  }),
)

it('keeps its offset after an incomplete batch, another partition, or a divergence at that offset', () =>
  play(async (scene) => {
    const { sleep, sent, respond } = scene
    respond(
      fetchApi,
      fetched({ records: null }),
      fetched({ records: (await batchOf({})).subarray(0, 30) }),
      fetched({ partitionIndex: 5 }),
      fetched({ divergingEpoch: { epoch: 0, endOffset: 0 } }),
    )
    const { feeds, onData, onFailed } = setUp(scene)
    feeds.open(t0, 0)
    await sleep(150)
    expect(sent('Fetch')[4].topics[0].partitions).toMatchObject([{ fetchOffset: 0, lastFetchedEpoch: 0 }])
    expect([onData.mock.calls, onFailed.mock.calls]).toEqual([[], []])
  }))

it('returns from a preferred replica to the leader after metadata.max.age.ms', () =>
  play(async (scene) => {
    const { stub, sleep, respond, publish } = scene
    publish([{ name: 't', partitions: [{ leaderId: 1 }] }], ['x', 'y'])
    const opened = vi.spyOn(stub, 'openedConnection')
    respond(fetchApi, fetched({ preferredReadReplica: 2 }))
    setUp(scene, { metadataMaxAgeMs: 700 }).feeds.open(t0, 0)
    await sleep(1_100)
    expect(opened.mock.calls).toEqual([1, 2, 2, 1].map((nodeId) => [nodeId, 'fetch:x']))
  }))
