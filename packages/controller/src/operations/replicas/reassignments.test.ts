import { metadataRecord } from '@ottla/metadata'
import { type ErrorName, errorNameOf, type MessageInput } from '@ottla/protocol'
import {
  alterPartitionReassignmentsRequest,
  alterPartitionRequest,
  type ListPartitionReassignmentsRequest,
  listPartitionReassignmentsRequest,
} from '@ottla/protocol/messages'
import { describe, expect, it } from 'vitest'
import { brokerRecord, directory, featureRecords, TestState } from '../../testing/test-state.ts'
import { alterPartition } from './alter-partition.ts'
import { alterPartitionReassignments, listPartitionReassignments } from './reassignments.ts'

const topicId = 'AAAAAAAAAAAAAAAAAAAABQ'

interface Moving {
  readonly replicas: number[]
  readonly isr: number[]
  readonly leader?: number
  readonly addingReplicas?: number[]
  readonly removingReplicas?: number[]
}

/** Creates a cluster in which broker 1 is up, and brokers 2 and 3 are registered but down. */
function state(partition: Moving): TestState {
  return new TestState([
    ...featureRecords(),
    brokerRecord({ id: 1 }),
    brokerRecord({ id: 2, isFenced: true }),
    brokerRecord({ id: 3, isFenced: true }),
    metadataRecord('topic', 0, { name: 't', topicId }),
    metadataRecord('partition', 2, {
      topicId,
      partitionId: 0,
      leader: 1,
      leaderEpoch: 5,
      partitionEpoch: 1,
      directories: partition.replicas.map(directory),
      ...partition,
    }),
  ])
}

function alter(current: TestState, replicas: number[] | null, allowReplicationFactorChange = true): ErrorName {
  const topics = [{ name: 't', partitions: [{ partitionIndex: 0, replicas }] }]
  const request = alterPartitionReassignmentsRequest.create({ topics, allowReplicationFactorChange })
  const { responses } = current.run((before) => alterPartitionReassignments(before, request))
  return errorNameOf(responses[0]!.partitions[0]!.errorCode)
}

const after = (current: TestState) => current.image.topicsByName.get('t')!.partitions[0]!

describe('alterPartitionReassignments', () => {
  it('writes nothing if the target replicas equal the current ones', () => {
    const current = state({ replicas: [1], isr: [1] })
    expect(alter(current, [1])).toBe('NONE')
    expect(after(current)).toMatchObject({ partitionEpoch: 1, leaderEpoch: 5 })
  })

  it('shrinks a partition to the live broker and bumps the leader epoch', () => {
    const current = state({ replicas: [3, 1, 2], isr: [1] })
    expect(alter(current, [1])).toBe('NONE')
    expect(after(current)).toMatchObject({
      replicas: [1],
      isr: [1],
      leader: 1,
      leaderEpoch: 6,
      directories: [directory(1)],
      addingReplicas: [],
      removingReplicas: [],
    })
  })

  it('reorders replicas', () => {
    const current = state({ replicas: [2, 1], isr: [1] })
    expect(alter(current, [1, 2])).toBe('NONE')
    const directories = [directory(1), directory(2)]
    expect(after(current)).toMatchObject({ replicas: [1, 2], directories, isr: [1], leader: 1, leaderEpoch: 5 })
  })

  it('keeps old and new replicas until the new ones are in sync, and accepts a new target meanwhile', () => {
    const current = state({ replicas: [1, 2], isr: [1] })
    expect(alter(current, [3, 1])).toBe('NONE')
    expect(after(current)).toMatchObject({
      replicas: [3, 1, 2],
      directories: [directory(3), directory(1), directory(2)],
      addingReplicas: [3],
      removingReplicas: [2],
      isr: [1],
      leader: 1,
      leaderEpoch: 5,
    })
    expect(alter(current, [1, 3])).toBe('NONE')
    expect(after(current)).toMatchObject({ replicas: [1, 3, 2], addingReplicas: [3], removingReplicas: [2] })
    expect(alter(current, null)).toBe('NONE')
    expect(after(current)).toMatchObject({ replicas: [1, 2], addingReplicas: [], removingReplicas: [], leaderEpoch: 6 })
  })

  it('restores the original replicas after a request was repeated in the middle of a move', () => {
    const current = state({ replicas: [1, 3, 2], isr: [1, 2], addingReplicas: [1, 3], removingReplicas: [2] })
    expect([alter(current, [1, 3]), alter(current, null)]).toEqual(['NONE', 'NONE'])
    expect(after(current).replicas).toEqual([2])
  })

  it('cancels a reassignment that is already in the metadata', () => {
    const current = state({ replicas: [1, 2, 3], isr: [1], addingReplicas: [2], removingReplicas: [3] })
    expect(alter(current, null)).toBe('NONE')
    expect(after(current)).toMatchObject({ replicas: [1, 3], isr: [1], addingReplicas: [], removingReplicas: [] })
    expect(alter(current, null)).toBe('NO_REASSIGNMENT_IN_PROGRESS')
  })

  it.each<[string, Moving, number[] | null, ErrorName]>([
    ['to lose the last whole copy', { replicas: [1, 2], isr: [1] }, [2], 'INVALID_REPLICA_ASSIGNMENT'],
    [
      'the same where the other seems to be in sync',
      { replicas: [1, 2], isr: [1, 2] },
      [2],
      'INVALID_REPLICA_ASSIGNMENT',
    ],
    [
      'a cancel that leaves no whole copy',
      { replicas: [1, 2], isr: [1], addingReplicas: [1] },
      null,
      'INVALID_REPLICA_ASSIGNMENT',
    ],
    ['an unknown broker', { replicas: [1], isr: [1] }, [9], 'INVALID_REPLICA_ASSIGNMENT'],
    ['no broker', { replicas: [1], isr: [1] }, [], 'INVALID_REPLICA_ASSIGNMENT'],
  ])('rejects a request %s', (_words, partition, replicas, errorName) => {
    const current = state(partition)
    const before = after(current)
    expect(alter(current, replicas)).toBe(errorName)
    expect(after(current)).toBe(before)
  })

  it('rejects a change of the replication factor if the request forbids it', () => {
    const current = state({ replicas: [1, 2], isr: [1] })
    expect(alter(current, [1], false)).toBe('INVALID_REPLICATION_FACTOR')
    expect(alter(current, [2, 1], false)).toBe('NONE')
  })
})

describe('listPartitionReassignments', () => {
  const list = (current: TestState, request: MessageInput<ListPartitionReassignmentsRequest>) =>
    current.run((before) => listPartitionReassignments(before, listPartitionReassignmentsRequest.create(request)))
      .topics

  it('lists ongoing reassignments, and omits other and unknown partitions', () => {
    const moving = state({ replicas: [1, 2], isr: [1], addingReplicas: [2], removingReplicas: [1] })
    const partition = { partitionIndex: 0, replicas: [1, 2], addingReplicas: [2], removingReplicas: [1] }
    for (const topics of [
      null,
      [
        { name: 't', partitionIndexes: [0, 7] },
        { name: 'no', partitionIndexes: [0] },
      ],
    ]) {
      expect(list(moving, { topics })).toEqual([{ name: 't', partitions: [partition] }])
    }
    expect(list(moving, { topics: [] })).toEqual([])
    expect(list(state({ replicas: [1], isr: [1] }), { topics: null })).toEqual([])
  })
})

describe('a reassignment with a target replica out of sync (KAFKA-19975)', () => {
  function allUp(partition: Moving): TestState {
    const current = state(partition)
    current.apply([2, 3, 4, 5].map((id) => brokerRecord({ id })))
    return current
  }

  function setIsr(current: TestState, newIsr: number[]): void {
    const { leaderEpoch, partitionEpoch } = after(current)
    const topics = [{ topicId, partitions: [{ partitionIndex: 0, leaderEpoch, partitionEpoch, newIsr }] }]
    const request = alterPartitionRequest.create({ brokerId: 1, brokerEpoch: 11, topics })
    current.run((before) => alterPartition(before, request, { apiVersion: 2 }))
  }

  it.each([[[1, 2]], [[2, 5]]])('keeps the in-sync replicas until all of %j have caught up', (target) => {
    const current = allUp({ replicas: [1, 2, 3], isr: [1, 3] })
    const added = target.filter((id) => id > 3)
    expect(alter(current, target)).toBe('NONE')
    setIsr(current, [1, 3, ...added])
    expect(after(current).isr).toEqual([1, 3, ...added])
    setIsr(current, [1, 2, 3, ...added])
    expect(after(current)).toMatchObject({ replicas: target, isr: target, removingReplicas: [] })
  })

  it('completes below min.insync.replicas if it removes no in-sync replica', () => {
    const current = allUp({ replicas: [1, 2, 3], isr: [1] })
    current.apply([
      metadataRecord('config', 0, { resourceType: 2, resourceName: 't', name: 'min.insync.replicas', value: '3' }),
    ])
    alter(current, [1, 2, 4])
    setIsr(current, [1, 4])
    expect(after(current)).toMatchObject({ replicas: [1, 2, 4], addingReplicas: [] })
  })

  it('no longer removes a replica that a new target includes', () => {
    const current = allUp({ replicas: [1, 2, 3], isr: [1, 3], addingReplicas: [2], removingReplicas: [3] })
    alter(current, [1, 2, 3])
    setIsr(current, [1, 2, 3])
    expect(after(current).replicas).toEqual([1, 2, 3])
  })
})
