import {
  type BatchView,
  CorruptBatchError,
  controlRecordType,
  decodeEndTransactionMarker,
} from '@ottla/protocol/record'
import type { AbortedTransaction } from '../indexes/transaction-index.ts'
import type { ProducerEntry, ProducerState } from './producer-state.ts'
import { promotionMarkerOf } from './promotion-marker.ts'

export interface NotedBatch {
  readonly producerId: number
  /** The producer's previous entry, which `ProducerState.restore` uses for a rollback. */
  readonly previous: ProducerEntry | undefined
  /** The transaction that the batch aborted, for its segment's transaction index. */
  readonly aborted: AbortedTransaction | undefined
}

/**
 * Applies a batch with assigned offsets to the producer state. Returns undefined if there is nothing to roll
 * back.
 */
export function noteProducer(producers: ProducerState, batch: BatchView): NotedBatch | undefined {
  const { producerId } = batch
  if (producerId < 0) {
    // A failed write does not undo this. The forgotten producers belong to another cluster and never write here.
    if (promotionMarkerOf(batch) !== undefined) producers.forgetProducers()
    return undefined
  }
  if (!batch.isControl) return { producerId, previous: producers.add(batch), aborted: undefined }
  const marker = batch.recordCount === 0 ? emptiedMarkerOf(producers.get(producerId)) : markerOf(batch)
  if (marker === undefined) return undefined
  const { producerEpoch, maxTimestamp, baseOffset: lastOffset } = batch
  const { coordinatorEpoch, isAbort } = marker
  const previous = producers.addMarker({ producerId, producerEpoch, maxTimestamp, lastOffset, coordinatorEpoch })
  const firstOffset = previous?.currentTxnFirstOffset ?? -1
  // A transaction that wrote nothing to this partition needs no index entry.
  if (!isAbort || firstOffset < 0) return { producerId, previous, aborted: undefined }
  const lastStableOffset = Math.min(producers.firstOpenOffset, lastOffset + 1)
  return { producerId, previous, aborted: { producerId, firstOffset, lastOffset, lastStableOffset } }
}

/**
 * Compaction keeps the header of a marker that is the only record of its producer's epoch, so a replay must apply it.
 * It cannot end an open transaction, because it no longer says whether that was aborted.
 */
function emptiedMarkerOf(entry: ProducerEntry | undefined): ReturnType<typeof markerOf> {
  if (entry !== undefined && entry.currentTxnFirstOffset >= 0) return undefined
  return { coordinatorEpoch: entry?.coordinatorEpoch ?? -1, isAbort: false }
}

/** Decodes the transaction marker in a control batch. Returns undefined for any other control batch. */
export function markerOf(batch: BatchView): { coordinatorEpoch: number; isAbort: boolean } | undefined {
  try {
    const cursor = batch.recordCursor()
    // Compaction can reduce a marker to an empty batch.
    if (!cursor.moveNext()) return undefined
    const type = controlRecordType(cursor.key)
    if (type !== 'ABORT' && type !== 'COMMIT') return undefined
    const { coordinatorEpoch } = decodeEndTransactionMarker(cursor.value)
    return { coordinatorEpoch, isAbort: type === 'ABORT' }
  } catch (error) {
    // The batch is already in the log and cannot be rejected. Kafka skips it too.
    if (error instanceof CorruptBatchError) return undefined
    throw error
  }
}
