import { BALANCER_STATE, configKey, metadataRecord } from '@ottla/metadata'
import { runSteps } from '@ottla/placement'
import {
  alterPartitionReassignmentsRequest,
  alterPartitionRequest,
  createTopicsRequest,
  incrementalAlterConfigsRequest,
} from '@ottla/protocol/messages'
import { describe, expect, it } from 'vitest'
import { fenceSilentBroker } from '../operations/brokers.ts'
import { incrementalAlterConfigs } from '../operations/configs.ts'
import { alterPartition } from '../operations/replicas/alter-partition.ts'
import { alterPartitionReassignments } from '../operations/replicas/reassignments.ts'
import { createTopics } from '../operations/topics.ts'
import { brokerRecord, directory, featureRecords, TestState, testConfig } from '../testing/test-state.ts'
import { BrokerWatch } from './broker-watch.ts'
import { type PlanInput, planMoves } from './plan.ts'
import { stepBalancer } from './step.ts'
import { partitionKey, readStoredState } from './stored-state.ts'

const [TOPIC, BROKER] = [2, 4]
const LEADER_RATE = 'leader.replication.throttled.rate'
const LEADERS = 'leader.replication.throttled.replicas'
const FOLLOWERS = 'follower.replication.throttled.replicas'

/** A cluster with the topic `t`, whose balancer is driven one step at a time. `racks` has one letter for each broker. */
function clusterOf(racks: string, assignment: number[][], settings: Record<string, string> = {}) {
  const brokers = [...racks].map((rack, index) => brokerRecord({ id: index + 1, rack }))
  const state = new TestState(
    [...featureRecords(), ...brokers],
    testConfig({ 'min.insync.replicas': '2', ...settings }),
  )
  const assignments = assignment.map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds }))
  const topics = [{ name: 't', numPartitions: -1, replicationFactor: -1, assignments }]
  state.run((now) => createTopics(now, createTopicsRequest.create({ topics })))
  const topic = () => state.image.topicsByName.get('t')!
  let watch = new BrokerWatch()
  const postponed = new Set<string>()
  const statusesAt = (nowMs: number) =>
    watch.read(state.image, state.config, readStoredState(state.image).deadBrokers, nowMs)
  const plan = (nowMs = 0, spaceOf: PlanInput['diskUse']['spaceOf'] = () => undefined) => {
    const { image, config } = state
    const diskUse = { spaceOf, sizesOf: () => undefined }
    return runSteps(planMoves({ image, config, statuses: statusesAt(nowMs), diskUse, postponed, plansDisks: false }))
  }
  return {
    state,
    plan,
    postpone: () => postponed.add(partitionKey({ topicId: topic().id, partition: 0 })),
    partition: () => topic().partitions[0]!,
    settingsOf: (type: number, name: string) =>
      Object.fromEntries(state.image.configs.get(configKey(type, name)) ?? []),
    step: (nowMs = 0, planned = plan(nowMs).moves) =>
      state.run((now) => stepBalancer(now, { planned, statuses: statusesAt(nowMs), nowMs })),
    failOver() {
      watch = new BrokerWatch()
    },
    fence: (id: number) => state.run((now) => fenceSilentBroker(now, id, 10 + id)),
    set(resourceType: number, resourceName: string, name: string, value: string) {
      const resources = [{ resourceType, resourceName, configs: [{ name, value }] }]
      const request = incrementalAlterConfigsRequest.create({ resources })
      expect(state.run((now) => incrementalAlterConfigs(now, request)).responses[0]!.errorMessage).toBeNull()
    },
    reassign(replicas: number[] | null) {
      const request = alterPartitionReassignmentsRequest.create({ topics: [{ name: 't', partitions: [{ replicas }] }] })
      state.run((now) => alterPartitionReassignments(now, request))
    },
    setIsr(newIsr: number[]) {
      const { leader: brokerId, leaderEpoch, partitionEpoch } = topic().partitions[0]!
      const changed = [{ topicId: topic().id, partitions: [{ leaderEpoch, partitionEpoch, newIsr }] }]
      const request = alterPartitionRequest.create({ brokerId, brokerEpoch: 10 + brokerId, topics: changed })
      state.run((now) => alterPartition(now, request, { apiVersion: 2 }))
    },
  }
}

const DRAIN = { 'balancer.drain.brokers': '3' }
const ENABLED = { 'balancer.enable': 'true', 'balancer.dead.broker.timeout.ms': '1000' }

it('names the replicas on a failed disk as an obstacle', () => {
  const cluster = clusterOf(
    'aaa',
    [
      [1, 2, 3],
      [2, 3, 1],
      [3, 1, 2],
    ],
    ENABLED,
  )
  expect(cluster.plan().obstacles).toEqual([])
  // The broker lists only another log directory as online.
  const records = [brokerRecord({ id: 2, rack: 'a', directoryIds: [directory(22)] })]
  cluster.state.run(() => ({ records, response: undefined }))
  expect(cluster.plan().obstacles).toEqual([expect.stringContaining('broker 2 has 3 of its replicas on a failed disk')])
})

describe('throttles', () => {
  it("adds its own throttles to the operator's, and removes only those", () => {
    const cluster = clusterOf('aaaa', [[1, 2, 3]], DRAIN)
    cluster.set(TOPIC, 't', LEADERS, '0:1,7:2')
    cluster.step()
    expect(cluster.settingsOf(TOPIC, 't')).toEqual({ [LEADERS]: '0:1,7:2,0:2,0:3', [FOLLOWERS]: '0:4' })
    expect(Object.values(cluster.settingsOf(BROKER, ''))).toEqual(['52428800', '52428800'])
    cluster.set(BROKER, '', LEADER_RATE, '52428800')
    cluster.setIsr([1, 2, 3, 4])
    cluster.failOver()
    expect(cluster.step().ended).toMatchObject([{ end: 'completed' }])
    expect(cluster.partition().replicas).toEqual([1, 2, 4])
    expect(cluster.settingsOf(TOPIC, 't')).toEqual({ [LEADERS]: '0:1,7:2' })
    expect(cluster.settingsOf(BROKER, '')).toEqual({ [LEADER_RATE]: '52428800' })
    expect(cluster.state.image.configs.has(BALANCER_STATE.key)).toBe(false)
  })

  it('restores its entries after a reassignment tool has overwritten the list', () => {
    const cluster = clusterOf('aaaa', [[1, 2, 3]], DRAIN)
    cluster.step()
    cluster.set(TOPIC, 't', FOLLOWERS, '7:1')
    cluster.step()
    expect(cluster.settingsOf(TOPIC, 't')[FOLLOWERS]).toBe('7:1,0:4')
  })
})

describe('moves in flight', () => {
  it('does not cancel a reassignment with which an operator has replaced its move', () => {
    const cluster = clusterOf('aaaaa', [[1, 2, 3]], DRAIN)
    cluster.step()
    cluster.reassign([1, 2, 5])
    cluster.set(BROKER, '', 'balancer.paused', 'true')
    expect(cluster.step(1e9).ended).toEqual([])
    expect(cluster.partition().addingReplicas).toEqual([5])
    cluster.setIsr([1, 2, 3, 5])
    expect(cluster.step().ended).toMatchObject([{ end: 'overridden' }])
    expect(cluster.settingsOf(TOPIC, 't')).toEqual({})
  })

  it('cancels a move that takes too long', () => {
    const cluster = clusterOf('aaaa', [[1, 2, 3]], { ...DRAIN, 'balancer.move.timeout.ms': '1000' })
    cluster.step()
    expect(cluster.step(999).ended).toEqual([])
    expect(cluster.step(1_000).ended).toMatchObject([{ end: 'timed-out' }])
    expect(cluster.partition().replicas).toEqual([1, 2, 3])
  })

  it('restores the preferred leader when it cancels a move', () => {
    const cluster = clusterOf('aaaa', [[3, 1, 2]], DRAIN)
    const { directories } = cluster.partition()
    cluster.step()
    cluster.set(BROKER, '', 'balancer.paused', 'true')
    expect(cluster.step().ended).toMatchObject([{ end: 'cancelled' }])
    expect(cluster.partition()).toMatchObject({ replicas: [3, 1, 2], directories, leader: 3, addingReplicas: [] })
  })

  it('keeps a move whose new replica is needed for the minimum ISR', () => {
    const cluster = clusterOf('aaaa', [[3, 1, 2]], DRAIN)
    cluster.step()
    cluster.setIsr([3, 4])
    cluster.set(BROKER, '', 'balancer.paused', 'true')
    expect(cluster.step().ended).toEqual([])
    expect(cluster.partition().isr).toEqual([3, 4])
  })

  it('drops a planned move whose partition has changed since', () => {
    const cluster = clusterOf('aaaa', [[1, 2, 3]], DRAIN)
    const { moves } = cluster.plan()
    cluster.reassign([3, 2, 1])
    expect(cluster.step(0, moves)).toEqual({ takenCount: 1, started: [], ended: [] })
  })
})

describe('plans', () => {
  it.each([
    ['abca', [1, 2, 3], 'a move would put more replicas in one rack'],
    ['aaa', [1, 2, 3], 'every other broker has a replica already, or is down, drained or full'],
    ['aaa', [3], 'min.insync.replicas could not be met'],
  ])('reports why a drain cannot continue with the racks %s and the replicas %j', (racks, replicas, cause) => {
    expect(clusterOf(racks, [replicas], DRAIN).plan()).toEqual({
      moves: [],
      blockedCount: 1,
      obstacles: [`t-0 cannot move: ${cause}`],
    })
  })

  it('reports a postponed partition as an obstacle', () => {
    const cluster = clusterOf('aab', [[1, 2]], ENABLED)
    cluster.postpone()
    expect(cluster.plan()).toMatchObject({ moves: [], obstacles: [expect.stringMatching('tries them later')] })
  })

  it('moves nothing to a broker that is full or cordoned', () => {
    const cluster = clusterOf('aaaaaa', [[1, 2, 3]], DRAIN)
    const cordonedLogDirs = [...cluster.state.image.brokers.get(5)!.directoryIds]
    cluster.state.apply([
      metadataRecord('brokerRegistrationChange', 3, { brokerId: 5, brokerEpoch: 15, cordonedLogDirs }),
    ])
    const { moves } = cluster.plan(0, (id) => ({ totalBytes: 100, roomBytes: id === 4 ? -1 : 50 }))
    expect(moves).toMatchObject([{ newReplicas: [1, 2, 6] }])
  })

  it('replaces a broker only after its timeout, and does not wait again after a failover', () => {
    const cluster = clusterOf('aaaa', [[1, 2, 3]], ENABLED)
    cluster.fence(3)
    expect(cluster.plan(0)).toMatchObject({ moves: [], obstacles: ['balancing waits for brokers that are down: 3'] })
    cluster.step(1_000, [])
    cluster.failOver()
    expect(cluster.plan(1_001).moves).toMatchObject([{ newReplicas: [1, 2, 4], goal: 'evacuation' }])
  })

  it('replaces no broker while too many are down', () => {
    const cluster = clusterOf(
      'aaaaaa',
      [
        [1, 2, 3],
        [4, 5, 6],
      ],
      ENABLED,
    )
    for (const id of [3, 4]) cluster.fence(id)
    cluster.plan(0)
    expect(cluster.plan(5_000)).toMatchObject({
      moves: [],
      obstacles: [expect.stringMatching(/^brokers 3, 4 are down/)],
    })
  })

  it('leaves excluded topics alone, and otherwise elects the new preferred leader at once', () => {
    const cluster = clusterOf(
      'aa',
      [
        [1, 2],
        [1, 2],
      ],
      { ...ENABLED, 'balancer.exclude.topics': 't*' },
    )
    expect(cluster.plan().moves).toEqual([])
    cluster.set(BROKER, '', 'balancer.exclude.topics', '')
    cluster.step()
    expect(cluster.partition()).toMatchObject({ replicas: [2, 1], leader: 2 })
  })
})
