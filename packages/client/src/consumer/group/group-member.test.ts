// @ts-nocheck
import { World } from '@ottla/platform/simulated'
import { errorCodes, KafkaError } from '@ottla/protocol'
import { heartbeatApi, joinGroupApi, leaveGroupApi, syncGroupApi } from '@ottla/protocol/messages'
import { expect, it } from 'vitest'
import { ConnectionError } from '../../connection/connection-error.ts'
import { GroupMember } from './group-member.ts'

/** Sets up a scripted coordinator. Each API's responses are used in order, and the last one repeats. */
function scene(answers = {}, options = {}) {
  const world = new World(1)
  const asked = []
  const events = []
  const joined = { errorCode: 0, memberId: 'm-1', generationId: 1, leader: 'other', protocolName: 'p', members: [] }
  const script = {
    [joinGroupApi.key]: [joined],
    [syncGroupApi.key]: [{ errorCode: 0, assignment: new Uint8Array([7]) }],
    [heartbeatApi.key]: [{ errorCode: 0 }],
    [leaveGroupApi.key]: [{ errorCode: 0, members: [] }],
    ...answers,
  }
  const link = {
    async send(api, requestIn, { isUrgent = false } = {}) {
      const request = requestIn(api.latestStable)
      asked.push({ api: api.name, isUrgent, ...request })
      const [next, ...rest] = script[api.key]
      if (rest.length > 0) script[api.key] = rest
      const answer = typeof next === 'function' ? await next(request) : next
      if (answer instanceof Error) throw answer
      return { ...joined, ...answer }
    },
    forget: () => events.push('forget'),
  }
  const protocol = {
    type: 'test',
    protocols: () => [{ name: 'p', metadata: new Uint8Array([1]) }],
    prepareJoin: ({ isLost }) => void events.push(isLost ? 'prepare, lost' : 'prepare'),
    assign: ({ members }) => new Map(members.map(({ memberId }, index) => [memberId, new Uint8Array([index])])),
    onAssigned: (assignment, { generationId }) => void events.push(`assigned ${assignment[0]} in ${generationId}`),
    onLost: () => events.push('lost'),
    ...options.protocol,
  }
  const member = new GroupMember({
    groupId: 'g',
    sessionTimeoutMs: 45_000,
    rebalanceTimeoutMs: 60_000,
    heartbeatIntervalMs: 3_000,
    link,
    protocol,
    clock: world.node('member').platform.clock,
    onFailed: (error) => events.push(`failed: ${error.message}`),
    ...options.member,
  })
  return { world, member, asked, events, joined, names: () => asked.map(({ api }) => api.replace('Group', '')) }
}

const failing = (errorName, more = {}) => ({ errorCode: errorCodes[errorName], ...more })
const isStable = (member) => () => member.state === 'stable'

it('obtains a member id, joins as leader, assigns and sends heartbeats', async () => {
  const members = ['m-1', 'm-2'].map((memberId) => ({ memberId, metadata: new Uint8Array(0), groupInstanceId: null }))
  const { world, member, asked, events, names } = scene({
    [joinGroupApi.key]: [failing('MEMBER_ID_REQUIRED'), { leader: 'm-1', members }],
  })
  member.start()
  await world.until(isStable(member))
  expect(names()).toEqual(['Join', 'Join', 'Sync'])
  expect(asked.map(({ memberId }) => memberId)).toEqual(['', 'm-1', 'm-1'])
  const shares = members.map(({ memberId }, index) => ({ memberId, assignment: new Uint8Array([index]) }))
  expect(asked[2].assignments).toEqual(shares)
  expect(events.at(-1)).toBe('assigned 7 in 1')
  expect(member.generation).toEqual({ memberId: 'm-1', generationId: 1, protocolName: 'p' })
  await world.advance(9_100)
  expect(names().slice(3)).toEqual(['Heartbeat', 'Heartbeat', 'Heartbeat'])
})

it('rejoins on a rebalance, and keeps sending heartbeats while it prepares', async () => {
  let finish = () => undefined
  let isAsked = false
  const prepareJoin = () =>
    new Promise((resolve) => {
      finish = resolve
      isAsked = true
    })
  const { world, member, names } = scene(
    { [heartbeatApi.key]: [failing('REBALANCE_IN_PROGRESS')] },
    { protocol: { prepareJoin } },
  )
  member.start()
  await world.until(() => isAsked)
  finish()
  await world.until(isStable(member))
  await world.advance(10_000)
  expect(member.state).toBe('preparing')
  expect(names()).toEqual(['Join', 'Sync', 'Heartbeat', 'Heartbeat', 'Heartbeat'])
  finish()
  await world.until(isStable(member))
  expect(names().slice(-2)).toEqual(['Join', 'Sync'])
})

it('reports lost membership immediately and joins as a new member', async () => {
  const { world, member, asked, events } = scene({
    [heartbeatApi.key]: [failing('UNKNOWN_MEMBER_ID'), { errorCode: 0 }],
  })
  member.start()
  await world.until(isStable(member))
  await world.until(() => asked.length > 4)
  expect(events).toEqual(['prepare', 'assigned 7 in 1', 'lost', 'prepare, lost', 'assigned 7 in 1'])
  expect(asked[3]).toMatchObject({ api: 'JoinGroup', memberId: '' })
})

it('assumes that its membership is lost after a session timeout without responses', async () => {
  const { world, member, events, asked } = scene({
    [heartbeatApi.key]: [{ errorCode: 0 }, () => new Promise(() => undefined)],
  })
  member.start()
  await world.until(isStable(member))
  await world.advance(3_000 + 44_000)
  expect(events).not.toContain('lost')
  await world.advance(2_000)
  expect(events).toContain('lost')
  // The coordinator may still know the member, so it rejoins with the same id.
  expect(asked.at(-2)).toMatchObject({ api: 'JoinGroup', memberId: 'm-1' })
})

it('ignores errors from an earlier generation', async () => {
  const { world, member, events } = scene()
  member.start()
  await world.until(isStable(member))
  member.learn('ILLEGAL_GENERATION', { ...member.generation })
  expect(events).not.toContain('lost')
  member.learn('ILLEGAL_GENERATION', member.generation)
  expect(events).toContain('lost')
})

it('looks up the coordinator again if it has moved or is unreachable', async () => {
  const { world, member, events, names } = scene({
    [joinGroupApi.key]: [failing('NOT_COORDINATOR'), new ConnectionError('closed', 'gone'), {}],
    [syncGroupApi.key]: [failing('COORDINATOR_NOT_AVAILABLE'), { assignment: new Uint8Array([7]) }],
  })
  member.start()
  await world.until(isStable(member))
  expect(names()).toEqual(['Join', 'Join', 'Join', 'Sync', 'Join', 'Sync'])
  expect(events.filter((event) => event === 'forget')).toHaveLength(3)
})

it('logs once that a new cluster has no coordinator, and keeps its join reason', async () => {
  const lines = []
  const log = (fields, text) => void lines.push([text, fields.reason ?? fields.error.errorName])
  const none = new KafkaError('COORDINATOR_NOT_AVAILABLE', 'coordinator of group g')
  const { world, member, asked } = scene(
    { [joinGroupApi.key]: [none, none, none, none, {}] },
    { member: { logger: { debug: log, warn: log } } },
  )
  member.start()
  await world.until(isStable(member))
  expect(lines).toEqual([
    ['joins the group', 'the member starts'],
    ['the group cannot be reached; trying again', 'COORDINATOR_NOT_AVAILABLE'],
  ])
  const reasons = asked.filter(({ api }) => api === 'JoinGroup').map(({ reason }) => reason)
  expect(reasons).toEqual(Array(5).fill('the member starts'))
})

it('warns if the group stays unreachable', async () => {
  const warnings = []
  const logger = { debug: () => undefined, warn: (fields) => void warnings.push(fields.error.message) }
  const rejected = new ConnectionError('unreachable', 'nobody there')
  const { world, member } = scene({ [joinGroupApi.key]: [rejected] }, { member: { logger } })
  member.start()
  await world.advance(60_000)
  expect(warnings).toEqual(['nobody there'])
})

it.each(['FENCED_INSTANCE_ID', 'GROUP_AUTHORIZATION_FAILED', 'INCONSISTENT_GROUP_PROTOCOL'])(
  'fails on %s in a join or a heartbeat',
  async (errorName) => {
    for (const api of [joinGroupApi, heartbeatApi]) {
      const { world, member, events } = scene({ [api.key]: [failing(errorName)] })
      member.start()
      await world.until(() => events.some((event) => event.startsWith('failed')))
      expect(events.at(-1)).toContain(errorName)
      await world.advance(10_000)
      expect(member.state).toBe('out')
    }
  },
)

it('leaves immediately while a join is waiting for other members', async () => {
  const { world, member, asked } = scene({
    [joinGroupApi.key]: [failing('MEMBER_ID_REQUIRED'), () => new Promise(() => undefined)],
  })
  member.start()
  await world.until(() => asked.length === 2)
  await world.run(() => member.leave('over'))
  expect(asked[2]).toMatchObject({ api: 'LeaveGroup', isUrgent: true, members: [{ memberId: 'm-1', reason: 'over' }] })
  await world.until(() => member.state === 'out')
})

it('leaves for good by its instance id during its first join as a static member', async () => {
  const { world, member, asked } = scene(
    { [joinGroupApi.key]: [() => new Promise(() => {})] },
    { member: { groupInstanceId: 'i' } },
  )
  member.start()
  await world.until(() => asked.length === 1)
  await world.run(() => member.leave('done', { isForGood: true }))
  expect(asked[1]).toMatchObject({ api: 'LeaveGroup', members: [{ memberId: '', groupInstanceId: 'i' }] })
})

it('sends no LeaveGroup as a static member', async () => {
  const { world, member, names } = scene({}, { member: { groupInstanceId: 'i' } })
  member.start()
  await world.until(isStable(member))
  await world.run(() => member.leave('over'))
  await world.advance(10_000)
  expect(names()).toEqual(['Join', 'Sync'])
  member.start()
  await world.until(isStable(member))
  await world.run(() => member.leave('for ever', { isForGood: true }))
  expect(names().slice(-1)).toEqual(['Leave'])
})
