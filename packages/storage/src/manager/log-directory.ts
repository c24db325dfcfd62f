import { assert, type Disk, type Logger, type Random } from '@ottla/platform'
import { newUuid, type Uuid } from '@ottla/protocol'
import { StorageError, storageErrorOf } from '../errors.ts'
import {
  type CheckpointContent,
  CheckpointFile,
  LOST_CHECKPOINT,
  offsetIn,
  readCheckpoint,
} from '../files/checkpoint-file.ts'
import {
  classifyFolder,
  HIGH_WATERMARK_CHECKPOINT,
  joinPath,
  LOG_START_OFFSET_CHECKPOINT,
  META_PROPERTIES,
  METADATA_TOPIC,
  RECOVERY_POINT_CHECKPOINT,
} from '../files/disk-layout.ts'
import {
  type DirectoryFeature,
  LostPropertiesError,
  type MetaProperties,
  metaPropertiesAdvice,
  readMetaProperties,
  takeCleanShutdownMark,
  writeCleanShutdownMark,
  writeMetaProperties,
} from '../files/identity-files.ts'
import type { PartitionLog } from '../partition/partition-log.ts'
import { partitionKey } from '../partition-key.ts'
import type { Checkpoints } from '../recovery/recovery-plan.ts'

export interface ClaimOptions {
  readonly disk: Disk
  readonly random: Random
  readonly logger: Logger
  readonly directories: readonly string[]
  readonly nodeId: number
  readonly clusterId: string | undefined
  readonly unformatted: 'format' | 'refuse'
}

export interface ClaimedDirectories {
  readonly clusterId: string
  readonly isNewlyFormatted: boolean
  readonly directories: readonly LogDirectoryState[]
}

/**
 * Verifies that all log directories belong to this node and cluster before modifying them, and formats those that
 * belong to no node yet.
 */
export async function claimDirectories(options: ClaimOptions): Promise<ClaimedDirectories> {
  const { disk, directories, random, nodeId } = options
  const found: { path: string; properties: MetaProperties | undefined }[] = []
  const states = new Map<string, LogDirectoryState>()
  const fail = (path: string, error: unknown) => {
    const failure = storageErrorOf(error, `open ${path}`)
    // A failure of the first directory is fatal, because it contains the metadata log.
    if (failure.kind !== 'io' || path === directories[0]) throw failure
    options.logger.error({ directory: path, kind: failure.kind, error: failure }, 'log directory is offline')
    states.set(path, LogDirectoryState.offline(options, path, failure))
  }
  const lost = new Map<string, LostPropertiesError>()
  for (const path of new Set(directories)) {
    try {
      const properties = await readMetaProperties(disk, path).catch((error: unknown) => {
        if (!(error instanceof LostPropertiesError)) throw error
        lost.set(path, error)
        return undefined
      })
      if (properties === undefined && !lost.has(path) && options.unformatted === 'refuse') {
        throw new StorageError(
          'not-formatted',
          `${path} has no ${META_PROPERTIES}: its disk is not mounted, or it has to be formatted first`,
        )
      }
      if (properties === undefined && !lost.has(path)) await rejectOwnerlessLogs(options, path)
      found.push({ path, properties })
    } catch (error) {
      fail(path, error)
    }
  }
  const twice = directories.find((path, index) => directories.indexOf(path) !== index)
  if (twice !== undefined) throw new StorageError('duplicate-directory', `${twice} is listed twice`)
  checkOwner(found, options)
  const known = found.find(({ properties }) => properties !== undefined)?.properties?.clusterId
  for (const [path, { message }] of lost) {
    // A corrupt `meta.properties` can be rebuilt only if the settings or another directory provide the cluster ID.
    if ((options.clusterId ?? known) === undefined)
      throw new StorageError('corrupt', `${message}. ${metaPropertiesAdvice(options)}`)
    options.logger.warn({ path: joinPath(path, META_PROPERTIES), damage: message }, `${META_PROPERTIES} rebuilt`)
  }
  const clusterId = options.clusterId ?? known ?? newUuid(random)
  for (const { path, properties } of found) {
    const id = properties?.directoryId ?? newUuid(random)
    try {
      const claimed = { others: new Map<string, string>(), ...properties, clusterId, nodeId, directoryId: id }
      if (properties?.directoryId === undefined) {
        await makeDurableDirectory(disk, path)
        await writeMetaProperties(disk, path, claimed)
      }
      states.set(path, await LogDirectoryState.open(options, path, claimed))
    } catch (error) {
      fail(path, error)
    }
  }
  const claimed = directories.map((path) => {
    const state = states.get(path)
    assert(state !== undefined, 'each log directory is either open or offline')
    return state
  })
  return { clusterId, isNewlyFormatted: known === undefined, directories: claimed }
}

/**
 * Rejects a directory that has logs but has lost its `meta.properties`. Formatting would assign the logs to a new
 * cluster that does not know them.
 */
async function rejectOwnerlessLogs(owner: ClaimOptions, path: string): Promise<void> {
  const { disk } = owner
  if ((await disk.stat(path)) === undefined) return
  for (const { name, kind } of await disk.list(path)) {
    if (kind !== 'directory' || classifyFolder(name).kind !== 'partition') continue
    const message = `${path} holds the log ${name} and has no ${META_PROPERTIES}`
    throw new StorageError('not-formatted', `${message}. ${metaPropertiesAdvice(owner)}`)
  }
}

/** Creates a directory and its missing parents durably, by syncing the parent of each. */
export async function makeDurableDirectory(disk: Disk, path: string): Promise<void> {
  const above: string[] = []
  for (let folder = path; (await disk.stat(folder)) === undefined; folder = above.at(-1)!) {
    const parent = /^(.*)\/[^/]+\/*$/.exec(folder)?.[1]
    above.push(parent === undefined ? '.' : parent === '' ? '/' : parent)
  }
  await disk.makeDirectory(path)
  for (const folder of above) await disk.syncDirectory(folder)
}

function checkOwner(
  found: readonly { path: string; properties: MetaProperties | undefined }[],
  options: ClaimOptions,
): void {
  let clusterId = options.clusterId
  const ids = new Map<Uuid, string>()
  for (const { path, properties } of found) {
    if (properties === undefined) continue
    clusterId ??= properties.clusterId
    if (properties.clusterId !== clusterId) {
      throw new StorageError('wrong-cluster', `${path} belongs to cluster ${properties.clusterId}, not to ${clusterId}`)
    }
    if (properties.nodeId !== options.nodeId) {
      throw new StorageError('wrong-node', `${path} belongs to node ${properties.nodeId}, not to ${options.nodeId}`)
    }
    if (properties.directoryId === undefined) continue
    const other = ids.get(properties.directoryId)
    if (other !== undefined) {
      throw new StorageError('duplicate-directory', `${path} and ${other} have the same id ${properties.directoryId}`)
    }
    ids.set(properties.directoryId, path)
  }
}

/** The checkpointed state of a newly created log. */
export const NEW_LOG: Checkpoints = Object.freeze({
  wasCleanShutdown: true,
  recoveryPoint: 0,
  logStartOffset: 0,
  highWatermark: 0,
})

/** One entry of `log.dirs`, with its identity, logs and checkpoint files. */
export class LogDirectoryState {
  readonly path: string
  readonly id: Uuid
  /** The broker epoch from the clean shutdown marker, or undefined if there was no marker. */
  readonly previousBrokerEpoch: number | undefined
  /** Returns a log's checkpointed offsets as they were at startup. */
  readonly checkpointed: (topic: string, partition: number) => Checkpoints
  readonly logs = new Set<PartitionLog>()
  /** The future replicas that are being copied to this directory. */
  readonly copies = new Set<PartitionLog>()
  /** Logs that are about to move into this directory. Its checkpoint must include their log start offsets. */
  readonly arriving = new Set<PartitionLog>()
  /** The logs that failed to open, by partition key. They keep their checkpoint entries until they are repaired. */
  readonly unopened = new Map<string, { readonly topic: string; readonly partition: number }>()
  logsBeingMade = 0
  readonly recoveryPoints: CheckpointFile
  readonly logStartOffsets: CheckpointFile
  readonly highWatermarks: CheckpointFile
  failure: StorageError | undefined
  /** Whether the directory is closed to new logs. */
  isCordoned = false
  /** Whether this is a `metadata.log.dir` that is not in `log.dirs`. The controller counts a replica there as offline. */
  isMetadataOnly = false
  readonly #disk: Disk
  readonly #foundRecoveryPoints: CheckpointContent
  /** Undefined if the directory could not be read. */
  #properties: MetaProperties | undefined
  #syncing: Promise<void> | undefined
  #nextSync: Promise<void> | undefined

  static async open(
    { disk, logger }: Pick<ClaimOptions, 'disk' | 'logger'>,
    path: string,
    properties: MetaProperties & { readonly directoryId: Uuid },
  ): Promise<LogDirectoryState> {
    const mark = await takeCleanShutdownMark(disk, path)
    const [recoveryPoints, logStartOffsets, highWatermarks] = await Promise.all([
      readCheckpoint(disk, logger, path, RECOVERY_POINT_CHECKPOINT),
      readCheckpoint(disk, logger, path, LOG_START_OFFSET_CHECKPOINT),
      readCheckpoint(disk, logger, path, HIGH_WATERMARK_CHECKPOINT),
    ])
    return new LogDirectoryState(
      disk,
      { path, id: properties.directoryId, properties, previousBrokerEpoch: mark?.brokerEpoch },
      { recoveryPoints, logStartOffsets, highWatermarks },
    )
  }

  /** A directory that cannot be read: its content and even its id are unknown. */
  static offline({ disk, random }: Pick<ClaimOptions, 'disk' | 'random'>, path: string, failure: StorageError) {
    const nothing: CheckpointContent = new Map()
    const directory = new LogDirectoryState(
      disk,
      { path, id: newUuid(random), previousBrokerEpoch: undefined },
      { recoveryPoints: nothing, logStartOffsets: nothing, highWatermarks: nothing },
    )
    directory.failure = failure
    return directory
  }

  private constructor(
    disk: Disk,
    identity: { path: string; id: Uuid; properties?: MetaProperties; previousBrokerEpoch: number | undefined },
    found: Readonly<Record<'recoveryPoints' | 'logStartOffsets' | 'highWatermarks', CheckpointContent>>,
  ) {
    this.#disk = disk
    this.path = identity.path
    this.id = identity.id
    this.previousBrokerEpoch = identity.previousBrokerEpoch
    this.#properties = identity.properties
    const logStartWriter = this.requires('tiered-storage') ? 'tiering' : 'unknown'
    const { recoveryPoints, logStartOffsets, highWatermarks } = found
    this.#foundRecoveryPoints = recoveryPoints
    this.checkpointed = (topic, partition) => ({
      wasCleanShutdown: this.wasCleanShutdown,
      // The metadata log has no entry, and never a gap.
      recoveryPoint:
        recoveryPoints === LOST_CHECKPOINT && topic !== METADATA_TOPIC
          ? 'lost'
          : offsetIn(recoveryPoints, topic, partition),
      logStartOffset: logStartOffsets === LOST_CHECKPOINT ? 'lost' : offsetIn(logStartOffsets, topic, partition),
      logStartWriter,
      highWatermark: offsetIn(highWatermarks, topic, partition),
    })
    this.recoveryPoints = this.#checkpoint(
      RECOVERY_POINT_CHECKPOINT,
      recoveryPoints,
      (log) => log.lastingRecoveryPoint,
      // Leave a future replica out of the checkpoint if this directory also has a log with the same topic name and
      // partition. That log belongs to a different topic ID.
      () => [...this.copies].filter((copy) => ![...this.logs].some((log) => hasSameName(log, copy))),
    )
    this.highWatermarks = this.#checkpoint(HIGH_WATERMARK_CHECKPOINT, highWatermarks, (log) => log.highWatermark)
    this.logStartOffsets = this.#checkpoint(
      LOG_START_OFFSET_CHECKPOINT,
      logStartOffsets,
      (log) => (this.arriving.has(log) ? log.retainedStartOffset : log.lastingLogStart),
      () => [...this.arriving].filter((one) => ![...this.logs].some((log) => hasSameName(log, one))),
    )
  }

  get wasCleanShutdown(): boolean {
    return this.previousBrokerEpoch !== undefined
  }

  /**
   * Whether the checkpoint that was found at startup can serve the next recovery. With too high an offset, that would not
   * check the records that are appended below it. Without the file, it would keep the gaps that a power loss leaves.
   */
  get areRecoveryPointsCurrent(): boolean {
    const found = this.#foundRecoveryPoints
    if (!this.wasCleanShutdown || found === LOST_CHECKPOINT) return false
    return [...this.logs].every(
      ({ topic, partition, recoveryPoint }) => offsetIn(found, topic, partition) <= recoveryPoint,
    )
  }

  /** The number of logs, including those being created, so that concurrent creations spread across directories. */
  get logCount(): number {
    return this.logs.size + this.logsBeingMade
  }

  /** Whether the directory is closed to the releases that do not know a feature. */
  requires(feature: DirectoryFeature): boolean {
    return this.#properties?.requiredFeatures?.includes(feature) === true
  }

  /** Closes the directory to the releases that do not know a feature. */
  async require(feature: DirectoryFeature): Promise<void> {
    assert(this.#properties !== undefined, 'only an online directory is written')
    // The next start trusts the log start offsets, so none that an earlier release has written may be left.
    await this.logStartOffsets.write()
    const requiredFeatures = [...(this.#properties.requiredFeatures ?? []), feature]
    const properties = { ...this.#properties, requiredFeatures }
    await writeMetaProperties(this.#disk, this.path, properties)
    this.#properties = properties
  }

  pathOf(name: string): string {
    return joinPath(this.path, name)
  }

  /**
   * Syncs the directory's entries. Calls made while an fsync is running are all served by a single later fsync, because
   * many logs can be created at once.
   */
  syncNames(): Promise<void> {
    if (this.#syncing === undefined) {
      this.#syncing = this.#disk.syncDirectory(this.path).finally(() => {
        this.#syncing = undefined
      })
      return this.#syncing
    }
    const start = () => {
      this.#nextSync = undefined
      return this.syncNames()
    }
    this.#nextSync ??= this.#syncing.then(start, start)
    return this.#nextSync
  }

  /** Removes a partition from all checkpoints, before a new log reuses its name. */
  async forgetInCheckpoints(topic: string, partition: number): Promise<void> {
    this.unopened.delete(partitionKey(topic, partition))
    await Promise.all([
      this.recoveryPoints.forget(topic, partition),
      this.logStartOffsets.forget(topic, partition),
      this.highWatermarks.forget(topic, partition),
    ])
  }

  /** Writes all checkpoints and then the clean shutdown marker. This is the last step of a shutdown. */
  async writeCleanShutdown(brokerEpoch: number): Promise<void> {
    await this.recoveryPoints.write()
    await this.logStartOffsets.write()
    await this.highWatermarks.write()
    await writeCleanShutdownMark(this.#disk, this.path, brokerEpoch)
  }

  /** Restores the clean shutdown marker after a startup that opened no logs. The checkpoints are still valid. */
  async restoreCleanShutdown(): Promise<void> {
    if (this.previousBrokerEpoch !== undefined) {
      await writeCleanShutdownMark(this.#disk, this.path, this.previousBrokerEpoch)
    }
  }

  #checkpoint(
    name: string,
    found: CheckpointContent,
    offsetOf: (log: PartitionLog) => number | undefined,
    others: () => readonly PartitionLog[] = () => [],
  ): CheckpointFile {
    return new CheckpointFile({
      found,
      disk: this.#disk,
      directory: this.path,
      name,
      collect: () => {
        const entries = []
        for (const log of [...this.logs, ...others()]) {
          const offset = log.topic === METADATA_TOPIC ? undefined : offsetOf(log)
          if (offset !== undefined) entries.push({ topic: log.topic, partition: log.partition, offset })
        }
        for (const [key, name] of this.unopened) {
          const offset = found.get(key)
          if (offset !== undefined) entries.push({ ...name, offset })
        }
        return entries
      },
    })
  }
}

function hasSameName(log: PartitionLog, other: PartitionLog): boolean {
  return log.topic === other.topic && log.partition === other.partition
}
