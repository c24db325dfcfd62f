import { errorNameOf } from '@ottla/protocol'
import {
  alterPartitionReassignmentsRequest,
  createTopicsRequest,
  incrementalAlterConfigsRequest,
} from '@ottla/protocol/messages'
import { describe, expect, it } from 'vitest'
import { brokerRecord, featureRecords, TestState, testConfig } from '../testing/test-state.ts'
import { incrementalAlterConfigs } from './configs.ts'
import { alterPartitionReassignments } from './replicas/reassignments.ts'
import { createTopics } from './topics.ts'

const POLICY = {
  'topic.policy.names': 'shop.*.v*,audit',
  'topic.policy.exempt.names': 'tmp-*',
  'topic.policy.min.replication.factor': '2',
  'topic.policy.configs':
    'retention.ms<=604800000, min.insync.replicas>=1, cleanup.policy=delete, compression.type=producer|zstd',
}

const stateWith = (settings: Record<string, string>) =>
  new TestState([...featureRecords(), ...[1, 2].map((id) => brokerRecord({ id }))], testConfig(settings))

const outcomeOf = ({ errorCode, errorMessage }: { errorCode: number; errorMessage: string | null }) =>
  errorCode === 0 ? 'ok' : `${errorNameOf(errorCode)}: ${errorMessage}`

function create(state: TestState, name: string, replicationFactor = 2, settings: Record<string, string> = {}) {
  const configs = Object.entries(settings).map(([key, value]) => ({ name: key, value }))
  const request = createTopicsRequest.create({ topics: [{ name, numPartitions: 1, replicationFactor, configs }] })
  return outcomeOf(state.run((now) => createTopics(now, request)).topics[0]!)
}

/** Sets a setting of a topic, or of a broker if the name is a number or empty. A null value deletes it. */
function alter(state: TestState, resourceName: string, name: string, value: string | null) {
  const configs = [{ name, value, configOperation: value === null ? 1 : 0 }]
  const resources = [{ resourceType: /^\d*$/.test(resourceName) ? 4 : 2, resourceName, configs }]
  const request = incrementalAlterConfigsRequest.create({ resources })
  return outcomeOf(state.run((now) => incrementalAlterConfigs(now, request)).responses[0]!)
}

describe('topic policies', () => {
  it.each<[string, number, Record<string, string>, RegExp]>([
    ['shop.orders.v1', 2, { 'compression.type': 'zstd', 'retention.ms': '1000' }, /^ok$/],
    ['audit', 2, {}, /^ok$/],
    ['tmp-1', 1, { 'retention.ms': '-1' }, /^ok$/],
    ['__consumer_offsets', 1, { 'cleanup.policy': 'compact' }, /^ok$/],
    ['shop.v1', 2, {}, /^POLICY_VIOLATION: .*matches none of topic.policy.names/],
    ['audits', 2, {}, /^POLICY_VIOLATION: .*matches none/],
    ['audit', 1, {}, /^POLICY_VIOLATION: .*replication factor of 1, and topic.policy.min.replication.factor is 2/],
    ['audit', 2, { 'retention.ms': '-1' }, /^POLICY_VIOLATION: .*retention.ms=-1, .* requires retention.ms<=604800000/],
    ['audit', 2, { 'cleanup.policy': 'compact,delete' }, /^POLICY_VIOLATION: .*requires cleanup.policy=delete/],
    ['audit', 2, { 'cleanup.policy': '' }, /^POLICY_VIOLATION: .*requires cleanup.policy=delete/],
    ['audit', 2, { 'compression.type': 'gzip' }, /^POLICY_VIOLATION: .*compression.type=gzip/],
  ])('checks the new topic %s with %i replicas and %j', (name, factor, settings, outcome) => {
    expect(create(stateWith(POLICY), name, factor, settings)).toMatch(outcome)
  })

  it('checks inherited values, and for an existing topic only those that change', () => {
    const state = stateWith({})
    create(state, 'old')
    expect(alter(state, '', 'topic.policy.configs', 'min.insync.replicas>=2')).toBe('ok')
    expect(create(state, 'new')).toMatch(/^POLICY_VIOLATION: .*min.insync.replicas=1 by default/)
    expect(alter(state, 'old', 'retention.ms', '1000')).toBe('ok')
    expect(alter(state, 'old', 'min.insync.replicas', '2')).toBe('ok')
    expect(alter(state, 'old', 'min.insync.replicas', null)).toMatch(/^POLICY_VIOLATION/)
  })

  it('rejects a reassignment that lowers the replication factor below the minimum', () => {
    const state = stateWith(POLICY)
    create(state, 'audit')
    const request = alterPartitionReassignmentsRequest.create({
      topics: [{ name: 'audit', partitions: [{ replicas: [1] }] }],
    })
    const { responses } = state.run((now) => alterPartitionReassignments(now, request))
    expect(outcomeOf(responses[0]!.partitions[0]!)).toMatch(/^POLICY_VIOLATION/)
  })

  it.each([
    ['retention.mss<=5', 'rule retention.mss<=5: there is no topic setting retention.mss'],
    ['cleanup.policy>=delete', '>= needs a numeric setting'],
    ['segment.ms>=1,retention.ms<=7d', 'rule retention.ms<=7d: <= needs a numeric setting and a number without a unit'],
    ['cleanup.policy=purge', 'rule cleanup.policy=purge: expected'],
    ['retention.ms<5', 'expected NAME>=NUMBER'],
    ['retention.ms>=10,retention.ms<=5', 'no value satisfies: retention.ms>=10 and retention.ms<=5'],
    ['compression.type=zstd,compression.type=lz4', 'no value satisfies'],
  ])('rejects the rules %s, at runtime and at startup', (rules, cause) => {
    expect(alter(stateWith({}), '', 'topic.policy.configs', rules)).toMatch(new RegExp(`^INVALID_REQUEST: .*${cause}`))
    expect(() => testConfig({ 'topic.policy.configs': rules })).toThrow(cause)
  })

  it.each([
    ['', 'topic.policy.configs', 'retention.ms>=5,retention.ms<=10,retention.ms=1|7', /^ok$/],
    ['', 'topic.policy.names', '[a-z]+', /^INVALID_REQUEST: .*expected a list of/],
    ['', 'topic.policy.name', 'a', /^INVALID_CONFIG: .*nearest known: topic.policy.names/],
    ['', 'balancer.enabled', 'true', /^INVALID_CONFIG: .*nearest known: balancer.enable/],
    ['1', 'topic.policy.names', 'a', /^INVALID_REQUEST: .*only as the default of all brokers/],
    ['1', 'balancer.enable', 'true', /^INVALID_REQUEST: .*only as the default of all brokers/],
  ])("checks the broker '%s' with %s=%s", (broker, name, value, outcome) => {
    expect(alter(stateWith({}), broker, name, value)).toMatch(outcome)
  })
})
