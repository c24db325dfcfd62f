import { assert } from '@ottla/platform'
import type { ScanOptions, ScanResult, scanBatches } from '../files/batch-scan.ts'
import type { IndexFiles } from '../indexes/index-files.ts'
import { OFFSET_ENTRY_BYTES } from '../indexes/offset-index.ts'
import {
  INDEX_TAIL_BYTES,
  isEntryBorne,
  isEntryLast,
  LAST_RELATIVE_OFFSET,
  type MaxTimestamp,
  namesNothing,
  positionInTail,
} from '../indexes/time-entry.ts'

/** What of a segment is needed to find it. */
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
  /** Indexes that are being loaded or rebuilt. */
  readonly loading: () => Promise<void> | undefined
  /** Its names may be those of other files by now, and what is in memory was read before. */
  readonly isReplaced: () => boolean
  /** See `Segment.remakeIndexes`; afterwards the largest timestamp is sure. */
  readonly remake: () => Promise<boolean>
}

/**
 * The largest timestamp of what is written in a segment. What the time index says of it is held against the log once:
 * nothing else would notice an entry that is wrong, for who looks for the age of a segment reads no further.
 */
export class SegmentMaxTimestamp {
  readonly #source: MaxSource
  #max: MaxTimestamp | undefined
  /** What the time index says of it was held against the log, or comes from there. */
  #isSure = false
  #finding: Promise<MaxTimestamp> | undefined

  constructor(source: MaxSource) {
    this.#source = source
  }

  /** As far as it is known. */
  get committed(): MaxTimestamp | undefined {
    return this.#max
  }

  /** Of one that is written: the batches themselves told it, before. */
  set committed(max: MaxTimestamp) {
    this.#max = max
  }

  /** From the log itself. */
  setSure(max: MaxTimestamp): void {
    this.#max = max
    this.#isSure = true
  }

  /** Drops a maximum that may not cover all records. */
  forget(): void {
    this.#max = undefined
    this.#isSure = false
  }

  /** The last entry of a time index that was loaded; what is sure stays. */
  setEntry(entry: MaxTimestamp): void {
    if (!this.#isSure) this.#max = entry
  }

  async find(): Promise<MaxTimestamp> {
    if (this.#isSure) return this.#verifiedMax
    this.#finding ??= this.#find().finally(() => {
      this.#finding = undefined
    })
    return this.#finding
  }

  /** Whether the batch that an entry names, at or after this position, bears what it says. */
  isBorne(entry: MaxTimestamp, from: number): Promise<boolean> {
    const { segment } = this.#source
    const { sizeBytes } = segment
    return isEntryBorne((options, visit) => segment.scan(options, visit), entry, { from, sizeBytes })
  }

  /** Whether it does, and nothing at the end of the segment is younger. */
  async #isRight(entry: MaxTimestamp): Promise<boolean> {
    const { segment, files } = this.#source
    const isEmpty = namesNothing(entry)
    if (!isEmpty && !(await this.isBorne(entry, await this.#positionOf(entry.lastOffset)))) return false
    // Of an old log the last batches may bear no timestamp though others do.
    const from = isEmpty ? 0 : await this.#positionOf(files.baseOffset + LAST_RELATIVE_OFFSET)
    const { sizeBytes } = segment
    return isEntryLast((options, visit) => segment.scan(options, visit), entry, { from, sizeBytes })
  }

  async #find(): Promise<MaxTimestamp> {
    const { files, segment, loading } = this.#source
    while (!this.#isSure) {
      if (loading() === undefined) {
        const entry = this.#max ?? (await files.readLastTimeEntry())
        if (entry === undefined) await segment.loadIndexes()
        else await this.#makeSureOf(entry)
      } else {
        await loading()
      }
    }
    return this.#verifiedMax
  }

  async #makeSureOf(entry: MaxTimestamp): Promise<void> {
    const { loading, isReplaced, remake } = this.#source
    const isRight = isReplaced() || (await this.#isRight(entry))
    if (!isRight && (await remake())) return
    if (this.#isSure || loading() !== undefined) return
    this.setSure(entry)
  }

  /** As `positionFor`, without the whole index in memory for the sake of one entry that is most likely its last. */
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
