// @ts-nocheck

import { KafkaError } from '@ottla/protocol'
import { apiVersionsApi, heartbeatApi, joinGroupApi, leaveGroupApi, syncGroupApi } from '@ottla/protocol/messages'
import { expect, it, vi } from 'vitest'
import { ConnectionError } from '../../connection/connection-error.ts'
import { play, t0, t1 } from '../../testing/consumer-scene.ts'
import { decodeSubscription, encodeAssignment } from './consumer-protocol.ts'

const assigning = (...partitions) => ({ assignment: encodeAssignment({ partitions, userData: null }) })
const subscriptionIn = ({ protocols }) => decodeSubscription(protocols[0].metadata)

it('identifies itself in every request, and waits for a rebalance on a connection of its own', () =>
  play(async ({ stub, consume, sent }) => {
    const send = vi.spyOn(await stub.connection(), 'send')
    const coordinator = vi.spyOn(stub, 'coordinator')
    await consume({
      groupInstanceId: 'i',
      clientRack: 'x',
      rebalanceTimeoutMs: 7_000,
      partitionAssignmentStrategy: 'sticky, range',
    }).poll({ timeoutMs: 6_500 })
    const member = { groupId: 'g', groupInstanceId: 'i', memberId: 'member', generationId: 1 }
    expect(sent('JoinGroup')).toMatchObject([
      {
        groupId: 'g',
        groupInstanceId: 'i',
        sessionTimeoutMs: 45_000,
        rebalanceTimeoutMs: 7_000,
        protocolType: 'consumer',
        protocols: [{ name: 'sticky' }, { name: 'range' }],
      },
    ])
    expect(subscriptionIn(sent('JoinGroup')[0])).toEqual({
      topics: ['t'],
      rackId: 'x',
      generationId: -1,
      ownedPartitions: [],
      userData: null,
    })
    expect(sent('SyncGroup')).toMatchObject([{ ...member, protocolType: 'consumer', protocolName: 'sticky' }])
    expect(sent('Heartbeat')).toEqual([member, member])
    expect(Object.fromEntries(send.mock.calls.map(([api, , options]) => [api.name, options?.timeoutMs]))).toEqual({
      JoinGroup: 12_000,
      SyncGroup: 12_000,
      Heartbeat: 22_500,
      Fetch: 30_000,
    })
    expect(coordinator.mock.calls.map(([, , { purpose }]) => purpose === 'coordinator')).toEqual([
      false,
      false,
      true,
      true,
      true,
      true,
    ])
  }))

it('gives up only the moved partition in a cooperative rebalance, and joins again to hand it over', () =>
  play(async ({ consume, sent, respond }) => {
    const [onAssigned, onRevoked] = [vi.fn(), vi.fn()]
    const consumer = consume({ partitionAssignmentStrategy: 'cooperative-sticky', onAssigned, onRevoked })
    await consumer.poll()
    respond(heartbeatApi, 'REBALANCE_IN_PROGRESS')
    const kept = { topic: 't', partitions: [1] }
    respond(syncGroupApi, assigning(kept), assigning(kept))
    await consumer.poll({ timeoutMs: 3_000 })
    expect([onRevoked.mock.calls, onAssigned.mock.calls.flat(2), consumer.assigned]).toEqual([[[[t0]]], [t0, t1], [t1]])
    expect(subscriptionIn(sent('JoinGroup')[2])).toMatchObject({
      ownedPartitions: [kept],
      generationId: 2,
      rackId: null,
    })
    expect([...subscriptionIn(sent('JoinGroup')[2]).userData]).toEqual([0, 0, 0, 2])
    respond(heartbeatApi, 'UNKNOWN_MEMBER_ID')
    await consumer.poll({ timeoutMs: 3_000 })
    expect(subscriptionIn(sent('JoinGroup')[3])).toMatchObject({ ownedPartitions: [], generationId: -1 })
  }))

it('keeps the topics that stay in a cooperative subscription', () =>
  play(async ({ stub, consume, sent }) => {
    stub.createTopic('u')
    const consumer = consume({ partitionAssignmentStrategy: 'cooperative-sticky', topics: ['t', 'u'] })
    await consumer.poll()
    consumer.subscribe('u')
    await consumer.poll()
    expect(subscriptionIn(sent('JoinGroup')[1]).ownedPartitions).toEqual([{ topic: 'u', partitions: [0] }])
  }))

it.each(['t', /^t/g])('ignores assigned topics outside its subscription %s', (topics) =>
  play(async ({ warnings, consume, respond }) => {
    respond(syncGroupApi, assigning({ topic: 't', partitions: [0] }, { topic: 'other', partitions: [0] }))
    const consumer = consume({ topics })
    await consumer.poll()
    expect([consumer.assigned, warnings]).toMatchObject([[t0], [{ topics: ['other'] }]])
  }),
)

it('rejoins only if a new topic matches its pattern', () =>
  play(async ({ stub, consume, sent }) => {
    const consumer = consume({ topics: /t$/ })
    for (const name of ['other', 'at', 'another']) {
      await consumer.poll()
      stub.createTopic(name)
    }
    await consumer.poll()
    expect(sent('JoinGroup').map((one) => subscriptionIn(one).topics)).toEqual([['t'], ['at', 't']])
  }))

it('looks for a missing topic less and less often', () =>
  play(async ({ stub, consume }) => {
    const consumer = consume({ topics: ['t', 'late'] })
    await consumer.poll({ timeoutMs: 10 })
    const refresh = vi.spyOn(stub, 'refresh').mockRejectedValueOnce(new Error('away'))
    await consumer.poll({ timeoutMs: 4_000 })
    expect(refresh.mock.calls).toEqual(Array(3).fill([{ topics: ['late'] }]))
    stub.createTopic('late')
    await consumer.poll({ timeoutMs: 20_000 })
    expect([consumer.assigned.length, refresh.mock.calls.length]).toEqual([3, 4])
  }))

it('passes racks and static ids to the assignor that the group has chosen', () =>
  play(async ({ consume, sent, respond, publish }) => {
    publish([{ name: 't', partitions: [{ leaderId: 1, replicaNodes: [1, 2, 3] }] }], ['x', null, 'z'])
    const assign = vi.fn(() => new Map())
    respond(joinGroupApi, ({ protocols }) => ({
      memberId: 'm',
      leader: 'm',
      protocolName: 'own',
      members: [{ memberId: 'm', groupInstanceId: 'i', metadata: protocols[1].metadata }],
    }))
    await consume({ partitionAssignmentStrategy: ['range', { name: 'own', assign }] }).poll()
    expect(assign.mock.calls).toMatchObject([
      [[{ name: 't', partitionCount: 1, racks: [['x', 'z']] }], [{ memberId: 'm', groupInstanceId: 'i' }]],
    ])
    expect(sent('SyncGroup')[0].assignments).toEqual([{ memberId: 'm', assignment: new Uint8Array(0) }])
  }))

it.each([{ leader: 'other' }, { leader: 'm', skipAssignment: true }])(
  'assigns nothing after a join with %j',
  (response) =>
    play(async ({ consume, sent, respond }) => {
      respond(joinGroupApi, { memberId: 'm', members: [{ memberId: 'm' }], ...response })
      await consume().poll()
      expect(sent('SyncGroup')).toMatchObject([{ assignments: [] }])
    }),
)

it.each([
  ['UNKNOWN_MEMBER_ID', '', 0, 0],
  ['ILLEGAL_GENERATION', 'member', 0, 0],
  ['REBALANCE_IN_PROGRESS', 'member', 0, 0],
  ['COORDINATOR_LOAD_IN_PROGRESS', 'member', 100, 0],
  ['NOT_COORDINATOR', 'member', 100, 1],
  [new ConnectionError('unreachable', 'away'), 'member', 100, 1],
])('joins again after SyncGroup has failed with %s', (error, memberId, delayMs, lookupCount) =>
  play(async ({ world, stub, consume, sent, respond }) => {
    stub.forgetCoordinator = vi.fn()
    stub.append('t', 0, ['a'])
    respond(syncGroupApi, error)
    expect(await consume().poll()).toHaveLength(1)
    expect([sent('JoinGroup')[1].memberId, Math.round(world.nowMs), stub.forgetCoordinator.mock.calls.length]).toEqual([
      memberId,
      delayMs,
      lookupCount,
    ])
  }),
)

it('joins again if the metadata for the assignment is unavailable', () =>
  play(async ({ world, stub, consume }) => {
    vi.spyOn(stub, 'refresh').mockRejectedValueOnce(new ConnectionError('unreachable', 'away'))
    stub.append('t', 0, ['a'])
    expect([(await consume().poll()).length, Math.round(world.nowMs)]).toEqual([1, 100])
  }))

it.each([
  ['NOT_COORDINATOR', 1],
  [new ConnectionError('unreachable', 'away'), 1],
  ['COORDINATOR_LOAD_IN_PROGRESS', 0],
])('stays in its group after a heartbeat has failed with %s', (error, retryCount) =>
  play(async ({ stub, consume, sent, respond }) => {
    stub.forgetCoordinator = vi.fn()
    respond(heartbeatApi, error)
    await consume().poll({ timeoutMs: 3_150 })
    expect([sent('Heartbeat').length - 1, stub.forgetCoordinator.mock.calls.length, sent('JoinGroup').length]).toEqual([
      retryCount,
      retryCount,
      1,
    ])
  }),
)

it.each([
  [heartbeatApi, 'FENCED_INSTANCE_ID'],
  [heartbeatApi, new KafkaError('FENCED_INSTANCE_ID')],
  [syncGroupApi, new KafkaError('FENCED_INSTANCE_ID')],
])('stops for good after a fatal error (%#)', (api, error) =>
  play(async ({ stub, warnings, sleep, consume, sent, respond }) => {
    respond(api, error)
    const consumer = consume({ enableAutoCommit: false })
    await expect(consumer.poll({ timeoutMs: 4_000 })).rejects.toMatchObject({ errorName: 'FENCED_INSTANCE_ID' })
    expect(() => consumer.groupMember).toThrow('not in its group')
    stub.asked.length = 0
    await expect(consumer.poll()).rejects.toMatchObject({ errorName: 'FENCED_INSTANCE_ID' })
    await sleep(50_000)
    expect([sent('Heartbeat'), sent('JoinGroup'), warnings]).toEqual([[], [], []])
  }),
)

it('sends no heartbeat and keeps its session during a long join, but probes the coordinator', () =>
  play(async ({ stub, warnings, consume, sent, respond }) => {
    const close = vi.spyOn(await stub.connection(), 'close')
    const consumer = consume({ sessionTimeoutMs: 6_000 })
    await consumer.poll()
    respond(joinGroupApi, () => new Promise(() => undefined))
    respond(apiVersionsApi, {}, new ConnectionError('unreachable', 'away'))
    consumer.subscribe('t')
    await consumer.poll({ timeoutMs: 9_000 })
    expect([sent('Heartbeat'), warnings, close.mock.calls]).toEqual([[], [], []])
    await consumer.poll({ timeoutMs: 2_000 })
    expect(close).toHaveBeenCalledOnce()
  }))

it.each([() => ({}), () => Promise.reject(new Error('away'))])(
  'ignores a probe that ends after the join (%#)',
  (outcome) =>
    play(async ({ stub, sleep, consume, sent, respond }) => {
      const close = vi.spyOn(await stub.connection(), 'close')
      respond(syncGroupApi, () => sleep(5_500).then(() => ({})))
      respond(apiVersionsApi, () => sleep(1_000).then(outcome))
      await consume().poll({ timeoutMs: 20_000 })
      expect([sent('ApiVersions').length, close.mock.calls]).toEqual([1, []])
    }),
)

it.each([
  [2, { memberId: 'member' }],
  [3, { members: [{ memberId: 'member', groupInstanceId: null, reason: 'the consumer was closed' }] }],
])('leaves with LeaveGroup version %i', (version, fields) =>
  play(async ({ stub, consume, sent }) => {
    stub.versions.set(leaveGroupApi.key, version)
    const consumer = consume()
    await consumer.poll()
    await consumer.close()
    expect(sent('LeaveGroup')).toEqual([{ groupId: 'g', ...fields }])
  }),
)

it.each([
  { groupInstanceId: 'i', generationId: 3, leader: 'other', lost: [t0, t1] },
  { groupInstanceId: 'i', generationId: 2, leader: 'other', lost: [] },
  { groupInstanceId: 'i', generationId: 3, leader: '', lost: [] },
  { groupInstanceId: undefined, generationId: 3, leader: 'other', lost: [] },
])('loses its partitions only if a generation was formed without it: %j', ({ groupInstanceId, lost, ...joined }) =>
  play(async ({ consume, sent, respond }) => {
    const onLost = vi.fn()
    const consumer = consume({ partitionAssignmentStrategy: 'cooperative-sticky', groupInstanceId, onLost })
    await consumer.poll()
    respond(heartbeatApi, 'REBALANCE_IN_PROGRESS')
    respond(joinGroupApi, { ...joined, memberId: 'member', protocolName: 'cooperative-sticky' })
    respond(syncGroupApi, ...Array(2).fill(assigning({ topic: 't', partitions: [0, 1] })))
    await consumer.poll({ timeoutMs: 6_000 })
    expect([onLost.mock.calls.flat(2), consumer.assigned]).toEqual([lost, [t0, t1]])
    // Another member may have committed offsets meanwhile.
    expect(sent('OffsetFetch')).toHaveLength(lost.length > 0 ? 2 : 1)
  }),
)
