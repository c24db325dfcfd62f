// @ts-nocheck

import { errorCodes } from '@ottla/protocol'
import { encodeProducerSnapshot } from '@ottla/storage'
import { expect, it, vi } from 'vitest'
import { playTiering } from '../testing/tiering-scene.ts'
import { findFollowerBase } from './follower-base.ts'

const producerSnapshot = encodeProducerSnapshot(
  [{ producerId: 7, currentTxnFirstOffset: -1, producerEpoch: 3, coordinatorEpoch: 4, lastTimestamp: 0, batches: [] }],
  1,
)
/** The leader's log starts at 0, its local log at 20, and its uploads at 30. */
function setUp({ context, remote, storage, metadata, add }, responses = {}) {
  const all = {
    '-2': { errorCode: 0, offset: 0 },
    '-4': { errorCode: 0, offset: 20 },
    '-6': { errorCode: 0, offset: 30 },
    epoch: { errorCode: 0, leaderEpoch: 1, endOffset: 60 },
    ...responses,
  }
  const ask = vi.fn(async (_id, _api, { topics }) => ({
    topics: [{ partitions: [all[topics[0].partitions[0].timestamp ?? 'epoch']] }],
  }))
  remote.partition.leaderId = 2
  storage.fetchIndex = async (_, kind) => (kind === 'leaderEpoch' ? Buffer.from('0\n1\n1 0\n') : producerSnapshot)
  metadata.refresh = async () => [
    add(0, { endOffset: 18 }),
    add(5, { endOffset: 25 }),
    add(10, { epoch: 2, endOffset: 20 }),
    add(10, { state: 'copy-started' }),
    add(19, { endOffset: 21 }),
    add(20, { endOffset: 20 }),
    add(20),
  ]
  return { ask, find: () => findFollowerBase(context, { ask }, remote) }
}

it.each([
  [false, 0, {}, 22],
  [true, 1, {}, 22],
  [true, 0, {}, 30],
  [true, 0, { '-6': { errorCode: errorCodes.UNSUPPORTED_VERSION } }, 22],
  [true, 0, { '-6': { errorCode: 0, offset: 50 } }, 22],
])(
  "continues after the shortest copy in the leader's lineage (skip copied: %s, %i local bytes, %j)",
  (skipsCopied, sizeBytes, responses, endOffset) =>
    playTiering(async (scene) => {
      const { log, config } = scene
      const { ask, find } = setUp(scene, responses)
      config.followerFetchLastTieredOffsetEnable = skipsCopied
      log.sizeBytes = sizeBytes
      expect(await find()).toEqual({
        startOffset: 0,
        endOffset,
        epochs: [{ epoch: 1, startOffset: 0 }],
        producerSnapshot,
      })
      expect([ask.mock.calls[0], ask.mock.lastCall]).toMatchObject([
        [
          2,
          {},
          { replicaId: 1, topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, currentLeaderEpoch: 5 }] }] },
        ],
        [
          2,
          {},
          {
            replicaId: 1,
            topics: [{ topic: 'orders', partitions: [{ partition: 0, currentLeaderEpoch: 5, leaderEpoch: 1 }] }],
          },
        ],
      ])
    }),
)

it('needs no segment if all records are local', () =>
  playTiering(async (scene) => {
    expect(await setUp(scene, { '-2': { errorCode: 0, offset: 20 } }).find()).toEqual({
      startOffset: 20,
      endOffset: 20,
      epochs: [],
    })
  }))

it.each([
  [{ '-4': undefined }, 'UNKNOWN_SERVER_ERROR'],
  [{ epoch: undefined }, 'UNKNOWN_SERVER_ERROR'],
  [{ '-2': { errorCode: 6 } }, 'NOT_LEADER_OR_FOLLOWER'],
  [{ epoch: { errorCode: 6 } }, 'NOT_LEADER_OR_FOLLOWER'],
  [{ epoch: { errorCode: 0, leaderEpoch: 1, endOffset: 21 } }, 'REPLICA_NOT_AVAILABLE'],
])('after %o, fails with %s', (responses, errorName) =>
  playTiering(async (scene) => {
    await expect(setUp(scene, responses).find()).rejects.toMatchObject({ errorName })
  }),
)
