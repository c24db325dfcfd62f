import {
  asExtension,
  decodeCoordinatorKey,
  decodeCoordinatorValue,
  encodeCoordinatorKey,
  encodeCoordinatorValue,
  hasExtension,
  type MessageInput,
} from '@ottla/protocol'
import {
  type GroupMetadataValue,
  groupMetadataKey,
  groupMetadataValue,
  legacyOffsetCommitKey,
  linkOffset,
  offsetCommitKey,
  offsetCommitValue,
} from '@ottla/protocol/records'
import { codedRecord, tombstone } from '../coded-records.ts'
import type { CoordinatorRecord } from '../shard.ts'
import { COPIED_OFFSET_EPOCH, type CommittedOffset, type OffsetKey } from './offsets/committed-offset.ts'

/** The version of the group metadata record that Kafka 4.3 writes. */
const GROUP_METADATA_VERSION = 3
const OFFSET_COMMIT_VERSION = 4
/** The version that Kafka 2.1 to 3.9 write. It has no topic id. */
const KAFKA_3_OFFSET_COMMIT_VERSION = 3
/** The only version of the offset commit record that has an expiration timestamp. */
const EXPIRING_OFFSET_COMMIT_VERSION = 1

const NONE = -1

export function groupMetadataRecord(groupId: string, value: MessageInput<GroupMetadataValue>): CoordinatorRecord {
  return codedRecord(groupMetadataKey, { group: groupId }, groupMetadataValue, value, GROUP_METADATA_VERSION)
}

export function groupTombstone(groupId: string): CoordinatorRecord {
  return tombstone(groupMetadataKey, { group: groupId })
}

export function readGroupId(key: Uint8Array): string {
  return decodeCoordinatorKey(groupMetadataKey, key).group
}

export function readGroupMetadata(value: Uint8Array): GroupMetadataValue {
  return decodeCoordinatorValue(groupMetadataValue, value).value
}

export function offsetRecord(place: OffsetKey, committed: CommittedOffset, isForKafka3 = false): CoordinatorRecord {
  const { offset, leaderEpoch, metadata, commitTimestampMs, expireTimestampMs, topicId } = committed
  const isCopied = leaderEpoch === COPIED_OFFSET_EPOCH
  const usualVersion = isForKafka3 && !isCopied ? KAFKA_3_OFFSET_COMMIT_VERSION : OFFSET_COMMIT_VERSION
  const version = expireTimestampMs === undefined ? usualVersion : EXPIRING_OFFSET_COMMIT_VERSION
  const value = {
    offset,
    leaderEpoch: isCopied ? NONE : (leaderEpoch ?? NONE),
    metadata,
    topicId,
    commitTimestamp: commitTimestampMs,
    expireTimestamp: expireTimestampMs ?? NONE,
    unknownTags: isCopied ? asExtension(linkOffset, {}) : [],
  }
  // The other versions omit fields, and the state must match what a restart would load.
  const decoded = version === OFFSET_COMMIT_VERSION ? new DecodedOffset(place, committed) : undefined
  return { key: offsetKey(place), value: encodeCoordinatorValue(offsetCommitValue, value, version), decoded }
}

/** The content of a new offset commit record. */
export class DecodedOffset {
  readonly key: OffsetKey
  readonly committed: CommittedOffset

  constructor(key: OffsetKey, committed: CommittedOffset) {
    this.key = key
    this.committed = committed
  }

  at(recordOffset: number): CommittedOffset {
    const { offset, leaderEpoch, metadata, commitTimestampMs, expireTimestampMs, topicId } = this.committed
    return { offset, leaderEpoch, metadata, commitTimestampMs, expireTimestampMs, topicId, recordOffset }
  }
}

export function offsetTombstone(place: OffsetKey): CoordinatorRecord {
  return { key: offsetKey(place), value: null }
}

function offsetKey({ groupId, topic, partition }: OffsetKey): Uint8Array {
  return encodeCoordinatorKey(offsetCommitKey, { group: groupId, topic, partition })
}

export function readOffsetKey(key: Uint8Array, isLegacy: boolean): OffsetKey {
  const read = isLegacy ? decodeCoordinatorKey(legacyOffsetCommitKey, key) : decodeCoordinatorKey(offsetCommitKey, key)
  return { groupId: read.group, topic: read.topic, partition: read.partition }
}

/**
 * Decodes a committed offset. Either key type may appear with any value version, so only the value's own version
 * matters.
 */
export function readOffset(value: Uint8Array, recordOffset: number): CommittedOffset {
  const read = decodeCoordinatorValue(offsetCommitValue, value).value
  const leaderEpoch = hasExtension(linkOffset, read) ? COPIED_OFFSET_EPOCH : read.leaderEpoch
  return {
    offset: read.offset,
    leaderEpoch: leaderEpoch === NONE ? undefined : leaderEpoch,
    metadata: read.metadata,
    commitTimestampMs: read.commitTimestamp,
    expireTimestampMs: read.expireTimestamp === NONE ? undefined : read.expireTimestamp,
    topicId: read.topicId,
    recordOffset,
  }
}
