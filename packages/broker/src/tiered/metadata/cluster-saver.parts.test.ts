// @ts-nocheck

import { RecordBatchBuilder } from '@ottla/protocol/record'
import { MemoryObjectStore } from '@ottla/tiered-storage'
import { ClusterSnapshot } from '@ottla/tiered-storage/recovery'
import { expect, it, vi } from 'vitest'
import { ORDERS, playTiering } from '../../testing/tiering-scene.ts'
import { tieringMetrics } from '../tiering-metrics.ts'
import { ClusterSaver } from './cluster-saver.ts'

const metadataTopic = { id: ORDERS.topicId, partitions: [{ leader: 2 }, { leader: 1 }] }
function batchOf(records, options = {}) {
  const builder = new RecordBatchBuilder(options)
  for (const [key, value, headers] of records)
    builder.append(7, key && Buffer.from(key), value && Buffer.from(value), headers)
  return builder.buildSync()
}
/** The broker leads partition 1 of both topics. The copied one has the offsets 1 to 3. */
function setUp({ context, config, storage, image }, batch) {
  Object.assign(config, { remoteLogSnapshotIntervalMs: 1_000, remoteLogSnapshotTopics: ['copied', 'missing'] })
  Object.assign(storage, { objects: new MemoryObjectStore(), layout: { prefix: '' } })
  for (const name of ['copied', '__consumer_offsets'])
    image.topicsByName.set(name, { ...metadataTopic, name, id: name })
  const replicas = {
    listOffsets: vi.fn(async ([{ timestampMs }]) => [{ errorName: 'NONE', offset: timestampMs === -1 ? 4 : 1 }]),
    fetch: vi.fn(async () => [{ errorName: 'NONE', records: [batch.slice()] }]),
    release: vi.fn(([{ records }]) => records[0].fill(0)),
  }
  const offsets = [
    ['copied', 0],
    ['copied', -1],
    ['deleted', 5],
  ].map(([topic, offset], partition) => ({ topic, partition, offset }))
  const readGroups = vi.fn(async () => [{ groupId: 'g', offsets }])
  const others = { ask: async () => ({ topics: [] }) }
  const saver = new ClusterSaver(context, { brokerId: 1, replicas, others, readGroups })
  return {
    replicas,
    readGroups,
    save: () => saver.saveIfDue(metadataTopic),
    read: async (part) => (await new ClusterSnapshot(storage, metadataTopic.id).read(part))?.content,
  }
}

it('saves the parts that it leads, one round at a time and once per interval', () =>
  playTiering(async (scene) => {
    const { logged, stop, sleep } = scene
    await sleep(5_000)
    const headers = [
      { key: 'h', value: Buffer.from('a') },
      { key: 'n', value: null },
    ]
    const { save, read, readGroups, replicas } = setUp(
      scene,
      batchOf([
        ['c', 'a'],
        ['a', 'a'],
        ['b', 'b', headers],
        ['a', null],
      ]),
    )
    for (const delayMs of [990, 20, 980]) {
      await sleep(delayMs)
      await save()
    }
    expect(await read('offsets-1')).toEqual([
      { groupId: 'g', offsets: [{ topicId: 'copied', partition: 0, offset: 0 }] },
    ])
    expect(await read('records-copied-1')).toEqual([
      {
        key: 'Yg==',
        value: 'Yg==',
        timestampMs: 7,
        headers: [
          { key: 'h', value: 'YQ==' },
          { key: 'n', value: null },
        ],
      },
      { key: 'YQ==', value: null, timestampMs: 7, headers: [] },
    ])
    readGroups.mockImplementation(() => sleep(5_000).then(() => []))
    await Promise.all([
      sleep(20).then(save),
      sleep(2_000)
        .then(save)
        .then(() => stop.abort()),
    ])
    expect([
      readGroups.mock.calls,
      replicas.release.mock.calls.length,
      logged,
      (await read('offsets-1')).length,
    ]).toEqual([[[1], [1]], 1, [], 1])
  }))

it.each([
  [
    batchOf([
      ['a', 'a'],
      [null, 'a'],
    ]),
    { kind: 'settings' },
  ],
  [
    batchOf([['a', 'a']], { isTransactional: true, producerId: 1, producerEpoch: 0, baseSequence: 0 }),
    { kind: 'settings' },
  ],
  [batchOf([['a', 'a']]).fill(0, 17, 21), { errorName: 'CORRUPT_MESSAGE' }],
  [new Uint8Array(0), { errorName: 'OFFSET_NOT_AVAILABLE' }],
])('reports a topic that it cannot save whole, and saves the other parts (%#)', (batch, error) =>
  playTiering(async (scene) => {
    const { node, config, logged, sleep } = scene
    const { save, read, replicas } = setUp(scene, batch)
    const moved = { errorName: 'NOT_LEADER_OR_FOLLOWER' }
    // The restore point makes the first two lookups.
    for (const name of ['listOffsets', 'listOffsets', 'listOffsets', 'fetch'])
      replicas[name].mockResolvedValueOnce([moved])
    const unsaved = () => node.metric(tieringMetrics.unsavedParts.name)
    expect(unsaved()).toBe(0)
    for (const _ of [1, 2, 3]) await sleep(1_010).then(save)
    expect(logged).toMatchObject([moved, moved, error].map((one) => ({ part: 'records-copied-1', error: one })))
    expect([unsaved(), await read('records-copied-1'), (await read('offsets-1')).length]).toEqual([1, undefined, 1])
    config.remoteLogSnapshotIntervalMs = 0
    await save()
    expect(unsaved()).toBe(0)
  }),
)
