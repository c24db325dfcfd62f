import { metadataRecord } from '@ottla/metadata'
import { errorNameOf } from '@ottla/protocol'
import { type AlterPartitionRequest, alterPartitionRequest } from '@ottla/protocol/messages'
import { describe, expect, it } from 'vitest'
import { brokerRecord, directory, featureRecords, summary, TestState } from '../../testing/test-state.ts'
import { alterPartition, alterPartitionIn } from './alter-partition.ts'

const TOPIC = 'UUB0c9HdQiSyvmMc8W9N4g'
const OTHER_TOPIC = 'VUB0c9HdQiSyvmMc8W9N4g'

type Member = number | { readonly brokerId: number; readonly brokerEpoch: number }

type Lists = 'isr' | 'replicas' | 'addingReplicas' | 'removingReplicas'

/**
 * Creates brokers 1 to 5; broker 4 is fenced and broker 5 is shutting down. Broker 1 leads with leader epoch 3 and
 * partition epoch 5.
 */
function newState(fields: Partial<Record<Lists, number[]>> & { leaderRecoveryState?: number } = {}) {
  return new TestState([
    ...featureRecords(),
    ...[1, 2, 3].map((id) => brokerRecord({ id })),
    brokerRecord({ id: 4, isFenced: true }),
    brokerRecord({ id: 5, inControlledShutdown: true }),
    metadataRecord('topic', 0, { name: 'foo', topicId: TOPIC }),
    metadataRecord('partition', 2, {
      topicId: TOPIC,
      partitionId: 0,
      replicas: [1, 2, 3, 4, 5],
      isr: [1, 2],
      leader: 1,
      leaderEpoch: 3,
      partitionEpoch: 5,
      directories: [1, 2, 3, 4, 5].map(directory),
      ...fields,
    }),
  ])
}

function requestOf(isr: readonly Member[], fields: object = {}, topicId = TOPIC): AlterPartitionRequest {
  const newIsrWithEpochs = isr.map((member) =>
    typeof member === 'number' ? { brokerId: member, brokerEpoch: 10 + member } : member,
  )
  const partition = { partitionIndex: 0, leaderEpoch: 3, partitionEpoch: 5, newIsrWithEpochs, ...fields }
  return alterPartitionRequest.create({ brokerId: 1, brokerEpoch: 11, topics: [{ topicId, partitions: [partition] }] })
}

const newest = { apiVersion: 3 }

describe('AlterPartition', () => {
  it('sets the ISR that the leader requests, without changing the leader epoch', () => {
    const state = newState()
    const { records, response } = alterPartition(state, requestOf([1, 2, 3]), newest)
    expect(summary(records)).toEqual([{ kind: 'partitionChange', topicId: TOPIC, partitionId: 0, isr: [1, 2, 3] }])
    expect(response.topics[0]!.partitions[0]).toEqual({
      partitionIndex: 0,
      errorCode: 0,
      leaderId: 1,
      leaderEpoch: 3,
      isr: [1, 2, 3],
      leaderRecoveryState: 0,
      partitionEpoch: 6,
    })
    state.apply(records)
    const again = alterPartition(state, requestOf([1, 2, 3]), newest)
    expect([again.records, errorNameOf(again.response.topics[0]!.partitions[0]!.errorCode)]).toEqual([
      [],
      'INVALID_UPDATE_VERSION',
    ])
  })

  it('rejects a replica whose directory is offline, but does not let one in the ISR block other changes', () => {
    const state = newState()
    const errorOf = (isr: number[]) =>
      errorNameOf(alterPartition(state, requestOf(isr), newest).response.topics[0]!.partitions[0]!.errorCode)
    state.apply([brokerRecord({ id: 2, directoryIds: [directory(7)] })])
    expect(errorOf([1, 2, 3])).toBe('NONE')
    state.apply([brokerRecord({ id: 3, directoryIds: [directory(8)] })])
    expect(errorOf([1, 2, 3])).toBe('INELIGIBLE_REPLICA')
  })

  it('writes nothing if the ISR is unchanged', () => {
    const { records, response } = alterPartition(newState(), requestOf([1, 2]), newest)
    expect([records, response.topics[0]!.partitions[0]!.partitionEpoch]).toEqual([[], 5])
  })

  it('records that a leader has recovered from an unclean election', () => {
    const state = newState({ isr: [1], leaderRecoveryState: 1 })
    const { records } = alterPartition(state, requestOf([1, 2]), newest)
    expect(summary(records)).toEqual([
      { kind: 'partitionChange', topicId: TOPIC, partitionId: 0, isr: [1, 2], leaderRecoveryState: 0 },
    ])
  })

  it('completes a reassignment when the last new replica joins the ISR, and replaces a removed leader', () => {
    const replicas = [2, 3, 1]
    const moving = newState({ replicas, isr: [1, 2], addingReplicas: [3], removingReplicas: [1] })
    const first = alterPartition(moving, requestOf([1, 2]), newest)
    expect(first.records).toEqual([])
    const { records, response } = alterPartition(moving, requestOf([1, 2, 3]), newest)
    expect(errorNameOf(response.topics[0]!.partitions[0]!.errorCode)).toBe('NEW_LEADER_ELECTED')
    moving.apply(records)
    expect(moving.image.topicsById.get(TOPIC)!.partitions[0]).toMatchObject({
      replicas: [2, 3],
      isr: [2, 3],
      leader: 2,
      leaderEpoch: 4,
      addingReplicas: [],
      removingReplicas: [],
    })
  })

  it.each([
    ['a leader epoch of the future', requestOf([1], { leaderEpoch: 4 }), 'NOT_CONTROLLER'],
    ['a partition epoch of the future', requestOf([1], { partitionEpoch: 6 }), 'NOT_CONTROLLER'],
    ['an old leader epoch', requestOf([1], { leaderEpoch: 2 }), 'FENCED_LEADER_EPOCH'],
    ['an old partition epoch', requestOf([1], { partitionEpoch: 4 }), 'INVALID_UPDATE_VERSION'],
    ['a leader that is not among them', requestOf([2]), 'INVALID_REQUEST'],
    ['a broker without a replica', requestOf([1, 6]), 'INVALID_REQUEST'],
    ['a replica that is named twice', requestOf([1, 2, 2]), 'INVALID_REQUEST'],
    ['none', requestOf([]), 'INVALID_REQUEST'],
    ['an election that was clean', requestOf([1], { leaderRecoveryState: 1 }), 'INVALID_REQUEST'],
    ['a fenced broker', requestOf([1, 4]), 'INELIGIBLE_REPLICA'],
    ['a broker that shuts down', requestOf([1, 5]), 'INELIGIBLE_REPLICA'],
    [
      'an earlier life of a broker (KAFKA-14140)',
      requestOf([1, { brokerId: 3, brokerEpoch: 12 }]),
      'INELIGIBLE_REPLICA',
    ],
    ['a partition that is not there', requestOf([1], { partitionIndex: 1 }), 'UNKNOWN_TOPIC_OR_PARTITION'],
    ['a topic that is not there', requestOf([1], {}, OTHER_TOPIC), 'UNKNOWN_TOPIC_ID'],
  ])('rejects %s', (_what, request, errorName) => {
    const { records, response } = alterPartition(newState(), request, newest)
    expect([records, errorNameOf(response.topics[0]!.partitions[0]!.errorCode)]).toEqual([[], errorName])
  })

  it('rejects a broker that is not the leader or has a stale broker epoch', () => {
    const other = { ...requestOf([1, 2]), brokerId: 2, brokerEpoch: 12 }
    const { response } = alterPartition(newState(), other, newest)
    expect(errorNameOf(response.topics[0]!.partitions[0]!.errorCode)).toBe('INVALID_REQUEST')
    const old = { ...requestOf([1, 2]), brokerEpoch: 10 }
    expect(() => alterPartition(newState(), old, newest)).toThrow(/epoch 11/)
  })

  it('supports the older API versions', () => {
    const request = alterPartitionIn(2, requestOf([1, 2, 3]))
    expect(request.topics[0]!.partitions[0]).toMatchObject({ newIsr: [1, 2, 3], newIsrWithEpochs: [] })
    expect(alterPartition(newState(), request, { apiVersion: 2 }).records).toHaveLength(1)
    const old = alterPartition(newState(), alterPartitionIn(1, requestOf([1, 4])), { apiVersion: 1 })
    expect(errorNameOf(old.response.topics[0]!.partitions[0]!.errorCode)).toBe('OPERATION_NOT_ATTEMPTED')
    expect(alterPartitionIn(3, requestOf([1]))).toEqual(requestOf([1]))
  })
})
