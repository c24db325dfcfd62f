import type { Disk } from '@ottla/platform'
import { StreamsError } from '../errors.ts'
import type { MaybePromise } from '../maybe-promise.ts'
import type { RowTable } from '../state/rows/rows.ts'
import type { BlockCache } from './block-cache.ts'
import { DiskRows } from './disk-rows.ts'
import { type Checkpoint, type CheckpointedOffset, MANIFEST_FILE, readManifest, removeTaskFolder } from './manifest.ts'
import type { SortedFile } from './sorted-file.ts'
import type { StateFailure } from './state-failure.ts'
import { TaskFiles } from './task-files.ts'
import type { WriteBuffers } from './write-buffers.ts'

export interface TaskStateParts {
  readonly disk: Disk
  readonly path: string
  readonly cache: BlockCache
  readonly writeBuffers: WriteBuffers
  onClosed(): void
}

/**
 * The persistent stores of one task. They always open with exactly the entries and changelog offsets of the task's last
 * checkpoint.
 */
export class TaskState {
  /** When the checkpoint with which the state opened was written. */
  savedMs: number | undefined
  /** The next checkpoint saves these as `Manifest.inputIds`. */
  readonly inputIds = new Map<string, string>()
  readonly #parts: TaskStateParts
  readonly #files: TaskFiles
  /** The open tables by name: `STORE` or `STORE/PART`. */
  readonly #tables = new Map<string, DiskRows>()
  /** Checkpointed tables that no store has opened. The next checkpoint deletes them. */
  readonly #unclaimed = new Map<string, DiskRows>()
  /** The stores whose entries are in the checkpoint. */
  readonly #savedStores = new Set<string>()
  #offsets: Checkpoint = new Map()
  #closing: Promise<void> | undefined

  static async open(parts: TaskStateParts): Promise<TaskState> {
    const state = new TaskState(parts)
    try {
      await state.#load()
    } catch (error) {
      await state.#files.close()
      throw error
    }
    return state
  }

  private constructor(parts: TaskStateParts) {
    this.#parts = parts
    this.#files = new TaskFiles(parts.disk, parts.path, parts.cache)
  }

  get failure(): StateFailure | undefined {
    return this.#files.failure
  }

  persistentRows(name: string): RowTable {
    const open = this.#tables.get(name)
    if (open !== undefined && !open.isDropped) return open
    const table = this.#unclaimed.get(name) ?? new DiskRows(this.#files)
    if (this.#unclaimed.delete(name)) this.#savedStores.add(storeOf(name))
    this.#tables.set(name, table)
    this.#parts.writeBuffers.add(table)
    return table
  }

  /**
   * Returns the offset at which restoring a store resumes, or undefined for the beginning. Call it after the stores are
   * built.
   */
  offsetOf(store: string): CheckpointedOffset | undefined {
    return this.#savedStores.has(storeOf(store)) ? this.#offsets.get(store) : undefined
  }

  /** Keeps write buffers and the number of files within their limits. Await it after each batch of records. */
  spill(): MaybePromise<void> {
    this.#throwIfFailed()
    if (this.#parts.writeBuffers.isFull || this.#isBehindWithCompaction()) return this.#catchUp()
  }

  /**
   * Durably saves the stores' entries as they are at this call, with the changelog offsets that they correspond to.
   * Later writes are not part of the checkpoint, even while the promise is pending.
   */
  async checkpoint(offsets: Checkpoint): Promise<void> {
    if (this.#closing !== undefined) throw new StreamsError('state', `the state in ${this.#parts.path} is closed`)
    this.#forgetUnusedTables()
    const stores = new Set([...this.#tables.keys()].map(storeOf))
    const saved = [...offsets].filter(([store]) => stores.has(storeOf(store)))
    const inputIds = [...this.inputIds]
    const snapshot = [...this.#tables].map(([name, table]) => ({ name, table, marks: { ...table.marks } }))
    for (const { table } of snapshot) void table.flush()
    // File operations run in order. When this callback runs, the files therefore contain all writes from before the
    // checkpoint call, and no later ones.
    await this.#files.enqueue(() => {
      const tables = snapshot.map(({ name, table, marks }) => ({
        name,
        marks,
        files: table.files.map(({ summary }) => summary),
      }))
      return this.#files.commit({ offsets: saved, tables, ...(inputIds.length > 0 && { inputIds }) })
    })
    this.#throwIfFailed()
    this.#offsets = new Map(saved)
    for (const store of stores) this.#savedStores.add(store)
  }

  /** Closes the state and discards the writes since the last checkpoint. Corrupt state is deleted. */
  close(): Promise<void> {
    this.#closing ??= this.#close(false)
    return this.#closing
  }

  /** Closes and deletes the state. Has no effect after `close`, when the directory may have a new owner. */
  wipe(): Promise<void> {
    this.#closing ??= this.#close(true)
    return this.#closing
  }

  async #load(): Promise<void> {
    // A killed process may have replaced or deleted the checkpoint without a sync. A power loss must not bring the old
    // checkpoint back after its files have been deleted and their names used again.
    await this.#parts.disk.syncDirectory(this.#parts.path)
    const manifest = await readManifest(this.#parts.disk, this.#parts.path)
    this.savedMs = (await this.#parts.disk.stat(`${this.#parts.path}/${MANIFEST_FILE}`))?.modifiedMs
    this.#offsets = new Map(manifest.offsets)
    for (const [topic, topicId] of manifest.inputIds ?? []) this.inputIds.set(topic, topicId)
    for (const { name, marks, files } of manifest.tables) {
      const loaded: SortedFile[] = []
      for (const summary of files) loaded.push(await this.#files.load(summary))
      this.#unclaimed.set(name, new DiskRows(this.#files, loaded, marks))
    }
    await this.#files.removeLeftovers()
  }

  #forgetUnusedTables(): void {
    for (const table of this.#unclaimed.values()) table.drop()
    this.#unclaimed.clear()
    for (const [name, table] of this.#tables) if (table.isDropped) this.#tables.delete(name)
  }

  async #catchUp(): Promise<void> {
    await this.#parts.writeBuffers.makeRoom()
    if (this.#isBehindWithCompaction()) await this.#files.nextCompaction()
    this.#throwIfFailed()
  }

  #isBehindWithCompaction(): boolean {
    for (const table of this.#tables.values()) if (table.isBehindWithCompaction) return true
    return false
  }

  async #close(isWiped: boolean): Promise<void> {
    for (const table of this.#tables.values()) this.#parts.writeBuffers.delete(table)
    try {
      await this.#files.close()
      if (isWiped || this.failure?.isCorruption) await removeTaskFolder(this.#parts.disk, this.#parts.path)
    } finally {
      this.#parts.onClosed()
    }
  }

  #throwIfFailed(): void {
    if (this.failure !== undefined) throw this.failure
  }
}

function storeOf(table: string): string {
  return table.split('/', 1)[0]!
}
