import { joinBytes, Reader, Writer } from '@ottla/protocol'
import { batches, CorruptBatchError } from '@ottla/protocol/record'
import { snapshotFooterRecord, snapshotHeaderRecord } from '@ottla/protocol/records'
import { type ImagePosition, MetadataDelta } from '../image/delta.ts'
import { EMPTY_IMAGE, type MetadataImage } from '../image/image.ts'
import { imageRecords } from '../image/image-records.ts'
import { ControlType } from '../records/control-type.ts'
import { MetadataError } from '../records/errors.ts'
import type { MetadataRecord } from '../records/record.ts'
import { type ControlRecord, decodeBatches, encodeBatches, encodeControlRecord } from './record-batch.ts'

/**
 * A `.checkpoint` file: metadata records between a header and a footer, in batches like those of the log.
 *
 *   checkpoint := batch(control: SnapshotHeader)
 *                 batch(metadata records)*
 *                 batch(control: SnapshotFooter)
 *
 * `bootstrap.checkpoint` in a log directory holds the first records of a new cluster. The checkpoints in the
 * metadata log's directory are snapshots, each of a complete image.
 */
export interface CheckpointOptions {
  /** The leader epoch of the last log record that the checkpoint covers. */
  readonly epoch: number
  /** The timestamp of the last log record that the checkpoint covers; 0 for `bootstrap.checkpoint`. */
  readonly lastContainedLogTimestampMs: number
  readonly nowMs: number
}

/** The batch size in checkpoints. It is small enough that encoding one does not noticeably block the event loop. */
const CHECKPOINT_BATCH_BYTES = 128 * 1024

/** Lazily encodes the batches of a checkpoint. */
export function* checkpointBatches(
  records: Iterable<MetadataRecord>,
  options: CheckpointOptions,
  quorumRecords: ReadonlyMap<number, Uint8Array> = new Map(),
): IterableIterator<Uint8Array> {
  const place = (baseOffset: number) => ({ baseOffset, epoch: options.epoch, timestampMs: options.nowMs })
  const header = new Writer()
  const lastContainedLogTimestamp = options.lastContainedLogTimestampMs
  snapshotHeaderRecord.write(header, { version: 0, lastContainedLogTimestamp }, 0)
  yield encodeControlRecord(ControlType.SNAPSHOT_HEADER, header.finish(), place(0))
  let nextOffset = 1
  for (const [type, value] of quorumRecords) {
    yield encodeControlRecord(type, value, place(nextOffset))
    nextOffset += 1
  }
  for (const { bytes, recordCount } of encodeBatches(records, place(nextOffset), CHECKPOINT_BATCH_BYTES)) {
    yield bytes
    nextOffset += recordCount
  }
  const footer = new Writer()
  snapshotFooterRecord.write(footer, { version: 0 }, 0)
  yield encodeControlRecord(ControlType.SNAPSHOT_FOOTER, footer.finish(), place(nextOffset))
}

/** Encodes records as the content of `bootstrap.checkpoint`. */
export function encodeCheckpoint(records: readonly MetadataRecord[], nowMs: number): Uint8Array {
  return joinBytes([...checkpointBatches(records, { epoch: 0, lastContainedLogTimestampMs: 0, nowMs })])
}

export function decodeCheckpoint(bytes: Uint8Array): MetadataRecord[] {
  const records: MetadataRecord[] = []
  readCheckpoint(bytes, { record: (record) => records.push(record), control: () => {} })
  return records
}

/** Lazily encodes an image as a snapshot, which replaces the log up to the image's offset. */
export function snapshotBatches(image: MetadataImage, nowMs: number): IterableIterator<Uint8Array> {
  return checkpointBatches(
    imageRecords(image),
    { epoch: image.epoch, lastContainedLogTimestampMs: image.timestampMs, nowMs },
    image.quorumRecords,
  )
}

/** Decodes a snapshot into an image. Throws `MetadataError` if it is corrupt or truncated. */
export function decodeSnapshot(bytes: Uint8Array, position: Omit<ImagePosition, 'timestampMs'>): MetadataImage {
  const delta = new MetadataDelta(EMPTY_IMAGE)
  // Kafka 4.4 keeps the bootstrap records in the snapshot 0-0. They count only once a controller has committed them.
  const isBootstrap = position.offset === -1 && position.epoch === 0
  const { lastContainedLogTimestampMs } = readCheckpoint(bytes, {
    record: (record) => (isBootstrap ? undefined : delta.replay(record)),
    control: ({ type, value }) => delta.replayQuorumRecord(type, value),
  })
  return delta.image({ ...position, timestampMs: lastContainedLogTimestampMs })
}

/** Returns the timestamp of the last record that a snapshot covers. Needs only the first batch of the file. */
export function snapshotTimestampMs(start: Uint8Array): number {
  try {
    for (const batch of batches(start)) {
      const [header] = decodeBatches(start.subarray(0, batch.sizeBytes))
      const control = header?.control[0]
      if (control?.type === ControlType.SNAPSHOT_HEADER) return timestampIn(control.value)
      break
    }
  } catch (cause) {
    if (cause instanceof CorruptBatchError) throw new MetadataError('damaged', cause.message, { cause })
    throw cause
  }
  throw new MetadataError('damaged', 'the checkpoint has no header')
}

interface CheckpointReader {
  record(record: MetadataRecord): void
  control(control: ControlRecord): void
}

/**
 * Passes the records of a checkpoint to `reader`. If this throws, the file is corrupt and the caller must discard the
 * records passed so far.
 */
function readCheckpoint(bytes: Uint8Array, reader: CheckpointReader): { lastContainedLogTimestampMs: number } {
  let lastContainedLogTimestampMs: number | undefined
  let hasFooter = false
  for (const { records, control } of decodeBatches(bytes)) {
    if (hasFooter) throw new MetadataError('damaged', 'the checkpoint has data after its footer')
    for (const each of control) {
      if (each.type === ControlType.SNAPSHOT_HEADER) lastContainedLogTimestampMs = timestampIn(each.value)
      else if (each.type === ControlType.SNAPSHOT_FOOTER) hasFooter = true
      else reader.control(each)
    }
    if (lastContainedLogTimestampMs === undefined) break
    for (const record of records) reader.record(record)
  }
  if (lastContainedLogTimestampMs === undefined) throw new MetadataError('damaged', 'the checkpoint has no header')
  if (!hasFooter) throw new MetadataError('damaged', 'the checkpoint has no footer')
  return { lastContainedLogTimestampMs }
}

function timestampIn(header: Uint8Array): number {
  return snapshotHeaderRecord.read(new Reader(header), 0).lastContainedLogTimestamp
}
