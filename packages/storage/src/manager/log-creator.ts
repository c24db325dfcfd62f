import { noteSituation } from '@ottla/platform'
import type { Uuid } from '@ottla/protocol'
import { Slots } from '../concurrency/slots.ts'
import type { LogEnvironment } from '../environment.ts'
import { StorageError, storageErrorOf } from '../errors.ts'
import { METADATA_TOPIC, partitionFolderName } from '../files/disk-layout.ts'
import { draftPartitionMetadata } from '../files/identity-files.ts'
import type { PartitionLog } from '../partition/partition-log.ts'
import { partitionKey } from '../partition-key.ts'
import type { BackgroundWork } from './background-work.ts'
import { EarlySyncs } from './early-syncs.ts'
import type { LogDirectoryState } from './log-directory.ts'
import type { LogIdentity, LogOpener } from './log-opener.ts'
import type { NodeLogs } from './node-logs.ts'

/** The number of logs created concurrently. More would not be faster, and each holds files open. */
const CREATE_PARALLELISM = 8

export interface CreateLogOptions extends LogIdentity {
  /** The target log directory. The default is the one with the fewest logs. */
  readonly directoryId?: Uuid
  /** Whether the log existed before. If so and it is missing, it may be in an offline directory. */
  readonly isKnown?: boolean
}

/** The partition directory of a log whose creation failed. */
interface UnfinishedFolder {
  readonly directory: LogDirectoryState
  readonly name: string
  readonly key: string
}

export interface LogCreatorOptions {
  readonly environment: LogEnvironment
  readonly logs: NodeLogs
  readonly background: BackgroundWork
  readonly opener: LogOpener
  /** Resolves when a pending deletion has freed this path, because a topic can be recreated during its deletion. */
  readonly whenDeleted: (path: string) => Promise<void> | undefined
}

/** Creates logs, and rolls back a creation that fails. */
export class LogCreator {
  readonly #environment: LogEnvironment
  readonly #logs: NodeLogs
  readonly #background: BackgroundWork
  readonly #opener: LogOpener
  readonly #whenDeleted: LogCreatorOptions['whenDeleted']
  readonly #creating = new Map<string, Promise<PartitionLog>>()
  /** The last creation in flight for each partition directory name, in lower case. */
  readonly #lastByName = new Map<string, Promise<PartitionLog>>()
  /** The directories of failed creations that could not be removed yet. */
  readonly #unfinished = new Set<UnfinishedFolder>()
  /** The preferred log directory of each partition whose log does not exist yet. */
  readonly #preferred = new Map<string, LogDirectoryState>()
  readonly #slots = new Slots(CREATE_PARALLELISM)
  readonly #earlySyncs: EarlySyncs

  constructor(options: LogCreatorOptions) {
    this.#environment = options.environment
    this.#logs = options.logs
    this.#background = options.background
    this.#opener = options.opener
    this.#whenDeleted = options.whenDeleted
    this.#earlySyncs = new EarlySyncs(options.background)
  }

  /** Creates a log, or returns it if it already exists. Rejects with a `StorageError`. */
  create(options: CreateLogOptions): Promise<PartitionLog> {
    const existing = this.#logs.get(options.topicId, options.partition)
    if (existing !== undefined) return Promise.resolve(existing)
    const key = partitionKey(options.topicId, options.partition)
    const known = this.#creating.get(key)
    if (known !== undefined) return known
    const name = partitionFolderName(options.topic, options.partition).toLowerCase()
    const create = () => this.#slots.run(() => this.#create(options))
    // If the file system ignores case, two creations at once would both find the name free, and share one directory.
    const creating = (this.#lastByName.get(name)?.then(create, create) ?? create()).finally(() => {
      this.#creating.delete(key)
      if (this.#lastByName.get(name) === creating) this.#lastByName.delete(name)
      if (this.#creating.size === 0) this.#earlySyncs.start()
    })
    this.#creating.set(key, creating)
    this.#lastByName.set(name, creating)
    return creating
  }

  /** Returns the creations in flight. */
  creating(): Iterable<Promise<PartitionLog>> {
    return this.#creating.values()
  }

  /** Sets the log directory in which a log that does not exist yet will be created. */
  prefer(topicId: Uuid, partition: number, directory: LogDirectoryState): void {
    this.#preferred.set(partitionKey(topicId, partition), directory)
  }

  /** Removes the leftovers of a failed creation. */
  removeUnfinished(topicId: Uuid, partition: number): Promise<void> {
    return this.#removeUnfinished(({ key }) => key === partitionKey(topicId, partition))
  }

  async #create(options: CreateLogOptions): Promise<PartitionLog> {
    if (this.#background.isStopped) throw new StorageError('offline', 'the logs are closed')
    const { directories } = this.#logs
    const name = partitionFolderName(options.topic, options.partition)
    // If the partition's directory exists but failed to open, do not create the log anywhere else.
    const ownDirectory = directories.find((each) => this.#opener.rejectionOf(each.pathOf(name)) !== undefined)
    const offline = directories.find(({ failure }) => failure !== undefined)
    if (options.isKnown === true && options.directoryId === undefined && offline !== undefined) {
      throw new StorageError('offline', `the log may be in ${offline.path}, which is offline`, {
        cause: offline.failure,
      })
    }
    const key = partitionKey(options.topicId, options.partition)
    const preferred = this.#preferred.get(key)
    const directory =
      ownDirectory ??
      (preferred?.failure === undefined ? preferred : undefined) ??
      this.#logs.directoryFor(options.directoryId)
    this.#preferred.delete(key)
    directory.logsBeingMade++
    try {
      // Remove leftovers before creating the log in another directory, or a restart would find two logs.
      await this.#removeUnfinished((unfinished) => unfinished.name === name)
      return await this.#createIn(directory, options)
    } catch (error) {
      const failure = storageErrorOf(error, `create ${directory.pathOf(name)}`)
      if (failure.kind !== 'io') throw failure
      this.#logs.failDirectory(directory.path, failure)
      if (options.isKnown === true || ownDirectory !== undefined) throw failure
      // The log is still empty, so it can be created in another log directory instead.
      return await this.#create(options)
    } finally {
      directory.logsBeingMade--
    }
  }

  async #createIn(directory: LogDirectoryState, options: CreateLogOptions): Promise<PartitionLog> {
    const { topic, topicId, partition } = options
    const { disk } = this.#environment
    const name = partitionFolderName(topic, partition)
    const path = directory.pathOf(name)
    const rejected = this.#opener.rejectionOf(path)
    if (rejected?.isTransient) return this.#opener.openRejected(directory, path, options)
    if (rejected !== undefined) throw rejected
    await this.#whenDeleted(path)
    try {
      if ((await disk.stat(path)) !== undefined) {
        const names = (await disk.list(directory.path)).map((entry) => entry.name)
        const other = names.includes(name) ? undefined : names.find((one) => one.toLowerCase() === name.toLowerCase())
        const cause = other === undefined ? '' : ` as ${other}, because the file system ignores case`
        throw new StorageError('corrupt', `${path} already exists${cause}`)
      }
      await directory.forgetInCheckpoints(topic, partition)
    } catch (error) {
      throw storageErrorOf(error, `create ${path}`)
    }
    let log: PartitionLog | undefined
    try {
      await disk.makeDirectory(path)
      await draftPartitionMetadata(disk, path, topicId)
      log = await this.#opener.openNew(directory, options)
      // Sync the metadata log's directory now. After a power loss, other logs can be recreated from the metadata log,
      // but the metadata log itself cannot.
      if (topic === METADATA_TOPIC) await log.syncFolder()
    } catch (error) {
      noteSituation('log-creation-fails')
      await log?.discard()
      await this.#rollBack({ directory, name, key: partitionKey(topicId, partition) })
      throw storageErrorOf(error, `create ${path}`)
    }
    this.#logs.remember(directory, log)
    this.#earlySyncs.add(log, directory)
    return log
  }

  /**
   * Removes a partly created log immediately, even from a failed disk. It has no records, and after a restart it would
   * be a duplicate or belong to a deleted topic.
   */
  async #rollBack(made: UnfinishedFolder): Promise<void> {
    const { disk, logger } = this.#environment
    const path = made.directory.pathOf(made.name)
    try {
      await disk.remove(path)
      await made.directory.syncNames()
    } catch (error) {
      this.#unfinished.add(made)
      const failure = storageErrorOf(error, `remove ${path}`)
      logger.warn(
        { path, kind: failure.kind, error: failure },
        'could not remove the directory of a log whose creation failed',
      )
    }
  }

  /** Retries removing the matching leftovers. Those in offline log directories wait for the next startup. */
  async #removeUnfinished(isMeant: (folder: UnfinishedFolder) => boolean): Promise<void> {
    for (const folder of [...this.#unfinished]) {
      const { directory, name } = folder
      if (directory.failure !== undefined || !isMeant(folder)) continue
      const path = directory.pathOf(name)
      try {
        await this.#environment.disk.remove(path)
        await directory.syncNames()
      } catch (error) {
        const failure = storageErrorOf(error, `remove ${path}`)
        if (failure.kind !== 'io') throw failure
        this.#logs.failDirectory(directory.path, failure)
        continue
      }
      this.#unfinished.delete(folder)
    }
  }
}
