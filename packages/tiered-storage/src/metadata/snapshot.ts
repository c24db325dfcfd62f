import { type Disk, DiskError, type Logger, letGo, replaceContent } from '@ottla/platform'
import { crc32c, DecodeError, Reader, type Uuid, Writer } from '@ottla/protocol'
import { readInt32, writeInt32 } from '@ottla/protocol/record'
import { RemoteMetadata } from './remote-metadata.ts'
import { RemotePartition } from './remote-partition.ts'

const VERSION = 1
const CRC_BYTES = 4

/** Where a snapshot is stored, and which log it describes. The format is in docs/formats/tiered-storage.md. */
export interface SnapshotLocation {
  readonly disk: Disk
  readonly path: string
  /** The id of `__remote_log_metadata`. A snapshot of an earlier topic with that name is not loaded. */
  readonly metadataTopicId: Uuid
}

/** Saves the state as it is at the time of the call. Calls for the same path must not overlap. */
export async function saveMetadataSnapshot(location: SnapshotLocation, metadata: RemoteMetadata): Promise<void> {
  const partitions = [...metadata.partitions()]
  const writer = new Writer()
  // The first field is the checksum, which is filled in below.
  writer.int32(0)
  writer.int16(VERSION)
  writer.uuid(location.metadataTopicId)
  writer.int64(metadata.nextOffset)
  writer.int32(partitions.length)
  for (const { partition, content } of partitions) {
    writer.string(partition.topic)
    writer.uuid(partition.topicId)
    writer.int32(partition.partition)
    writer.int32(content.highestOffsets.size)
    for (const [epoch, offset] of content.highestOffsets) {
      writer.int32(epoch)
      writer.int64(offset)
    }
    writer.bytes(content.rows)
    writer.bytes(content.extras)
  }
  const bytes = writer.finish()
  writeInt32(bytes, 0, crc32c(bytes.subarray(CRC_BYTES)))
  await replaceContent(location.disk, location.path, bytes)
}

/**
 * Loads a snapshot. If there is no usable one, the result is an empty state whose `nextOffset` is 0, and the caller
 * rebuilds it from the metadata topic.
 */
export async function loadMetadataSnapshot(location: SnapshotLocation, logger: Logger): Promise<RemoteMetadata> {
  const { disk, path } = location
  let memory: ArrayBuffer | undefined
  try {
    const file = await disk.open(path, 'read')
    try {
      memory = new ArrayBuffer(await file.sizeBytes())
      await file.read(new Uint8Array(memory), 0)
    } finally {
      await file.close()
    }
    const loaded = decode(new Uint8Array(memory), location.metadataTopicId)
    if (typeof loaded !== 'string') return loaded
    logger.warn({ path, reason: loaded }, 'ignoring a snapshot of remote log metadata')
  } catch (error) {
    if (!(error instanceof DiskError || error instanceof DecodeError)) throw error
    if (error.kind !== 'not-found') logger.warn({ path, error }, 'ignoring a snapshot of remote log metadata')
  } finally {
    if (memory !== undefined) letGo(memory)
  }
  return new RemoteMetadata()
}

/** Returns the state, or the reason why the snapshot is unusable. */
function decode(bytes: Uint8Array, metadataTopicId: Uuid): RemoteMetadata | string {
  const isIntact = bytes.length > CRC_BYTES && readInt32(bytes, 0) >>> 0 === crc32c(bytes.subarray(CRC_BYTES))
  if (!isIntact) return 'its checksum does not match'
  const reader = new Reader(bytes, CRC_BYTES)
  const version = reader.int16()
  if (version !== VERSION) return `its version ${version} is unknown`
  if (reader.uuid() !== metadataTopicId) return 'it belongs to an earlier metadata topic'
  const nextOffset = reader.int64()
  const partitions = Array.from({ length: reader.int32() }, () => {
    const partition = { topic: reader.string(), topicId: reader.uuid(), partition: reader.int32() }
    const highestOffsets = new Map(Array.from({ length: reader.int32() }, () => [reader.int32(), reader.int64()]))
    return new RemotePartition(partition, {
      highestOffsets,
      rows: reader.bytes().slice(),
      extras: reader.bytes().slice(),
    })
  })
  return new RemoteMetadata(nextOffset, partitions)
}
