// @ts-nocheck
import { World } from '@ottla/platform/simulated'
import { errorCodes } from '@ottla/protocol'
import { consumerGroupHeartbeatApi } from '@ottla/protocol/messages'
import { beforeEach, expect, it } from 'vitest'
import { StubCluster } from '../../testing/stub-cluster.ts'
import { Subscription } from '../subscription.ts'
import { ConsumerGroupMember } from './consumer-group-member.ts'
import { coordinatorLink } from './coordinator-link.ts'

let world: World
let stub: StubCluster
let events: string[]
beforeEach(() => {
  world = new World(6)
  stub = new StubCluster(world.node('member').platform)
  stub.createTopic('t', 3)
  events = []
})

/**
 * Starts a member whose coordinator sends these responses in order. A response without `partitions` changes nothing.
 */
const scene = (answers, { wanted = ['t'], revoke = async () => undefined } = {}) => {
  stub.answers.set(consumerGroupHeartbeatApi.key, () => {
    const { partitions, ...answer } = (answers.length > 1 ? answers.shift() : answers[0]) ?? {}
    const topicId = stub.metadata.topic('t').id
    const assignment = partitions && { topicPartitions: [{ topicId, partitions }] }
    return { memberEpoch: 1, heartbeatIntervalMs: 1_000, assignment: assignment ?? null, ...answer }
  })
  const told = (what, partitions) => events.push(`${what} ${partitions.map(({ partition }) => partition).join('')}`)
  const member = new ConsumerGroupMember({
    cluster: stub.cluster,
    link: coordinatorLink(stub.cluster, 'g', '1'),
    groupId: 'g',
    rackId: 'here',
    rebalanceTimeoutMs: 9_000,
    sessionTimeoutMs: 9_000,
    remoteAssignor: 'uniform',
    subscription: () => new Subscription(wanted, { excludesInternal: true }),
    owner: {
      take: async (partitions) => void told('take', partitions),
      revoke: async (partitions) => {
        await revoke()
        told('give up', partitions)
      },
      stopAll: () => events.push('stop'),
      loseAll: async () => void events.push('lose'),
    },
    onFailed: ({ message }) => events.push(message),
  })
  member.start()
  return member
}
const heartbeats = () => stub.asked.map(({ request }) => request)
const owned = ({ topicPartitions }) => topicPartitions?.flatMap(({ partitions }) => partitions).join('') ?? null

it('sends all fields in the first heartbeat and then only changes', async () => {
  const member = scene([{ partitions: [0, 1] }, {}])
  await world.until(() => events.length === 1)
  expect(member.committer).toMatchObject({ generationId: 1 })
  await world.advance(2_500)
  expect(heartbeats()[0]).toMatchObject({
    memberEpoch: 0,
    subscribedTopicNames: ['t'],
    serverAssignor: 'uniform',
    rackId: 'here',
  })
  expect(heartbeats().map(owned)).toEqual(['', '01', null, null])
  await world.run(() => member.leave('over'))
  expect(heartbeats().at(-1)).toMatchObject({ memberEpoch: -1 })
})

it('acknowledges a revocation only after it completes, and keeps sending heartbeats meanwhile', async () => {
  let agree = () => undefined
  const revoke = () =>
    new Promise((resolve) => {
      agree = resolve
    })
  scene([{ partitions: [0, 1] }, { partitions: [1, 2], memberEpoch: 2 }, { memberEpoch: 2 }], { revoke })
  await world.advance(3_500)
  expect(events).toEqual(['take 01'])
  expect(heartbeats().slice(2).map(owned)).toEqual([null, null, null])
  agree()
  await world.until(() => events.length === 3)
  await world.advance(10)
  expect(events).toEqual(['take 01', 'give up 0', 'take 2'])
  expect(heartbeats().map(owned)).toContain('12')
})

it('loses its partitions when it is fenced, and rejoins', async () => {
  scene([
    { partitions: [0] },
    { errorCode: errorCodes.FENCED_MEMBER_EPOCH },
    { partitions: [0], memberEpoch: 3 },
    { memberEpoch: 3 },
  ])
  await world.until(() => events.length === 4)
  expect(events).toEqual(['take 0', 'stop', 'lose', 'take 0'])
  expect(heartbeats()[2]).toMatchObject({ memberEpoch: 0, topicPartitions: [] })
})

it('converts a pattern to one that matches entire topic names for the coordinator', async () => {
  scene([{}], { wanted: /^orders\./i })
  await world.until(() => heartbeats().length > 0)
  expect(heartbeats()[0]).toMatchObject({ subscribedTopicNames: [], subscribedTopicRegex: '(?i).*(?:^orders\\.).*' })
})

it("fails on a fatal error with the coordinator's message", async () => {
  scene([{ errorCode: errorCodes.UNSUPPORTED_ASSIGNOR, errorMessage: 'there is only range' }])
  await world.until(() => events.length > 0)
  expect(events).toEqual(['group g: there is only range'])
})
