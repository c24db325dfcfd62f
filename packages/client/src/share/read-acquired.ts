import { backoffAfter, OUTAGE_BACKOFF } from '@ottla/platform'
import type { RecordIterator } from '@ottla/protocol/record'
import type { Cluster } from '../cluster.ts'
import { FetchedChunk, type OpenBatch } from '../consumer/fetch/fetched-chunk.ts'
import type { ConsumedRecord, RecordBytes } from '../consumer/records/consumed-record.ts'
import {
  DeserializerUnavailableError,
  isPromise,
  type RecordDecoder,
  type RecordOrigin,
} from '../consumer/records/record-decoder.ts'
import { describeFailure } from '../describe-failure.ts'
import { createHealth } from '../health.ts'
import type { OwnCodecs } from '../own-codecs.ts'
import { DeadLetterLimitError } from '../user-code/failure-policy.ts'
import type { HandlerWatch } from '../user-code/handler-watch.ts'
import type { AcknowledgedRange, AcknowledgeType } from './acknowledgements.ts'
import type { Delivery } from './delivery.ts'
import { ForwardedRecordError, RejectedRecordError } from './undecodable-jobs.ts'

export interface AcquiredRange {
  readonly firstOffset: number
  readonly lastOffset: number
  readonly deliveryCount: number
}

/** One partition's data in a ShareFetch response. The batches may contain records outside the acquired ranges. */
export interface Acquired {
  readonly bytes: Uint8Array
  readonly ranges: readonly AcquiredRange[]
}

export interface ReadOptions {
  readonly decoder: RecordDecoder<unknown, unknown>
  readonly isCrcChecked: boolean
  readonly codecs: OwnCodecs | undefined
  readonly cluster: Pick<Cluster, 'clock' | 'random' | 'logger'>
  readonly watch: HandlerWatch
}

/**
 * Decodes the records that a ShareFetch has acquired and adds them to `delivery`. Acknowledges every offset that the
 * application will not see: missing records as gaps, skipped records as rejected, forwarded ones as accepted, and
 * unreadable ones as released. The promise never rejects; the first error is stored in `delivery.failure`.
 */
export async function readAcquired(delivery: Delivery, acquired: Acquired, options: ReadOptions): Promise<void> {
  const { decoder, isCrcChecked, codecs, watch } = options
  const { topic, partition } = delivery.partition
  const walk = new RangeWalk(delivery, acquired.ranges)
  const offset = walk.nextOffset
  const chunk = new FetchedChunk(acquired.bytes, { topic, partition, offset, aborted: undefined, isCrcChecked, codecs })
  let skipped: AcknowledgeType = 'gap'
  // `handBackRest` can end the decoding during any wait. The remaining offsets must then not be acknowledged again.
  delivery.listUndecoded = () => walk.renewalFrom(delivery.decodingOffset ?? walk.nextOffset)
  try {
    while (!walk.isDone) {
      const { batchCount } = chunk
      let batch: OpenBatch | undefined
      try {
        const opening = chunk.open()
        batch = isPromise(opening) ? await opening : opening
        if (!delivery.isDecoding) return
      } catch (error) {
        if (!delivery.isDecoding) return
        // Read on if possible. Intact batches that were released with a damaged one would use up their delivery attempts.
        if (chunk.batchCount === batchCount) throw error
        delivery.failure ??= { error }
        skipped = 'release'
        continue
      }
      if (batch === undefined) break
      walk.skipTo(batch.baseOffset, skipped)
      skipped = 'gap'
      const origin = { partition, timestampType: batch.timestampType }
      for (const cursor = batch.read(); !walk.isDone && cursor.moveNext();) {
        const deliveryCount = walk.moveTo(cursor.offset)
        if (deliveryCount === undefined) continue
        delivery.decodingOffset = cursor.offset
        for (let failureCount = 1; ; failureCount += 1) {
          const countBefore = delivery.records.length
          const adding = addRecord(delivery, cursor, deliveryCount, decoder, origin)
          const outage = isPromise(adding) ? await adding : adding
          if (delivery.records.length > countBefore) watch.undecodableCount = 0
          if (failureCount > 1) watch.obstacles.delete(delivery)
          if (!delivery.isDecoding) return
          if (outage === undefined) break
          delivery.stalled = walk.renewalFrom(cursor.offset)
          if (await outlastsLock(delivery, outage, failureCount, options)) return
        }
      }
    }
    // Offsets beyond the last batch may hold records that were cut off, so they are not gaps.
    walk.skipTo(chunk.nextOffset, skipped)
  } catch (error) {
    delivery.failure ??= { error }
  }
  walk.skipTo(Number.POSITIVE_INFINITY, 'release')
  delivery.endDecoding()
}

/**
 * Backs off before the next attempt to decode. Releasing the records instead would use up their delivery attempts
 * during a schema registry outage. Returns true if the records were lost or handed back meanwhile, in which case the
 * broker redelivers them.
 */
async function outlastsLock(delivery: Delivery, error: Error, failureCount: number, { cluster, watch }: ReadOptions) {
  const { clock, random, logger } = cluster
  const { topic, partition } = delivery.partition
  if (failureCount === 1) logger?.warn({ topic, partition, error }, 'a deserializer is unavailable; waiting for it')
  const reason = error.cause instanceof DeadLetterLimitError ? 'dead-letter-limit' : 'outage'
  watch.obstacles.set(delivery, createHealth(reason, `${topic}-${partition}: ${describeFailure(error.cause)}`))
  delivery.touchedMs = clock.monotonicMs()
  const delayMs = backoffAfter(failureCount, { ...OUTAGE_BACKOFF, random })
  await new Promise<void>((resolve) => clock.setTimer(delayMs, resolve))
  const isLost = delivery.lossAt(clock.monotonicMs()) !== undefined
  if (!isLost && delivery.isDecoding) return false
  delivery.endDecoding()
  watch.obstacles.delete(delivery)
  return true
}

/**
 * Decodes one record and adds it to `delivery`. Returns the error if the deserializer is unavailable. Returns a promise
 * only if the deserializer is asynchronous.
 */
function addRecord(
  delivery: Delivery,
  cursor: RecordIterator,
  deliveryCount: number,
  decoder: RecordDecoder<unknown, unknown>,
  origin: RecordOrigin,
): Promise<Error | undefined> | Error | undefined {
  const { offset, key, value } = cursor
  try {
    const record = decoder.decode(cursor, origin)
    if (isPromise(record)) {
      return record.then(
        (decoded) => keep(delivery, offset, decoded, deliveryCount, { key, value }),
        (error: unknown) => giveBack(delivery, offset, error),
      )
    }
    keep(delivery, offset, record, deliveryCount, { key, value })
  } catch (error) {
    return giveBack(delivery, offset, error)
  }
  return undefined
}

function keep(
  delivery: Delivery,
  offset: number,
  record: ConsumedRecord<unknown, unknown> | undefined,
  deliveryCount: number,
  bytes: RecordBytes,
): undefined {
  if (!delivery.isDecoding) return
  delivery.stalled = undefined
  delivery.decodingOffset = undefined
  if (record === undefined) delivery.acknowledge(offset, offset, 'reject', 'The record cannot be deserialized.')
  else delivery.add(record, deliveryCount, bytes)
}

function giveBack(delivery: Delivery, offset: number, error: unknown): Error | undefined {
  if (error instanceof DeserializerUnavailableError) return error
  if (!delivery.isDecoding) return undefined
  delivery.stalled = undefined
  delivery.decodingOffset = undefined
  if (error instanceof ForwardedRecordError) delivery.acknowledge(offset, offset, 'accept')
  else if (error instanceof RejectedRecordError)
    delivery.acknowledge(offset, offset, 'reject', describeFailure(error.cause))
  else {
    delivery.acknowledge(offset, offset, 'release', describeFailure(error))
    delivery.failure ??= { error }
  }
  return undefined
}

/**
 * Iterates over the acquired offsets in ascending order. It allocates nothing per offset, because compaction may leave
 * huge gaps.
 */
class RangeWalk {
  /** The lowest offset that has not been visited. */
  nextOffset: number
  readonly #delivery: Delivery
  readonly #ranges: readonly AcquiredRange[]
  #index = 0

  constructor(delivery: Delivery, ranges: readonly AcquiredRange[]) {
    this.#delivery = delivery
    this.#ranges = ranges.toSorted((a, b) => a.firstOffset - b.firstOffset)
    this.nextOffset = this.#ranges[0]?.firstOffset ?? 0
  }

  get isDone(): boolean {
    return this.#index >= this.#ranges.length
  }

  /** Advances past the record at this offset. Returns its delivery count, or `undefined` if it was not acquired. */
  moveTo(offset: number): number | undefined {
    if (offset < this.nextOffset) return undefined
    this.skipTo(offset, 'gap')
    this.nextOffset = offset + 1
    const range = this.#ranges[this.#index]
    return range !== undefined && range.firstOffset <= offset ? range.deliveryCount : undefined
  }

  /** Returns renewal ranges for the acquired offsets from `offset` on. */
  renewalFrom(offset: number): AcknowledgedRange[] {
    return this.#ranges
      .filter(({ lastOffset }) => lastOffset >= offset)
      .map(({ firstOffset, lastOffset }) => ({ firstOffset: Math.max(firstOffset, offset), lastOffset, type: 'renew' }))
  }

  /** Acknowledges the unvisited acquired offsets before `end`. */
  skipTo(end: number, type: AcknowledgeType): void {
    for (let range = this.#ranges[this.#index]; range !== undefined; range = this.#ranges[this.#index]) {
      const first = Math.max(range.firstOffset, this.nextOffset)
      const last = Math.min(range.lastOffset, end - 1)
      if (first <= last) {
        this.#delivery.acknowledge(first, last, type)
        this.nextOffset = last + 1
      }
      if (range.lastOffset >= end) return
      this.#index += 1
    }
  }
}
