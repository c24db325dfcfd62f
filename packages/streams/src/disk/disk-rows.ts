import { assert } from '@ottla/platform'
import { StreamsError } from '../errors.ts'
import { MemoryRows, TOMBSTONE } from '../state/rows/memory-rows.ts'
import type { RowKey, RowRange, RowTable } from '../state/rows/rows.ts'
import { hashKey } from './bloom-filter.ts'
import { mergeFiles, planCompaction } from './compaction.ts'
import { RangeCursor } from './range-cursor.ts'
import type { SortedFile } from './sorted-file.ts'
import type { TaskFiles } from './task-files.ts'

/** Tables with more entries only estimate their size, because counting would block the event loop. */
const COUNTED_ENTRIES_MAX = 100_000
/** With more files than this, the task waits for compaction. */
const FILE_COUNT_MAX = 16

/**
 * A log-structured merge tree. It needs no write-ahead log, because the changelog has all writes since the last
 * checkpoint.
 */
export class DiskRows implements RowTable {
  readonly marks: Record<string, number>
  /** The sorted files, newest first. The array is replaced on each change, which makes cursors seek again. */
  files: readonly SortedFile[]
  isDropped = false
  readonly #folder: TaskFiles
  /** The write buffers, newest first. The first receives writes; the others are waiting to be flushed. */
  readonly #buffers = [new MemoryRows()]
  readonly #merging = new Set<SortedFile>()
  /** The exact number of live keys. It is maintained only after a caller has first asked for it. */
  #count: number | undefined
  /**
   * A key that sorts at or before all live keys, at which scans start. Without it, a store that is used as a queue
   * would scan all its tombstones on each read.
   */
  #floor: RowKey = ''
  /** Compaction leaves out the entries before this key. */
  #firstKept: RowKey = ''

  constructor(folder: TaskFiles, files: readonly SortedFile[] = [], marks: Readonly<Record<string, number>> = {}) {
    this.#folder = folder
    this.files = files
    this.marks = { ...marks }
  }

  get size(): number {
    if (this.#count !== undefined) return this.#count
    let entries = this.#buffers.reduce((sum, { size }) => sum + size, 0)
    let tombstones = 0
    for (const { summary } of this.files) {
      entries += summary.entryCount
      tombstones += summary.tombstoneCount
    }
    if (entries > COUNTED_ENTRIES_MAX) return Math.max(0, entries - 2 * tombstones)
    let count = 0
    for (const _row of this.range({})) count++
    this.#count = count
    return count
  }

  get bufferedBytes(): number {
    return this.#buffers[0]!.memoryBytes
  }

  get isBehindWithCompaction(): boolean {
    return this.files.length > FILE_COUNT_MAX && this.#merging.size > 0
  }

  get(key: RowKey): Uint8Array | undefined {
    const value = this.#newestEntry(key)
    return value === TOMBSTONE ? undefined : value
  }

  set(key: RowKey, value: Uint8Array): void {
    if (this.#count !== undefined && this.get(key) === undefined) this.#count++
    if (this.#floor !== '' && key < this.#floor) this.#floor = key
    this.#buffers[0]!.set(key, value)
  }

  delete(key: RowKey): void {
    if (this.#count !== undefined && this.get(key) !== undefined) this.#count--
    const hash = hashKey(key)
    const mayHaveOlder = this.#buffers.length > 1 || this.files.some(({ index }) => index.filter.mayHave(hash))
    if (mayHaveOlder) this.#buffers[0]!.set(key, TOMBSTONE)
    else this.#buffers[0]!.delete(key)
  }

  *range(range: RowRange): Iterable<readonly [RowKey, Uint8Array]> {
    let isAtFloor = !range.isReverse && (range.from ?? '') <= this.#floor
    const cursor = new RangeCursor(isAtFloor ? { from: this.#floor, to: range.to } : range)
    for (let row = this.#next(cursor); row !== undefined; row = this.#next(cursor)) {
      if (isAtFloor) this.#floor = row[0]
      if (row[1] === TOMBSTONE) continue
      isAtFloor = false
      yield row
    }
  }

  /**
   * Switches to a new write buffer immediately and writes the old one to a file. An error is recorded in the task's
   * `failure`.
   */
  async flush(): Promise<void> {
    const buffer = this.#buffers[0]!
    if (buffer.size === 0) return buffer.close()
    this.#buffers.unshift(new MemoryRows())
    await this.#folder.enqueue(async () => {
      const file = await this.#folder.write(buffer.size, (writer) => writer.addAll(buffer))
      assert(this.#buffers.at(-1) === buffer, 'a write buffer was flushed before an older one')
      assert(file.summary.entryCount === buffer.size, 'a sorted file lacks entries of its write buffer')
      this.files = [file, ...this.files]
      this.#buffers.pop()
      this.#compactIfDue()
    })
  }

  discardBefore(key: RowKey): void {
    // This waits in the queue, because an earlier checkpoint must still save the entries.
    void this.#folder.enqueue(() => {
      this.#firstKept = key
      this.#count = undefined
      const unused = this.files.filter((file) => !this.#merging.has(file) && file.seekBlock(key) === file.blockCount)
      this.files = this.files.filter((file) => !unused.includes(file))
      return this.#folder.release(unused)
    })
  }

  drop(): void {
    this.isDropped = true
    this.#buffers[0]!.close()
    // Release the files through the task's queue of file operations, because a checkpoint that was queued earlier still
    // needs them. A running merge releases its input files itself.
    void this.#folder.enqueue(() => this.#folder.release(this.files.filter((file) => !this.#merging.has(file))))
  }

  /**
   * Does nothing. The data must stay available after its store is closed, because the task may still take a checkpoint.
   */
  close(): void {}

  #newestEntry(key: RowKey): Uint8Array | undefined {
    for (const buffer of this.#buffers) {
      const value = buffer.get(key)
      if (value !== undefined) return value
    }
    if (this.files.length === 0) return undefined
    const hash = hashKey(key)
    try {
      for (const file of this.files) {
        const value = file.get(key, hash)
        if (value !== undefined) return value
      }
    } catch (error) {
      throw this.#readFailure(error)
    }
    return undefined
  }

  #next(cursor: RangeCursor): readonly [RowKey, Uint8Array] | undefined {
    try {
      return this.isDropped ? undefined : cursor.next(this.#buffers, this.files)
    } catch (error) {
      throw this.#readFailure(error)
    }
  }

  #readFailure(cause: unknown): StreamsError {
    if (!this.#folder.isClosed) return this.#folder.fail(cause)
    return new StreamsError('state', `the state in ${this.#folder.path} is closed`, { cause })
  }

  #isAbandoned(): boolean {
    return this.isDropped || this.#folder.isClosed
  }

  #compactIfDue(): void {
    const firstBusy = this.files.findIndex((file) => this.#merging.has(file))
    const inputs = planCompaction(firstBusy < 0 ? this.files : this.files.slice(0, firstBusy))
    if (inputs.length === 0 || this.#isAbandoned()) return
    for (const file of inputs) this.#merging.add(file)
    this.#folder.inBackground(() => this.#merge(inputs))
  }

  async #merge(inputs: readonly SortedFile[]): Promise<void> {
    const options = {
      keepsTombstones: inputs.length < this.files.length,
      from: this.#firstKept,
      isCancelled: () => this.#isAbandoned(),
    }
    const entryCount = inputs.reduce((sum, { summary }) => sum + summary.entryCount, 0)
    const merged = await this.#folder.write(entryCount, (writer) => mergeFiles(inputs, writer, options))
    if (this.#isAbandoned()) return this.#folder.enqueue(() => this.#folder.release([merged, ...inputs]))
    const start = this.files.findIndex((file) => inputs.includes(file))
    const areAdjacent = inputs.every((file, index) => this.files[start + index] === file)
    assert(areAdjacent, 'a merged file would replace other files than its inputs')
    this.files = this.files.toSpliced(start, inputs.length, merged)
    for (const file of inputs) this.#merging.delete(file)
    this.#compactIfDue()
    await this.#folder.enqueue(() => this.#folder.release(inputs))
  }
}
