import type { Clock, Timer } from '@ottla/platform'
import { KafkaError, type Uuid } from '@ottla/protocol'
import type { DeliveryLimit } from '@ottla/protocol/records'
import type { TopicPartition } from '../consumer/offsets/topic-partition.ts'
import type { ConsumedRecord, RecordBytes } from '../consumer/records/consumed-record.ts'
import { describeFailure } from '../describe-failure.ts'
import { type AcknowledgedRange, type AcknowledgeType, type Details, RangeList } from './acknowledgements.ts'
import type { RetryPolicy } from './retry-policy.ts'
import { type Failure, ShareRecord, type Verdict, type Verdicts } from './share-record.ts'

/** What Ottla's broker reports about a group with each fetch. Only that broker accepts the `Details` of an acknowledgement. */
export type GroupRules = DeliveryLimit

export interface SharePartition extends TopicPartition {
  readonly topicId: Uuid
}

/** The share session in which records were acquired. Only that session can acknowledge them. */
export interface DeliveryOwner {
  readonly clock: Clock
  readonly retryPolicy: RetryPolicy
  /**
   * Called when a `Delivery` (the records that one ShareFetch acquired from a partition) gets its first unsent
   * acknowledgement.
   */
  onPending(delivery: Delivery): void
  onRenew(delivery: Delivery): void
}

/** The records of one partition that one ShareFetch has acquired, with their lock and their unsent acknowledgements. */
export class Delivery implements Verdicts {
  readonly partition: SharePartition
  readonly records: ShareRecord<unknown, unknown>[] = []
  /** The raw key and value of each record, for its dead letter. */
  readonly bytes: RecordBytes[] = []
  /** The number of records that have been passed to the application. */
  handedCount = 0
  /** When the application last took or renewed a record. All times here are on the monotonic clock. */
  touchedMs: number
  /** When the lock was acquired or last renewed. */
  lockedMs: number
  lockDurationMs: number
  /** False once the broker has rejected a renewal. */
  isRenewable = true
  /** True until all acquired offsets have been decoded. */
  isDecoding = true
  /** The offsets that wait for a deserializer to become available. Their locks are renewed meanwhile. */
  stalled: readonly AcknowledgedRange[] | undefined
  /** The offset whose deserializer has been called, until the record is added or acknowledged. */
  decodingOffset: number | undefined
  /** Lists the offsets that have not been decoded. It is set while `isDecoding` is true. */
  listUndecoded: (() => readonly AcknowledgedRange[]) | undefined
  /** When decoding ended, from which on the records wait for the application. */
  readyMs = 0
  rules: GroupRules | undefined
  /** A decoding failure. It is thrown after the application has received the readable records. */
  failure: { readonly error: unknown } | undefined
  readonly #owner: DeliveryOwner
  readonly #verdicts: (Verdict | undefined)[] = []
  readonly #pending = new RangeList()
  /** The offsets that are released when a timer fires. They stay locked until then. */
  readonly #backoffs = new Map<Timer, readonly number[]>()
  #openCount = 0
  #loss: unknown

  constructor(partition: SharePartition, owner: DeliveryOwner, nowMs: number, lockDurationMs: number) {
    this.partition = partition
    this.#owner = owner
    this.touchedMs = nowMs
    this.lockedMs = nowMs
    this.lockDurationMs = lockDurationMs
  }

  /** Whether any record is still undecoded, unsettled, or waiting for a retry. */
  get isOpen(): boolean {
    return this.#openCount > 0 || this.isDecoding || this.isBackingOff
  }

  get isBackingOff(): boolean {
    return this.#backoffs.size > 0
  }

  /** Whether the application holds a record that it has not settled. */
  get isInUse(): boolean {
    return this.#openCount > this.records.length - this.handedCount
  }

  /** Returns the reason that this member has lost the records, or `undefined` while it holds them. */
  lossAt(nowMs: number): unknown {
    if (this.#loss !== undefined || nowMs < this.lockedMs + this.lockDurationMs) return this.#loss
    const { topic, partition } = this.partition
    const text = `${topic}-${partition}: the lock on the records expired after ${this.lockDurationMs} ms`
    this.#loss = new KafkaError('INVALID_RECORD_STATE', text)
    return this.#loss
  }

  lose(reason: unknown): void {
    this.#loss ??= reason
    for (const timer of this.#backoffs.keys()) timer.cancel()
    this.#backoffs.clear()
  }

  add(record: ConsumedRecord<unknown, unknown>, deliveryCount: number, bytes: RecordBytes): void {
    this.bytes.push(bytes)
    this.records.push(new ShareRecord(record, deliveryCount, this, this.records.length))
    this.#verdicts.push(undefined)
    this.#openCount += 1
  }

  /**
   * Queues an acknowledgement for a range of offsets. This method is called directly for offsets that the application
   * never sees.
   */
  acknowledge(firstOffset: number, lastOffset: number, type: AcknowledgeType, failure?: string): void {
    this.#queue(
      firstOffset,
      lastOffset,
      type,
      this.rules === undefined || failure === undefined ? undefined : { failure },
    )
  }

  /** Releases offsets that have not failed. Ottla's broker does not count that delivery. */
  handBackOffsets(firstOffset: number, lastOffset: number): void {
    if (this.lossAt(this.#owner.clock.monotonicMs()) !== undefined) return
    this.#queue(firstOffset, lastOffset, 'release', this.rules?.takesBack ? { isUncounted: true } : undefined)
  }

  #queue(firstOffset: number, lastOffset: number, type: AcknowledgeType, details: Details | undefined): void {
    const isFirst = this.#pending.isEmpty
    this.#pending.add(firstOffset, lastOffset, type, details)
    if (isFirst) this.#owner.onPending(this)
  }

  isSettled(start: number, end: number): boolean {
    for (let index = start; index < end; index += 1) if (this.#verdicts[index] === undefined) return false
    return true
  }

  /** Releases the unsettled records from `start` up to `end`, which have not failed. */
  handBack(start: number, end: number): void {
    for (let index = start; index < end; index += 1) {
      if (this.#verdicts[index] !== undefined) continue
      this.#verdicts[index] = 'release'
      this.#openCount -= 1
      const { offset } = this.records[index]!
      this.handBackOffsets(offset, offset)
    }
  }

  /** Hands back the records that the application has not received, and ends their decoding. */
  handBackRest(): void {
    const start = this.handedCount
    this.handedCount = this.records.length
    this.handBack(start, this.handedCount)
    for (const { firstOffset, lastOffset } of this.listUndecoded?.() ?? [])
      this.handBackOffsets(firstOffset, lastOffset)
    this.endDecoding()
  }

  endDecoding(): void {
    this.isDecoding = false
    this.stalled = undefined
    this.listUndecoded = undefined
  }

  settle(index: number, verdict: Verdict, failure?: Failure): Verdict {
    this.settleRange(index, index + 1, verdict, failure)
    return this.#verdicts[index]!
  }

  settleRange(start: number, end: number, verdict: Verdict, failure?: Failure): void {
    const message = failure && describeFailure(failure.error)
    /** Offsets by delivery count, so that records that failed together are retried together. */
    let retries: Map<number, number[]> | undefined
    for (let index = start; index < end; index += 1) {
      if (this.#verdicts[index] !== undefined) continue
      this.#verdicts[index] = verdict
      this.#openCount -= 1
      const { offset, deliveryCount } = this.records[index]!
      if (failure === undefined || verdict !== 'release' || this.isLastAttempt(deliveryCount)) {
        this.acknowledge(offset, offset, verdict, message)
        continue
      }
      retries ??= new Map()
      if (!retries.has(deliveryCount)) retries.set(deliveryCount, [])
      retries.get(deliveryCount)!.push(offset)
    }
    if (retries === undefined) return
    for (const [deliveryCount, offsets] of retries) {
      this.#releaseAfter(failure?.delayMs ?? this.#owner.retryPolicy(deliveryCount), offsets)
    }
  }

  isLastAttempt(deliveryCount: number): boolean {
    return this.rules !== undefined && deliveryCount >= this.rules.count
  }

  #releaseAfter(delayMs: number, offsets: readonly number[]): void {
    const { clock } = this.#owner
    const release = () => {
      for (const offset of offsets) this.acknowledge(offset, offset, 'release')
    }
    if (delayMs === 0) {
      release()
      return
    }
    // If the lock is already lost, the broker redelivers the records anyway.
    if (this.lossAt(clock.monotonicMs()) !== undefined) return
    const timer = clock.setTimer(delayMs, () => {
      this.#backoffs.delete(timer)
      if (this.lossAt(clock.monotonicMs()) === undefined) release()
    })
    this.#backoffs.set(timer, offsets)
  }

  renew(): void {
    if (this.#openCount > 0) this.#owner.onRenew(this)
  }

  takePending(): AcknowledgedRange[] {
    return this.#pending.take()
  }

  /** Returns the ranges to renew: unsettled records, and those that wait for a retry or a deserializer. */
  renewal(): AcknowledgedRange[] {
    const list = new RangeList()
    for (const [index, { offset }] of this.records.entries()) {
      if (this.#verdicts[index] === undefined) list.add(offset, offset, 'renew')
    }
    for (const offsets of this.#backoffs.values()) for (const offset of offsets) list.add(offset, offset, 'renew')
    return [...list.take(), ...(this.stalled ?? [])]
  }
}
