/**
 * The subscriptions and assignments that classic consumers embed in JoinGroup and SyncGroup: a version followed by a
 * message. Each version only appends fields, so the additions of a newer member are ignored.
 */
import { DecodeError, type MessageCodec, Reader, Writer } from '@ottla/protocol'
import { consumerProtocolAssignment, consumerProtocolSubscription } from '@ottla/protocol/records'
import { compareText, type MemberSubscription, type TopicPartitions } from '../assignors/assignor.ts'

/** Limits the decoded elements, because two bytes of metadata can become an object of a hundred bytes. */
const ELEMENTS_MAX = 1_000_000

export type Subscription = Omit<MemberSubscription, 'memberId' | 'groupInstanceId'>

export interface AssignedPartitions {
  readonly partitions: readonly TopicPartitions[]
  readonly userData: Uint8Array | null
}

export function encodeSubscription(
  { topics, userData, ownedPartitions, generationId, rackId }: Subscription,
  version = consumerProtocolSubscription.highestVersion,
): Uint8Array {
  const writer = new Writer()
  writer.int16(version)
  const value = { topics: [...topics].sort(compareText), userData, generationId, rackId }
  consumerProtocolSubscription.write(writer, { ...value, ownedPartitions: inOrder(ownedPartitions) }, version)
  return writer.finish()
}

/** Throws a `DecodeError` if the bytes are not a subscription. */
export function decodeSubscription(bytes: Uint8Array, versionMax?: number): Subscription {
  return decode(consumerProtocolSubscription, bytes, versionMax)
}

export function encodeAssignment(
  { partitions, userData }: AssignedPartitions,
  version = consumerProtocolAssignment.highestVersion,
): Uint8Array {
  const writer = new Writer()
  writer.int16(version)
  consumerProtocolAssignment.write(writer, { assignedPartitions: mutable(partitions), userData }, version)
  return writer.finish()
}

/** Empty bytes mean no partitions. The coordinator sends them to a member that the leader omitted. */
export function decodeAssignment(bytes: Uint8Array): AssignedPartitions {
  if (bytes.length === 0) return { partitions: [], userData: null }
  const { assignedPartitions, userData } = decode(consumerProtocolAssignment, bytes)
  return { partitions: assignedPartitions, userData }
}

function decode<Value>(codec: MessageCodec<Value>, bytes: Uint8Array, versionMax = codec.highestVersion): Value {
  const reader = new Reader(bytes)
  reader.elementsLeft = ELEMENTS_MAX
  const version = reader.int16()
  if (version < codec.lowestVersion) throw new DecodeError('bad-value', 0, `${codec.name} of version ${version}`)
  return codec.read(reader, Math.min(version, versionMax))
}

function inOrder(partitions: readonly TopicPartitions[]) {
  const sorted = mutable(partitions).sort((left, right) => compareText(left.topic, right.topic))
  for (const { partitions: numbers } of sorted) numbers.sort((left, right) => left - right)
  return sorted
}

function mutable(partitions: readonly TopicPartitions[]) {
  return partitions.map(({ topic, partitions: numbers }) => ({ topic, partitions: [...numbers] }))
}
