import { type Disk, formatProperties, noteIfInterrupted, overwriteContent, parseProperties } from '@ottla/platform'
import type { Uuid } from '@ottla/protocol'
import { StorageError } from '../errors.ts'
import { readTextFile, replaceFile, writeUnsynced } from './atomic-file.ts'
import { CLEAN_SHUTDOWN_MARK, joinPath, META_PROPERTIES, PARTITION_METADATA } from './disk-layout.ts'

/**
 * Reads and writes `meta.properties`, `partition.metadata` and the clean shutdown marker. See meta-properties.md,
 * partition-metadata.md and checkpoint-files.md in docs/formats.
 */
export interface MetaProperties {
  readonly clusterId: string
  readonly nodeId: number
  /** The directory ID. It is missing if the directory was formatted before such IDs existed. */
  readonly directoryId: Uuid | undefined
  /** The features that a release must know to open the directory. */
  readonly requiredFeatures?: readonly DirectoryFeature[]
  /** Unknown keys, which are preserved. */
  readonly others: ReadonlyMap<string, string>
}

/** The kinds of state that some earlier release would misread. */
const DIRECTORY_FEATURES = ['tiered-storage'] as const
export type DirectoryFeature = (typeof DIRECTORY_FEATURES)[number]

const REQUIRED_FEATURES = 'ottla.required.features'
/** Kafka reads this as the number 1. The releases that do not know `REQUIRED_FEATURES` compare strings, and reject it. */
const GUARDED_VERSION = '01'

/**
 * The content of `meta.properties` is missing or corrupt. An unsupported version raises a plain `StorageError` instead.
 */
export class LostPropertiesError extends StorageError {
  constructor(path: string, detail: string) {
    super('corrupt', `${path}: ${detail}`)
  }
}

const encoder = new TextEncoder()
const UUID = /^[A-Za-z0-9_-]{22}$/

export async function readMetaProperties(disk: Disk, directory: string): Promise<MetaProperties | undefined> {
  const text = await readTextFile(disk, joinPath(directory, META_PROPERTIES))
  if (text === undefined) return undefined
  return parseMetaProperties(text, joinPath(directory, META_PROPERTIES))
}

export async function writeMetaProperties(disk: Disk, directory: string, properties: MetaProperties): Promise<void> {
  await replaceFile(disk, directory, META_PROPERTIES, formatMetaProperties(properties))
}

export function formatMetaProperties(properties: MetaProperties): string {
  const entries = new Map(properties.others)
  entries.set('cluster.id', properties.clusterId)
  if (properties.directoryId !== undefined) entries.set('directory.id', properties.directoryId)
  entries.set('node.id', String(properties.nodeId))
  const { requiredFeatures = [] } = properties
  if (requiredFeatures.length > 0) entries.set(REQUIRED_FEATURES, requiredFeatures.join())
  entries.set('version', requiredFeatures.length > 0 ? GUARDED_VERSION : '1')
  return formatProperties(entries)
}

/** Returns instructions for an operator to restore a directory's `meta.properties`. */
export function metaPropertiesAdvice(owner: {
  readonly nodeId: number
  readonly clusterId: string | undefined
}): string {
  const cluster = owner.clusterId ?? 'ID, where ID is the cluster id of the other nodes; a single node can use any id'
  return (
    `Restore ${META_PROPERTIES} from a backup, or create it with the lines version=1, ` +
    `node.id=${owner.nodeId} and cluster.id=${cluster}`
  )
}

/** Parses `meta.properties`. `path` is used only in error messages. */
export function parseMetaProperties(text: string, path: string): MetaProperties {
  const { entries } = parseProperties(text)
  const version = take(entries, 'version')
  if (version === undefined) throw new LostPropertiesError(path, 'version is missing')
  if (version === '0') {
    throw corrupt(
      path,
      'version is 0, which Kafka writes in ZooKeeper mode. Convert the directory with ottla migrate from-zookeeper',
    )
  }
  if (version !== '1' && version !== GUARDED_VERSION) throw corrupt(path, `version is ${version}`)
  const listed = take(entries, REQUIRED_FEATURES)?.split(',') ?? []
  // With the plain version, any release may have used the directory since the list was written.
  const requiredFeatures = version === GUARDED_VERSION ? listed.map((name) => parseFeature(name, path)) : []
  const clusterId = take(entries, 'cluster.id')
  if (clusterId === undefined || clusterId === '') throw new LostPropertiesError(path, 'cluster.id is missing')
  const nodeText = take(entries, 'node.id')
  if (nodeText === undefined || !/^\d{1,10}$/.test(nodeText)) {
    throw new LostPropertiesError(path, `node.id is ${nodeText ?? 'missing'}`)
  }
  const directoryId = take(entries, 'directory.id')
  if (directoryId !== undefined && !UUID.test(directoryId)) {
    throw new LostPropertiesError(path, `directory.id is ${directoryId}`)
  }
  const properties = { clusterId, nodeId: Number(nodeText), directoryId, others: entries }
  return requiredFeatures.length > 0 ? { ...properties, requiredFeatures } : properties
}

function parseFeature(name: string, path: string): DirectoryFeature {
  const feature = DIRECTORY_FEATURES.find((known) => known === name)
  if (feature !== undefined) return feature
  throw corrupt(path, `a later release has used the feature ${name}, which this one would misread. Start that release`)
}

/** Reads the topic ID from `partition.metadata`. Returns undefined if the file is missing or corrupt. */
export async function readPartitionMetadata(disk: Disk, folder: string): Promise<Uuid | undefined> {
  const path = joinPath(folder, PARTITION_METADATA)
  const text = await readTextFile(disk, path)
  if (text === undefined) return undefined
  const match = /^version:\s*0\s*\n\s*topic_id:\s*([A-Za-z0-9_-]{22})\s*$/.exec(text)
  if (match !== null) return match[1]!
  const version = /^version:\s*(\d+)\s*\n/.exec(text)?.[1] ?? '0'
  if (version !== '0') throw corrupt(path, `version is ${version}`)
  return undefined
}

export async function writePartitionMetadata(disk: Disk, folder: string, topicId: Uuid): Promise<void> {
  await replaceFile(disk, folder, PARTITION_METADATA, partitionMetadataOf(topicId))
}

/**
 * Writes `partition.metadata` for a new partition without syncing. Call `syncPartitionMetadata` before the log
 * receives records.
 */
export async function draftPartitionMetadata(disk: Disk, folder: string, topicId: Uuid): Promise<void> {
  await writeUnsynced(disk, joinPath(folder, PARTITION_METADATA), partitionMetadataOf(topicId))
}

/**
 * Makes the content of `partition.metadata` durable, for a log without records. The caller must then sync the partition
 * directory. The content is written again, because after an earlier failed write a sync alone would falsely succeed. The
 * write need not be atomic, because the next startup removes a partition directory that has neither records nor a topic
 * ID.
 */
export function syncPartitionMetadata(disk: Disk, folder: string, topicId: Uuid): Promise<void> {
  const bytes = encoder.encode(partitionMetadataOf(topicId))
  return overwriteContent(disk, joinPath(folder, PARTITION_METADATA), bytes)
}

function partitionMetadataOf(topicId: Uuid): string {
  return `version: 0\ntopic_id: ${topicId}`
}

/**
 * Removes the clean shutdown marker and returns its broker epoch, or undefined if there is no valid marker. Call it
 * before any write to the directory, so that a later crash is detected.
 */
export async function takeCleanShutdownMark(
  disk: Disk,
  directory: string,
): Promise<{ brokerEpoch: number } | undefined> {
  const path = joinPath(directory, CLEAN_SHUTDOWN_MARK)
  const text = await readTextFile(disk, path)
  if (text !== undefined) await disk.remove(path)
  const finish = noteIfInterrupted('removal-of-shutdown-marker-interrupted', text !== undefined)
  // Sync the directory even if there was no clean shutdown marker: the previous start may have removed the marker and
  // been killed before this sync. A power loss would then bring the marker back, and logs with torn writes would not be
  // recovered.
  await disk.syncDirectory(directory)
  finish()
  if (text === undefined) return undefined
  // Kafka versions that predate the broker epoch in this marker leave an empty file.
  if (text.trim() === '') return { brokerEpoch: -1 }
  const match = /"brokerEpoch"\s*:\s*(-?\d+)\s*[,}]/.exec(text)
  // Treat a corrupt marker as an unclean shutdown, because other files may be damaged too.
  return match === null ? undefined : { brokerEpoch: Number(match[1]) }
}

export async function writeCleanShutdownMark(disk: Disk, directory: string, brokerEpoch: number): Promise<void> {
  await replaceFile(disk, directory, CLEAN_SHUTDOWN_MARK, `{"version":0,"brokerEpoch":${brokerEpoch}}`)
}

function corrupt(path: string, detail: string): StorageError {
  return new StorageError('corrupt', `${path}: ${detail}`)
}

function take(entries: Map<string, string>, key: string): string | undefined {
  const value = entries.get(key)
  entries.delete(key)
  return value
}
