// @ts-nocheck

import { heartbeatApi, joinGroupApi, syncGroupApi } from '@ottla/protocol/messages'
import { expect, it, vi } from 'vitest'
import { ConnectionError } from '../../connection/connection-error.ts'
import { play } from '../../testing/consumer-scene.ts'
import { coordinatorLink } from './coordinator-link.ts'
import { GroupMember } from './group-member.ts'

/** Every step of a rebalance takes `stepMs`. */
function setUp({ stub, sleep }, { stepMs = 100, ...options } = {}) {
  const step = (result) => vi.fn(() => sleep(stepMs).then(() => result))
  const protocol = {
    type: 'test',
    prepareJoin: step(),
    protocols: vi.fn(() => [{ name: 'p', metadata: new Uint8Array(0) }]),
    assign: step(new Map()),
    onAssigned: step(),
    onLost: vi.fn(),
  }
  stub.answers.set(joinGroupApi.key, step({ memberId: 'm', leader: 'm', generationId: 1, protocolName: null }))
  stub.answers.set(syncGroupApi.key, step({}))
  const onFailed = vi.fn()
  const member = new GroupMember({
    groupId: 'g',
    sessionTimeoutMs: 15_000,
    rebalanceTimeoutMs: 9_000,
    heartbeatIntervalMs: 1_000,
    protocol,
    link: coordinatorLink(stub.cluster, 'g', '1'),
    clock: stub.clock,
    logger: stub.logger,
    onFailed,
    ...options,
  })
  member.start()
  return { member, protocol, onFailed }
}
const STATES = ['preparing', 'joining', 'assigning', 'syncing', 'settling', 'stable']

it.each([...STATES.entries()])('leaves in step %i (%s), and does nothing afterwards', (index, state) =>
  play(async (scene) => {
    const { timers, sleep, sent } = scene
    const { member, protocol, onFailed } = setUp(scene)
    await sleep(50 + 100 * index)
    member.start()
    expect(member.state).toBe(state)
    await member.leave('x'.repeat(300))
    await member.leave('again')
    await sleep(200)
    expect([
      member.state,
      member.generation,
      timers.size,
      onFailed.mock.calls,
      protocol.onAssigned.mock.calls.length,
    ]).toEqual(['out', undefined, 0, [], Number(index > 3)])
    expect([sent('JoinGroup').length, sent('SyncGroup').length]).toEqual([Number(index > 0), Number(index > 2)])
    expect(sent('LeaveGroup')).toMatchObject(
      index > 0 ? [{ members: [{ memberId: 'm', reason: 'x'.repeat(255) }] }] : [],
    )
  }),
)

it.each([...STATES.entries()])(
  'believes an error of its generation in step %i (%s), unless a new one is being agreed',
  (index, state) =>
    play(async (scene) => {
      const { sleep, sent } = scene
      const { member, protocol } = setUp(scene)
      await sleep(600)
      member.rejoin('test')
      await sleep(50 + 100 * index)
      member.learn('ILLEGAL_GENERATION', member.generation)
      await sleep(2_000)
      const lossCount = state === 'joining' || state === 'syncing' ? 0 : 1
      expect([
        protocol.onLost.mock.calls.length,
        protocol.prepareJoin.mock.calls.filter(([{ isLost }]) => isLost).length,
      ]).toEqual([lossCount, lossCount])
      expect([member.state, member.generation, sent('JoinGroup').length]).toEqual([
        'stable',
        { memberId: 'm', generationId: 1, protocolName: '' },
        index === 0 ? 2 : 2 + lossCount,
      ])
    }),
)

it('sends heartbeats while the application works, but not while the coordinator does', () =>
  play(async (scene) => {
    const { stub, sleep } = scene
    const send = vi.spyOn(await stub.connection(), 'send')
    const { member } = setUp(scene, { stepMs: 1_600 })
    const states = []
    stub.answers.set(heartbeatApi.key, () => {
      states.push(member.state)
      return {}
    })
    await sleep(9_000)
    expect([states, send.mock.lastCall[2].timeoutMs]).toEqual([['assigning', 'settling', 'stable'], 10_000])
  }))

it('reports a lost session once, however long the application then takes', () =>
  play(async (scene) => {
    const { warnings, sleep } = scene
    const { member, protocol } = setUp(scene)
    await sleep(600)
    protocol.prepareJoin.mockImplementation(() => sleep(60_000))
    member.learn('UNKNOWN_MEMBER_ID', member.generation)
    await sleep(30_000)
    expect(warnings).toHaveLength(1)
  }))

it('loses its session if its first heartbeat gets no response', () =>
  play(async (scene) => {
    const { sleep, respond } = scene
    const { protocol } = setUp(scene)
    respond(heartbeatApi, () => new Promise(() => undefined))
    for (const [delayMs, count] of [
      [15_350, 0],
      [100, 1],
    ]) {
      await sleep(delayMs)
      expect(protocol.onLost).toHaveBeenCalledTimes(count)
    }
  }))

it('tells the coordinator the first reason for each join, and reports no loss before its first generation', () =>
  play(async (scene) => {
    const { sleep, sent, respond } = scene
    const { member, protocol } = setUp(scene)
    const away = new ConnectionError('unreachable', 'away')
    respond(joinGroupApi, away, 'UNKNOWN_MEMBER_ID')
    respond(syncGroupApi, away, 'REBALANCE_IN_PROGRESS')
    await sleep(5_000)
    for (const reason of ['x'.repeat(300), 'later']) member.rejoin(reason)
    await sleep(200)
    expect(sent('JoinGroup').map(({ reason }) => reason)).toEqual([
      'the member starts',
      'the member starts',
      'the member was removed from the group',
      'the coordinator could not be reached',
      'the group started another rebalance',
      'x'.repeat(255),
    ])
    expect(protocol.onLost).not.toHaveBeenCalled()
  }))

it('retries heartbeats with a backoff up to the interval, which a success resets', () =>
  play(async (scene) => {
    const { world, sleep, respond } = scene
    setUp(scene, { heartbeatIntervalMs: 300 })
    const times = []
    respond(
      heartbeatApi,
      ...[16, 16, 16, 16, 0, 16, 0].map((errorCode) => () => {
        times.push(Math.round(world.nowMs))
        return { errorCode }
      }),
    )
    await sleep(3_000)
    expect(times).toEqual([700, 750, 850, 1_050, 1_350, 1_650, 1_700])
  }))
