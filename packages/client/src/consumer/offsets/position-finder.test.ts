// @ts-nocheck

import { errorCodes } from '@ottla/protocol'
import { listOffsetsApi, offsetFetchApi } from '@ottla/protocol/messages'
import { expect, it, vi } from 'vitest'
import { play, t0 } from '../../testing/consumer-scene.ts'
import { AssignedPartition } from '../fetch/assigned-partition.ts'
import { coordinatorLink } from '../group/coordinator-link.ts'
import { listOffsets } from './list-offsets.ts'
import { PositionFinder } from './position-finder.ts'

const listed = (...partitions) => ({
  topics: [{ name: 't', partitions: partitions.map((one, partitionIndex) => ({ partitionIndex, ...one })) }],
})
function setUp({ stub }, reset) {
  const partitions = [new AssignedPartition('t', 0), new AssignedPartition('t', 1)]
  const [onFound, onFailed] = [vi.fn(), vi.fn()]
  const group = { groupId: 'g', link: coordinatorLink(stub.cluster, 'g', '1') }
  const finder = new PositionFinder({
    cluster: stub.cluster,
    group,
    resetOf: () => reset,
    isCommittedOnly: true,
    timeoutMs: 5_000,
    partitions: () => partitions,
    onFound,
    onFailed,
  })
  stub.append('t', 0, ['a', 'b', 'c'])
  return { finder, partitions, first: partitions[0], onFound, onFailed }
}

it.each([
  [{ kind: 'earliest' }, -2, 0, 0],
  [{ kind: 'latest' }, -1, 3, 0],
  [{ kind: 'timestamp', timestampMs: 77 }, 77, 3, 0],
  [{ kind: 'offset', offset: 1 }, -2, 1, -1],
  [{ kind: 'offset', offset: 3 }, -2, 3, 0],
  [{ kind: 'offset', offset: 9 }, -2, 3, 0],
])('starts at the committed offset, or else at %j', (reset, timestamp, position, positionEpoch) =>
  play(async (scene) => {
    const { stub, sent } = scene
    const { finder, partitions, onFound } = setUp(scene, reset)
    stub.committed.set('1 t', 0)
    await Promise.all([finder.find(), finder.find()])
    expect(partitions).toMatchObject([
      { position: { offset: position, leaderEpoch: positionEpoch, committedOffset: undefined } },
      { position: { offset: 0, committedOffset: 0 } },
    ])
    expect(sent('ListOffsets')[0]).toEqual({
      replicaId: -1,
      isolationLevel: 1,
      ...listed({ timestamp, currentLeaderEpoch: 0 }),
    })
    expect(onFound).toHaveBeenCalledTimes(2)
  }),
)

it('starts at the log start if the wanted offset was deleted', () =>
  play(async (scene) => {
    const { respond } = scene
    const { finder, first } = setUp(scene, { kind: 'offset', offset: 1 })
    respond(listOffsetsApi, listed({ offset: 2 }, { offset: 2 }))
    await finder.find()
    expect(first.position.offset).toBe(2)
  }))

it('does not return to a committed offset that is out of range', () =>
  play(async (scene) => {
    const { stub, warnings, sleep, sent } = scene
    const { finder, first } = setUp(scene, { kind: 'latest' })
    stub.committed.set('0 t', 50)
    await finder.find()
    finder.reset(first)
    await sleep(10)
    expect([first.position.offset, sent('OffsetFetch').length]).toEqual([3, 1])
    expect(warnings).toMatchObject([{ ...t0, offset: 50, reset: 'latest' }])
  }))

it('continues where a truncated log diverges', () =>
  play(async (scene) => {
    const { finder, first, onFound } = setUp(scene, { kind: 'latest' })
    first.moveTo(3)
    finder.reset(first, 2)
    expect([first.position.offset, onFound.mock.calls.length]).toEqual([2, 1])
  }))

it.each([
  [undefined, 'is not in the log'],
  [2, 'was truncated: the log diverges at 2'],
])('fails without a reset policy, truncated to %s', (truncatedTo, reason) =>
  play(async (scene) => {
    const { sleep } = scene
    const { finder, first, onFailed } = setUp(scene, { kind: 'none' })
    first.moveTo(5)
    finder.reset(first, truncatedTo)
    await sleep(10)
    expect(onFailed.mock.calls).toMatchObject([
      [
        {
          kind: 'invalid-state',
          message: expect.stringContaining(
            `t-0 at offset 5 ${reason}, and auto.offset.reset is none: t-0 was truncated`,
          ),
          cause: { errorName: 'OFFSET_OUT_OF_RANGE' },
        },
      ],
    ])
    await finder.find()
    expect(onFailed.mock.lastCall).toMatchObject([
      { kind: 'invalid-state', message: expect.stringContaining('in t-0, t-1,') },
    ])
  }),
)

it('asks again only for the partition that failed, with fresh metadata', () =>
  play(async (scene) => {
    const { stub, respond } = scene
    const { finder, partitions } = setUp(scene, { kind: 'latest' })
    const refresh = vi.spyOn(stub, 'refresh')
    respond(listOffsetsApi, listed({ errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER }, { oldStyleOffsets: [8] }))
    await finder.find()
    expect(partitions).toMatchObject([{ position: { offset: 3 } }, { position: { offset: 8 } }])
    expect(refresh.mock.calls).toEqual([[{ topics: new Set(['t']) }]])
  }))

it.each([
  ['NOT_LEADER_OR_FOLLOWER', 'TOPIC_AUTHORIZATION_FAILED'],
  ['TOPIC_AUTHORIZATION_FAILED', 'NOT_LEADER_OR_FOLLOWER'],
])('reports the final error among %s and %s', (...names) =>
  play(async (scene) => {
    const { respond } = scene
    const { finder, onFailed, first } = setUp(scene, { kind: 'latest' })
    respond(listOffsetsApi, listed(...names.map((name) => ({ errorCode: errorCodes[name] }))))
    await finder.find()
    expect([onFailed.mock.calls, first.position.offset]).toMatchObject([
      [[{ errorName: 'TOPIC_AUTHORIZATION_FAILED' }]],
      undefined,
    ])
  }),
)

it('waits for a coordinator and for pending transactional offsets, instead of resetting', () =>
  play(async (scene) => {
    const { world, stub, respond } = scene
    const { finder, first } = setUp(scene, { kind: 'latest' })
    stub.committed.set('0 t', 1)
    stub.forgetCoordinator = vi.fn()
    respond(
      offsetFetchApi,
      'NOT_COORDINATOR',
      listed({ errorCode: errorCodes.UNSTABLE_OFFSET_COMMIT, committedOffset: -1 }),
    )
    await finder.find()
    expect([first.position.offset, Math.round(world.nowMs)]).toEqual([1, 300])
    expect(stub.forgetCoordinator).toHaveBeenCalledWith('group', 'g')
  }))

it('keeps a position that was set during the search, and skips a partition that is leaving', () =>
  play(async (scene) => {
    const { stub } = scene
    const { finder, partitions, first } = setUp(scene, { kind: 'latest' })
    stub.committed.set('0 t', 1)
    partitions[1].advance('leaving')
    const finding = finder.find()
    first.seek(2)
    await finding
    expect(partitions).toMatchObject([{ position: { offset: 2 } }, { position: { offset: undefined } }])
  }))

it('serves other topics while one is deleted, and backs off until it is closed', () =>
  play(async (scene) => {
    const { sleep, sent, publish } = scene
    const { finder, partitions, first, onFailed } = setUp(scene, { kind: 'latest' })
    partitions[1] = new AssignedPartition('gone', 0)
    publish([
      { name: 't', partitions: [{ leaderId: 1 }] },
      { name: 'gone', errorCode: errorCodes.UNKNOWN_TOPIC_OR_PARTITION },
    ])
    const finding = finder.find()
    await sleep(500)
    finder.close()
    await finding
    expect([first.position.offset, sent('OffsetFetch').length, onFailed.mock.calls]).toEqual([3, 3, []])
  }))

it('names a partition without a leader', () =>
  play(async ({ stub, publish }) => {
    publish([{ name: 't', partitions: [{ leaderId: -1 }] }])
    await expect(listOffsets(stub.cluster, [{ ...t0, timestamp: -1 }], { timeoutMs: 100 })).rejects.toMatchObject({
      errorName: 'LEADER_NOT_AVAILABLE',
      message: 't-0 has no leader',
    })
  }))
