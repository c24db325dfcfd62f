import { type Disk, type DiskFile, Mutex } from '@ottla/platform'
import type { BlockCache } from './block-cache.ts'
import { filesOf, MANIFEST_FILE, type Manifest, writeManifest } from './manifest.ts'
import { type FileSummary, SortedFile } from './sorted-file.ts'
import { SortedFileWriter } from './sorted-file-writer.ts'
import { StateFailure } from './state-failure.ts'

/** The files of one task. A file listed in the last checkpoint is kept until the next checkpoint is durable. */
export class TaskFiles {
  readonly path: string
  /** The first I/O error. Nothing is written or deleted after it. */
  failure: StateFailure | undefined
  isClosed = false
  readonly #disk: Disk
  readonly #cache: BlockCache
  readonly #mutex = new Mutex()
  readonly #background = new Set<Promise<void>>()
  readonly #handles = new Map<number, DiskFile>()
  #checkpointed = new Set<number>()
  #nextId = 0

  constructor(disk: Disk, path: string, cache: BlockCache) {
    this.#disk = disk
    this.path = path
    this.#cache = cache
  }

  fail(error: unknown): StateFailure {
    this.failure ??= StateFailure.from(error)
    return this.failure
  }

  /** Runs flushes, checkpoints and deletions in call order. An error is stored in `failure`. */
  enqueue(work: () => Promise<void>): Promise<void> {
    return this.#mutex.runExclusive(() => this.#attempt(work))
  }

  /**
   * Runs a compaction concurrently with the queued flushes, checkpoints and deletions. An error is stored in `failure`.
   */
  inBackground(work: () => Promise<void>): void {
    const running = this.#attempt(work).finally(() => this.#background.delete(running))
    this.#background.add(running)
  }

  /** Resolves when a compaction ends, or at once if none runs. */
  async nextCompaction(): Promise<void> {
    if (this.#background.size > 0) await Promise.race(this.#background)
  }

  async load(summary: FileSummary): Promise<SortedFile> {
    const path = this.#pathOf(summary.id)
    if ((await this.#disk.stat(path)) === undefined) throw StateFailure.corrupt(path, 'the file is missing')
    const handle = await this.#disk.open(path, 'read')
    this.#handles.set(summary.id, handle)
    this.#checkpointed.add(summary.id)
    this.#nextId = Math.max(this.#nextId, summary.id + 1)
    return SortedFile.load(handle, summary, this.#cache)
  }

  /** Deletes files that were written after the loaded checkpoint. */
  async removeLeftovers(): Promise<void> {
    const loaded = new Set([...this.#checkpointed].map((id) => this.#pathOf(id)))
    for (const { name } of await this.#disk.list(this.path)) {
      const path = `${this.path}/${name}`
      if (name !== MANIFEST_FILE && !loaded.has(path)) await this.#disk.remove(path)
    }
  }

  async write(entryCountMax: number, fill: (writer: SortedFileWriter) => Promise<void>): Promise<SortedFile> {
    const id = this.#nextId++
    const handle = await this.#disk.open(this.#pathOf(id), 'create')
    this.#handles.set(id, handle)
    const writer = new SortedFileWriter(handle, entryCountMax)
    await fill(writer)
    return writer.finish(id, this.#cache)
  }

  /** Closes files that no store reads any more. Call it only from a callback of `enqueue`. */
  async release(files: readonly SortedFile[]): Promise<void> {
    for (const { handle, summary } of files) {
      this.#handles.delete(summary.id)
      await handle.close()
      if (!this.#checkpointed.has(summary.id)) await this.#disk.remove(handle.path)
    }
  }

  /**
   * Makes the files that the manifest lists durable, and then the manifest itself. Call it only from a callback of
   * `enqueue`.
   */
  async commit(manifest: Manifest): Promise<void> {
    const previous = this.#checkpointed
    const ids = filesOf(manifest).map(({ id }) => id)
    const added = ids.filter((id) => !previous.has(id))
    for (const id of added) await this.#handles.get(id)!.sync()
    if (added.length > 0) await this.#disk.syncDirectory(this.path)
    await writeManifest(this.#disk, this.path, manifest)
    this.#checkpointed = new Set(ids)
    for (const id of previous) if (!this.#handles.has(id)) await this.#disk.remove(this.#pathOf(id))
  }

  async close(): Promise<void> {
    this.isClosed = true
    await Promise.all(this.#background)
    await this.#mutex.idle()
    await Promise.all([...this.#handles.values()].map((handle) => handle.close()))
    this.#handles.clear()
  }

  async #attempt(work: () => Promise<void>): Promise<void> {
    try {
      if (this.failure === undefined) await work()
    } catch (error) {
      this.fail(error)
    }
  }

  #pathOf(id: number): string {
    return `${this.path}/${id}.rows`
  }
}
