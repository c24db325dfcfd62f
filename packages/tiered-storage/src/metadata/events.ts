import {
  type MessageCodec,
  type MessageInput,
  partitionForKey,
  Reader,
  type Uuid,
  uuidToBytes,
  Writer,
} from '@ottla/protocol'
import { readInt32, writeInt32 } from '@ottla/protocol/record'
import {
  remoteLogSegmentMetadataRecord,
  remoteLogSegmentMetadataUpdateRecord,
  remotePartitionDeleteMetadataRecord,
} from '@ottla/protocol/records'
import { RemoteStorageError } from '../errors.ts'
import { type RemoteSegment, SEGMENT_STATES, type SegmentState, type TopicIdPartition } from './remote-segment.ts'

export const REMOTE_METADATA_TOPIC = '__remote_log_metadata'

/** A record of `__remote_log_metadata`. See docs/formats/tiered-storage.md. */
export type RemoteMetadataEvent = SegmentAdded | SegmentUpdated | PartitionDeleted

export interface SegmentAdded {
  readonly type: 'segment'
  readonly segment: RemoteSegment
}

export interface SegmentUpdated {
  readonly type: 'update'
  readonly partition: TopicIdPartition
  readonly id: Uuid
  readonly brokerId: number
  readonly eventTimestampMs: number
  readonly customMetadata: Uint8Array | null
  readonly state: SegmentState
}

/** Kafka defines this record and reads it, but no broker writes it. */
export interface PartitionDeleted {
  readonly type: 'partition-delete'
  readonly partition: TopicIdPartition
  readonly brokerId: number
  readonly eventTimestampMs: number
  /** 0 is marked, 1 is started and 2 is finished. */
  readonly state: number
}

const FRAME_VERSION = 1

export function partitionOfEvent(event: RemoteMetadataEvent): TopicIdPartition {
  return event.type === 'segment' ? event.segment.partition : event.partition
}

/** Creates the event that moves a segment to `state`. It repeats the custom metadata, because Kafka's reader replaces it. */
export function changeState(
  { partition, id, customMetadata }: RemoteSegment,
  state: SegmentState,
  by: { readonly brokerId: number; readonly nowMs: number },
): SegmentUpdated {
  return { type: 'update', partition, id, brokerId: by.brokerId, eventTimestampMs: by.nowMs, customMetadata, state }
}

/** Encodes an event as a record value. The record has no key. */
export function encodeRemoteMetadata(event: RemoteMetadataEvent): Uint8Array {
  const { topic, topicId, partition } = partitionOfEvent(event)
  const topicIdPartition = { name: topic, id: topicId, partition }
  if (event.type === 'partition-delete') {
    const { brokerId, eventTimestampMs, state } = event
    const value = { topicIdPartition, brokerId, eventTimestampMs, remotePartitionDeleteState: state }
    return frame(2, remotePartitionDeleteMetadataRecord, value)
  }
  const { id, brokerId, eventTimestampMs, customMetadata, state } = event.type === 'segment' ? event.segment : event
  const shared = {
    remoteLogSegmentId: { topicIdPartition, id },
    brokerId,
    eventTimestampMs,
    customMetadata,
    remoteLogSegmentState: SEGMENT_STATES.indexOf(state),
  }
  if (event.type === 'update') return frame(1, remoteLogSegmentMetadataUpdateRecord, shared)
  const { segment } = event
  return frame(0, remoteLogSegmentMetadataRecord, {
    ...shared,
    startOffset: segment.startOffset,
    endOffset: segment.endOffset,
    maxTimestampMs: segment.maxTimestampMs,
    segmentLeaderEpochs: segment.epochs.map(({ epoch, startOffset }) => ({ leaderEpoch: epoch, offset: startOffset })),
    segmentSizeInBytes: segment.sizeBytes,
    txnIndexEmpty: segment.isTxnIndexEmpty,
  })
}

function frame<T>(type: number, codec: MessageCodec<T>, value: MessageInput<T>): Uint8Array {
  const writer = new Writer(256)
  writer.unsignedVarint(FRAME_VERSION)
  writer.unsignedVarint(type)
  writer.unsignedVarint(0)
  codec.write(writer, value, 0)
  return writer.finish()
}

/** Decodes a record value. Throws a `RemoteStorageError` of kind `corrupt` if the value is not a valid event. */
export function decodeRemoteMetadata(value: Uint8Array): RemoteMetadataEvent {
  try {
    return readEvent(new Reader(value))
  } catch (cause) {
    const message = `a record of ${REMOTE_METADATA_TOPIC} is invalid: ${(cause as Error).message}`
    throw new RemoteStorageError('corrupt', message, { cause })
  }
}

function readEvent(reader: Reader): RemoteMetadataEvent {
  const frameVersion = reader.unsignedVarint()
  if (frameVersion !== FRAME_VERSION) throw new RangeError(`unknown frame version ${frameVersion}`)
  const type = reader.unsignedVarint()
  const version = reader.unsignedVarint()
  if (type === 0) return { type: 'segment', segment: readSegment(reader, version) }
  if (type === 1) {
    const record = remoteLogSegmentMetadataUpdateRecord.read(reader, version)
    return {
      type: 'update',
      partition: toPartition(record.remoteLogSegmentId.topicIdPartition),
      id: record.remoteLogSegmentId.id,
      brokerId: record.brokerId,
      eventTimestampMs: record.eventTimestampMs,
      customMetadata: record.customMetadata,
      state: toState(record.remoteLogSegmentState),
    }
  }
  if (type !== 2) throw new RangeError(`unknown record type ${type} in the remote log metadata`)
  const record = remotePartitionDeleteMetadataRecord.read(reader, version)
  const { brokerId, eventTimestampMs, remotePartitionDeleteState: state } = record
  return {
    type: 'partition-delete',
    partition: toPartition(record.topicIdPartition),
    brokerId,
    eventTimestampMs,
    state,
  }
}

function readSegment(reader: Reader, version: number): RemoteSegment {
  const record = remoteLogSegmentMetadataRecord.read(reader, version)
  const { startOffset, endOffset, segmentSizeInBytes: sizeBytes } = record
  if (startOffset < 0 || endOffset < startOffset || !Number.isSafeInteger(endOffset) || sizeBytes < 0) {
    throw new RangeError(`a segment has the offsets ${startOffset} to ${endOffset} and ${sizeBytes} bytes`)
  }
  const epochs = record.segmentLeaderEpochs.map(({ leaderEpoch, offset }) => ({
    epoch: leaderEpoch,
    startOffset: offset,
  }))
  if (epochs.length === 0 || !epochs.every((entry) => Number.isSafeInteger(entry.startOffset))) {
    throw new RangeError('a segment has no valid leader epochs')
  }
  return {
    partition: toPartition(record.remoteLogSegmentId.topicIdPartition),
    id: record.remoteLogSegmentId.id,
    startOffset,
    endOffset,
    brokerId: record.brokerId,
    maxTimestampMs: record.maxTimestampMs,
    eventTimestampMs: record.eventTimestampMs,
    epochs: epochs.sort((a, b) => a.epoch - b.epoch),
    sizeBytes,
    customMetadata: record.customMetadata,
    state: toState(record.remoteLogSegmentState),
    isTxnIndexEmpty: record.txnIndexEmpty,
  }
}

function toPartition({ name, id, partition }: { name: string; id: Uuid; partition: number }): TopicIdPartition {
  return { topic: name, topicId: id, partition }
}

function toState(id: number): SegmentState {
  const state = SEGMENT_STATES[id]
  if (state === undefined) throw new RangeError(`unknown segment state ${id}`)
  return state
}

/** Returns the partition of `__remote_log_metadata`, among `count`, that holds the events of a topic partition. */
export function metadataPartitionOf({ topicId, partition }: Omit<TopicIdPartition, 'topic'>, count: number): number {
  const id = uuidToBytes(topicId)
  // This is Java's `Objects.hash` of the id's low half, its high half and the partition number.
  let hash = 1
  for (const part of [readInt32(id, 8) ^ readInt32(id, 12), readInt32(id, 0) ^ readInt32(id, 4), partition]) {
    hash = (Math.imul(hash, 31) + part) | 0
  }
  const key = new Uint8Array(4)
  writeInt32(key, 0, hash)
  return partitionForKey(key, count)
}
