/**
 * The last batch of a producer. Compaction must keep its header, which holds the sequence number. Otherwise the log
 * could reject the producer's next batch as out of order, or accept a retry as new.
 */
export interface LastRecord {
  readonly producerId: number
  readonly producerEpoch: number
  /**
   * The last offset of the producer's last data batch. It is `NO_DATA` if this epoch has only markers, and `UNKNOWN`
   * while the producer has appends in flight.
   */
  readonly lastOffset: number
}

export const NO_DATA = -1
export const UNKNOWN = -2

const FIELDS = 3

/**
 * Packs each producer's last batch offset into one typed array, sorted by producer ID. The form is compact because
 * there can be many producers, and every cleaning task receives the array.
 */
export function packLastRecords(records: Iterable<LastRecord>): Float64Array<ArrayBuffer> {
  const sorted = [...records].sort((left, right) => left.producerId - right.producerId)
  const packed = new Float64Array(sorted.length * FIELDS)
  sorted.forEach(({ producerId, producerEpoch, lastOffset }, index) => {
    packed.set([producerId, producerEpoch, lastOffset], index * FIELDS)
  })
  return packed
}

/** Whether this is its producer's last batch, which must be retained even if it is empty. */
export function isLastRecord(
  packed: Float64Array,
  batch: {
    readonly producerId: number
    readonly producerEpoch: number
    readonly lastOffset: number
    readonly isControl: boolean
  },
): boolean {
  const { producerId } = batch
  if (producerId < 0) return false
  let low = 0
  let high = packed.length / FIELDS
  while (low < high) {
    const middle = (low + high) >>> 1
    if (packed[middle * FIELDS]! < producerId) low = middle + 1
    else high = middle
  }
  const at = low * FIELDS
  if (packed[at] !== producerId) return false
  const lastOffset = packed[at + 2]!
  if (lastOffset === UNKNOWN) return true
  // The producer has no data batch in its current epoch, so its transaction marker is the only batch that records that
  // epoch.
  if (lastOffset === NO_DATA) return batch.isControl && batch.producerEpoch === packed[at + 1]
  return batch.lastOffset === lastOffset
}
