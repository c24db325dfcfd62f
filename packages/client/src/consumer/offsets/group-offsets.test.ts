// @ts-nocheck

import { errorCodes } from '@ottla/protocol'
import { offsetCommitApi, offsetFetchApi } from '@ottla/protocol/messages'
import { expect, it, vi } from 'vitest'
import { ConnectionError } from '../../connection/connection-error.ts'
import { play, t0, t1 } from '../../testing/consumer-scene.ts'

const rejection = (name) => ({ topics: [{ name: 't', partitions: [{ errorCode: errorCodes[name] }] }] })

it.each([6, 7, 8, 10])('reads committed offsets from a broker with OffsetFetch version %i', (version) =>
  play(async ({ stub, consume, sent, respond }) => {
    stub.versions.set(offsetFetchApi.key, version)
    const partitions = [
      { committedOffset: 5, committedLeaderEpoch: 0, metadata: 'm' },
      { partitionIndex: 1, committedOffset: 0, metadata: null },
    ]
    respond(offsetFetchApi, { topics: [{ name: 't', partitions }] })
    expect(await consume().committed()).toEqual([])
    expect(await consume().committed([t0, t1])).toEqual([
      { ...t0, offset: 5, leaderEpoch: 0, metadata: 'm' },
      { ...t1, offset: 0, metadata: '' },
    ])
    const group = { groupId: 'g', topics: [{ name: 't', partitionIndexes: [0, 1] }] }
    expect(sent('OffsetFetch')).toEqual([
      { ...(version < 8 ? group : { groups: [group] }), requireStable: version > 6 },
    ])
  }),
)

it.each([
  ['NOT_COORDINATOR', 1],
  ['COORDINATOR_NOT_AVAILABLE', 1],
  ['COORDINATOR_LOAD_IN_PROGRESS', 0],
  ['STALE_MEMBER_EPOCH', 0],
])('commits the failed partition again after %s', (name, lookupCount) =>
  play(async ({ stub, consume, sent, respond }) => {
    const consumer = consume({ groupInstanceId: 'i' })
    await consumer.poll()
    stub.forgetCoordinator = vi.fn()
    respond(offsetCommitApi, rejection(name))
    await consumer.commit([
      { ...t0, offset: 4, metadata: 'm' },
      { ...t1, offset: 2 },
    ])
    expect(sent('OffsetCommit')[1]).toEqual({
      groupId: 'g',
      memberId: 'member',
      generationIdOrMemberEpoch: 1,
      groupInstanceId: 'i',
      topics: [
        {
          topicId: stub.metadata.topic('t').id,
          name: 't',
          partitions: [{ partitionIndex: 0, committedOffset: 4, committedLeaderEpoch: -1, committedMetadata: 'm' }],
        },
      ],
    })
    expect(stub.forgetCoordinator).toHaveBeenCalledTimes(lookupCount)
  }),
)

it.each([
  ['ILLEGAL_GENERATION', 2],
  ['UNKNOWN_MEMBER_ID', 2],
  ['REBALANCE_IN_PROGRESS', 2],
  ['OFFSET_METADATA_TOO_LARGE', 1],
  ['UNKNOWN_TOPIC_OR_PARTITION', 1],
])('fails a commit with %s, and is then in generation %i', (errorName, generationId) =>
  play(async ({ consume, sent, respond }) => {
    const consumer = consume({ enableAutoCommit: false })
    await consumer.poll()
    respond(offsetCommitApi, () => {
      expect(consumer.groupMember.generationId).toBe(1)
      return rejection(errorName)
    })
    await expect(consumer.commit({ ...t0, offset: 4 })).rejects.toMatchObject({ errorName })
    await consumer.poll()
    expect([consumer.groupMember.generationId, sent('OffsetCommit').length]).toEqual([generationId, 1])
  }),
)

it('looks for the coordinator after a lost connection, and gives up at default.api.timeout.ms', () =>
  play(async ({ stub, consume, respond }) => {
    const consumer = consume({ topics: undefined, defaultApiTimeoutMs: 2_000 })
    stub.forgetCoordinator = vi.fn()
    respond(offsetCommitApi, new ConnectionError('unreachable', 'away'), () => new Promise(() => undefined))
    await expect(consumer.commit({ ...t0, offset: 4 })).rejects.toMatchObject({ kind: 'timeout' })
    expect(stub.forgetCoordinator).toHaveBeenCalledOnce()
  }))

it.each([
  ['GROUP_AUTHORIZATION_FAILED', 1],
  ['REBALANCE_IN_PROGRESS', 0],
])('repeats an automatic commit after %s, and then commits only changes', (name, warningCount) =>
  play(async ({ warnings, consume, sent, respond }) => {
    const consumer = consume({ topics: undefined, autoCommitIntervalMs: 100 })
    await consumer.assign([t0])
    respond(offsetCommitApi, rejection(name))
    await consumer.poll()
    expect([warnings.length, sent('OffsetCommit').length]).toEqual([warningCount, 2])
    expect(sent('OffsetCommit')[1].topics[0].partitions).toMatchObject([
      { committedOffset: 0, committedLeaderEpoch: 0 },
    ])
  }),
)
