import type { Timer } from '@ottla/platform'
import type { Uuid } from '@ottla/protocol'
import { inParallel } from '../concurrency/slots.ts'
import type { LogConfig } from '../config.ts'
import type { LogEnvironment } from '../environment.ts'
import { StorageError, storageErrorOf } from '../errors.ts'
import {
  classifyFolder,
  deletedFolderName,
  joinPath,
  METADATA_TOPIC,
  PARTITION_METADATA,
  parseSegmentFileName,
  partitionFolderName,
  strayFolderName,
} from '../files/disk-layout.ts'
import { readPartitionMetadata, syncPartitionMetadata, writePartitionMetadata } from '../files/identity-files.ts'
import { PartitionLog } from '../partition/partition-log.ts'
import { partitionKey } from '../partition-key.ts'
import type { Checkpoints } from '../recovery/recovery-plan.ts'
import type { BackgroundWork } from './background-work.ts'
import { type LogDirectoryState, NEW_LOG } from './log-directory.ts'
import type { NodeLogs } from './node-logs.ts'
import { listSupersededMarkers, supersededMarkerName } from './superseded-logs.ts'

const PROGRESS_INTERVAL_MS = 1_000

export interface LogIdentity {
  readonly topic: string
  readonly topicId: Uuid
  readonly partition: number
  readonly config: LogConfig
}

/** Lookups into the cluster metadata that are needed to open logs. */
export interface KnownLogs {
  readonly configFor: (topic: string, topicId: Uuid) => LogConfig
  /** Returns the topic ID for a log that has lost its `partition.metadata`, or undefined if it is unknown. */
  readonly topicIdFor: (folder: FolderOfLog) => Uuid | undefined
  /** Returns the log directory that the metadata has for this node's replica. */
  readonly directoryIdFor: (topicId: Uuid, partition: number) => Uuid | undefined
}

export interface FolderOfLog {
  readonly topic: string
  readonly partition: number
  readonly directoryId: Uuid
}

/** A future replica left by a move in the previous run. */
export interface LeftCopy {
  readonly directory: LogDirectoryState
  readonly name: string
}

/** Opens the logs in the log directories, and remembers those that failed to open. */
export class LogOpener {
  /** The future replicas found while opening the directories. */
  readonly leftCopies: LeftCopy[] = []
  readonly #environment: LogEnvironment
  readonly #logs: NodeLogs
  readonly #background: BackgroundWork
  /** The errors of partition directories that failed to open, by path. No log may be created in their place. */
  readonly #rejected = new Map<string, StorageError>()

  constructor(environment: LogEnvironment, logs: NodeLogs, background: BackgroundWork) {
    this.#environment = environment
    this.#logs = logs
    this.#background = background
  }

  /** Returns the error with which the partition directory at `path` failed to open. */
  rejectionOf(path: string): StorageError | undefined {
    return this.#rejected.get(path)
  }

  /** Whether all log directories are online and all their logs opened. */
  get areAllOpen(): boolean {
    return this.#rejected.size === 0 && this.#logs.directories.every(({ failure }) => failure === undefined)
  }

  /**
   * Returns the paths of the logs in this directory that failed to open after an unclean shutdown, or for a transient reason.
   * They were not recovered, so the directory must not be marked clean.
   */
  listUnrecovered(directory: LogDirectoryState): string[] {
    return [...this.#rejected]
      .filter(([, { isTransient }]) => isTransient || !directory.wasCleanShutdown)
      .map(([path]) => path)
      .filter((path) => path.startsWith(directory.pathOf('')))
  }

  /** Opens the logs in all directories. A log that fails to open is reported and left untouched. */
  async openAll(known: KnownLogs): Promise<void> {
    const { clock, logger } = this.#environment
    const { directories } = this.#logs
    const startedMs = clock.monotonicMs()
    const progress = { opened: 0, total: 0 }
    const unclean = directories.filter(({ wasCleanShutdown, failure }) => !wasCleanShutdown && failure === undefined)
    const timer = this.#logProgress(progress)
    try {
      await this.#setSupersededAside()
      await Promise.all(directories.map((directory) => this.#openDirectory(directory, known, progress)))
      for (const copy of [...this.leftCopies]) await this.#background.run(copy.directory, this.#promote(copy, known))
    } finally {
      timer.cancel()
    }
    let count = 0
    for (const directory of directories) count += directory.logs.size
    const opened = { logs: count, durationMs: Math.round(clock.monotonicMs() - startedMs) }
    if (unclean.length === 0 || progress.total === 0) logger.info(opened, 'logs opened')
    else logger.info(opened, 'logs opened and recovered after an unclean stop')
  }

  /** Opens an existing log, using its log directory's checkpoints. */
  async open(directory: LogDirectoryState, identity: LogIdentity): Promise<PartitionLog> {
    const { topic, topicId, partition } = identity
    const log = await this.#openIn(directory, identity, directory.checkpointed(topic, partition))
    directory.unopened.delete(partitionKey(topic, partition))
    const other = this.#logs.get(topicId, partition)
    if (other !== undefined) return this.#settleDuplicate(directory, log, other)
    this.#logs.remember(directory, log)
    return log
  }

  /** Opens a log whose partition directory was just created, without registering it. */
  openNew(directory: LogDirectoryState, identity: LogIdentity): Promise<PartitionLog> {
    return this.#openIn(directory, identity, NEW_LOG)
  }

  /** Retries opening a log that failed at startup for lack of disk space or file descriptors. */
  async openRejected(directory: LogDirectoryState, path: string, identity: LogIdentity): Promise<PartitionLog> {
    try {
      const topicId = await this.#topicIdOf(path, () => identity.topicId)
      if (topicId === undefined) await writePartitionMetadata(this.#environment.disk, path, identity.topicId)
      else if (topicId !== identity.topicId) throw new StorageError('corrupt', `${path} belongs to topic id ${topicId}`)
      const log = await this.open(directory, identity)
      this.#rejected.delete(path)
      // The checkpoint of the start had to keep this log's entry unchecked, or had none.
      await this.#background.run(directory, directory.recoveryPoints.write())
      return log
    } catch (error) {
      throw storageErrorOf(error, `open ${path}`)
    }
  }

  #openIn(
    directory: LogDirectoryState,
    identity: LogIdentity,
    found: Checkpoints & { isIncomplete?: boolean },
  ): Promise<PartitionLog> {
    const { topic, topicId, partition, config } = identity
    const path = directory.pathOf(partitionFolderName(topic, partition))
    return PartitionLog.open(this.#environment, {
      topic,
      partition,
      topicId,
      path,
      syncFolder: async () => {
        const { disk } = this.#environment
        await syncPartitionMetadata(disk, path, topicId)
        await Promise.all([disk.syncDirectory(path), directory.syncNames()])
      },
      directory: directory.path,
      config,
      // The metadata log has no checkpoint entries, so it is recovered in full after an unclean shutdown.
      ...found,
      // Never truncate the metadata log at corruption, because all other logs depend on its records.
      onDamage: topic === METADATA_TOPIC ? 'reject' : 'truncate',
    })
  }

  #reject(directory: LogDirectoryState, path: string, error: unknown): void {
    const failure = storageErrorOf(error, `open ${path}`)
    this.#rejected.set(path, failure)
    this.#environment.logger.error({ path, kind: failure.kind, error: failure }, 'log could not be opened')
    if (failure.kind === 'io') this.#logs.failDirectory(directory.path, failure)
  }

  /**
   * Makes a future replica the log if its source is lost and the metadata already has its directory. Kafka assigns that
   * directory once the copy has caught up, so the copy lacks only the records that arrived after that.
   */
  async #promote(copy: LeftCopy, known: KnownLogs): Promise<void> {
    const { disk, logger } = this.#environment
    const { directory, name } = copy
    const folder = classifyFolder(name)
    if (folder.kind !== 'future' || directory.failure !== undefined) return
    const { topic, partition } = folder
    const topicId = await readPartitionMetadata(disk, directory.pathOf(name))
    if (topicId === undefined || known.directoryIdFor(topicId, partition) !== directory.id) return
    const ownName = partitionFolderName(topic, partition)
    const path = directory.pathOf(ownName)
    const mayOpenLater = this.#logs.directories.some(
      (each) => !each.failure && this.#rejected.has(each.pathOf(ownName)),
    )
    if (mayOpenLater || this.#logs.get(topicId, partition) || (await disk.stat(path))) return
    await disk.rename(directory.pathOf(name), path)
    this.leftCopies.splice(this.leftCopies.indexOf(copy), 1)
    logger.warn(
      { path },
      'promoted the copy from a log move, because the original is lost; it may lack the last records',
    )
    const identity = { topic, topicId, partition, config: known.configFor(topic, topicId) }
    const found = { ...directory.checkpointed(topic, partition), wasCleanShutdown: false, isIncomplete: true }
    try {
      await directory.syncNames()
      this.#logs.remember(directory, await this.#openIn(directory, identity, found))
    } catch (error) {
      this.#reject(directory, path, error)
    }
    await directory.recoveryPoints.write()
  }

  /** Renames the logs that a move has left in a directory that failed, once that directory is online again. */
  async #setSupersededAside(): Promise<void> {
    const { disk, random, logger } = this.#environment
    const { directories } = this.#logs
    const first = directories[0]!
    if (directories.length === 1) return
    const markers = await listSupersededMarkers(disk, first).catch((error: unknown) => {
      throw storageErrorOf(error, `list ${first.path}`)
    })
    const setAside = async (directory: LogDirectoryState, own: readonly string[]) => {
      for (const { name, kind } of await disk.list(directory.path)) {
        const folder = classifyFolder(name)
        if (kind !== 'directory' || folder.kind !== 'partition') continue
        const topicId = await readPartitionMetadata(disk, directory.pathOf(name))
        if (topicId === undefined || !own.includes(supersededMarkerName(directory, { ...folder, topicId }))) continue
        // Kafka or an earlier release may have run since, and may have kept this log as the only one.
        let hasOther = false
        for (const other of directories.filter((each) => each !== directory)) {
          hasOther ||= other.failure !== undefined || (await disk.stat(other.pathOf(name))) !== undefined
        }
        if (!hasOther) continue
        const path = directory.pathOf(strayFolderName(folder.topic, folder.partition, random))
        await disk.rename(directory.pathOf(name), path)
        logger.warn({ path }, 'log was left over from a move and was set aside')
      }
      await directory.syncNames()
      for (const marker of own) await disk.remove(first.pathOf(marker))
      await first.syncNames()
    }
    for (const directory of directories) {
      const own = markers.filter((name) => name.startsWith(`${directory.id}.`))
      if (own.length > 0 && directory.failure === undefined)
        await this.#background.run(directory, setAside(directory, own))
    }
  }

  /** Logs progress every second, so that an operator can see why a startup after a crash is slow. */
  #logProgress(progress: { readonly opened: number; readonly total: number }): Pick<Timer, 'cancel'> {
    const { clock, logger } = this.#environment
    let timer: Timer
    const arm = () => {
      timer = clock.setTimer(PROGRESS_INTERVAL_MS, () => {
        logger.info({ ...progress }, 'logs are being opened')
        arm()
      })
    }
    arm()
    return { cancel: () => timer.cancel() }
  }

  async #openDirectory(
    directory: LogDirectoryState,
    known: KnownLogs,
    progress: { opened: number; total: number },
  ): Promise<void> {
    const { config } = this.#environment
    if (directory.failure !== undefined) return
    const folders = await this.#foldersIn(directory)
    progress.total += folders.length
    await inParallel(folders, config.recoveryParallelism, async ({ name, topic, partition }) => {
      const path = directory.pathOf(name)
      if (directory.failure !== undefined) return
      try {
        const lookUp = () => known.topicIdFor({ topic, partition, directoryId: directory.id })
        const topicId = await this.#topicIdOf(path, lookUp)
        if (topicId === undefined) await this.#removeFolder(directory, path)
        else await this.open(directory, { topic, topicId, partition, config: known.configFor(topic, topicId) })
      } catch (error) {
        directory.unopened.set(partitionKey(topic, partition), { topic, partition })
        this.#reject(directory, path, error)
      }
      progress.opened += 1
    })
    if (!directory.areRecoveryPointsCurrent && directory.failure === undefined) {
      await this.#background.run(directory, directory.recoveryPoints.write())
    }
  }

  /**
   * Lists the partition directories. It also records future replicas and schedules `-delete` directories for removal.
   */
  async #foldersIn(directory: LogDirectoryState): Promise<{ name: string; topic: string; partition: number }[]> {
    const folders: { name: string; topic: string; partition: number }[] = []
    try {
      for (const { name, kind } of await this.#environment.disk.list(directory.path)) {
        const folder = kind === 'directory' ? classifyFolder(name) : undefined
        if (folder?.kind === 'partition' && folder.topic !== METADATA_TOPIC) folders.push({ name, ...folder })
        else if (folder?.kind === 'future') this.leftCopies.push({ directory, name })
        else if (folder?.kind === 'deleted') {
          this.#background.after(0, () => this.#removeFolder(directory, directory.pathOf(name)))
        }
      }
      // The process may have been killed between creating a partition directory and syncing its parent.
      if (!directory.wasCleanShutdown) await directory.syncNames()
      return folders
    } catch (error) {
      const failure = storageErrorOf(error, `list ${directory.path}`)
      if (failure.kind !== 'io' || directory === this.#logs.directories[0]) throw failure
      this.#logs.failDirectory(directory.path, failure)
      return []
    }
  }

  /**
   * Returns a log's topic ID, rebuilding `partition.metadata` if needed. Returns undefined for an empty log whose
   * creation was interrupted.
   */
  async #topicIdOf(path: string, lookUp: () => Uuid | undefined): Promise<Uuid | undefined> {
    const { disk, logger } = this.#environment
    const found = await readPartitionMetadata(disk, path)
    if (found !== undefined || !(await this.#hasRecords(path))) return found
    const topicId = lookUp()
    if (topicId === undefined) {
      throw new StorageError(
        'corrupt',
        `${path} has records, and neither its ${PARTITION_METADATA} nor the metadata log identifies their topic. ` +
          'Restore the file from a backup, or move the directory away',
      )
    }
    await writePartitionMetadata(disk, path, topicId)
    logger.warn({ path, topicId }, 'partition.metadata is missing; rebuilt from the metadata log')
    return topicId
  }

  /** Whether any segment has data. Empty segments may be left from a creation that a power loss interrupted. */
  async #hasRecords(path: string): Promise<boolean> {
    const { disk } = this.#environment
    for (const { name } of await disk.list(path)) {
      if (parseSegmentFileName(name)?.kind !== 'log') continue
      if ((await disk.stat(joinPath(path, name)))?.sizeBytes !== 0) return true
    }
    return false
  }

  /**
   * Resolves two logs of one partition, which an interrupted move or an offline directory can leave. The log that is
   * further ahead is kept, because it has all records of the other.
   */
  async #settleDuplicate(directory: LogDirectoryState, log: PartitionLog, other: PartitionLog): Promise<PartitionLog> {
    const { disk, random, logger } = this.#environment
    const order =
      log.leaderEpoch - other.leaderEpoch ||
      log.logEndOffset - other.logEndOffset ||
      log.logStartOffset - other.logStartOffset
    const [kept, left] = order > 0 ? [log, other] : [other, log]
    const name = order === 0 ? deletedFolderName : strayFolderName
    logger.warn({ kept: kept.path, left: left.path, areEqual: order === 0 }, 'partition has two logs')
    if (kept === log) this.#logs.remember(directory, log)
    const from = this.#logs.directoryOf(left)
    from.logs.delete(left)
    await left.discard()
    try {
      await disk.rename(left.path, from.pathOf(name(left.topic, left.partition, random)))
      await from.syncNames()
    } catch (error) {
      throw storageErrorOf(error, `rename ${left.path}`)
    }
    return kept
  }

  #removeFolder(directory: LogDirectoryState, path: string): Promise<void> {
    return this.#background.run(directory, this.#environment.disk.remove(path))
  }
}
