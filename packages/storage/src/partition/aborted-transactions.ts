import { assert } from '@ottla/platform'
import type { AbortedTransaction } from '../indexes/transaction-index.ts'
import type { ScanAhead } from '../producers/abort-audit.ts'
import { scanFrom } from '../recovery/producer-recovery.ts'
import type { LogState } from './log-state.ts'

const SCAN_AHEAD_BYTES = 128 * 1024

export const NONE_ABORTED: readonly AbortedTransaction[] = Object.freeze([])

/**
 * Finds the aborted transactions that a consumer of the offsets from `fromOffset` up to `nextOffset` needs. As in
 * Kafka, the range extends to the next offset index entry.
 *
 * If an index must be loaded, `run` returns a promise, and resumes when it is called again. The result is valid only
 * while `SegmentList.version` is unchanged.
 */
export class AbortedSearch {
  readonly #state: LogState
  readonly #fromOffset: number
  readonly #nextOffset: number
  #toOffset: number | undefined
  #index: number
  #found: AbortedTransaction[] | undefined

  /** `toOffset` is the end of the search, if it is already known. */
  constructor(state: LogState, fromOffset: number, nextOffset: number, toOffset?: number) {
    this.#state = state
    this.#fromOffset = fromOffset
    this.#nextOffset = nextOffset
    this.#toOffset = toOffset
    this.#index = state.segments.indexFor(fromOffset)
  }

  get found(): readonly AbortedTransaction[] {
    const found = this.#found
    if (found === undefined) return NONE_ABORTED
    // Exclude markers that are not written yet, because a failed write would roll them back.
    while (found.length > 0 && found[found.length - 1]!.lastOffset >= this.#state.logEndOffset) found.pop()
    return found
  }

  run(): Promise<void> | undefined {
    const { segments } = this.#state
    for (; this.#index < segments.count; this.#index += 1) {
      const segment = segments.get(this.#index)
      if (!segment.hasTransactions) continue
      if (this.#toOffset === undefined) {
        const loading = this.#findEnd()
        if (loading !== undefined) return loading
      }
      const loading = segment.loadTransactions()
      if (loading !== undefined) return loading
      this.#found ??= []
      assert(this.#toOffset !== undefined, 'the end of the search is found before transactions are collected')
      if (segment.collectAborted(this.#fromOffset, this.#toOffset, this.#found)) return undefined
    }
    return undefined
  }

  #findEnd(): Promise<void> | undefined {
    const { segments, logEndOffset } = this.#state
    const index = segments.indexFor(Math.max(this.#nextOffset - 1, this.#fromOffset))
    const segment = segments.get(index)
    const loading = segment.loadIndexes()
    if (loading !== undefined) return loading
    const end = segment.indexedOffsetFrom(this.#nextOffset) ?? segments.at(index + 1)?.baseOffset ?? logEndOffset
    this.#toOffset = Math.min(end, logEndOffset)
    return undefined
  }
}

/** Returns the aborted transactions that overlap the range from `fromOffset` (inclusive) to `toOffset` (exclusive). */
export async function abortedIn(
  state: LogState,
  fromOffset: number,
  toOffset: number,
): Promise<readonly AbortedTransaction[]> {
  const { segments } = state
  for (;;) {
    const { version } = segments
    try {
      const search = new AbortedSearch(state, fromOffset, fromOffset, toOffset)
      for (let loading = search.run(); loading !== undefined; loading = search.run()) {
        await loading
        if (segments.version !== version) break
      }
      if (segments.version === version) return search.found
    } catch (error) {
      // A segment that was removed from the log rejects reads, so retry if the segments changed.
      if (segments.version === version) throw error
    }
  }
}

/**
 * Scans the batches whose transaction index this process has not built. Damage ends the scan, which leaves the index as
 * the only evidence.
 */
export function scanInherited({ segments, inheritedEndOffset }: LogState): ScanAhead {
  return async (fromOffset, visit) => {
    if (fromOffset >= inheritedEndOffset) return
    const visitInherited: typeof visit = (batch) => (batch.baseOffset < inheritedEndOffset ? visit(batch) : false)
    await scanFrom([...segments], fromOffset, visitInherited, { chunkBytes: SCAN_AHEAD_BYTES })
  }
}
