import { isControl, type KnownBatch } from './log/log-model.ts'

/**
 * The outcome of a batch's transaction, and the marker that ended it. `plain` means a non-transactional batch or a
 * marker.
 */
export interface Fate {
  readonly kind: 'plain' | 'committed' | 'aborted' | 'open'
  readonly marker: KnownBatch | undefined
}

const PLAIN: Fate = { kind: 'plain', marker: undefined }
const OPEN: Fate = { kind: 'open', marker: undefined }

/** Derives each batch's outcome from the log: a transaction ends at its producer's next marker. */
export function fatesOf(batches: readonly KnownBatch[]): ReadonlyMap<KnownBatch, Fate> {
  const fates = new Map<KnownBatch, Fate>()
  const next = new Map<number, Fate>()
  for (const batch of [...batches].reverse()) {
    if (isControl(batch)) {
      next.set(batch.producerId, { kind: batch.marker === 'ABORT' ? 'aborted' : 'committed', marker: batch })
      fates.set(batch, PLAIN)
    } else fates.set(batch, batch.isTransactional ? (next.get(batch.producerId) ?? OPEN) : PLAIN)
  }
  return fates
}
