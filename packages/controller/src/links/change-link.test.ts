import {
  featureEntries,
  LINK_STATE,
  linkStateOf,
  metadataRecord,
  producerIdFloorOf,
  registeredFeatures,
  supportedFeatures,
} from '@ottla/metadata'
import { extensionIn, type MessageInput } from '@ottla/protocol'
import {
  alterPartitionReassignmentsRequest,
  brokerRegistrationRequest,
  deleteTopicsRequest,
} from '@ottla/protocol/messages'
import { type LinkChange, linkChange, linkChangeResult } from '@ottla/protocol/records'
import { beforeEach, expect, it } from 'vitest'
import { registerBroker } from '../operations/brokers.ts'
import { alterConfigs } from '../operations/configs.ts'
import { alterPartitionReassignments } from '../operations/replicas/reassignments.ts'
import { deleteTopics } from '../operations/topics.ts'
import { brokerRecord, CLUSTER_ID, directory, featureRecords, incarnation, TestState } from '../testing/test-state.ts'
import { changeLink } from './change-link.ts'

let state: TestState
const orders = () => state.image.topicsByName.get('orders')!
const stateOfOrders = () => linkStateOf(state.image).topics.get(orders().id)?.state

/** Returns the error message of a change, or null. */
function change(fields: MessageInput<LinkChange>, brokerId = 2): string | null {
  const sender = { brokerId, brokerEpoch: 10 + brokerId }
  const response = state.run((now) => changeLink(now, sender, linkChange.create({ name: 'old', ...fields }), 0))
  return extensionIn(linkChangeResult, response)!.errorMessage
}

function step(
  to: string,
  {
    brokerId = 2,
    leaderEpochSum = -1,
    ...fields
  }: MessageInput<LinkChange> & { brokerId?: number; leaderEpochSum?: number } = {},
) {
  return change({ action: 'step', steps: [{ topicId: orders().id, state: to, leaderEpochSum }], ...fields }, brokerId)
}

function follow(name: string, partitionCount: number) {
  return change({
    action: 'topics',
    sourceTopics: [{ name, partitionCount, replicationFactor: 3, configs: [{ name: 'retention.ms', value: '-1' }] }],
  })
}

function register(brokerId: number, features: typeof supportedFeatures) {
  const request = brokerRegistrationRequest.create({
    brokerId,
    clusterId: CLUSTER_ID,
    incarnationId: incarnation(brokerId),
    logDirs: [directory(brokerId)],
    features: featureEntries(features),
  })
  return state.run((now) => registerBroker(now, request, { clusterId: CLUSTER_ID, isAlive: () => false }))
}

// Broker 1 runs a release without links, so broker 2 is the coordinator.
beforeEach(() => {
  state = new TestState([...featureRecords(), ...[1, 2, 3].map((id) => brokerRecord({ id }))])
  for (const id of [2, 3]) register(id, registeredFeatures())
  expect([change({ action: 'create' }), follow('orders', 2)]).toEqual([null, null])
})

it('keeps linked replicas away from brokers without links until the promotion', () => {
  follow('orders', 6)
  expect(orders().partitions.map(({ replicas }) => replicas.toSorted())).toEqual(Array(6).fill([2, 3]))
  const request = alterPartitionReassignmentsRequest.create({
    topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, replicas: [1, 2] }] }],
  })
  const move = () =>
    state.run((now) => alterPartitionReassignments(now, request)).responses[0]!.partitions[0]!.errorMessage
  expect(move()).toMatch('broker 1 has no cluster links')
  expect(() => register(3, supportedFeatures)).toThrow('a replica of the linked topic orders')
  expect(register(1, supportedFeatures).errorCode).toBe(0)
  step('promoting')
  step('promoted')
  expect([move(), register(3, supportedFeatures).errorCode]).toEqual([null, 0])
})

it('creates no link while a controller without links is registered', () => {
  state.apply([
    metadataRecord('registerController', 0, { controllerId: 7, features: featureEntries(supportedFeatures) }),
  ])
  expect(change({ action: 'create', name: 'other' })).toMatch('controller 7 has no cluster links')
})

it('accepts a repeated creation, and rejects a different or oversized one', () => {
  expect(change({ action: 'create' })).toBeNull()
  expect(change({ action: 'create', topicPattern: 'x' })).toMatch('already exists')
  expect(change({ action: 'alter', topicNames: Array(200).fill('x'.repeat(200)) })).toMatch('exceeds 32 KiB')
})

it('lets any broker fail a topic, and only the coordinator take it over', () => {
  expect(step('failed', { brokerId: 3 })).toBeNull()
  expect(step('failing-over', { brokerId: 3 })).toMatch('not the link coordinator')
  expect(step('promoting')).toMatch('has failed')
  expect([step('failing-over'), stateOfOrders()]).toEqual([null, 'failing-over'])
})

it('ignores steps and syncs that come too early or too late', () => {
  expect([step('promoted'), stateOfOrders()]).toEqual([null, 'copying'])
  step('promoting', { closesLink: true })
  expect(step('promoted', { leaderEpochSum: 1 })).toMatch('a leader of topic orders has changed')
  step('promoted', { leaderEpochSum: 2 })
  const { offset } = state.image
  for (const to of ['copying', 'failed', 'promoting', 'failing-over', 'promoted']) step(to)
  for (const name of ['orders', 'later']) follow(name, 9)
  expect([state.image.offset, stateOfOrders()]).toEqual([offset, 'promoted'])
})

it("moves the producer id allocator past the source's ids, but never back or near its end", () => {
  for (const producerIdMax of [5_000, 20, Number.MAX_SAFE_INTEGER - 1]) step('promoted', { producerIdMax })
  expect([state.image.nextProducerId, producerIdFloorOf(state.image)]).toEqual([5_001, 5_001])
})

it('lets no client replace the link state or the copied settings', () => {
  const resources = [LINK_STATE.resource, { resourceType: 2, resourceName: 'orders' }].map((each) => ({
    ...each,
    configs: [],
  }))
  expect(alterConfigs(state, { resources, validateOnly: false }).records).toEqual([])
})

it('deletes a link only without linked topics, and leaves nothing behind', () => {
  expect(change({ action: 'delete' })).toMatch('topic orders of link old is in the state copying')
  state.run((now) => deleteTopics(now, deleteTopicsRequest.create({ topicNames: ['orders'] })))
  expect([change({ action: 'delete' }), state.image.configs.size]).toEqual([null, 0])
})

it.each([
  [false, [2]],
  [true, []],
])('without linked topics, takes only the denials of an open link (closed: %s)', (closesLink, expected) => {
  step('promoting', { closesLink })
  step('promoted')
  const acl = {
    resourceType: 2,
    resourceName: 'pay',
    resourcePatternType: 3,
    principal: 'User:bo',
    host: '*',
    operation: 3,
  }
  change({ action: 'acls', addedAcls: [2, 3].map((permissionType) => ({ ...acl, permissionType })) })
  expect([...state.image.acls.values()].map(({ permissionType }) => permissionType)).toEqual(expected)
})
