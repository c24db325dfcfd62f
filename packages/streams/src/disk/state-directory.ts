import { type Clock, type Disk, type Logger, Mutex, type Random } from '@ottla/platform'
import { syncPath } from '@ottla/platform/internal/sync-path'
import { StreamsError } from '../errors.ts'
import { BlockCache } from './block-cache.ts'
import { claimFolder, type InstanceFolder, lockFolder } from './instance-folder.ts'
import { type Checkpoint, MANIFEST_FILE, readManifest, removeTaskFolder } from './manifest.ts'
import { readIfPresent, replaceFile } from './small-file.ts'
import { StateFailure } from './state-failure.ts'
import { TaskState } from './task-state.ts'
import { WriteBuffers } from './write-buffers.ts'

export interface StateDirectoryOptions {
  readonly applicationId: string
  /** The base directory. The default is a private directory in the system's temporary directory. */
  readonly stateDir?: string | undefined
  readonly clock: Clock
  readonly random: Random
  readonly logger?: Pick<Logger, 'warn'> | undefined
  /** The disk to use. The default is the file system, with a lock against other processes. */
  readonly disk?: Disk | undefined
  /** The memory for store writes that are not yet in a file, for all tasks together. */
  readonly writeBufferBytes?: number | undefined
  /** Memory for blocks that were read from files, for all tasks together. */
  readonly blockCacheBytes?: number | undefined
}

const WRITE_BUFFER_BYTES = 16 * 1024 * 1024
const BLOCK_CACHE_BYTES = 32 * 1024 * 1024
const PROCESS_ID_FILE = 'process-id'
const PROCESS_ID_SIZE = 16
const TASK_ID = /^\d+_\d+$/
const GLOBAL_TASK = 'global'

/** The local state of one instance: a directory for each task, which only one owner at a time may open. */
export class StateDirectory {
  readonly path: string
  /** The id of the instance. It survives restarts, so that the assignor recognises the instance. */
  readonly processId: Uint8Array
  readonly #options: StateDirectoryOptions
  readonly #folder: InstanceFolder
  readonly #cache: BlockCache
  readonly #writeBuffers: WriteBuffers
  /** A mutex that keeps cleanup from deleting a task while it is being opened. */
  readonly #mutex = new Mutex()
  readonly #open = new Map<string, TaskState>()
  readonly #closedAtMs = new Map<string, number>()
  readonly #startMs: number
  #closing: Promise<void> | undefined

  static async open(options: StateDirectoryOptions): Promise<StateDirectory> {
    const { applicationId, stateDir, disk } = options
    if (stateDir === '') throw new StreamsError('config', 'state.dir: the path is empty')
    const folder =
      disk === undefined
        ? await lockFolder(applicationId, stateDir, options.logger)
        : claimFolder(disk, applicationId, stateDir)
    try {
      await folder.disk.makeDirectory(folder.path)
      // This includes the instance's own directory, and so the task directories of a killed process.
      await syncPath(folder.disk, `${folder.path}/${PROCESS_ID_FILE}`)
      return new StateDirectory(options, folder, await loadProcessId(folder, options.random))
    } catch (error) {
      folder.release()
      throw StateFailure.from(error)
    }
  }

  private constructor(options: StateDirectoryOptions, folder: InstanceFolder, processId: Uint8Array) {
    this.path = folder.path
    this.processId = processId
    this.#options = options
    this.#folder = folder
    this.#cache = new BlockCache(options.blockCacheBytes ?? BLOCK_CACHE_BYTES)
    this.#writeBuffers = new WriteBuffers(options.writeBufferBytes ?? WRITE_BUFFER_BYTES)
    this.#startMs = options.clock.monotonicMs()
  }

  isOpen(taskId: string): boolean {
    return this.#open.has(taskId)
  }

  /** The checkpoints on disk by task id. The global task and tasks without usable offsets are left out. */
  async tasks(): Promise<Map<string, Checkpoint>> {
    const found = new Map<string, Checkpoint>()
    for (const taskId of await this.#taskIds()) {
      try {
        const { offsets } = await readManifest(this.#folder.disk, this.#pathOf(taskId))
        if (offsets.length > 0) found.set(taskId, new Map(offsets))
      } catch (error) {
        if (!isCorruption(error)) throw StateFailure.from(error)
      }
    }
    return found
  }

  /** Opens a task at its last checkpoint. A corrupt task is deleted and opens empty. */
  openTask(taskId: string): Promise<TaskState> {
    return this.#exclusively(async () => {
      if (this.isOpen(taskId)) throw new StreamsError('state', `the state of task ${taskId} is already open`)
      try {
        return await this.#openTask(taskId)
      } catch (error) {
        if (!isCorruption(error)) throw StateFailure.from(error)
        this.#options.logger?.warn(
          { taskId, reason: error.message },
          'deleting corrupt state to restore it from the changelogs',
        )
        await removeTaskFolder(this.#folder.disk, this.#pathOf(taskId))
        return this.#openTask(taskId)
      }
    })
  }

  /** Deletes the tasks that this instance has not had open for `delayMs`, and returns their ids. */
  removeIdleTasks(delayMs: number): Promise<string[]> {
    return this.#exclusively(async () => {
      const taskIds = await this.#taskIds()
      const cutoffMs = this.#options.clock.monotonicMs() - delayMs
      const idle = taskIds.filter((id) => !this.isOpen(id) && (this.#closedAtMs.get(id) ?? this.#startMs) <= cutoffMs)
      await this.#remove(idle)
      return idle
    })
  }

  /** Deletes the tasks whose last checkpoint is older than `ageMs`. Call it before any task is opened. */
  removeOutdatedTasks(ageMs: number): Promise<void> {
    return this.#exclusively(async () => {
      for (const taskId of [...(await this.#taskIds()), GLOBAL_TASK]) {
        const saved = await this.#folder.disk.stat(`${this.#pathOf(taskId)}/${MANIFEST_FILE}`)
        if (saved !== undefined && saved.modifiedMs < this.#options.clock.now() - ageMs) await this.#remove([taskId])
      }
    })
  }

  /** Deletes the state of all tasks. */
  cleanUp(): Promise<void> {
    return this.#exclusively(async () => {
      if (this.#open.size > 0) throw new StreamsError('state', `${this.path} cannot be cleaned up while tasks are open`)
      await this.#remove([...(await this.#taskIds()), GLOBAL_TASK])
    })
  }

  /** Closes the open tasks without a checkpoint, and releases the lock. */
  close(): Promise<void> {
    this.#closing ??= this.#mutex.runExclusive(async () => {
      try {
        await Promise.all([...this.#open.values()].map((state) => state.close()))
      } finally {
        this.#folder.release()
      }
    })
    return this.#closing
  }

  async #exclusively<T>(work: () => Promise<T>): Promise<T> {
    if (this.#closing !== undefined) throw new StreamsError('state', `the state directory ${this.path} is closed`)
    return this.#mutex.runExclusive(work)
  }

  async #openTask(taskId: string): Promise<TaskState> {
    const { disk } = this.#folder
    const path = this.#pathOf(taskId)
    const onClosed = () => {
      this.#open.delete(taskId)
      this.#closedAtMs.set(taskId, this.#options.clock.monotonicMs())
    }
    if ((await disk.stat(path)) === undefined) {
      await disk.makeDirectory(path)
      await disk.syncDirectory(this.path)
    }
    const state = await TaskState.open({ disk, path, cache: this.#cache, writeBuffers: this.#writeBuffers, onClosed })
    this.#open.set(taskId, state)
    return state
  }

  async #remove(taskIds: readonly string[]): Promise<void> {
    for (const taskId of taskIds) await removeTaskFolder(this.#folder.disk, this.#pathOf(taskId))
  }

  async #taskIds(): Promise<string[]> {
    const entries = await this.#folder.disk.list(this.path)
    return entries.filter(({ name, kind }) => kind === 'directory' && TASK_ID.test(name)).map(({ name }) => name)
  }

  #pathOf(taskId: string): string {
    return `${this.path}/${taskId}`
  }
}

function isCorruption(error: unknown): error is StateFailure {
  return error instanceof StateFailure && error.isCorruption
}

async function loadProcessId({ disk, path }: InstanceFolder, random: Random): Promise<Uint8Array> {
  const text = (await readIfPresent(disk, `${path}/${PROCESS_ID_FILE}`))?.toString() ?? ''
  const saved = Buffer.from(text.trim(), 'hex')
  if (saved.length === PROCESS_ID_SIZE) return saved
  const created = Buffer.from(random.bytes(PROCESS_ID_SIZE))
  await replaceFile(disk, path, PROCESS_ID_FILE, `${created.toString('hex')}\n`)
  return created
}
