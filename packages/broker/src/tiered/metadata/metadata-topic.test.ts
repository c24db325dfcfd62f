// @ts-nocheck

import { RecordBatchBuilder } from '@ottla/protocol/record'
import { encodeRemoteMetadata, metadataPartitionOf } from '@ottla/tiered-storage'
import { expect, it, vi } from 'vitest'
import { ORDERS, playTiering } from '../../testing/tiering-scene.ts'
import { listAtLeader, readAtLeader } from './leader-requests.ts'
import { MetadataTopic } from './metadata-topic.ts'
import { describeMetadataTopic } from './metadata-topic-settings.ts'

/** Serves the metadata topic from broker 2. Only its partition 0 has records. */
function setUp({ context, image }) {
  const topic = {
    name: '__remote_log_metadata',
    id: 'Zk3mQ0p1T9aXb2xqY3NlZw',
    partitions: [{ leader: 2, leaderEpoch: 4 }],
  }
  image.topicsByName.set(topic.name, topic)
  const leader = { values: [], startOffset: 0, errorCode: 0, fetches: [] }
  const ask = async (_, api, { topics: [{ name, partitions }] }) => {
    const { values, startOffset, errorCode } = leader
    if (api.name === 'ListOffsets')
      return {
        topics: [
          {
            name,
            partitions: partitions
              .map(({ partitionIndex, timestamp }) => ({
                partitionIndex,
                errorCode,
                offset: partitionIndex > 0 ? 0 : timestamp === -1 ? values.length : startOffset,
              }))
              .reverse(),
          },
        ],
      }
    const [{ fetchOffset }] = partitions
    leader.fetches.push(fetchOffset)
    const builder = new RecordBatchBuilder({ baseOffset: startOffset })
    for (const value of values.slice(startOffset)) builder.append(0, null, value)
    return {
      responses: [
        {
          partitions: [
            { errorCode: fetchOffset < startOffset ? 1 : 0, records: builder.buildSync(), ...leader.override },
          ],
        },
      ],
    }
  }
  const codecs = { decode: async (view) => view.recordCursor() }
  return {
    topic,
    leader,
    open: (directory = '') => new MetadataTopic({ ...context, others: { ask }, codecs, directory }),
  }
}
const eventOf = (segment) => encodeRemoteMetadata({ type: 'segment', segment })

it('reads each record once, skips an invalid one, and continues from its snapshot after a restart', () =>
  playTiering(async (scene) => {
    const { context, logged, add } = scene
    const { leader, open } = setUp(scene)
    const first = open()
    leader.values.push(Uint8Array.of(9), null, eventOf(add(0)))
    expect([first.isLoaded(ORDERS), await first.catchUp(), first.isLoaded(ORDERS)]).toEqual([false, new Map(), true])
    await first.saveSnapshots(false)
    await open().catchUp()
    await first.saveSnapshots(true)
    leader.values.push(eventOf(add(10)))
    const second = open()
    await second.refresh(ORDERS)
    expect([second.segmentsOf(ORDERS).segmentCount, second.mayLackRecords(ORDERS), leader.fetches]).toEqual([
      2,
      false,
      [0, 0, 3],
    ])
    expect(logged).toMatchObject([{ offset: 0 }, { offset: 0 }])
    const rename = vi.spyOn(context.disk, 'rename')
    for (const one of [first, second, second]) await one.saveSnapshots(true)
    expect(rename).toHaveBeenCalledOnce()
  }))

it('only warns if it cannot save a snapshot', () =>
  playTiering(async (scene) => {
    const { logged, add } = scene
    const { leader, open } = setUp(scene)
    leader.values.push(eventOf(add(0)))
    const reader = open('/missing')
    await reader.catchUp()
    await reader.saveSnapshots(true)
    expect(logged).toMatchObject([{ level: 'warn', error: { kind: 'not-found' } }])
  }))

it('knows that it may lack records that were deleted before it read them, also after a restart', () =>
  playTiering(async (scene) => {
    const { logged, add } = scene
    const { leader, open } = setUp(scene)
    Object.assign(leader, { values: [0, 10].map((offset) => eventOf(add(offset))), startOffset: 1 })
    for (const reader of [open(), open()]) {
      await reader.catchUp()
      expect([reader.mayLackRecords(ORDERS), reader.segmentsOf(ORDERS).segmentCount]).toEqual([true, 1])
      await reader.saveSnapshots(true)
    }
    expect(logged).toMatchObject([{ partition: 0, offset: 0, startOffset: 1 }])
  }))

it('reads a topic again that has lost records or was replaced', () =>
  playTiering(async (scene) => {
    const { image, logged, add } = scene
    const { topic, leader, open } = setUp(scene)
    const reader = open()
    leader.values.push(eventOf(add(0)), eventOf(add(10)))
    await reader.catchUp()
    leader.values.pop()
    leader.override = { records: null }
    expect([(await reader.catchUp()).get(0).errorName, reader.isLoaded(ORDERS)]).toEqual([
      'OFFSET_NOT_AVAILABLE',
      false,
    ])
    leader.override = {}
    await reader.catchUp()
    expect(reader.segmentsOf(ORDERS).segmentCount).toBe(1)
    topic.id = ORDERS.topicId
    expect([reader.segmentsOf(ORDERS), logged]).toMatchObject([
      undefined,
      [{ partition: 0, offset: 2, endOffset: 1 }, { level: 'error' }],
    ])
    image.topicsByName.clear()
    expect([reader.numberOf(ORDERS), await reader.catchUp(), await reader.write(ORDERS, [])]).toEqual([
      -1,
      new Map(),
      undefined,
    ])
    await expect(reader.refresh(ORDERS)).rejects.toMatchObject({ errorName: 'UNKNOWN_TOPIC_OR_PARTITION' })
  }))

it.each([{ errorCode: 6 }, { override: { errorCode: 6 } }])(
  'finds records from before the topic was enlarged, and is not loaded during %j',
  (fault) =>
    playTiering(async (scene) => {
      const { add } = scene
      const { topic, leader, open } = setUp(scene)
      while (metadataPartitionOf(ORDERS, topic.partitions.length) === 0) topic.partitions.push({ leader: 2 })
      Object.assign(leader, { values: [eventOf(add(0))] }, fault)
      const reader = open()
      expect([(await reader.catchUp()).get(0).errorName, reader.isLoaded(ORDERS)]).toEqual([
        'NOT_LEADER_OR_FOLLOWER',
        false,
      ])
      Object.assign(leader, { errorCode: 0, override: {} })
      await reader.catchUp()
      topic.partitions.push({ leader: 2 })
      expect([reader.numberOf(ORDERS), reader.isLoaded(ORDERS)]).toEqual([0, true])
    }),
)

it('asks another leader as a consumer, with the epoch that it knows', async () => {
  const topic = { name: 't', id: ORDERS.topicId, partitions: [{}, { leader: 2, leaderEpoch: 4 }] }
  const ask = vi.fn(async () => ({ errorCode: 6, topics: [], responses: [] }))
  expect(await listAtLeader({ others: { ask } }, topic, [1], -2)).toEqual(['UNKNOWN_SERVER_ERROR'])
  await expect(readAtLeader({ others: { ask } }, topic, 1, 9)).rejects.toMatchObject({
    errorName: 'NOT_LEADER_OR_FOLLOWER',
  })
  expect(ask.mock.calls).toMatchObject([
    [
      2,
      {},
      {
        replicaId: -1,
        topics: [{ name: 't', partitions: [{ partitionIndex: 1, currentLeaderEpoch: 4, timestamp: -2 }] }],
      },
    ],
    [
      2,
      {},
      {
        maxWaitMs: 0,
        minBytes: 0,
        maxBytes: 262_144,
        topics: [
          {
            topic: 't',
            topicId: topic.id,
            partitions: [
              { partition: 1, currentLeaderEpoch: 4, fetchOffset: 9, lastFetchedEpoch: -1, partitionMaxBytes: 262_144 },
            ],
          },
        ],
      },
    ],
  ])
})

it("creates a topic that loses no records, with the operator's sizes", () => {
  const describeWith = (offsetsTopicReplicationFactor, settings = {}) => {
    const entries = Object.entries(settings).map(([name, text]) => [`p.remote.log.metadata.topic.${name}`, text])
    const { topic, unused } = describeMetadataTopic({
      remoteLogMetadataManagerImplPrefix: 'p.',
      offsetsTopicReplicationFactor,
      layers: { static: new Map([['node.id', '1'], ...entries]) },
    })
    return { ...topic, ...Object.fromEntries(topic.configs.map(({ name, value }) => [name, value])), unused }
  }
  expect(describeWith(5)).toMatchObject({
    numPartitions: 50,
    replicationFactor: 3,
    'min.insync.replicas': '2',
    'cleanup.policy': 'delete',
    'retention.ms': '-1',
    'retention.bytes': '-1',
    'remote.storage.enable': 'false',
    'unclean.leader.election.enable': 'false',
    'flush.messages': '1',
    unused: [],
  })
  expect(describeWith(1)).toMatchObject({ replicationFactor: 1, 'min.insync.replicas': '1' })
  expect(describeWith(3, { 'replication.factor': '1', 'min.isr': '1', 'retention.ms': '-1', typo: '1' })).toMatchObject(
    { replicationFactor: 1, unused: ['p.remote.log.metadata.topic.typo'] },
  )
  for (const text of ['0', '1e3', '9'.repeat(20)])
    expect(() => describeWith(3, { 'num.partitions': text })).toThrow('expected an integer of at least 1')
})

it('reads past a last record that is no event', () =>
  playTiering(async (scene) => {
    const { leader, open } = setUp(scene)
    leader.values.push(null)
    const reader = open()
    expect([await reader.catchUp(), reader.stateAt(0).nextOffset]).toEqual([new Map(), 1])
  }))

it('reports a batch that it cannot decode as an error of its partition', () =>
  playTiering(async (scene) => {
    const { leader, open } = setUp(scene)
    leader.values.push(eventOf(scene.add(0)))
    const builder = new RecordBatchBuilder()
    builder.append(0, null, leader.values[0])
    leader.override = { records: builder.buildSync().fill(0xff, 61) }
    expect((await open().catchUp()).get(0)).toMatchObject({ errorName: 'CORRUPT_MESSAGE' })
  }))
