import type { Random } from '@ottla/platform'

/** The file and directory names in a log directory. See docs/formats/segment.md. */
export const META_PROPERTIES = 'meta.properties'
/** Records what `ottla migrate from-zookeeper` has replaced in a log directory, so that it can be restored. */
export const MIGRATION_JOURNAL = 'zookeeper-migration.json'
export const CLEAN_SHUTDOWN_MARK = '.kafka_cleanshutdown'
export const RECOVERY_POINT_CHECKPOINT = 'recovery-point-offset-checkpoint'
export const LOG_START_OFFSET_CHECKPOINT = 'log-start-offset-checkpoint'
export const HIGH_WATERMARK_CHECKPOINT = 'replication-offset-checkpoint'
export const LEADER_EPOCH_CHECKPOINT = 'leader-epoch-checkpoint'
export const PARTITION_METADATA = 'partition.metadata'
/**
 * The marker file that shows that a rolled segment may not be synced yet. The `.tmp` suffix makes older Ottla releases
 * delete the marker, so it cannot go stale while they use the directory. Apache Kafka ignores it.
 */
export const UNSYNCED_ROLLS_MARK = 'unsynced-rolls.tmp'

/** The suffix of a segment file that is waiting for `file.delete.delay.ms` before deletion. */
export const REMOVED_SUFFIX = '.deleted'

/** The suffix of a segment's log file that is kept until its records have been copied from the leader again. */
export const SET_ASIDE_SUFFIX = '.set-aside'

export const METADATA_TOPIC = '__cluster_metadata'

export type SegmentFileKind = 'log' | 'index' | 'timeindex' | 'txnindex' | 'snapshot'

const DIGITS = 20
const NAME_BYTES_MAX = 255
const SEGMENT_FILE = /^(\d{20})\.(log|index|timeindex|txnindex|snapshot)$/
const PARTITION_FOLDER = /^([a-zA-Z0-9._-]{1,249})-(\d{1,10})$/
const DELETED_FOLDER = /-delete$/
const FUTURE_FOLDER = /^([a-zA-Z0-9._-]{1,249})-(\d{1,10})\.[0-9a-f]{32}-future$/
const KEPT_FOLDER = /-(future|stray)$/
/** Matches files left by an unfinished write, deletion or compaction. They are not part of the log. */
const LEFTOVER_FILE = /\.(deleted|cleaned|tmp)$/

export function segmentFileName(baseOffset: number, kind: SegmentFileKind): string {
  return `${String(baseOffset).padStart(DIGITS, '0')}.${kind}`
}

/** Parses a segment file name, or returns undefined for any other name. */
export function parseSegmentFileName(name: string): { baseOffset: number; kind: SegmentFileKind } | undefined {
  const match = SEGMENT_FILE.exec(name)
  if (match === null) return undefined
  const baseOffset = Number(match[1])
  return Number.isSafeInteger(baseOffset) ? { baseOffset, kind: match[2] as SegmentFileKind } : undefined
}

export function isLeftoverFile(name: string): boolean {
  return LEFTOVER_FILE.test(name)
}

export function partitionFolderName(topic: string, partition: number): string {
  return `${topic}-${partition}`
}

export type Folder =
  | { readonly kind: 'partition'; readonly topic: string; readonly partition: number }
  /** A future replica: the copy made by an unfinished move between log directories. */
  | { readonly kind: 'future'; readonly topic: string; readonly partition: number }
  | { readonly kind: 'deleted' }
  | { readonly kind: 'kept' }
  | { readonly kind: 'foreign' }

/** Classifies a subdirectory of a log directory by its name. */
export function classifyFolder(name: string): Folder {
  if (DELETED_FOLDER.test(name)) return { kind: 'deleted' }
  const future = FUTURE_FOLDER.exec(name)
  if (future !== null) return { kind: 'future', topic: future[1]!, partition: Number(future[2]) }
  if (KEPT_FOLDER.test(name)) return { kind: 'kept' }
  const match = PARTITION_FOLDER.exec(name)
  const partition = Number(match?.[2])
  if (match === null || partition > 0x7fffffff) return { kind: 'foreign' }
  return { kind: 'partition', topic: match[1]!, partition }
}

/**
 * Returns a unique name for a deleted partition's directory. A topic can be deleted and recreated several times within
 * a second.
 */
export function deletedFolderName(topic: string, partition: number, random: Random): string {
  return markedFolderName(topic, partition, random, 'delete')
}

/** Whether the partition's `-future` directory name fits in 255 bytes. Kafka has the same limit on moves. */
export function canMove(topic: string, partition: number): boolean {
  return `${topic}-${partition}.-future`.length + 32 <= NAME_BYTES_MAX
}

/** Returns the directory name for the copy of a log that is moving between log directories. */
export function futureFolderName(topic: string, partition: number, random: Random): string {
  return markedFolderName(topic, partition, random, 'future')
}

export function strayFolderName(topic: string, partition: number, random: Random): string {
  return markedFolderName(topic, partition, random, 'stray')
}

/** Returns the `-stray` name under which a future replica is kept if its source log no longer exists. */
export function asideFolderName(futureName: string): string {
  return futureName.replace(/-future$/, '-stray')
}

function markedFolderName(topic: string, partition: number, random: Random, mark: string): string {
  const suffix = `-${partition}.${hexOf(random.bytes(16))}-${mark}`
  return topic.slice(0, NAME_BYTES_MAX - suffix.length) + suffix
}

export function joinPath(folder: string, name: string): string {
  return folder.endsWith('/') ? folder + name : `${folder}/${name}`
}

function hexOf(bytes: Uint8Array): string {
  let hex = ''
  for (const byte of bytes) hex += byte.toString(16).padStart(2, '0')
  return hex
}
