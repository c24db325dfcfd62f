import { assert, type Logger } from '@ottla/platform'
import type { Uuid } from '@ottla/protocol'
import { StorageError } from '../errors.ts'
import type { PartitionLog } from '../partition/partition-log.ts'
import type { LogDirectoryState } from './log-directory.ts'

/** The registry of a node's logs and log directories, including which directories are offline. */
export class NodeLogs {
  readonly directories: readonly LogDirectoryState[]
  readonly stalledDirectories = new Set<string>()
  readonly #logger: Logger
  readonly #onDirectoryFailure: (directory: LogDirectoryState) => void
  readonly #logs = new Map<Uuid, Map<number, PartitionLog>>()

  constructor(
    directories: readonly LogDirectoryState[],
    logger: Logger,
    onDirectoryFailure: (directory: LogDirectoryState) => void,
  ) {
    this.directories = directories
    this.#logger = logger
    this.#onDirectoryFailure = onDirectoryFailure
  }

  get(topicId: Uuid, partition: number): PartitionLog | undefined {
    return this.#logs.get(topicId)?.get(partition)
  }

  *all(): IterableIterator<PartitionLog> {
    for (const partitions of this.#logs.values()) yield* partitions.values()
  }

  /** Registers a log in a log directory. */
  remember(directory: LogDirectoryState, log: PartitionLog): void {
    let partitions = this.#logs.get(log.topicId)
    if (partitions === undefined) {
      partitions = new Map()
      this.#logs.set(log.topicId, partitions)
    }
    partitions.set(log.partition, log)
    directory.logs.add(log)
    if (directory.failure !== undefined) log.takeOffline(directory.failure)
  }

  forget(log: PartitionLog): void {
    const partitions = this.#logs.get(log.topicId)
    partitions?.delete(log.partition)
    if (partitions?.size === 0) this.#logs.delete(log.topicId)
    this.directoryOf(log).logs.delete(log)
  }

  directoryOf(log: Pick<PartitionLog, 'directory'>): LogDirectoryState {
    return this.directoryAt(log.directory)
  }

  directoryAt(path: string): LogDirectoryState {
    const directory = this.directories.find((each) => each.path === path)
    assert(directory !== undefined, `${path} is a log directory`)
    return directory
  }

  /**
   * Returns the directory with this ID, or else the one with the fewest logs, preferring uncordoned directories. Throws
   * if no suitable directory is online.
   */
  directoryFor(id: Uuid | undefined): LogDirectoryState {
    let best: LogDirectoryState | undefined
    for (const directory of this.directories) {
      if (directory.failure !== undefined || (id === undefined ? directory.isMetadataOnly : directory.id !== id))
        continue
      if (best === undefined || this.#isBetter(directory, best)) best = directory
    }
    if (best === undefined) throw new StorageError('offline', `no log directory ${id ?? ''} is online`)
    return best
  }

  /** Takes a log directory and all its logs offline until the next restart. */
  failDirectory(path: string, error: StorageError): void {
    const directory = this.directoryAt(path)
    if (directory.failure !== undefined) return
    directory.failure = error
    for (const log of directory.logs) log.takeOffline(error)
    this.#logger.error({ directory: path, kind: error.kind, error }, 'log directory is offline')
    this.#onDirectoryFailure(directory)
  }

  #isBetter(directory: LogDirectoryState, than: LogDirectoryState): boolean {
    if (directory.isCordoned !== than.isCordoned) return than.isCordoned
    const isStalled = this.stalledDirectories.has(directory.path)
    return isStalled === this.stalledDirectories.has(than.path) ? directory.logCount < than.logCount : !isStalled
  }
}
