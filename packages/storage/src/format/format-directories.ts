import type { Disk, Random } from '@ottla/platform'
import { newUuid, type Uuid } from '@ottla/protocol'
import { StorageError } from '../errors.ts'
import { classifyFolder, joinPath, META_PROPERTIES, parseSegmentFileName } from '../files/disk-layout.ts'
import {
  LostPropertiesError,
  type MetaProperties,
  metaPropertiesAdvice,
  readMetaProperties,
  writeMetaProperties,
} from '../files/identity-files.ts'
import { makeDurableDirectory } from '../manager/log-directory.ts'

/**
 * Options for assigning log directories to a node and cluster. `meta.properties` marks a directory as formatted and is
 * written last, so a crash leaves each directory either fully formatted or ready to be formatted again.
 */
export interface FormatDirectoriesOptions {
  readonly disk: Disk
  readonly random: Random
  /**
   * The directories to format. The metadata log directory comes first, so that a retry after a crash keeps the
   * requested features.
   */
  readonly directories: readonly string[]
  readonly nodeId: number
  readonly clusterId: string
  /** What to do with directories that are formatted already. */
  readonly formatted: 'refuse' | 'skip'
  /** Preassigned directory IDs, by path. Other directories get random IDs. */
  readonly directoryIds?: ReadonlyMap<string, Uuid>
  /** Returns the files to write before the directory is marked as formatted. */
  readonly filesOf: (directory: string, directoryId: Uuid) => readonly FormattedFile[]
  readonly onDirectory?: (directory: string) => void
}

export interface FormattedFile {
  /** The subdirectory for the file, or an empty string for the log directory itself. */
  readonly folder: string
  readonly name: string
  readonly bytes: Uint8Array
}

/** The directories cannot be formatted. The messages match kafka-storage, because users and scripts rely on them. */
export class FormatError extends Error {
  readonly kind: 'already-formatted' | 'wrong-cluster' | 'wrong-node'

  constructor(kind: FormatError['kind'], message: string) {
    super(message)
    this.name = 'FormatError'
    this.kind = kind
  }
}

/** Whether any of the directories is formatted. */
export async function isAnyFormatted(disk: Disk, directories: readonly string[]): Promise<boolean> {
  for (const directory of directories) {
    try {
      if ((await readMetaProperties(disk, directory)) !== undefined) return true
    } catch (error) {
      if (!(error instanceof LostPropertiesError)) throw error
      return true
    }
  }
  return false
}

/**
 * Formats the directories and returns those that it formatted. All directories are checked before anything is written.
 */
export async function formatDirectories(options: FormatDirectoriesOptions): Promise<readonly string[]> {
  const { disk, random, directories, directoryIds, filesOf, onDirectory } = options
  const unformatted: string[] = []
  for (const [index, directory] of directories.entries()) {
    if (directories.indexOf(directory) < index) {
      throw new StorageError('duplicate-directory', `${directory} is listed twice`)
    }
    const properties = await readMetaProperties(disk, directory)
    if (properties === undefined) {
      await rejectRecordsWithoutOwner(options, directory)
      unformatted.push(directory)
    } else {
      rejectFormatted(directory, properties, options)
    }
  }
  for (const directory of unformatted) {
    const directoryId = directoryIds?.get(directory) ?? newUuid(random)
    onDirectory?.(directory)
    await makeDurableDirectory(disk, directory)
    for (const file of filesOf(directory, directoryId)) await writeFormattedFile(disk, directory, file)
    await writeMetaProperties(disk, directory, {
      clusterId: options.clusterId,
      nodeId: options.nodeId,
      directoryId,
      others: new Map(),
    })
  }
  return unformatted
}

function rejectFormatted(directory: string, properties: MetaProperties, options: FormatDirectoriesOptions): void {
  if (options.formatted === 'refuse') {
    throw new FormatError(
      'already-formatted',
      `Log directory ${directory} is already formatted. Use --ignore-formatted to ignore this directory and format ` +
        'the others.',
    )
  }
  const path = joinPath(directory, META_PROPERTIES)
  if (properties.clusterId !== options.clusterId) {
    throw new FormatError(
      'wrong-cluster',
      `Invalid cluster.id in: ${path}. Expected ${options.clusterId}, but read ${properties.clusterId}`,
    )
  }
  if (properties.nodeId !== options.nodeId) {
    throw new FormatError(
      'wrong-node',
      `Stored node id ${properties.nodeId} doesn't match previous node id ${options.nodeId} in ${path}.`,
    )
  }
}

/**
 * Rejects a directory that has logs but has lost its `meta.properties`. Formatting would assign the logs to a new
 * cluster that does not know them. A partition directory without segments is only left over from an earlier format.
 */
async function rejectRecordsWithoutOwner(owner: FormatDirectoriesOptions, directory: string): Promise<void> {
  const { disk } = owner
  if ((await disk.stat(directory)) === undefined) return
  for (const { name, kind } of await disk.list(directory)) {
    if (kind !== 'directory' || classifyFolder(name).kind !== 'partition') continue
    const files = await disk.list(joinPath(directory, name))
    if (!files.some((file) => parseSegmentFileName(file.name)?.kind === 'log')) continue
    const message = `${directory} holds the log ${name} and has no ${META_PROPERTIES}`
    throw new StorageError('not-formatted', `${message}. ${metaPropertiesAdvice(owner)}`)
  }
}

async function writeFormattedFile(
  disk: Disk,
  directory: string,
  { folder, name, bytes }: FormattedFile,
): Promise<void> {
  const inside = folder === '' ? directory : joinPath(directory, folder)
  if (folder !== '') {
    await disk.makeDirectory(inside)
    await disk.syncDirectory(directory)
  }
  const path = joinPath(inside, name)
  const file = await disk.open(`${path}.tmp`, 'create')
  try {
    // An interrupted format may have left a longer file.
    await file.truncate(bytes.length)
    await file.write([bytes], 0)
    await file.sync()
  } finally {
    await file.close()
  }
  await disk.rename(`${path}.tmp`, path)
  await disk.syncDirectory(inside)
}
