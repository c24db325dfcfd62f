import { AssertionError, type Clock, messageOf, noteSituation } from '@ottla/platform'
import { endTransactionBatch } from '@ottla/protocol/record'
import { type PromotionMarker, promotionMarkerBatch, promotionMarkerOf } from '@ottla/storage'
import type { LinkedPartitionStatus } from '../link-contract.ts'
import { LinkedPartition } from './linked-partition.ts'
import { inspectLastBatch } from './source-batches.ts'

const RETRY_MS = 500

/**
 * Prepares a partition for this cluster's producers: aborts the source's open transactions, and appends a promotion
 * marker. The log itself shows how far an earlier leader got, so every new leader simply starts again.
 */
export class SealedPartition extends LinkedPartition {
  #marker: PromotionMarker | undefined

  /** Retries until the marker is written, or this leader is replaced. It rejects only for a failed assertion. */
  async seal(clock: Clock): Promise<void> {
    while (this.isCurrent && this.#marker === undefined) {
      try {
        this.#marker = await this.#findOrAppendMarker(clock)
        this.problem = null
      } catch (error) {
        if (error instanceof AssertionError) throw error
        this.problem = messageOf(error)
        await clock.sleep(RETRY_MS)
      }
    }
  }

  override status(): LinkedPartitionStatus {
    const { log } = this.partition
    if (this.#marker === undefined || log.highWatermark < log.logEndOffset) return super.status()
    // Only abort markers are written between the copied batches and the promotion marker.
    const hasAborted = log.logEndOffset - 1 > this.#marker.copiedOffset
    return { ...super.status(), ...this.#marker, isSealed: true, hasAborted }
  }

  /** An empty log needs the marker too: a follower may have uncommitted batches, and truncates them to get it. */
  async #findOrAppendMarker(clock: Clock): Promise<PromotionMarker | undefined> {
    const { log, topicId } = this.partition
    await log.whenWritten()
    const found = await inspectLastBatch(log, promotionMarkerOf)
    if (!this.isCurrent) return undefined
    if (found?.topicId === topicId) {
      noteSituation('link-leader-finds-promotion-marker')
      await log.flush()
      return found
    }
    const copiedOffset = log.logEndOffset
    const producers = log.producers()
    const open = producers.filter(({ currentTxnFirstOffset }) => currentTxnFirstOffset >= 0)
    noteSituation('link-aborts-open-transaction', open.length > 0)
    const common = { partitionLeaderEpoch: this.leaderEpoch, timestampMs: clock.now() }
    const aborts = open.map(({ producerId, producerEpoch, coordinatorEpoch }, index) => {
      const producer = { producerId, producerEpoch, coordinatorEpoch: Math.max(0, coordinatorEpoch) }
      return endTransactionBatch({ ...common, ...producer, result: 'ABORT', baseOffset: copiedOffset + index })
    })
    const producerIdMax = producers.reduce((max, { producerId }) => Math.max(max, producerId), -1)
    const marker = { topicId, copiedOffset, producerIdMax }
    const last = promotionMarkerBatch(marker, { ...common, baseOffset: copiedOffset + aborts.length })
    await this.append(Buffer.concat([...aborts, last]))
    return marker
  }
}
