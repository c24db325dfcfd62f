import type { Uuid } from '@ottla/protocol'
import type { LogEnvironment } from '../environment.ts'
import { StorageError, storageErrorOf } from '../errors.ts'
import { METADATA_TOPIC } from '../files/disk-layout.ts'
import type { PartitionLog } from '../partition/partition-log.ts'
import type { LogDirectoryState } from './log-directory.ts'
import type { LogMove } from './log-move.ts'

export interface LogDirectory {
  readonly path: string
  readonly id: Uuid
  readonly failure: StorageError | undefined
  /** Whether the directory is in `cordoned.log.dirs`, and so receives no new logs (KIP-1066). */
  readonly isCordoned: boolean
}

export interface LogDirectoryDescription extends LogDirectory {
  /** The size of the volume, or -1 if the directory is offline. */
  readonly totalBytes: number
  readonly usableBytes: number
  readonly logs: readonly {
    readonly topic: string
    readonly topicId: Uuid
    readonly partition: number
    readonly sizeBytes: number
    /** For a future replica, the number of offsets that remain to be copied. */
    readonly offsetLag: number
    readonly isFuture: boolean
  }[]
}

/** Builds the DescribeLogDirs result for a directory, including the logs that are moving to it. */
export async function describeDirectory(
  { disk, stalledDirectories }: LogEnvironment,
  directory: LogDirectoryState,
  moves: Iterable<LogMove>,
): Promise<LogDirectoryDescription> {
  const { path, id, isCordoned } = directory
  const failure =
    directory.failure ??
    (stalledDirectories?.has(path) ? new StorageError('offline', `${path} does not respond`) : undefined)
  const known = { path, id, failure, isCordoned }
  if (failure !== undefined) return { ...known, totalBytes: -1, usableBytes: -1, logs: [] }
  try {
    const space = await disk.space(path)
    const logs = [...directory.logs]
      .filter((log) => log.topic !== METADATA_TOPIC)
      .map((log) => described(log, { sizeBytes: log.sizeBytes, offsetLag: 0, isFuture: false }))
    const coming = [...moves]
      .filter((move) => move.target === directory)
      .map((move) => described(move.log, { sizeBytes: move.sizeBytes, offsetLag: move.offsetLag, isFuture: true }))
    return { ...known, ...space, logs: [...logs, ...coming] }
  } catch (error) {
    throw storageErrorOf(error, `describe ${path}`)
  }
}

function described(
  { topic, topicId, partition }: PartitionLog,
  state: { sizeBytes: number; offsetLag: number; isFuture: boolean },
): LogDirectoryDescription['logs'][number] {
  return { topic, topicId, partition, ...state }
}
