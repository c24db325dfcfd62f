import { type BatchView, controlRecordType } from '@ottla/protocol/record'
import { transactionIndexEntries } from '@ottla/storage/inspect'
import { demand } from '../violation.ts'

/** A segment's transaction index and batches. */
export interface IndexedSegment {
  readonly path: string
  /** The index file's bytes. Empty if the file is missing, which means that the segment has no aborts. */
  readonly bytes: Uint8Array
  readonly batches: readonly BatchView[]
}

interface Entry {
  readonly producerId: number
  readonly firstOffset: number
  readonly lastOffset: number
  readonly lastStableOffset: number
}

/**
 * Checks that the indexes list every aborted transaction that still has records, and hide no committed record. The
 * segments must be consecutive.
 */
export function checkTransactionIndexes(segments: readonly IndexedSegment[]): void {
  /** The first offset of each producer's open transaction. */
  const open = new Map<number, number>()
  const committed = new Map<number, number>()
  let earlier: Entry[] = []
  const startOffset = segments.find(({ batches }) => batches.length > 0)?.batches[0]?.baseOffset ?? 0
  for (const { path, bytes, batches } of segments) {
    const entries = entriesIn(path, bytes)
    for (const view of batches) {
      const { producerId, baseOffset } = view
      if (!view.isTransactional) continue
      if (!view.isControl) {
        if (!open.has(producerId)) open.set(producerId, baseOffset)
        continue
      }
      const first = open.get(producerId)
      open.delete(producerId)
      const type = typeOf(view)
      if (type === 'COMMIT') committed.set(producerId, baseOffset)
      if (type !== 'ABORT' || first === undefined) continue
      const entry = entries.find((each) => each.lastOffset === baseOffset)
      demand(entry !== undefined && entry.producerId === producerId && entry.firstOffset <= first, () => {
        return `${path}: producer ${producerId} was aborted from ${first} to ${baseOffset}, and the entry is ${JSON.stringify(entry)}`
      })
      demand(entry.firstOffset > (committed.get(producerId) ?? -1), () => {
        return `${path}: ${JSON.stringify(entry)} spans the commit at ${committed.get(producerId)}`
      })
    }
    for (const entry of entries) {
      // A lookup in the transaction index stops at the first entry whose last stable offset is past the range being
      // read, so such an entry would hide this one. Ignore deleted records, because a replica may start after them.
      const hiding = earlier.find((each) => each.lastStableOffset > Math.max(entry.firstOffset, startOffset))
      demand(hiding === undefined, () => `${path}: ${JSON.stringify(entry)} is hidden by ${JSON.stringify(hiding)}`)
      // A start that is killed while it repairs a swap can leave the index of the merged segment beside the first
      // original one. The next start rebuilds an index with entries beyond its segment, so those hide nothing.
      if (entry.lastOffset <= (batches.at(-1)?.lastOffset ?? -1)) earlier = [...earlier, entry]
    }
  }
}

function entriesIn(path: string, bytes: Uint8Array): Entry[] {
  const { entries, tornBytes } = transactionIndexEntries(bytes)
  demand(tornBytes === 0, () => `${path}: ${tornBytes} bytes after its last entry`)
  let before = -1
  return entries.map((entry) => {
    const { producerId, firstOffset, lastOffset, lastStableOffset } = entry
    demand(
      Number(lastOffset) > before && firstOffset <= lastOffset,
      () => `${path}: entry up to ${lastOffset} after ${before}`,
    )
    before = Number(lastOffset)
    return {
      producerId: Number(producerId),
      firstOffset: Number(firstOffset),
      lastOffset: Number(lastOffset),
      lastStableOffset: Number(lastStableOffset),
    }
  })
}

function typeOf(view: BatchView): string | undefined {
  const cursor = view.recordCursor()
  // A compacted marker batch has no record.
  return cursor.moveNext() ? controlRecordType(cursor.key) : undefined
}
