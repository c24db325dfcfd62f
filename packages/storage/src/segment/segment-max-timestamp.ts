import { assert } from '@ottla/platform'
import type { ScanOptions, ScanResult, scanBatches } from '../files/batch-scan.ts'
import type { IndexFiles } from '../indexes/index-files.ts'
import { OFFSET_ENTRY_BYTES } from '../indexes/offset-index.ts'
import {
  INDEX_TAIL_BYTES,
  isEmptyTimeEntry,
  isEntryLast,
  LAST_RELATIVE_OFFSET,
  type MaxTimestamp,
  matchesLog,
  positionInTail,
} from '../indexes/time-entry.ts'

/** The parts of a segment that are needed to find its maximum timestamp. */
export interface MaxSource {
  readonly segment: {
    readonly sizeBytes: number
    readonly scan: (options: ScanOptions, visit: Parameters<typeof scanBatches>[2]) => Promise<ScanResult>
    readonly withIndexes: <T>(use: () => T) => Promise<T>
    readonly loadIndexes: () => Promise<void> | undefined
    readonly positionFor: (offset: number) => number
  }
  readonly files: IndexFiles
  readonly areIndexesLoaded: () => boolean
  /** Returns the index load or rebuild in flight, if any. */
  readonly loading: () => Promise<void> | undefined
  /** Whether the segment is being replaced, so that its file names may refer to other files. */
  readonly isReplaced: () => boolean
  /** Rebuilds the indexes, which also verifies the maximum timestamp. See `Segment.rebuildIndexes`. */
  readonly remake: () => Promise<boolean>
}

/**
 * Tracks the maximum timestamp of a segment's written batches. The time index's last entry is verified against the log
 * once, because retention and lookups would otherwise never notice that it is wrong.
 */
export class SegmentMaxTimestamp {
  readonly #source: MaxSource
  #max: MaxTimestamp | undefined
  /** Whether the maximum was verified against the log or computed from it. */
  #isVerified = false
  #finding: Promise<MaxTimestamp> | undefined

  constructor(source: MaxSource) {
    this.#source = source
  }

  /** The maximum timestamp of the written batches, if it is known. */
  get committed(): MaxTimestamp | undefined {
    return this.#max
  }

  /** Updates the maximum after a write. */
  set committed(max: MaxTimestamp) {
    this.#max = max
  }

  /** Sets a maximum that was computed from or verified against the log. */
  setVerified(max: MaxTimestamp): void {
    this.#max = max
    this.#isVerified = true
  }

  /** Forgets a maximum timestamp that may not cover all of the segment's records. */
  forget(): void {
    this.#max = undefined
    this.#isVerified = false
  }

  /**
   * Takes the segment's maximum timestamp from the last entry of a loaded time index, unless a value that was verified
   * against the log is already known.
   */
  setEntry(entry: MaxTimestamp): void {
    if (!this.#isVerified) this.#max = entry
  }

  async find(): Promise<MaxTimestamp> {
    if (this.#isVerified) return this.#verifiedMax
    this.#finding ??= this.#find().finally(() => {
      this.#finding = undefined
    })
    return this.#finding
  }

  /**
   * Whether the batch that a time index entry refers to has the entry's timestamp. The search for the batch starts at
   * position `from`.
   */
  matchesBatch(entry: MaxTimestamp, from: number): Promise<boolean> {
    const { segment } = this.#source
    const { sizeBytes } = segment
    return matchesLog((options, visit) => segment.scan(options, visit), entry, { from, sizeBytes })
  }

  /**
   * Whether a time index entry has the timestamp of the batch that it refers to, and no batch at the end of the segment
   * has a later timestamp.
   */
  async #isRight(entry: MaxTimestamp): Promise<boolean> {
    const { segment, files } = this.#source
    const isEmpty = isEmptyTimeEntry(entry)
    if (!isEmpty && !(await this.matchesBatch(entry, await this.#positionOf(entry.lastOffset)))) return false
    // Scan the whole segment if the index is empty, because in an old log the last batches may lack timestamps that
    // earlier ones have.
    const from = isEmpty ? 0 : await this.#positionOf(files.baseOffset + LAST_RELATIVE_OFFSET)
    const { sizeBytes } = segment
    return isEntryLast((options, visit) => segment.scan(options, visit), entry, { from, sizeBytes })
  }

  async #find(): Promise<MaxTimestamp> {
    const { files, segment, loading } = this.#source
    while (!this.#isVerified) {
      if (loading() === undefined) {
        const entry = this.#max ?? (await files.readLastTimeEntry())
        if (entry === undefined) await segment.loadIndexes()
        else await this.#verify(entry)
      } else {
        await loading()
      }
    }
    return this.#verifiedMax
  }

  async #verify(entry: MaxTimestamp): Promise<void> {
    const { loading, isReplaced, remake } = this.#source
    const isRight = isReplaced() || (await this.#isRight(entry))
    if (!isRight && (await remake())) return
    if (this.#isVerified || loading() !== undefined) return
    this.setVerified(entry)
  }

  /**
   * Like `positionFor`, but first tries the tail of the index file, to avoid loading the whole index for one lookup.
   */
  async #positionOf(offset: number): Promise<number> {
    const { files, segment, areIndexesLoaded } = this.#source
    if (!areIndexesLoaded()) {
      const tail = await files.readTail('index', INDEX_TAIL_BYTES)
      const isTail = tail !== undefined && tail.sizeBytes % OFFSET_ENTRY_BYTES === 0
      const found = isTail
        ? positionInTail(tail.bytes, tail.bytes.length === tail.sizeBytes, offset - files.baseOffset)
        : undefined
      if (found !== undefined) return found
    }
    return segment.withIndexes(() => segment.positionFor(offset))
  }

  get #verifiedMax(): MaxTimestamp {
    assert(this.#max !== undefined, 'a verified largest timestamp has a value')
    return this.#max
  }
}
