import { type MessageCodec, Reader } from '@ottla/protocol'
import { type Json, recordToJson } from '@ottla/protocol/record-json'
import type { GroupMetadataValue } from '@ottla/protocol/records'
import * as records from '@ottla/protocol/records'
import { isUndecodable } from './undecodable.ts'

/** The key and value codecs of one record type in a coordinator's internal topic. */
export interface CoordinatorRecord {
  // biome-ignore lint/suspicious/noExplicitAny: what comes out of `read` goes into `recordToJson` of the same codec
  readonly key: MessageCodec<any>
  // biome-ignore lint/suspicious/noExplicitAny: as above
  readonly value: MessageCodec<any>
  /** Decodes the fields that the schema leaves as bytes or would round. */
  readonly refine?: (value: object, json: Json, bytes: Uint8Array) => Json
}

class ExactReader extends Reader {
  lastInt64: bigint | undefined

  override int64(): number {
    this.lastInt64 = (BigInt(this.int32()) << 32n) | BigInt(this.uint32())
    return Number(this.lastInt64)
  }
}

/** The record types of `__consumer_offsets`: offsets, and groups of every type. */
export const offsetsRecords: readonly CoordinatorRecord[] = [
  { key: records.legacyOffsetCommitKey, value: records.legacyOffsetCommitValue },
  { key: records.offsetCommitKey, value: records.offsetCommitValue },
  {
    key: records.groupMetadataKey,
    value: records.groupMetadataValue,
    refine: (value, json) => withConsumerProtocol(value as GroupMetadataValue, json),
  },
  {
    key: records.consumerGroupMetadataKey,
    value: records.consumerGroupMetadataValue,
    refine: withExactHash(records.consumerGroupMetadataValue),
  },
  { key: records.consumerGroupPartitionMetadataKey, value: records.consumerGroupPartitionMetadataValue },
  { key: records.consumerGroupMemberMetadataKey, value: records.consumerGroupMemberMetadataValue },
  { key: records.consumerGroupTargetAssignmentMetadataKey, value: records.consumerGroupTargetAssignmentMetadataValue },
  { key: records.consumerGroupTargetAssignmentMemberKey, value: records.consumerGroupTargetAssignmentMemberValue },
  { key: records.consumerGroupCurrentMemberAssignmentKey, value: records.consumerGroupCurrentMemberAssignmentValue },
  { key: records.consumerGroupRegularExpressionKey, value: records.consumerGroupRegularExpressionValue },
  { key: records.shareGroupPartitionMetadataKey, value: records.shareGroupPartitionMetadataValue },
  { key: records.shareGroupMemberMetadataKey, value: records.shareGroupMemberMetadataValue },
  {
    key: records.shareGroupMetadataKey,
    value: records.shareGroupMetadataValue,
    refine: withExactHash(records.shareGroupMetadataValue),
  },
  { key: records.shareGroupTargetAssignmentMetadataKey, value: records.shareGroupTargetAssignmentMetadataValue },
  { key: records.shareGroupTargetAssignmentMemberKey, value: records.shareGroupTargetAssignmentMemberValue },
  { key: records.shareGroupCurrentMemberAssignmentKey, value: records.shareGroupCurrentMemberAssignmentValue },
  { key: records.shareGroupStatePartitionMetadataKey, value: records.shareGroupStatePartitionMetadataValue },
  {
    key: records.streamsGroupMetadataKey,
    value: records.streamsGroupMetadataValue,
    refine: withExactHash(records.streamsGroupMetadataValue),
  },
  { key: records.streamsGroupMemberMetadataKey, value: records.streamsGroupMemberMetadataValue },
  { key: records.streamsGroupTargetAssignmentMetadataKey, value: records.streamsGroupTargetAssignmentMetadataValue },
  { key: records.streamsGroupTargetAssignmentMemberKey, value: records.streamsGroupTargetAssignmentMemberValue },
  { key: records.streamsGroupCurrentMemberAssignmentKey, value: records.streamsGroupCurrentMemberAssignmentValue },
  { key: records.streamsGroupTopologyKey, value: records.streamsGroupTopologyValue },
]

export const transactionRecords: readonly CoordinatorRecord[] = [
  { key: records.transactionLogKey, value: records.transactionLogValue },
]

export const shareStateRecords: readonly CoordinatorRecord[] = [
  { key: records.shareSnapshotKey, value: records.shareSnapshotValue },
  { key: records.shareUpdateKey, value: records.shareUpdateValue },
]

type JsonObject = { readonly [name: string]: Json }

/**
 * Preserves all 64 bits of `metadataHash`, of which a JavaScript number keeps only 53. It is the only int64 field in
 * these records.
 */
function withExactHash<T extends object>(codec: MessageCodec<T>) {
  return (_value: object, json: Json, bytes: Uint8Array): Json => {
    const reader = new ExactReader(bytes)
    codec.read(reader, reader.int16())
    return reader.lastInt64 === undefined ? json : { ...(json as JsonObject), metadataHash: reader.lastInt64 }
  }
}

/**
 * Decodes the subscription and assignment of each consumer group member, which are stored as bytes in the consumer
 * protocol's format.
 */
function withConsumerProtocol(group: GroupMetadataValue, json: Json): Json {
  if (group.protocolType !== 'consumer') return json
  const data = json as JsonObject
  const members = (data.members as readonly JsonObject[]).map((member, index) => {
    const { subscription, assignment } = group.members[index]!
    return {
      ...member,
      subscription: protocolJson(records.consumerProtocolSubscription, subscription) ?? member.subscription!,
      assignment: protocolJson(records.consumerProtocolAssignment, assignment) ?? member.assignment!,
    }
  })
  return { ...data, members }
}

/**
 * Decodes consumer protocol bytes. Returns `undefined` if they are empty or malformed, since a client can store
 * anything there.
 */
function protocolJson<T extends object>(codec: MessageCodec<T>, bytes: Uint8Array): Json | undefined {
  if (bytes.length < 2) return undefined
  try {
    const reader = new Reader(bytes)
    // Later versions only append fields, so the known prefix can still be read.
    const version = Math.min(reader.int16(), codec.highestVersion)
    return recordToJson(codec, codec.read(reader, version), version)
  } catch (error) {
    if (isUndecodable(error)) return undefined
    throw error
  }
}
