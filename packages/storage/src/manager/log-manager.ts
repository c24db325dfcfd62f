import {
  assert,
  type Clock,
  type Disk,
  type Logger,
  MemoryPool,
  type Metrics,
  type Random,
  type Workers,
} from '@ottla/platform'
import { METADATA_TOPIC_ID, type Uuid } from '@ottla/protocol'
import { type Codecs, threadedCodecs } from '../batches/batch-validator.ts'
import { RecentBytes } from '../batches/recent-batches.ts'
import type { CleanableLog } from '../cleaner/cleanable-log.ts'
import { NodeCleaner } from '../cleaner/node-cleaner.ts'
import type { LogCleanerConfig } from '../cleaner-config.ts'
import { inParallel } from '../concurrency/slots.ts'
import type { LogConfig, StorageConfig } from '../config.ts'
import type { LogEnvironment } from '../environment.ts'
import { storageErrorOf } from '../errors.ts'
import { canMove, META_PROPERTIES, METADATA_TOPIC, partitionFolderName } from '../files/disk-layout.ts'
import { type DirectoryFeature, readPartitionMetadata, writePartitionMetadata } from '../files/identity-files.ts'
import { OpenFiles } from '../files/open-files.ts'
import { LoadedIndexes } from '../indexes/loaded-indexes.ts'
import type { PartitionLog } from '../partition/partition-log.ts'
import { repairFromSnapshot } from '../recovery/snapshot-start.ts'
import { BackgroundWork } from './background-work.ts'
import { describeDirectory, type LogDirectory, type LogDirectoryDescription } from './directory-description.ts'
import { flushMetrics } from './flush-metrics.ts'
import { type CreateLogOptions, LogCreator } from './log-creator.ts'
import { claimDirectories, type LogDirectoryState } from './log-directory.ts'
import { LogMoves } from './log-moves.ts'
import { type KnownLogs, LogOpener } from './log-opener.ts'
import { LogRemover } from './log-remover.ts'
import { NodeLogs } from './node-logs.ts'
import { startPeriodicTasks } from './periodic-tasks.ts'
import { TruncatedRetention } from './truncated-retention.ts'

export interface LogManagerOptions {
  readonly disk: Disk
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  /** The directories in `log.dirs`. A separate metadata log directory must come first. */
  readonly directories: readonly string[]
  /** Whether the first directory is only for the metadata log. */
  readonly hasMetadataDirectory?: boolean
  readonly nodeId: number
  /** The expected cluster ID. If undefined, it is read from the directories, or generated if none has one. */
  readonly clusterId: string | undefined
  /** What to do with a directory that has no `meta.properties`. */
  readonly unformatted: 'format' | 'refuse'
  readonly config: StorageConfig
  /** The pool for large buffers. Without it, buffers are not reused. */
  readonly pool?: MemoryPool
  /** The compression codecs. The default is threaded; the simulator needs the synchronous ones. */
  readonly codecs?: Codecs
  /** Worker threads for compaction, which must load `compactionTasks`. Without them, compaction runs on this thread. */
  readonly workers?: Workers
  readonly metrics?: Metrics
  /** @internal Skips the periodic retention check of a log. Test brokers use it to keep fixtures with old dates. */
  readonly postponesRetention?: ((limits: { retentionMs: number; retentionBytes: number }) => boolean) | undefined
  /** Called when a log directory and its logs go offline. */
  readonly onDirectoryFailure?: (directory: LogDirectory) => void
  /** Called when a log has moved to another log directory. */
  readonly onLogMoved?: (log: PartitionLog) => void
}

const SEGMENT_FILES_SHARE = 0.4

/**
 * Manages all logs in a node's log directories. It opens and recovers them at startup, creates and deletes them, writes
 * checkpoints periodically, and closes them so that the next startup needs no recovery.
 */
export class LogManager {
  readonly clusterId: string
  readonly nodeId: number
  /** Whether no directory had a `meta.properties`, so that this startup formatted them all. */
  readonly isNewlyFormatted: boolean
  /** Whether a directory's file system ignores case, so that `orders` and `ORDERS` would share their partition directories. */
  readonly ignoresCase: boolean
  /** Whether all replicas of a log are in sync, so that compaction may remove its tombstones and markers. */
  isFullyReplicated: (log: Pick<PartitionLog, 'topic' | 'partition'>) => boolean = () => true
  /** Called when a log is found to be damaged. */
  onDamage: (() => void) | undefined
  readonly #options: LogManagerOptions
  readonly #environment: LogEnvironment
  readonly #logs: NodeLogs
  readonly #background: BackgroundWork
  readonly #opener: LogOpener
  readonly #creator: LogCreator
  readonly #moves: LogMoves
  readonly #remover: LogRemover
  readonly #truncated: TruncatedRetention
  #cleaner: NodeCleaner | undefined
  /** Checkpoints must not be written until this is set, or they would drop the logs that are not open yet. */
  #areLogsOpen = false

  static async open(given: LogManagerOptions): Promise<LogManager> {
    assert(given.directories.length > 0, 'there is at least one log directory')
    const { disk, config, clock } = given
    const files = new OpenFiles(disk, segmentFilesMax(disk, config), clock)
    const options = { ...given, disk: files.disk }
    try {
      const claimed = await claimDirectories(options)
      let ignoresCase = false
      for (const directory of claimed.directories.filter(({ failure }) => failure === undefined)) {
        ignoresCase ||= (await disk.ignoresCase?.(directory.pathOf(META_PROPERTIES))) === true
      }
      return new LogManager(options, files, { ...claimed, ignoresCase })
    } catch (error) {
      throw storageErrorOf(error, 'open log directories')
    }
  }

  private constructor(
    options: LogManagerOptions,
    files: OpenFiles,
    claimed: Awaited<ReturnType<typeof claimDirectories>> & { ignoresCase: boolean },
  ) {
    const { clock, logger } = options
    this.#options = options
    this.#truncated = new TruncatedRetention(options.metrics)
    this.clusterId = claimed.clusterId
    this.nodeId = options.nodeId
    this.isNewlyFormatted = claimed.isNewlyFormatted
    this.ignoresCase = claimed.ignoresCase
    claimed.directories[0]!.isMetadataOnly = options.hasMetadataDirectory === true
    const logs = new NodeLogs(claimed.directories, logger, (directory) => options.onDirectoryFailure?.(directory))
    const background = new BackgroundWork(clock, logger, logs)
    const environment = this.#environmentOf(options, files, logs, background)
    const whileNotCompacted = (log: PartitionLog, work: () => Promise<void>) =>
      this.#cleaner?.without(log, work) ?? work()
    this.#logs = logs
    this.#background = background
    this.#environment = environment
    this.#opener = new LogOpener(environment, logs, background)
    this.#moves = new LogMoves({
      environment,
      logs,
      background,
      whileNotCompacted,
      carryCompaction: async (log, target) => this.#cleaner?.carry(log.cleanable, target.path),
      compactionMoved: (log, from) => this.#cleaner?.moved(from.path, log.cleanable),
      areAllOpen: () => this.#opener.areAllOpen,
      onMoved: (log) => options.onLogMoved?.(log),
    })
    this.#remover = new LogRemover({
      environment,
      logs,
      background,
      moves: this.#moves,
      whileNotCompacted,
      forgetCompaction: async (log) => this.#cleaner?.forget(log.cleanable),
    })
    this.#creator = new LogCreator({
      environment,
      logs,
      background,
      opener: this.#opener,
      whenDeleted: (path) => this.#remover.whenDeleted(path),
    })
  }

  get directories(): readonly LogDirectory[] {
    return this.#logs.directories
  }

  /** The paths of the log directories with an overdue disk call. The owner of the disk keeps the set current. */
  get stalledDirectories(): Set<string> {
    return this.#logs.stalledDirectories
  }

  /** The disk that holds the logs. It closes idle segment files if the process runs out of file descriptors. */
  get disk(): Disk {
    return this.#environment.disk
  }

  /**
   * The broker epoch from the last clean shutdown, or undefined if any readable directory was not shut down cleanly.
   */
  get previousBrokerEpoch(): number | undefined {
    const readable = this.#logs.directories.filter(({ failure }) => failure?.kind !== 'io')
    const epochs = readable.map((directory) => directory.previousBrokerEpoch)
    return epochs.every((epoch) => epoch === epochs[0]) ? epochs[0] : undefined
  }

  /**
   * Opens or creates `__cluster_metadata-0`. Call it before `openLogs`, which needs the metadata. If the log is damaged
   * below its newest snapshot, it restarts at that snapshot.
   */
  async openMetadataLog(config: LogConfig): Promise<PartitionLog> {
    const directory = this.#logs.directories[0]
    assert(directory !== undefined, 'a node has at least one log directory')
    const name = partitionFolderName(METADATA_TOPIC, 0)
    const isThere = (await this.#environment.disk.stat(directory.pathOf(name))) !== undefined
    const identity = { topic: METADATA_TOPIC, topicId: METADATA_TOPIC_ID, partition: 0, config }
    if (!isThere) return this.createLog({ ...identity, directoryId: directory.id })
    const { disk, logger } = this.#environment
    const { wasCleanShutdown } = directory
    const path = directory.pathOf(name)
    try {
      await repairFromSnapshot({ disk, logger, path, wasCleanShutdown })
      // Ottla does not need `partition.metadata` for the metadata log, but Apache Kafka does.
      if ((await readPartitionMetadata(disk, path)) === undefined) {
        await writePartitionMetadata(disk, path, METADATA_TOPIC_ID)
      }
    } catch (error) {
      throw storageErrorOf(error, `open ${path}`)
    }
    return this.#opener.open(directory, identity)
  }

  /**
   * Opens all logs and recovers those that need it. A log that fails to open is reported and left untouched.
   * `topicIdFor` supplies the topic ID if a log's `partition.metadata` is lost.
   */
  async openLogs(
    configFor: KnownLogs['configFor'],
    topicIdFor: KnownLogs['topicIdFor'] = () => undefined,
    directoryIdFor: KnownLogs['directoryIdFor'] = () => undefined,
  ): Promise<void> {
    await this.#opener.openAll({ configFor, topicIdFor, directoryIdFor })
    this.#areLogsOpen = true
    await this.#openCleaner()
    startPeriodicTasks(this.#environment, this.#background, this.#options.postponesRetention)
    const { retentionCheckMs, initialTaskDelayMs } = this.#environment.config
    const expire = ({ path }: LogDirectory) => this.#truncated.apply(this.#environment, path)
    this.#background.every(retentionCheckMs, expire, initialTaskDelayMs)
    await this.#moves.resume(this.#opener.leftCopies)
  }

  /**
   * Makes the releases that do not know a feature decline to start on these directories. Call it after `openLogs`, one
   * call at a time. It never rejects: a directory that is full is left for the next call.
   */
  async requireFeature(feature: DirectoryFeature): Promise<void> {
    for (const directory of this.#logs.directories) {
      if (directory.failure !== undefined || directory.requires(feature) || this.#background.isStopped) continue
      await this.#background.run(directory, directory.require(feature))
    }
  }

  /** Applies a dynamic change to the log cleaner settings. */
  setCleanerConfig(config: LogCleanerConfig): void {
    this.#cleaner?.setConfig(config)
  }

  /** Applies a dynamic change to `producer.id.expiration.ms`. */
  setProducerIdExpiration(producerIdExpirationMs: number): void {
    this.#environment.config = Object.freeze({ ...this.#environment.config, producerIdExpirationMs })
  }

  /** Applies a dynamic change to `replica.alter.log.dirs.io.max.bytes.per.second`. */
  setMoveRate(bytesPerSecondMax: number): void {
    this.#moves.setRate(bytesPerSecondMax)
  }

  /** Applies a dynamic change to `cordoned.log.dirs`. Cordoned directories receive no new or moved logs. */
  setCordoned(paths: readonly string[]): void {
    for (const directory of this.#logs.directories) directory.isCordoned = paths.includes(directory.path)
  }

  get(topicId: Uuid, partition: number): PartitionLog | undefined {
    return this.#logs.get(topicId, partition)
  }

  logs(): IterableIterator<PartitionLog> {
    return this.#logs.all()
  }

  directoryOf(log: PartitionLog): LogDirectory {
    return this.#logs.directoryOf(log)
  }

  /** Creates a log, or returns it if it already exists. Rejects with a `StorageError`. */
  createLog(options: CreateLogOptions): Promise<PartitionLog> {
    return this.#creator.create(options)
  }

  /**
   * Deletes a log. It is unregistered immediately, renamed before the promise resolves, and removed from disk after
   * `file.delete.delay.ms`.
   */
  deleteLog(topicId: Uuid, partition: number): Promise<void> {
    const log = this.get(topicId, partition)
    return log === undefined ? this.#creator.removeUnfinished(topicId, partition) : this.#remover.delete(log)
  }

  /**
   * Implements AlterReplicaLogDirs: starts moving a log to the directory at `path`, or cancels a move if the log is
   * already there. Resolves once the move has started. A log that does not exist yet will be created there.
   */
  async moveLog(
    { topic, topicId, partition }: { readonly topic: string; readonly topicId: Uuid; readonly partition: number },
    path: string,
  ): Promise<'accepted' | 'no-directory' | 'offline' | 'cordoned' | 'no-log' | 'long-name'> {
    const directory = this.#logs.directories.find((each) => each.path === path)
    if (directory === undefined || directory.isMetadataOnly) return 'no-directory'
    if (directory.failure !== undefined) return 'offline'
    if (directory.isCordoned) return 'cordoned'
    if (!canMove(topic, partition)) return 'long-name'
    const log = this.get(topicId, partition)
    if (log === undefined) {
      this.#creator.prefer(topicId, partition, directory)
      return 'no-log'
    }
    if (log.failure !== undefined) return 'offline'
    await this.#moves.moveTo(log, directory)
    this.#environment.logger.info({ topic, partition, path }, 'log move requested')
    return 'accepted'
  }

  /**
   * Renames a log that the metadata does not know to `-stray`, as Kafka does. It is kept because it could be either the
   * leftover of a deleted topic or the only copy of a topic whose metadata was lost.
   */
  async setAside(topicId: Uuid, partition: number): Promise<void> {
    const log = this.get(topicId, partition)
    if (log !== undefined) await this.#remover.setAside(log)
  }

  /** Describes the log directories. Rejects with a `StorageError` if an online directory cannot be read. */
  describe(): Promise<LogDirectoryDescription[]> {
    const moves = [...this.#moves.all()]
    return Promise.all(
      this.#logs.directories.map((directory) => describeDirectory(this.#environment, directory, moves)),
    )
  }

  /**
   * Flushes and closes all logs, and writes the checkpoints and the clean shutdown marker. A directory in which
   * anything failed gets no marker and is recovered at the next startup. If startup never opened the logs, the
   * directories keep their previous state.
   */
  async shutdown(options: { brokerEpoch: number }): Promise<void> {
    this.#background.stop()
    await this.#moves.leaveAll()
    await this.#cleaner?.stop()
    // Wait for creations in flight. Otherwise a log could stay open in a directory that is marked clean.
    await Promise.allSettled([...this.#creator.creating(), ...this.#remover.deleting()])
    await Promise.all(this.#logs.directories.map((directory) => this.#closeDirectory(directory, options.brokerEpoch)))
  }

  /**
   * Runs `action` once after the delay, unless the logs are closed first. A failure is logged and left for the next
   * startup.
   */
  later(delayMs: number, action: () => Promise<void>): void {
    this.#background.later(delayMs, action)
  }

  #environmentOf(
    options: LogManagerOptions,
    files: OpenFiles,
    logs: NodeLogs,
    background: BackgroundWork,
  ): LogEnvironment {
    const { disk, clock, random, logger, config } = options
    return {
      disk,
      clock,
      random,
      logger,
      shortageLogger: background.shortageLogger,
      flushTimeMs: options.metrics?.histogram(flushMetrics.flushTimeMs),
      config,
      codecs: options.codecs ?? threadedCodecs,
      files,
      pool: options.pool ?? new MemoryPool(0),
      recentBytes: new RecentBytes(config.recentBytesMax, config.recentBytesPerLogMax),
      loadedIndexes: new LoadedIndexes(config.loadedIndexBytesMax),
      onFailure: (directory, error) => logs.failDirectory(directory, error),
      stalledDirectories: logs.stalledDirectories,
      onDamage: () => this.onDamage?.(),
      onLogStartMoved: (path, onFailure) => {
        const directory = logs.directoryAt(path)
        const written = directory.logStartOffsets.write()
        if (onFailure !== undefined) written.catch(onFailure)
        return background.run(directory, written)
      },
      onRecoveryPointMoved: (path) => this.#lowerRecoveryPoints(logs.directoryAt(path)),
      whileCut: (log, endOffset, work) => this.#whileCut(log, endOffset, work),
      onTruncated: (path, isCommitted) => {
        if (isCommitted) this.#truncated.countCommittedTruncation()
        return background.run(logs.directoryAt(path), this.#truncated.apply(this.#environment, path))
      },
      later: (delayMs, action) => background.later(delayMs, action),
    }
  }

  async #openCleaner(): Promise<void> {
    const { workers, metrics, config } = this.#options
    const { disk, clock, logger } = this.#environment
    const online = this.#logs.directories.filter(({ failure }) => failure === undefined)
    const cleaner = await NodeCleaner.open({
      disk,
      clock,
      logger,
      config: config.cleaner,
      directories: online.map(({ path }) => path),
      logs: () =>
        online.flatMap(({ logs }) => [...logs].filter((log) => log.config.isCompacted).map((log) => log.cleanable)),
      isFullyReplicated: (log) => this.isFullyReplicated(log),
      checkpointOffsets: async (directory) => {
        const { recoveryPoints, logStartOffsets } = this.#logs.directoryAt(directory)
        await recoveryPoints.write()
        await logStartOffsets.write()
      },
      onFailure: (directory, error) => this.#logs.failDirectory(directory, error),
      ...(workers === undefined ? {} : { workers }),
      ...(metrics === undefined ? {} : { metrics }),
    }).catch((error: unknown) => {
      throw storageErrorOf(error, 'read cleaner checkpoints')
    })
    // Shutdown may have started during the await.
    if (this.#background.isStopped) return
    this.#cleaner = cleaner
    cleaner.start()
  }

  async #whileCut<T>(log: CleanableLog, endOffset: number, work: () => Promise<T>): Promise<T> {
    const cleaner = this.#cleaner
    if (cleaner === undefined) return work()
    return cleaner.without(log, async () => {
      // Lower the cleaner checkpoint before truncating, so that later records do not count as clean after a crash.
      await this.#background.run(this.#logs.directoryOf(log), cleaner.truncated(log, endOffset))
      return work()
    })
  }

  async #closeDirectory(directory: LogDirectoryState, brokerEpoch: number): Promise<void> {
    const { logger, config, disk } = this.#environment
    // Many logs close together, so that the disk can combine their syncs. Each of them keeps a segment file open.
    const together = Math.floor(segmentFilesMax(disk, config) / 2 / this.#logs.directories.length)
    const paths = this.#opener.listUnrecovered(directory)
    if (paths.length > 0)
      logger.warn(
        { directory: directory.path, paths },
        'log directory is not marked clean, because logs were not recovered',
      )
    let isClean = directory.failure === undefined && paths.length === 0
    await inParallel([...directory.logs], Math.max(together, config.recoveryParallelism), async (log) => {
      try {
        await log.close()
      } catch (error) {
        isClean = false
        logger.error(
          { path: log.path, error: storageErrorOf(error, `close ${log.path}`) },
          'log was not closed cleanly',
        )
      }
    })
    if (!isClean) return
    try {
      if (this.#areLogsOpen) await directory.writeCleanShutdown(brokerEpoch)
      else await directory.restoreCleanShutdown()
    } catch (error) {
      throw storageErrorOf(error, `stop ${directory.path}`)
    }
  }

  async #lowerRecoveryPoints(directory: LogDirectoryState): Promise<void> {
    try {
      await directory.recoveryPoints.lower()
    } catch (error) {
      const failure = storageErrorOf(error, `write recovery points of ${directory.path}`)
      if (failure.kind === 'io') this.#logs.failDirectory(directory.path, failure)
      throw failure
    }
  }
}

/**
 * Limits the open segment files to a share of the process's limit. The rest is for sockets, briefly opened files and
 * the runtime.
 */
function segmentFilesMax(disk: Disk, config: StorageConfig): number {
  const limit = disk.openFilesMax ?? Number.POSITIVE_INFINITY
  return Math.max(1, Math.min(config.openFilesMax, Math.floor(limit * SEGMENT_FILES_SHARE)))
}
