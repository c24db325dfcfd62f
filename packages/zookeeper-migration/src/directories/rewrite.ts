import { BOOTSTRAP_CHECKPOINT, METADATA_FOLDER } from '@ottla/metadata/log'
import { type Platform, replaceContent } from '@ottla/platform'
import { isUuid, newUuid, type Uuid } from '@ottla/protocol'
import {
  joinPath,
  META_PROPERTIES,
  MIGRATION_JOURNAL,
  makeDurableDirectory,
  PARTITION_METADATA,
  replaceFile,
  writeMetaProperties,
  writePartitionMetadata,
} from '@ottla/storage/format'
import { type Journal, type LogDirectory, topicIdOf } from './log-directory.ts'

export interface Conversion {
  readonly clusterId: string
  readonly controllerEpoch: number
  readonly nodeId: number
  /** The content of `bootstrap.checkpoint`. */
  readonly bootstrap: Uint8Array
  /** Returns the id for a topic's replicas. `stored` is the id that the replica has now. */
  readonly chooseTopicId: (topic: string, stored: string | undefined) => Uuid
}

/**
 * Converts a broker's log directories to KRaft. Each step replaces one file atomically and can be repeated. Ottla
 * rejects a directory until its `meta.properties` is replaced, so that happens only when all other files are complete.
 */
export async function convertDirectories(
  directories: readonly LogDirectory[],
  conversion: Conversion,
  { disk, random }: Platform,
): Promise<void> {
  const { clusterId, controllerEpoch, nodeId } = conversion
  for (const { path, replicas, metaText, journal: earlier } of directories) {
    const changed = replicas
      .map((replica) => ({ replica, id: conversion.chooseTopicId(replica.topic, topicIdOf(replica)) }))
      .filter(({ replica, id }) => topicIdOf(replica) !== id)
    const replaced = changed.map(({ replica }) => [`${replica.name}/${PARTITION_METADATA}`, replica.metadata ?? null])
    // The entries of an earlier run take precedence, because they have the content that Kafka left.
    const files = { [META_PROPERTIES]: metaText ?? null, ...Object.fromEntries(replaced), ...earlier?.files }
    const journal: Journal = { version: 1, controllerEpoch, files }
    await makeDurableDirectory(disk, path)
    await replaceFile(disk, path, MIGRATION_JOURNAL, `${JSON.stringify(journal, null, 2)}\n`)
    for (const { replica, id } of changed) await writePartitionMetadata(disk, joinPath(path, replica.name), id)
    await replaceContent(disk, joinPath(path, BOOTSTRAP_CHECKPOINT), conversion.bootstrap)
    await disk.syncDirectory(path)
  }
  for (const { path, meta } of directories) {
    const stored = meta.get('directory.id') ?? ''
    const directoryId = isUuid(stored) ? stored : newUuid(random)
    await writeMetaProperties(disk, path, { clusterId, nodeId, directoryId, others: new Map() })
  }
}

/**
 * Returns a broker's log directories to ZooKeeper mode. `meta.properties` comes first, so that Ottla cannot start on a
 * half-restored directory. `lacksId` tells whether ZooKeeper has a topic without an id. The replicas of such a topic
 * must have none either, because Kafka will assign its own when it is upgraded.
 */
export async function restoreDirectories(
  directories: readonly LogDirectory[],
  lacksId: (topic: string) => boolean,
  { disk }: Platform,
): Promise<void> {
  const restore = async (folder: string, name: string, text: string | null) => {
    if (text !== null) return replaceFile(disk, folder, name, text)
    await disk.remove(joinPath(folder, name))
    await disk.syncDirectory(folder)
  }
  const migrated = directories.flatMap(({ journal, ...rest }) =>
    journal === undefined ? [] : [{ ...rest, files: journal.files }],
  )
  for (const { path, files } of migrated) await restore(path, META_PROPERTIES, files[META_PROPERTIES] ?? null)
  for (const { path, files, replicas } of migrated) {
    for (const { name, topic } of replicas) {
      const before = files[`${name}/${PARTITION_METADATA}`]
      if (before !== undefined || lacksId(topic))
        await restore(joinPath(path, name), PARTITION_METADATA, before ?? null)
    }
    for (const name of [BOOTSTRAP_CHECKPOINT, METADATA_FOLDER, MIGRATION_JOURNAL]) await restore(path, name, null)
  }
}
