import type { BrokerConfig } from '@ottla/broker-config'
import { assert, type Disk } from '@ottla/platform'
import { joinBytes } from '@ottla/protocol'
import {
  DEFAULT_LOG_CONFIG,
  type LogConfig,
  listSnapshots,
  type PartitionLog,
  readFileIfExists,
  readSnapshot,
  readSnapshotStart,
  removeSnapshot,
  type SnapshotId,
  StorageError,
  writeSnapshot,
} from '@ottla/storage'
import type { MetadataLog } from './metadata-log.ts'
import { lastOffsetIn } from './record-batch.ts'
import { decodeCheckpoint } from './snapshot.ts'

/**
 * Builds the log config for `LogManager.openMetadataLog`. Normal retention is off: only records covered by a snapshot
 * are deleted.
 */
export function metadataLogConfig(config: BrokerConfig): LogConfig {
  return Object.freeze({
    ...DEFAULT_LOG_CONFIG,
    segmentSizeBytes: config.internalMetadataLogSegmentBytes ?? config.metadataLogSegmentBytes,
    segmentMs: config.metadataLogSegmentMs,
    retentionMs: Number.POSITIVE_INFINITY,
    // No size limit, because the records of several controller operations are appended at once, and may be as large as
    // the largest batch that readers accept.
    maxMessageBytes: Number.POSITIVE_INFINITY,
    timestampAfterMaxMs: Number.POSITIVE_INFINITY,
  })
}

export const QUORUM_STATE = 'quorum-state'
export const BOOTSTRAP_CHECKPOINT = 'bootstrap.checkpoint'
/** Each read is replayed in one turn of the event loop. */
const READ_BYTES = 128 * 1024
/** An upper bound on the size of a snapshot's header batch. */
const SNAPSHOT_START_BYTES = 1024

export interface MetadataLogParts {
  readonly log: PartitionLog
  readonly disk: Disk
}

/** Implements `MetadataLog` on a partition log of the storage engine. */
export function metadataLogOn({ log, disk }: MetadataLogParts): MetadataLog {
  return {
    get startOffset() {
      return log.logStartOffset
    },
    get endOffset() {
      return log.logEndOffset
    },
    fileOf: (offset) => log.fileOf(offset),
    read: (offset) => readLog(log, offset),
    get sizeBytes() {
      return log.sizeBytes
    },
    listSnapshots: () => listSnapshots(disk, log.path),
    readSnapshot: (id) => readSnapshot(disk, log.path, id),
    readSnapshotStart: (id) => readSnapshotStart(disk, log.path, id, SNAPSHOT_START_BYTES),
    async writeSnapshot(id, batches) {
      await writeSnapshot(disk, log.path, id, batches)
    },
    deleteBefore: (id) => deleteBefore(log, disk, id),
    readBootstrap: () => readBootstrap(log, disk),
  }
}

/** Kafka 4.4 writes no `bootstrap.checkpoint`, and puts its records into the snapshot at offset 0. */
async function readBootstrap(log: PartitionLog, disk: Disk): Promise<Uint8Array | undefined> {
  const checkpoint = await readFileIfExists(disk, `${log.directory}/${BOOTSTRAP_CHECKPOINT}`)
  if (checkpoint !== undefined) return checkpoint
  const [first] = await listSnapshots(disk, log.path)
  if (first?.offset !== 0) return undefined
  const snapshot = await readSnapshot(disk, log.path, first)
  return decodeCheckpoint(snapshot).length > 0 ? snapshot : undefined
}

async function deleteBefore(log: PartitionLog, disk: Disk, id: SnapshotId): Promise<void> {
  // Advance the high watermark to the snapshot's end offset. That is safe because a snapshot contains only committed
  // records. Right after startup, the quorum may not have advanced the high watermark that far yet.
  log.advanceHighWatermark(id.offset)
  const moved = log.incrementLogStartOffset(id.offset)
  assert(moved, `metadata log: a snapshot at ${id.offset} is above the end of the log, ${log.logEndOffset}`)
  await log.removeHead()
  // Delete older snapshots last, oldest first, so that after a crash the remaining log still has a snapshot to start
  // from.
  for (const older of await listSnapshots(disk, log.path)) {
    if (older.offset < id.offset) await removeSnapshot(disk, log.path, older)
  }
}

async function* readLog(log: PartitionLog, from: number): AsyncIterable<Uint8Array> {
  let offset = from
  while (offset < log.logEndOffset) {
    const result = await log.read({ offset, maxBytes: READ_BYTES, minOneBatch: true, upTo: 'log-end' })
    if (result.errorName !== 'NONE') {
      const message = `the metadata log cannot be read at offset ${offset} in ${log.fileOf(offset)}: ${result.errorName}`
      throw new StorageError('corrupt', message)
    }
    if (result.sizeBytes === 0) return
    const bytes = joinBytes(result.chunks)
    yield bytes
    offset = lastOffsetIn(bytes) + 1
  }
}
