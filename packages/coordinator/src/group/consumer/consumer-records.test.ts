import { encodeCoordinatorValue } from '@ottla/protocol'
import {
  consumerGroupCurrentMemberAssignmentValue,
  consumerGroupMemberMetadataValue,
  consumerGroupMetadataValue,
} from '@ottla/protocol/records'
import { describe, expect, it } from 'vitest'
import { newMember } from './consumer-member.ts'
import {
  currentAssignmentRecord,
  groupEpochRecord,
  memberRecord,
  readCurrentAssignment,
  readGroupEpoch,
  readMember,
  readRegex,
  readRegexKey,
  regexRecord,
} from './consumer-records.ts'

const TOPIC = 'pwaWEBUfQ92moguqbHHxqw'

describe('the group metadata record', () => {
  it('keeps all 64 bits of the hash, and omits a zero hash', () => {
    for (const metadataHash of [0n, 1n, 7911588654879325192n, 2n ** 64n - 1n]) {
      expect(readGroupEpoch(groupEpochRecord('g', 7, metadataHash).value!)).toEqual({ epoch: 7, metadataHash })
    }
  })

  it('has the same bytes as the generated codec for hashes that fit a number', () => {
    const value = encodeCoordinatorValue(consumerGroupMetadataValue, { epoch: 5, metadataHash: 4018694703607088 }, 0)
    expect(groupEpochRecord('g', 5, 4018694703607088n).value).toEqual(value)
    const plain = encodeCoordinatorValue(consumerGroupMetadataValue, { epoch: 5 }, 0)
    expect(groupEpochRecord('g', 5, 0n).value).toEqual(plain)
  })

  it('may have tagged fields from a later release', () => {
    const unknownTags = [{ tag: 3, bytes: Uint8Array.of(1, 2) }]
    const value = encodeCoordinatorValue(consumerGroupMetadataValue, { epoch: 5, metadataHash: 9, unknownTags }, 0)
    expect(readGroupEpoch(value)).toEqual({ epoch: 5, metadataHash: 9n })
  })
})

describe('the member metadata record', () => {
  it('round-trips a member, with its topics sorted', () => {
    const member = {
      ...newMember('m'),
      instanceId: 'i',
      rackId: 'r',
      clientId: 'c',
      clientHost: '/h',
      rebalanceTimeoutMs: 9,
      subscribedTopicNames: new Set(['b', 'a']),
      subscribedTopicRegex: 'x.*',
      serverAssignor: 'range',
      classic: { sessionTimeoutMs: 7, supportedProtocols: [{ name: 'range', metadata: Uint8Array.of(1) }] },
    }
    const read = readMember(memberRecord('g', member).value!)
    expect({ ...newMember('m'), ...read }).toEqual(member)
    expect([...read.subscribedTopicNames]).toEqual(['a', 'b'])
    expect(readMember(memberRecord('g', newMember('m')).value!).classic).toBeUndefined()
  })

  it('does not keep a reference to the log buffer', () => {
    const supportedProtocols = [{ name: 'range', metadata: Uint8Array.of(5) }]
    const classicMemberMetadata = { sessionTimeoutMs: 7, supportedProtocols }
    const bytes = encodeCoordinatorValue(consumerGroupMemberMetadataValue, { classicMemberMetadata }, 0)
    const { classic } = readMember(bytes)
    bytes.fill(0)
    expect(classic?.supportedProtocols[0]?.metadata).toEqual(Uint8Array.of(5))
  })
})

describe('the current assignment record', () => {
  it('stores the epoch at which each partition was assigned', () => {
    const member = {
      ...newMember('m'),
      memberEpoch: 5,
      previousMemberEpoch: 4,
      state: 'UNREVOKED_PARTITIONS' as const,
      assigned: new Map([
        [
          TOPIC,
          new Map([
            [2, 3],
            [0, 5],
          ]),
        ],
      ]),
      revoking: new Map([[TOPIC, new Map([[1, 4]])]]),
    }
    expect({ ...member, ...readCurrentAssignment(currentAssignmentRecord('g', member).value!) }).toEqual(member)
  })

  it('uses the member epoch for partitions without one, as written before Kafka 4.3', () => {
    const assignedPartitions = [{ topicId: TOPIC, partitions: [1, 2] }]
    const value = { memberEpoch: 6, previousMemberEpoch: 5, state: 99, assignedPartitions }
    const read = readCurrentAssignment(encodeCoordinatorValue(consumerGroupCurrentMemberAssignmentValue, value, 0))
    expect(read.assigned).toEqual(
      new Map([
        [
          TOPIC,
          new Map([
            [1, 6],
            [2, 6],
          ]),
        ],
      ]),
    )
    expect(read.state).toBe('UNKNOWN')
  })
})

describe('the regular expression record', () => {
  it('stores the matched topics and the time of resolution', () => {
    const resolved = { topics: new Set(['a', 'b']), version: 12, timestampMs: 99 }
    const record = regexRecord('g', 'a|b', resolved)
    expect(readRegexKey(record.key)).toMatchObject({ groupId: 'g', regularExpression: 'a|b' })
    expect(readRegex(record.value!)).toEqual(resolved)
  })
})
