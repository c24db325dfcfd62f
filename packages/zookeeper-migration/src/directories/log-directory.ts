import { METADATA_FOLDER } from '@ottla/metadata/log'
import { type Disk, parseProperties } from '@ottla/platform'
import {
  classifyFolder,
  joinPath,
  META_PROPERTIES,
  MIGRATION_JOURNAL,
  PARTITION_METADATA,
  readTextFile,
} from '@ottla/storage/format'
import { MigrationError } from '../findings.ts'

/**
 * The original state that a migration has replaced in one log directory. It is written before any other file, and
 * `--undo` removes it last. See docs/formats/meta-properties.md.
 */
export interface Journal {
  readonly version: 1
  /** The controller epoch in ZooKeeper at the time of the migration. */
  readonly controllerEpoch: number
  /** The previous content of each replaced file, by its path in the log directory. Null if the file did not exist. */
  readonly files: Readonly<Record<string, string | null>>
}

export interface ReplicaFolder {
  readonly name: string
  readonly topic: string
  readonly partition: number
  /** The content of `partition.metadata`. */
  readonly metadata: string | undefined
}

export interface LogDirectory {
  readonly path: string
  /** The content of `meta.properties`. */
  readonly metaText: string | undefined
  readonly meta: ReadonlyMap<string, string>
  readonly journal: Journal | undefined
  readonly replicas: readonly ReplicaFolder[]
  /** The names of all other subdirectories. */
  readonly otherFolders: readonly string[]
  /** Whether the directory has a KRaft metadata log with records. */
  readonly hasMetadataRecords: boolean
}

export async function readLogDirectory(disk: Disk, path: string): Promise<LogDirectory> {
  const entries = (await disk.stat(path)) === undefined ? [] : await disk.list(path)
  const replicas: ReplicaFolder[] = []
  const otherFolders: string[] = []
  for (const { name, kind } of entries) {
    if (kind !== 'directory') continue
    const folder = classifyFolder(name)
    if (folder.kind !== 'partition' || name === METADATA_FOLDER) otherFolders.push(name)
    else {
      const metadata = await readTextFile(disk, joinPath(path, `${name}/${PARTITION_METADATA}`))
      replicas.push({ name, topic: folder.topic, partition: folder.partition, metadata })
    }
  }
  const metaText = await readTextFile(disk, joinPath(path, META_PROPERTIES))
  const hasMetadataRecords =
    otherFolders.includes(METADATA_FOLDER) && (await hasRecords(disk, joinPath(path, METADATA_FOLDER)))
  const journal = await readJournal(disk, joinPath(path, MIGRATION_JOURNAL))
  return {
    path,
    metaText,
    meta: parseProperties(metaText ?? '').entries,
    journal,
    replicas,
    otherFolders,
    hasMetadataRecords,
  }
}

/** Returns the topic id in a replica's `partition.metadata`, if it has one. */
export function topicIdOf({ metadata }: ReplicaFolder): string | undefined {
  return /^topic_id:\s*([\w-]{22})\s*$/m.exec(metadata ?? '')?.[1]
}

async function hasRecords(disk: Disk, folder: string): Promise<boolean> {
  for (const { name } of await disk.list(folder)) {
    if (/\.(log|checkpoint)$/.test(name) && (await disk.stat(joinPath(folder, name)))?.sizeBytes) return true
  }
  return false
}

async function readJournal(disk: Disk, path: string): Promise<Journal | undefined> {
  const text = await readTextFile(disk, path)
  if (text === undefined) return undefined
  try {
    const journal = JSON.parse(text) as Journal
    if (journal.version !== 1 || !(META_PROPERTIES in journal.files)) throw new Error('its format is unknown')
    return journal
  } catch (cause) {
    throw new MigrationError(`${path} cannot be read: ${(cause as Error).message}`, { cause })
  }
}
