/** The records of MirrorMaker's internal topics, in Kafka's binary formats. Decoders throw on malformed bytes. */
import type { TopicPartition } from '@ottla/connect'
import { DataError } from '@ottla/connect'
import { Reader, Writer } from '@ottla/protocol'

/** States that the record at `upstreamOffset` of a source partition was copied to `downstreamOffset`. */
export interface OffsetSync extends TopicPartition {
  readonly upstreamOffset: number
  readonly downstreamOffset: number
}

/**
 * States that a group at `upstreamOffset` in the source cluster can continue at `downstreamOffset`. `topic` is the name
 * in the target.
 */
export interface Checkpoint extends OffsetSync {
  readonly groupId: string
  readonly metadata: string
}

export interface Heartbeat {
  readonly sourceAlias: string
  readonly targetAlias: string
  readonly timestampMs: number
}

export interface RecordBytes {
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
}

const VERSION = 0

export function encodeOffsetSync(sync: OffsetSync): RecordBytes {
  return { key: bytes((key) => writePartition(key, sync)), value: bytes((value) => writeOffsets(value, sync)) }
}

export function decodeOffsetSync({ key, value }: RecordBytes): OffsetSync {
  return { ...readPartition(readerOf(key)), ...readOffsets(readerOf(value)) }
}

export function encodeCheckpoint(checkpoint: Checkpoint): RecordBytes {
  return {
    key: bytes((key) => {
      key.string(checkpoint.groupId)
      writePartition(key, checkpoint)
    }),
    value: bytes((value) => {
      value.int16(VERSION)
      writeOffsets(value, checkpoint)
      value.string(checkpoint.metadata)
    }),
  }
}

export function decodeCheckpoint(record: RecordBytes): Checkpoint {
  const key = readerOf(record.key)
  const value = versioned(record.value)
  return { groupId: key.string(), ...readPartition(key), ...readOffsets(value), metadata: value.string() }
}

export function encodeHeartbeat({ sourceAlias, targetAlias, timestampMs }: Heartbeat): RecordBytes {
  return {
    key: bytes((key) => {
      key.string(sourceAlias)
      key.string(targetAlias)
    }),
    value: bytes((value) => {
      value.int16(VERSION)
      value.int64(timestampMs)
    }),
  }
}

export function decodeHeartbeat(record: RecordBytes): Heartbeat {
  const key = readerOf(record.key)
  return { sourceAlias: key.string(), targetAlias: key.string(), timestampMs: versioned(record.value).int64() }
}

function bytes(write: (writer: Writer) => void): Uint8Array {
  const writer = new Writer(64)
  write(writer)
  return writer.finish()
}

function writePartition(writer: Writer, { topic, partition }: TopicPartition): void {
  writer.string(topic)
  writer.int32(partition)
}

function writeOffsets(writer: Writer, { upstreamOffset, downstreamOffset }: OffsetSync): void {
  writer.int64(upstreamOffset)
  writer.int64(downstreamOffset)
}

function readPartition(reader: Reader): TopicPartition {
  return { topic: reader.string(), partition: reader.int32() }
}

function readOffsets(reader: Reader) {
  return { upstreamOffset: reader.int64(), downstreamOffset: reader.int64() }
}

function readerOf(part: Uint8Array | null): Reader {
  if (part === null) throw new DataError('a record of MirrorMaker needs a key and a value')
  return new Reader(part)
}

function versioned(value: Uint8Array | null): Reader {
  const reader = readerOf(value)
  const version = reader.int16()
  if (version !== VERSION) throw new DataError(`the record has version ${version}, but only ${VERSION} is known`)
  return reader
}
