import type { MetadataImage } from './image.ts'

/** Far more than a cluster uses. The ids stay above those at which a restore continues, and below 2^48 until 2059. */
const IDS_PER_MS = 100

/**
 * Returns a producer id that is unused even if the metadata has lost its end, as in a backup. Two producers with one id
 * have their batches dropped as duplicates, and only the clock is not restored with the files.
 */
export function findUnusedProducerId({ nextProducerId }: MetadataImage, nowMs: number): number {
  return Math.max(nextProducerId, Math.floor(nowMs) * IDS_PER_MS)
}
