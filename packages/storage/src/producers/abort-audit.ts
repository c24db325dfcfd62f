import { BatchCursor, type BatchView } from '@ottla/protocol/record'
import type { AbortedTransaction } from '../indexes/transaction-index.ts'
import { markerOf } from './producer-batch.ts'

/** Visits a log's batches from an offset, until `visit` returns false or the transaction index can be trusted. */
export type ScanAhead = (fromOffset: number, visit: (batch: BatchView) => false | undefined) => Promise<unknown>

/** The end of a producer's transaction. It holds for all the producer's batches from `fromOffset` to `lastOffset`. */
interface Ending {
  readonly producerId: number
  readonly fromOffset: number
  /** The offset of the marker, or of the last scanned record if there is no marker. */
  readonly lastOffset: number
  readonly isAbort: boolean
}

const ENDINGS_MAX = 1_024

/**
 * Finds the aborted transactions that a transaction index has lost. A `.txnindex` that was stored elsewhere or by another
 * program proves nothing by its absence, so each unlisted transaction of a read is followed to its marker.
 */
export class AbortAudit {
  /** The endings that scans have found, so that a long transaction is not scanned again for each read. */
  #endings: Ending[] = []
  #version = 0
  readonly #onUnlisted: (markerOffset: number) => void

  constructor(onUnlisted: (markerOffset: number) => void) {
    this.#onUnlisted = onUnlisted
  }

  /**
   * Returns `listed` together with the other aborted transactions that have batches in `chunks`. `version` must change
   * when the log is truncated.
   */
  async complete(
    chunks: readonly Uint8Array[],
    listed: readonly AbortedTransaction[],
    log: { readonly version: number; readonly scan: ScanAhead },
  ): Promise<readonly AbortedTransaction[]> {
    if (log.version !== this.#version) this.#endings = []
    this.#version = log.version
    const known = this.#endings
    const listedMarkers = new Set(listed.map(({ lastOffset }) => lastOffset))
    const unlisted: AbortedTransaction[] = []
    /** The first offset in `chunks` of each transaction whose end is not known yet. */
    const open = new Map<number, number>()
    const end = ({ producerId, lastOffset, isAbort }: Ending) => {
      const firstOffset = open.get(producerId)!
      open.delete(producerId)
      if (!isAbort || listedMarkers.has(lastOffset)) return
      this.#onUnlisted(lastOffset)
      unlisted.push({ producerId, firstOffset, lastOffset, lastStableOffset: firstOffset })
    }
    let nextOffset = 0
    for (const chunk of chunks) {
      for (const cursor = new BatchCursor(chunk); cursor.moveNext();) {
        const { view } = cursor
        nextOffset = view.lastOffset + 1
        if (!view.isTransactional || view.recordCount === 0) continue
        if (!open.has(view.producerId)) {
          if (!view.isControl) open.set(view.producerId, view.baseOffset)
        } else if (view.isControl) end(endingAt(view, 0))
      }
    }
    for (const { producerId, firstOffset, lastOffset } of listed) {
      if (firstOffset < nextOffset && lastOffset >= nextOffset) open.delete(producerId)
    }
    for (const ending of open.size === 0 ? [] : known) {
      if (open.has(ending.producerId) && ending.fromOffset <= nextOffset && nextOffset <= ending.lastOffset) end(ending)
    }
    for (const ending of await findEndings(open.keys(), nextOffset, log.scan)) {
      end(ending)
      if (known.push(ending) > ENDINGS_MAX) known.shift()
    }
    if (unlisted.length === 0) return listed
    return [...listed, ...unlisted].sort((left, right) => left.lastOffset - right.lastOffset)
  }
}

/** Scans for the next marker of each producer. */
export async function findEndings(
  producerIds: Iterable<number>,
  fromOffset: number,
  scan: ScanAhead,
): Promise<Ending[]> {
  const wanted = new Set(producerIds)
  const endings: Ending[] = []
  let lastOffset = fromOffset
  if (wanted.size === 0) return endings
  await scan(fromOffset, (batch) => {
    lastOffset = batch.lastOffset
    if (batch.isControl && batch.recordCount > 0 && wanted.delete(batch.producerId))
      endings.push(endingAt(batch, fromOffset))
    return wanted.size === 0 ? false : undefined
  })
  for (const producerId of wanted) endings.push({ producerId, fromOffset, lastOffset, isAbort: false })
  return endings
}

function endingAt(marker: BatchView, fromOffset: number): Ending {
  const { producerId, baseOffset: lastOffset } = marker
  return { producerId, fromOffset, lastOffset, isAbort: markerOf(marker)?.isAbort === true }
}
