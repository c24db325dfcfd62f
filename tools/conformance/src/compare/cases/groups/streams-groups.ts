import { setTimeout as delay } from 'node:timers/promises'
import {
  consumerGroupDescribeApi,
  consumerGroupHeartbeatApi,
  createPartitionsApi,
  deleteGroupsApi,
  deleteTopicsApi,
  describeConfigsApi,
  describeGroupsApi,
  heartbeatApi,
  joinGroupApi,
  leaveGroupApi,
  listGroupsApi,
  metadataApi,
  offsetCommitApi,
  offsetDeleteApi,
  offsetFetchApi,
  streamsGroupDescribeApi,
  syncGroupApi,
} from '@ottla/protocol/messages'
import type { CompareCase } from '../../comparison.ts'
import type { Probe } from '../../probe.ts'
import { addOffsets, commitOffsets, coordinators, end, producer, until } from '../transaction-requests.ts'
import { type Heartbeat, NO_TASKS, StreamsGroup, type Subtopology } from './streams-group-requests.ts'

/** Disable assignment delays, so that assignments depend only on the order of requests. */
const settings = {
  'group.streams.topology.description.enable': 'false',
  'group.streams.assignment.interval.ms': '0',
  'group.streams.initial.rebalance.delay.ms': '0',
  'group.streams.max.size': '3',
}

const reading = (...sourceTopics: string[]): Subtopology[] => [{ subtopologyId: '0', sourceTopics }]
const active = (partitions: number[], subtopologyId = '0') => ({
  ...NO_TASKS,
  activeTasks: [{ subtopologyId, partitions }],
})
const at = (port: number) => ({ userEndpoint: { host: 'app', port } })

async function badHeartbeats(probe: Probe): Promise<void> {
  const { name } = await probe.createTopic('t', { partitions: 2 })
  const group = await StreamsGroup.of(probe, 'g')
  const join = (step: string, more: Heartbeat) => group.join(step, 'a', reading(name), more)
  await join('no group', { groupId: '' })
  await join('no member', { memberId: '' })
  await join('blank member', { memberId: ' ' })
  await join('empty instance', { instanceId: '' })
  await join('empty rack', { rackId: '' })
  await join('no rebalance timeout', { rebalanceTimeoutMs: -1 })
  await join('no topology', { topology: null })
  for (const role of ['activeTasks', 'standbyTasks', 'warmupTasks']) {
    await join(`no ${role}`, { [role]: null })
    await join(`some ${role}`, { [role]: active([0]).activeTasks })
  }
  await group.beat('away without an instance', 'a', -2)
  await group.beat('epoch -3', 'a', -3)
  await group.beat('no such group', 'a', 1)
  await group.beat('leaving no group', 'a', -1)
  await group.beat('only active tasks', 'a', 1, { activeTasks: [] })
  await group.beat('a topology without joining', 'a', 1, { topology: { subtopologies: reading(name) } })
  await group.describe('no group has come of it')
  await join('no process', { processId: null })
  await group.describe('without a process')
  await group.confirm('task offsets', 'a', { taskOffsets: [], taskEndOffsets: [] })
}

async function topologies(probe: Probe): Promise<void> {
  const { name: two } = await probe.createTopic('two', { partitions: 2 })
  const { name: three } = await probe.createTopic('three', { partitions: 3 })
  const own = (suffix: string, partitions = 0) => ({ name: probe.nameOf(suffix), partitions })
  const first = (more: Subtopology) => [{ subtopologyId: '0', sourceTopics: [two], ...more }]
  const through = (suffix: string, partitions: number, more: Subtopology = {}) => [
    ...first({ repartitionSinkTopics: [own(suffix).name] }),
    { subtopologyId: '1', repartitionSourceTopics: [own(suffix, partitions)], ...more },
  ]
  const joined = { sourceTopics: [three], copartitionGroups: [{ sourceTopics: [0], repartitionSourceTopics: [0] }] }
  const tried: Record<string, Subtopology[]> = {
    empty: [],
    'no input': [{ subtopologyId: '0' }],
    'one id twice': [...reading(two), ...reading(three)],
    pattern: first({ sourceTopicRegex: ['t.*'] }),
    'internal source': reading('__consumer_offsets'),
    'bad name': reading('a b'),
    'bad sink name': first({ repartitionSinkTopics: ['a b'] }),
    'missing source': reading(two, own('missing').name),
    'two sources': reading(two, three),
    'not copartitioned': first({ sourceTopics: [two, three], copartitionGroups: [{ sourceTopics: [0, 1] }] }),
    'index out of range': first({ copartitionGroups: [{ sourceTopics: [0, 4] }] }),
    'changelog with a count': first({ stateChangelogTopics: [own('c1', 2)] }),
    'changelog of another size': first({ stateChangelogTopics: [{ name: three }] }),
    'source as changelog': first({ stateChangelogTopics: [{ name: two }] }),
    'changelog of two sources': first({ sourceTopics: [two, three], stateChangelogTopics: [own('c2')] }),
    'too many replicas': first({ stateChangelogTopics: [{ ...own('c3'), replicationFactor: 3 }] }),
    'bad setting': first({ stateChangelogTopics: [{ ...own('c4'), topicConfigs: [{ key: 'x', value: 'y' }] }] }),
    'repartition never written': [{ subtopologyId: '0', repartitionSourceTopics: [own('r1')] }],
    'sized repartition never written': [{ subtopologyId: '0', repartitionSourceTopics: [own('r2', 2)] }],
    'repartition never read': first({ repartitionSinkTopics: [own('r3').name] }),
    'repartition loop': [
      { subtopologyId: '0', repartitionSourceTopics: [own('r4')], repartitionSinkTopics: [own('r4').name] },
    ],
    'loop with a source': first({ repartitionSourceTopics: [own('r5')], repartitionSinkTopics: [own('r5').name] }),
    repartition: through('r6', 0, { stateChangelogTopics: [own('c5')] }),
    'sized repartition': through('r7', 5),
    'negative size': through('r8', -2),
    'joined repartition': through('r9', 0, { ...joined, stateChangelogTopics: [own('c6')] }),
    'joined sized repartition': through('r10', 5, joined),
    'downstream of a joined repartition': [
      ...through('r11', 0, {
        ...joined,
        sourceTopics: [two],
        repartitionSinkTopics: [own('r12').name],
      }).with(0, { subtopologyId: '0', sourceTopics: [three], repartitionSinkTopics: [own('r11').name] }),
      { subtopologyId: '2', repartitionSourceTopics: [own('r12')] },
    ],
  }
  const groups = new Map<string, StreamsGroup>()
  for (const [what, subtopologies] of Object.entries(tried)) {
    const group = await StreamsGroup.of(probe, what.replaceAll(' ', '-'))
    groups.set(what, group)
    await group.join(`${what}: join`, 'a', subtopologies)
  }
  await probe.topicOnceKnown(own('r12').name)
  await delay(1_000)
  for (const [what, group] of groups) {
    if (group.epochOf('a') > 0) await group.confirm(`${what}: heartbeat`, 'a')
    await group.describe(`${what}: describe`)
  }
}

async function members(probe: Probe): Promise<void> {
  const { name } = await probe.createTopic('t', { partitions: 2 })
  const group = await StreamsGroup.of(probe, 'g')
  const topology = reading(name)
  await group.join('a joins', 'a', topology, { rackId: 'r', clientTags: [{ key: 'zone', value: '1' }] })
  await group.describe('a alone')
  await group.beat('a beats', 'a', 2)
  await group.confirm('a confirms', 'a')
  await group.beat('a is ahead', 'a', 3)
  await group.beat('a is behind', 'a', 1)
  await group.beat('a stranger beats', 'x', 2)
  await group.beat('a stranger leaves', 'x', -1)
  await group.beat('a has an unknown subtopology', 'a', 2, active([0], '7'))
  await group.beat('a has an unknown partition', 'a', 2, active([2]))
  await group.join('b has another topology', 'b', [{ subtopologyId: '1', sourceTopics: [name] }])
  await group.join('b has a newer topology', 'b', [], { topology: { epoch: 1, subtopologies: topology } })
  await group.join('b has an older topology', 'b', [], { topology: { epoch: -1, subtopologies: topology } })
  await group.join('b joins', 'b', topology)
  await group.describe('b waits')
  await group.confirm('a is to revoke', 'a')
  await group.describe('a revokes')
  await group.beat('a says nothing of tasks', 'a', 2)
  await group.beat('a has not revoked', 'a', 2, active([0, 1]))
  await group.confirm('b still waits', 'b')
  await group.confirm('a has revoked', 'a')
  await group.beat('a missed the response', 'a', 2, active([0]))
  await group.beat('a missed it and has more', 'a', 2, active([0, 1]))
  await group.beat('a missed it and says nothing', 'a', 2)
  await group.confirm('b gets its task', 'b')
  await group.describe('stable')
  await group.confirm('b has another rack', 'b', { rackId: 'other' })
  await group.confirm('b has another timeout', 'b', { rebalanceTimeoutMs: 1_000 })
  await group.confirm('b has other tags', 'b', { clientTags: [{ key: 'k', value: 'v' }] })
  await group.join('a joins again', 'a', topology)
  await group.join('c joins', 'c', topology)
  await group.join('d is one too many', 'd', topology)
  await group.beat('b leaves', 'b', -1)
  await group.describe('b has left')
  await group.rounds('without b', 2, ['a', 'c'])
  await group.beat('a leaves and ends the application', 'a', -1, { shutdownApplication: true })
  await group.confirm('c is told', 'c')
  await group.join('e joins and is told', 'e', topology)
  for (const memberId of ['c', 'e']) await group.beat(`${memberId} leaves`, memberId, -1)
  await group.describe('empty')
  await group.join('f joins', 'f', topology)
  await group.confirm('f ends the application', 'f', { shutdownApplication: true })
  await group.beat('f leaves', 'f', -1)
  await group.join('g brings another topology', 'g', [{ subtopologyId: '1', sourceTopics: [name] }])
}

async function standbysAndEndpoints(probe: Probe): Promise<void> {
  const { name } = await probe.createTopic('t', { partitions: 2 })
  const { name: changelog } = await probe.createTopic('c', { partitions: 2 })
  const topology = [{ subtopologyId: '0', sourceTopics: [name], stateChangelogTopics: [{ name: changelog }] }]
  const group = await StreamsGroup.of(probe, 'g')
  await group.join('a joins', 'a', topology, at(1))
  await group.rounds('a alone', 2, ['a'])
  await group.join('b joins', 'b', topology, at(2))
  await group.rounds('two', 3, ['a', 'b'])
  await group.describe('without standbys')
  await group.configure('streams.num.standby.replicas', '1')
  await group.rounds('standbys', 2, ['a', 'b'])
  await group.describe('with standbys')
  await group.confirm('b moves', 'b', at(3))
  await group.rounds('moved', 2, ['a', 'b'])
  await group.confirm('a has old endpoints', 'a', { endpointInformationEpoch: -1 })
  await group.beat('b leaves', 'b', -1)
  await group.rounds('a takes over', 3, ['a'])
  await group.join('c joins in the process of a', 'c', topology, { processId: 'process-a', ...at(1) })
  await group.rounds('one process', 3, ['a', 'c'])
  await group.describe('no standbys in one process')
  await group.configure('streams.heartbeat.interval.ms', '6000')
  await group.confirm('another interval', 'a')
}

async function changingTopics(probe: Probe): Promise<void> {
  const name = probe.nameOf('t')
  const changelog = { name: probe.nameOf('c'), topicConfigs: [{ key: 'cleanup.policy', value: 'compact' }] }
  const topology = [
    { subtopologyId: '0', sourceTopics: [name] },
    { subtopologyId: '1', sourceTopics: [(await probe.createTopic('u')).name], stateChangelogTopics: [changelog] },
  ]
  const group = await StreamsGroup.of(probe, 'g')
  const look = async (step: string) => {
    await group.learnsOfMetadata()
    await group.rounds(step, 2, ['a'])
    await group.describe(step)
  }
  await group.join('a joins', 'a', topology)
  await look('no source')
  await probe.createTopic('t')
  await group.learnsOfMetadata()
  await group.confirm('the source is there', 'a')
  await probe.topicOnceKnown(changelog.name)
  await look('the changelog is there')
  const resources = [{ resourceType: 2, resourceName: changelog.name, configurationKeys: ['cleanup.policy'] }]
  await probe.ask('settings of the changelog', describeConfigsApi, 4, { resources })
  const grow = async (topic: string) => {
    const topics = [{ name: topic, count: 2, assignments: null }]
    await probe.side.demand(createPartitionsApi, 3, { topics, timeoutMs: 20_000 })
    await until(`two partitions of ${topic}`, async () => {
      const known = await probe.side.demand(metadataApi, 12, { topics: [{ name: topic }] })
      return known.topics[0]?.partitions.length === 2
    })
  }
  await grow(name)
  await look('a stateless source has grown')
  await grow(probe.nameOf('u'))
  await look('a stateful source has grown')
  await grow(changelog.name)
  await look('its changelog has grown')
  await probe.side.demand(deleteTopicsApi, 5, { topicNames: [name], timeoutMs: 20_000 })
  await probe.topicOnceGone(name)
  await look('a source is deleted')
}

async function delays(probe: Probe): Promise<void> {
  const topology = reading((await probe.createTopic('t', { partitions: 2 })).name)
  const group = await StreamsGroup.of(probe, 'g')
  await group.configure('streams.initial.rebalance.delay.ms', '2000')
  await group.join('a joins', 'a', topology)
  await group.join('b joins', 'b', topology, { processId: 'process-a' })
  await group.rounds('waiting', 1, ['a', 'b'])
  await group.describe('waiting')
  await group.beat('b leaves', 'b', -1)
  await delay(3_000)
  await group.describe('the delay is over')
  await group.rounds('assigned', 1, ['a'])
  await group.beat('a leaves', 'a', -1)
  await group.join('a joins the empty group', 'a', topology)
  await group.describe('waiting again')
  await delay(3_000)
  await group.configure('streams.assignment.interval.ms', '15000')
  await group.rounds('assigned again', 1, ['a'])
  await group.join('c joins too soon', 'c', topology)
  await group.rounds('too soon', 1, ['a', 'c'])
  await group.describe('too soon')
}

async function offsets(probe: Probe): Promise<void> {
  const { name } = await probe.createTopic('t', { partitions: 2 })
  const { name: other } = await probe.createTopic('other')
  const group = await StreamsGroup.of(probe, 'g')
  const groupId = group.id
  const commit = (step: string, memberId: string, epoch: number, { partition = 0, version = 9, topic = name } = {}) => {
    const topics = [{ name: topic, partitions: [{ partitionIndex: partition, committedOffset: 7 }] }]
    const request = { groupId, memberId, generationIdOrMemberEpoch: epoch, topics }
    return probe.ask(`${step} v${version}`, offsetCommitApi, version, request)
  }
  const remove = (step: string) => {
    const topics = [name, other].map((topic) => ({ name: topic, partitions: [{ partitionIndex: 0 }] }))
    return probe.ask(step, offsetDeleteApi, 0, { groupId, topics })
  }
  await commit('a tool commits before there is a group', '', -1, { partition: 1 })
  await group.join('a joins', 'a', reading(name))
  const producing = await producer(probe, 'p')
  await addOffsets(probe, 'a transaction', producing, groupId)
  for (const [memberId, epoch] of [
    ['a', 2],
    ['a', 1],
    ['a', 3],
    ['a', -1],
    ['x', 2],
    ['', -1],
  ] as const) {
    const who = `"${memberId}" at ${epoch}`
    for (const version of [8, 9]) await commit(`${who} commits`, memberId, epoch, { version })
    await commitOffsets(probe, `${who} in a transaction`, producing, groupId, name, { memberId, generationId: epoch })
    const topics = [{ name, partitionIndexes: [0, 1] }]
    const groups = [{ groupId, memberId: memberId || null, memberEpoch: epoch, topics }]
    await probe.ask(`${who} fetches`, offsetFetchApi, 9, { groups })
  }
  await commit('a commits another topic', 'a', 2, { topic: other })
  await group.join('b joins', 'b', reading(name))
  await group.confirm('a revokes', 'a')
  await commit('a commits what it revokes', 'a', 2, { partition: 1 })
  await group.confirm('a has revoked', 'a')
  await commit('a commits late', 'a', 2)
  await commit('a commits late what it had', 'a', 2, { partition: 1 })
  await commit('a commits another topic late', 'a', 2, { topic: other })
  for (const partition of [0, 1]) {
    const member = { memberId: 'a', generationId: 2, partition }
    await commitOffsets(probe, `a commits ${partition} late in a transaction`, producing, groupId, name, member)
  }
  await end(probe, 'the transaction ends', producing, false)
  await remove('deleting offsets with members')
  await probe.ask('deleting the group with members', deleteGroupsApi, 2, { groupsNames: [groupId] })
  for (const memberId of ['a', 'b']) await group.beat(`${memberId} leaves`, memberId, -1)
  await commit('a tool commits to the empty group', '', -1)
  await remove('deleting offsets without members')
  await probe.ask('deleting the empty group', deleteGroupsApi, 2, { groupsNames: [groupId] })
  await group.describe('deleted')
}

async function otherProtocols(probe: Probe): Promise<void> {
  const { name } = await probe.createTopic('t')
  const group = await StreamsGroup.of(probe, 'g')
  const groupId = group.id
  const protocols = [{ name: 'stream', metadata: new Uint8Array(1) }]
  const classic = { groupId, sessionTimeoutMs: 30_000, rebalanceTimeoutMs: 30_000, protocolType: 'consumer', protocols }
  const consumer = { groupId, memberId: 'c', rebalanceTimeoutMs: 1_000, subscribedTopicNames: [], topicPartitions: [] }
  await group.join('a joins', 'a', reading(name))
  await probe.ask('JoinGroup', joinGroupApi, 9, classic)
  await probe.ask('SyncGroup', syncGroupApi, 5, { groupId, memberId: 'a', generationId: 2 })
  await probe.ask('Heartbeat', heartbeatApi, 4, { groupId, memberId: 'a', generationId: 2 })
  await probe.ask('LeaveGroup', leaveGroupApi, 5, { groupId, members: [{ memberId: 'a' }] })
  await probe.ask('ConsumerGroupHeartbeat', consumerGroupHeartbeatApi, 1, consumer)
  await probe.ask('DescribeGroups', describeGroupsApi, 6, { groups: [groupId] })
  await probe.ask('ConsumerGroupDescribe', consumerGroupDescribeApi, 1, { groupIds: [groupId] })
  await probe.ask('ListGroups', listGroupsApi, 5, { typesFilter: ['Streams'] })
  await group.beat('a leaves', 'a', -1)
  await probe.ask('a consumer joins the empty group', consumerGroupHeartbeatApi, 1, consumer)
  const joined = await probe.side.demand(joinGroupApi, 3, classic)
  await group.describe('a classic member has joined')
  await group.join('a joins the classic group', 'a', reading(name))
  await group.beat('a beats in the classic group', 'a', 2)
  await probe.side.demand(leaveGroupApi, 2, { groupId, memberId: joined.memberId })
  await group.join('a joins the empty classic group', 'a', reading(name))
  await group.describe('a streams group again')
  const second = await StreamsGroup.of(probe, 'h')
  await probe.side.demand(consumerGroupHeartbeatApi, 1, { ...consumer, groupId: second.id })
  await second.join('a joins a consumer group', 'a', reading(name))
  await probe.side.demand(consumerGroupHeartbeatApi, 1, { groupId: second.id, memberId: 'c', memberEpoch: -1 })
  await second.join('a joins an empty consumer group', 'a', reading(name))
  await probe.ask('an empty id', streamsGroupDescribeApi, 0, { groupIds: [''] })
}

async function staticMembers(probe: Probe): Promise<void> {
  const topology = reading((await probe.createTopic('t', { partitions: 2 })).name)
  const group = await StreamsGroup.of(probe, 'g')
  const same = { instanceId: 'i', processId: 'p' }
  await group.join('a joins', 'a', topology, same)
  await group.join('the instance id is in use', 'b', topology, same)
  await group.beat('another member id', 'b', 2, same)
  await group.beat('another instance id', 'a', 2, { instanceId: 'j' })
  await group.beat('a leaves for now', 'a', -2, same)
  await group.describe('away')
  await group.join('b replaces a', 'b', topology, { ...same, rebalanceTimeoutMs: 30_000 })
  await group.describe('replaced')
  await group.confirm('a is fenced', 'a', same)
  await group.beat('b leaves for now', 'b', -2, same)
  await group.join('c replaces b in another process', 'c', topology, { instanceId: 'i' })
  await group.describe('in another process')
  await group.beat('c leaves for good', 'c', -1, same)
  await group.describe('empty')
}

async function restart(probe: Probe): Promise<void> {
  const topology = reading((await probe.createTopic('t', { partitions: 2 })).name)
  const group = await StreamsGroup.of(probe, 'g')
  await group.join('a joins', 'a', topology, at(1))
  await group.join('b joins', 'b', topology, at(2))
  await group.confirm('a is to revoke', 'a')
  await probe.restart()
  await coordinators(probe, group.id)
  await group.loaded()
  await group.describe('loaded')
  await group.rounds('after the restart', 2, ['a', 'b'])
  await group.describe('stable')
}

export const streamsGroupCases: readonly CompareCase[] = Object.entries({
  'beside other protocols': otherProtocols,
  'bad heartbeats': badHeartbeats,
  topologies,
  members,
  'static members': staticMembers,
  'standbys and endpoints': standbysAndEndpoints,
  'topics that change': changingTopics,
  delays,
  offsets,
  'a restart': restart,
}).map(([name, run]) => ({ name: `streams groups: ${name}`, settings, run }))
