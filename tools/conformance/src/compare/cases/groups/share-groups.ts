import { setTimeout as delay } from 'node:timers/promises'
import {
  alterShareGroupOffsetsApi,
  consumerGroupDescribeApi,
  consumerGroupHeartbeatApi,
  deleteGroupsApi,
  deleteRecordsApi,
  deleteShareGroupOffsetsApi,
  describeShareGroupOffsetsApi,
  offsetCommitApi,
  shareGroupDescribeApi,
  shareGroupHeartbeatApi,
} from '@ottla/protocol/messages'
import type { CompareCase } from '../../comparison.ts'
import { batchOf } from '../../crafted-batch.ts'
import { madeUpId, type Probe } from '../../probe.ts'
import { ACCEPT, BRIEFLY, GAP, REJECT, RELEASE, RENEW, ShareGroup } from './share-requests.ts'
import { storedState } from './share-state.ts'

const LOCK_MS = 3_000
const settings = {
  'group.share.min.record.lock.duration.ms': '1000',
  'offsets.topic.num.partitions': '2',
  'share.coordinator.state.topic.num.partitions': '2',
}

/** Creates a topic with batches of the given sizes, a share group and its first member. */
async function queue(probe: Probe, sizes: readonly number[], groupSettings: Record<string, string> = {}, version = 2) {
  const topic = await probe.createTopic(`jobs${version}`)
  for (const size of sizes) await probe.fill(topic, batchOf(size))
  const group = await ShareGroup.of(probe, `workers${version}`, groupSettings)
  return { topic, group, a: await group.member(`member-a${version}`, topic, version) }
}

const cases: Readonly<Record<string, (probe: Probe) => Promise<void>>> = {
  'stored state': storedState,

  async heartbeats(probe) {
    const { topic, group, a } = await queue(probe, [])
    const { groupId, memberId, memberEpoch } = a.is
    const beat = (step: string, request: object) =>
      probe.ask(step, shareGroupHeartbeatApi, 1, { groupId, memberId, memberEpoch, ...request })
    const joining = { memberEpoch: 0, subscribedTopicNames: [topic.name] }
    await beat('without a group', { ...joining, groupId: '' })
    await beat('without a member id', { ...joining, memberId: '' })
    await beat('joining without topics', { memberId: 'other', memberEpoch: 0 })
    await beat('joining with no topics', { memberId: 'other', memberEpoch: 0, subscribedTopicNames: [] })
    await beat('an empty rack', { rackId: '' })
    await beat('an epoch below -1', { memberEpoch: -2 })
    await beat('an unknown group', { groupId: probe.nameOf('none'), memberEpoch: 1 })
    await beat('an unknown member', { memberId: 'other', memberEpoch: 1 })
    await beat('an epoch of the future', { memberEpoch: 99 })
    await beat('nothing new', {})
    await probe.ask('an unknown group described', shareGroupDescribeApi, 1, { groupIds: [probe.nameOf('none')] })
    await probe.ask('described', shareGroupDescribeApi, 1, { groupIds: [group.id], includeAuthorizedOperations: true })
    await beat('an unknown member leaves', { memberId: 'other', memberEpoch: -1 })
    await beat('leaving', { memberEpoch: -1 })
    await probe.ask('described when empty', shareGroupDescribeApi, 1, { groupIds: [group.id] })
  },

  async 'other types of groups'(probe) {
    const { topic, group } = await queue(probe, [])
    const topics = [{ name: topic.name, partitions: [{ partitionIndex: 0, committedOffset: 0 }] }]
    const plain = probe.nameOf('plain')
    const commit = (groupId: string) => ({ groupId, generationIdOrMemberEpoch: -1, topics })
    await probe.ask('a commit makes a classic group', offsetCommitApi, 8, commit(plain))
    await probe.ask('a commit to a share group', offsetCommitApi, 8, commit(group.id))
    const joining = { memberId: 'other', memberEpoch: 0, subscribedTopicNames: [topic.name] }
    await probe.ask('sharing in a classic group', shareGroupHeartbeatApi, 1, { ...joining, groupId: plain })
    const consumer = { ...joining, groupId: group.id, rebalanceTimeoutMs: 10_000, topicPartitions: [] }
    await probe.ask('a consumer in a share group', consumerGroupHeartbeatApi, 1, consumer)
    await probe.ask('described as a consumer group', consumerGroupDescribeApi, 1, { groupIds: [group.id] })
    await probe.ask('described as a share group', shareGroupDescribeApi, 1, { groupIds: [plain] })
  },

  async 'accept, release, reject'(probe) {
    for (const version of [1, 2]) {
      const { topic, group, a } = await queue(probe, [3, 3], { 'share.delivery.count.limit': '3' }, version)
      const b = await group.member(`member-b${version}`, topic, version)
      await a.fetch(`v${version} all`)
      await b.fetch(`v${version} nothing for another`, BRIEFLY)
      await a.acknowledge(`v${version} one by one`, [0, 3, ACCEPT, RELEASE, REJECT, GAP], [4, 5, RELEASE])
      await b.fetch(`v${version} the released`)
      await b.fetch(`v${version} released with the fetch`, {}, [1, 1, ACCEPT], [4, 5, RELEASE])
      await b.acknowledge(`v${version} released at the limit`, [4, 5, RELEASE])
      await b.fetch(`v${version} nothing is left`, BRIEFLY)
    }
  },

  async 'wrong acknowledgements'(probe) {
    const { topic, group, a } = await queue(probe, [4, 4])
    const b = await group.member('member-b', topic)
    await a.fetch('the first batch', { maxRecords: 4, batchSize: 4 })
    await b.fetch('the second batch')
    await a.acknowledge("another member's", [4, 4, ACCEPT])
    await a.acknowledge("its own and another member's", [3, 4, ACCEPT])
    await a.acknowledge('beyond the end', [8, 9, ACCEPT])
    await a.acknowledge('backwards', [2, 1, ACCEPT])
    await a.acknowledge('out of order', [2, 2, ACCEPT], [1, 1, ACCEPT])
    await a.acknowledge('overlapping', [0, 2, ACCEPT], [1, 3, ACCEPT])
    await a.acknowledge('too few types', [0, 2, ACCEPT, ACCEPT])
    await a.acknowledge('no type', [0, 0])
    await a.acknowledge('an unknown type', [0, 0, 9])
    await a.acknowledge('a renewal that is not announced', [0, 0, RENEW])
    await a.acknowledge('one', [1, 1, ACCEPT])
    await a.acknowledge('the same again', [1, 1, ACCEPT])
    await a.acknowledge('the others', [0, 0, ACCEPT], [2, 3, ACCEPT])
    await a.acknowledge('before the start', [0, 0, ACCEPT])
  },

  async sessions(probe) {
    const { topic, a } = await queue(probe, [2])
    await a.fetch('an epoch without a session', { shareSessionEpoch: 3 })
    await a.fetch('closing without a session', { shareSessionEpoch: -1 })
    await a.acknowledgeWith('acknowledging without a session', { shareSessionEpoch: 1 })
    await a.acknowledge('opening by an acknowledgement')
    await a.fetch('opening with acknowledgements', {}, [0, 0, ACCEPT])
    await a.fetch('without a group', { groupId: null })
    await a.fetch('without a member', { memberId: '' })
    await a.fetch('opening')
    await a.fetch('a wrong epoch', { shareSessionEpoch: 7 })
    await a.acknowledgeWith('a wrong epoch of an acknowledgement', { shareSessionEpoch: 7 })
    await probe.fill(topic, batchOf(1))
    await a.fetch('the session knows the partition', { topics: [] })
    await probe.fill(topic, batchOf(1))
    const forgottenTopicsData = [{ topicId: topic.id, partitions: [0] }]
    await a.fetch('forgotten', { ...BRIEFLY, topics: [], forgottenTopicsData })
    await a.acknowledge('records of a forgotten partition', [0, 0, ACCEPT])
    await a.acknowledgeWith('closing', { shareSessionEpoch: -1 }, [1, 1, ACCEPT])
    await a.fetch('closing has released the rest')
    await probe.hangUp(a.is.memberId)
    await a.fetch('the session ends with its connection', BRIEFLY)
    await a.fetch('and so do its locks', { shareSessionEpoch: 0 })
  },

  async 'unknown partitions'(probe) {
    const { topic, a } = await queue(probe, [1])
    const asking = (topicId: typeof topic.id, partitionIndex: number) => ({
      ...BRIEFLY,
      shareSessionEpoch: 0,
      topics: [{ topicId, partitions: [{ partitionIndex }] }],
    })
    await a.fetch('an unknown topic', asking(madeUpId(1), 0))
    await a.fetch('an unknown partition', asking(topic.id, 5))
  },

  async limits(probe) {
    const { a } = await queue(probe, [5, 5, 5, 5, 5])
    await a.fetch('fewer than a batch', { maxRecords: 2, batchSize: 2 })
    await a.fetch('an exact limit', { maxRecords: 2, batchSize: 2, shareAcquireMode: 1 })
    await a.fetch('an exact limit across batches', { maxRecords: 4, batchSize: 4, shareAcquireMode: 1 })
    await a.fetch('no records wanted', { ...BRIEFLY, maxRecords: 0 })
    await a.fetch('no bytes', { maxBytes: 0 })
    await a.fetch('one byte', { maxBytes: 1 })
    await a.fetch('the rest in batches', { batchSize: 5 })
  },

  async 'locks and renewals'(probe) {
    const { topic, group, a } = await queue(probe, [3], { 'share.record.lock.duration.ms': String(LOCK_MS) })
    const b = await group.member('member-b', topic)
    await a.fetch('all')
    await a.fetch('a renewal in a fetch that waits', { isRenewAck: true }, [0, 0, RENEW])
    await delay(LOCK_MS / 2)
    await a.acknowledgeWith('a renewal', { isRenewAck: true }, [0, 1, RENEW])
    await delay(LOCK_MS * 0.7)
    await b.fetch('what was not renewed')
    await a.acknowledge('too late', [2, 2, ACCEPT])
    const nothing = { maxWaitMs: 0, minBytes: 0, maxBytes: 0, maxRecords: 0, batchSize: 0 }
    await a.fetch('a renewal in a fetch', { ...nothing, isRenewAck: true }, [0, 1, ACCEPT, RENEW])
  },

  async 'renewals that are switched off'(probe) {
    const { a } = await queue(probe, [1], { 'share.renew.acknowledge.enable': 'false' })
    await a.fetch('all')
    await a.acknowledgeWith('a renewal', { isRenewAck: true }, [0, 0, RENEW])
  },

  async 'where a group begins'(probe) {
    const { topic, a } = await queue(probe, [2], { 'share.auto.offset.reset': 'latest' })
    await a.fetch('at the end', { maxWaitMs: 2_000 })
    await probe.fill(topic, batchOf(4))
    await a.fetch('what came later')
    await a.acknowledge('released', [2, 5, RELEASE])
    const topics = [{ name: topic.name, partitions: [{ partitionIndex: 0, offset: 6 }] }]
    await probe.side.demand(deleteRecordsApi, 1, { topics, timeoutMs: 10_000 })
    await probe.fill(topic, batchOf(1))
    await a.fetch('the log was trimmed', BRIEFLY)
    await a.fetch('after that', BRIEFLY)
  },

  async offsets(probe) {
    const { topic, group, a } = await queue(probe, [3, 3])
    const groupId = group.id
    const [none, other] = [probe.nameOf('none'), probe.nameOf('other')]
    const alter = (step: string, id: string, topicName: string, partitionIndex: number) => {
      const topics = [{ topicName, partitions: [{ partitionIndex, startOffset: 4 }] }]
      return probe.ask(step, alterShareGroupOffsetsApi, 0, { groupId: id, topics })
    }
    const forget = (step: string, id: string, topicName: string) =>
      probe.ask(step, deleteShareGroupOffsetsApi, 0, { groupId: id, topics: [{ topicName }] })
    await group.offsets('before the first fetch')
    await a.fetch('all')
    await a.acknowledge('some', [0, 2, ACCEPT], [4, 4, ACCEPT])
    for (const version of [0, 1]) await group.offsets(`in the middle v${version}`, version)
    const topics = [topic.name, none].map((topicName) => ({ topicName, partitions: [0] }))
    const groups = [groupId, none].map((id) => ({ groupId: id, topics }))
    await probe.ask('of unknown topics and groups', describeShareGroupOffsetsApi, 1, { groups })
    await alter('altered with a member', groupId, topic.name, 0)
    await forget('deleted with a member', groupId, topic.name)
    await probe.ask('the group deleted with a member', deleteGroupsApi, 2, { groupsNames: [groupId] })
    await a.acknowledgeWith('closing', { shareSessionEpoch: -1 })
    await a.leave()
    await alter('altered', groupId, topic.name, 0)
    await alter('altered for an unknown topic', groupId, none, 0)
    await alter('altered for an unknown partition', groupId, topic.name, 5)
    await alter('altered for a new group', other, topic.name, 0)
    await group.offsets('after altering')
    const b = await group.member('member-b', topic)
    await b.fetch('from the new start')
    await b.leave()
    await forget('deleted for an unknown topic', groupId, none)
    await forget('deleted for an unknown group', none, topic.name)
    await forget('deleted', groupId, topic.name)
    await forget('deleted again', groupId, topic.name)
    await group.offsets('after deleting')
    await probe.ask('groups deleted', deleteGroupsApi, 2, { groupsNames: [groupId] })
  },
}

export const shareGroupCases: readonly CompareCase[] = Object.entries(cases).map(([name, run]) => ({
  name: `share groups: ${name}`,
  settings,
  run,
}))
