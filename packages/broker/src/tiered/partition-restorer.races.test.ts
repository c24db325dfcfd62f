// @ts-nocheck

import { batches } from '@ottla/protocol/record'
import { decodeProducerSnapshot, encodeProducerSnapshot } from '@ottla/storage'
import { BORROWED_BROKER_ID, changeState, MemoryObjectStore, RESTORED_BROKER_ID } from '@ottla/tiered-storage'
import { expect, it, vi } from 'vitest'
import { ORDERS, playTiering } from '../testing/tiering-scene.ts'
import { PartitionRestorer } from './partition-restorer.ts'

const producerOf = (producerId, currentTxnFirstOffset) => ({
  producerId,
  currentTxnFirstOffset,
  producerEpoch: 3,
  coordinatorEpoch: 4,
  lastTimestamp: 0,
  batches: [],
})
/** Puts segments into the store that the metadata does not list. */
function setUp({ context, storage, remote, log, add, state }, offsets = [0, 10]) {
  const stored = offsets.map((offset) => add(offset))
  state.forget(ORDERS)
  const indexes = {
    leaderEpoch: Buffer.from('0\n1\n1 0\n'),
    producerSnapshot: encodeProducerSnapshot([producerOf(7, 0), producerOf(8, -1)], 2),
  }
  storage.objects = new MemoryObjectStore()
  for (const { id } of stored) storage.objects.objects.set(id, { bytes: new Uint8Array(0) })
  storage.layout = {
    prefix: '',
    keysOf: ({ id }) => [id],
    parseKey: (key) => stored.find(({ id }) => id === key),
    describe: async (segment) => segment,
  }
  storage.fetchIndex = async (_, kind) => indexes[kind]
  Object.assign(log, { logEndOffset: 0, restartAfterRemote: vi.fn(), producers: () => [] })
  const partition = Object.assign(remote.partition, {
    awaitsRestore: true,
    finishRestore: vi.fn(),
    append: vi.fn(),
    restoredFrom: { leaderEpoch: 5 },
  })
  return { stored, indexes, partition, restorer: new PartitionRestorer(context) }
}

it.each([
  [true, RESTORED_BROKER_ID],
  [false, BORROWED_BROKER_ID],
])('records only the segments that an earlier attempt has left out (takeover: %s)', (mayTakeOver, brokerId) =>
  playTiering(async (scene) => {
    const { remote, log, metadata, logged, add } = scene
    const { restorer, stored, partition } = setUp(scene)
    partition.mayTakeOver = mayTakeOver
    add(0, stored[0])
    const write = vi.spyOn(metadata, 'write')
    await Promise.all([restorer.restore(remote), restorer.restore(remote)])
    expect(write.mock.calls).toMatchObject([
      [
        ORDERS,
        [{ segment: { startOffset: 10, state: 'copy-started', brokerId } }, { state: 'copy-finished', brokerId }],
      ],
    ])
    expect(decodeProducerSnapshot(log.restartAfterRemote.mock.calls[0][0].producerSnapshot)).toMatchObject([
      { producerId: 7, producerEpoch: 0, coordinatorEpoch: -1 },
    ])
    log.logEndOffset = 20
    await restorer.restore(remote)
    expect([logged, write.mock.calls.length, partition.finishRestore.mock.calls.length]).toMatchObject([
      [{ level: 'info', topic: 'orders', partition: 0, startOffset: 0, endOffset: 20, segments: 2 }],
      1,
      2,
    ])
  }),
)

it('warns of a gap, and of a segment whose deletion had begun', () =>
  playTiering(async (scene) => {
    const { remote, metadata, logged, add } = scene
    const { restorer, stored } = setUp(scene, [0, 10, 20])
    metadata.refresh = async () => add(10, { ...stored[1], state: 'delete-started' })
    await restorer.restore(remote)
    expect(logged).toMatchObject([
      { level: 'warn', gaps: [{ first: 10, last: 19 }] },
      { level: 'warn', topic: 'orders', partition: 0, segments: 1 },
    ])
  }))

it.each([[['delete-started']], [['delete-started', 'delete-finished']]])(
  'starts again if a planned segment goes through %j',
  (states) =>
    playTiering(async (scene) => {
      const { remote, metadata, logged, add } = scene
      const { restorer, stored } = setUp(scene)
      add(0, stored[0])
      metadata.refresh = vi
        .fn(() =>
          metadata.write(
            ORDERS,
            states.map((next) => changeState(stored[0], next, { brokerId: 2, nowMs: 0 })),
          ),
        )
        .mockResolvedValueOnce()
      await restorer.restore(remote)
      expect(logged).toMatchObject([{ topic: 'orders', partition: 0, error: { kind: 'unavailable' } }])
    }),
)

it.each([
  [
    'an epoch that the old cluster has used',
    ({ partition }) => Object.assign(partition, { leaderEpoch: 1 }),
    ['settings'],
  ],
  ['a damaged snapshot', ({ indexes }) => indexes.producerSnapshot.fill(1), ['corrupt']],
  ['a new leader', ({ partition }) => Object.assign(partition, { awaitsRestore: false }), []],
  ['a stop', (_, stop) => stop.abort(), []],
])('does not finish after %s', (_, change, kinds) =>
  playTiering(async (scene) => {
    const { remote, logged, stop } = scene
    const parts = setUp(scene)
    const restoring = parts.restorer.restore(remote)
    change(parts, stop)
    await restoring
    expect([logged.map(({ error }) => error.kind), parts.partition.finishRestore.mock.calls]).toEqual([kinds, []])
  }),
)

it('aborts only the transactions of the old cluster, and only as the leader', () =>
  playTiering(async (scene) => {
    const { remote, log, recorded } = scene
    const { restorer, partition } = setUp(scene)
    log.epochs.push({ epoch: 5, startOffset: 20 })
    log.producers = () => [{ ...producerOf(7, 0), batches: [{}] }, producerOf(8, -1), producerOf(9, 20)]
    for (const isLeader of [false, true]) {
      Object.assign(partition, { isLeader, awaitsRestore: false })
      await restorer.restore(remote)
    }
    expect(
      partition.append.mock.calls.map(([batch, options]) => [[...batches(batch)][0].producerId, options]),
    ).toMatchObject([[7, { acks: 1, origin: 'coordinator' }]])
    expect(recorded()).toEqual([])
  }))

it('takes over the oldest segment last, so that an interrupted takeover is resumed', () =>
  playTiering(async (scene) => {
    const { remote, log, metadata, logged, add } = scene
    const { restorer, partition } = setUp(scene)
    for (let index = 0; index < 502; index += 1) add(100 + 10 * index, { brokerId: BORROWED_BROKER_ID })
    for (const [isCopying, logStartOffset] of [
      [false, 30],
      [true, 40],
      [true, 50],
    ]) {
      Object.assign(log, { logStartOffset, config: { tiering: { isCopying } } })
      await restorer.takeOver(remote)
      expect(logged).toHaveLength(Number(isCopying))
    }
    expect(logged.splice(0)).toMatchObject([
      { topic: 'orders', partition: 0, error: { errorName: 'POLICY_VIOLATION' } },
    ])
    partition.mayTakeOver = true
    metadata.write = vi
      .fn(metadata.write)
      .mockImplementationOnce(metadata.write)
      .mockRejectedValueOnce(new Error('away'))
    await Promise.all([restorer.takeOver(remote), restorer.takeOver(remote)])
    expect([remote.isBorrowed, logged.length]).toEqual([true, 1])
    await restorer.takeOver(remote)
    expect([
      remote.isBorrowed,
      metadata.write.mock.lastCall[1].map(({ id }) => remote.segments.get(id).startOffset),
    ]).toEqual([false, [110, 100]])
  }))
