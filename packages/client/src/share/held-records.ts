import type { Clock, Timer } from '@ottla/platform'
import type { AcknowledgedRange, AcknowledgementOutcome } from './acknowledgements.ts'
import { Delivery, type DeliveryOwner, type SharePartition } from './delivery.ts'
import type { RetryPolicy } from './retry-policy.ts'
import { keyOf, RequestedPartitions } from './share-requests.ts'
import type { ShareConfig } from './share-settings.ts'

/** How long an acknowledgement waits for more acknowledgements, or for a ShareFetch that can carry it. */
const LINGER_MS = 20
/**
 * The fraction of a lock's duration after which it is renewed. The rest is a margin for a slow broker or a busy
 * application.
 */
const RENEW_AFTER = 0.5

export interface HeldRecordsOptions {
  readonly clock: Clock
  readonly config: ShareConfig
  readonly retryPolicy: RetryPolicy
  /** Called when acknowledgements or renewals are ready to send. */
  readonly onDue: () => void
  readonly onOutcome: (outcome: AcknowledgementOutcome) => void
  /** Called when the application renews a lock, which counts as progress. */
  readonly onProgress: () => void
  /** Whether the application has left its loop and may never request the remaining records. */
  readonly isParked: () => boolean
  /** Whether `run` waits for an outage or within its `timeoutMs`, however long. A lost lock would cost an attempt. */
  readonly isWaiting: () => boolean
  /** Called when locks of records that the application still has were lost. */
  readonly onLost: () => void
}

/**
 * Tracks the records that one share session has acquired: which of them have acknowledgements to send, and which need
 * their locks renewed.
 */
export class HeldRecords implements DeliveryOwner {
  readonly clock: Clock
  readonly retryPolicy: RetryPolicy
  readonly #options: HeldRecordsOptions
  readonly #held = new Set<Delivery>()
  readonly #pending = new Set<Delivery>()
  readonly #renewing = new Set<Delivery>()
  #isDue = false
  #linger: Timer | undefined
  #lockCheck: Timer | undefined

  constructor(options: HeldRecordsOptions) {
    this.#options = options
    this.clock = options.clock
    this.retryPolicy = options.retryPolicy
  }

  /** Whether acknowledgements or renewals must be sent now. */
  get isDue(): boolean {
    return this.#isDue || this.#renewing.size > 0
  }

  get hasUnsent(): boolean {
    return this.#pending.size > 0 || this.#renewing.size > 0
  }

  /** Whether the application may still acknowledge any record. */
  get isHolding(): boolean {
    this.#forgetFinished()
    return this.#held.size > 0
  }

  /** Whether a ShareFetch for these partitions can carry all unsent acknowledgements. A fetch cannot carry renewals. */
  fitsFetchOf(partitions: ReadonlyMap<string, SharePartition>): boolean {
    return this.#renewing.size === 0 && [...this.#pending].every(({ partition }) => partitions.has(keyOf(partition)))
  }

  hold(partition: SharePartition, lockDurationMs: number): Delivery {
    const delivery = new Delivery(partition, this, this.#options.clock.monotonicMs(), lockDurationMs)
    this.#held.add(delivery)
    this.#checkLocksLater(lockDurationMs)
    return delivery
  }

  onPending(delivery: Delivery): void {
    this.#pending.add(delivery)
    this.#linger ??= this.#options.clock.setTimer(LINGER_MS, () => {
      this.#isDue = true
      this.#options.onDue()
    })
  }

  onRenew(delivery: Delivery): void {
    delivery.touchedMs = this.#options.clock.monotonicMs()
    this.#renewing.add(delivery)
    this.#options.onProgress()
    this.#options.onDue()
  }

  takeAcknowledgements(): RequestedPartitions {
    this.#linger?.cancel()
    this.#linger = undefined
    this.#isDue = false
    return this.#take(this.#pending, (delivery) => delivery.takePending())
  }

  takeRenewals(): RequestedPartitions {
    return this.#take(this.#renewing, (delivery) => delivery.renewal())
  }

  /** Marks the records of the chosen partitions, or of all, as lost. Records not yet delivered are dropped. */
  lose(reason: unknown, isChosen: (partition: SharePartition) => boolean = () => true): void {
    for (const delivery of [...this.#held, ...this.#pending]) {
      if (isChosen(delivery.partition)) delivery.lose(reason)
    }
    this.#forgetFinished()
  }

  /**
   * Collects acknowledgements for a request. Those of lost records fail locally, because at the broker they would fail
   * the whole partition.
   */
  #take(from: Set<Delivery>, rangesOf: (delivery: Delivery) => AcknowledgedRange[]): RequestedPartitions {
    const nowMs = this.#options.clock.monotonicMs()
    const requested = new RequestedPartitions()
    const deliveries = [...from]
    from.clear()
    for (const delivery of deliveries) {
      const ranges = rangesOf(delivery)
      if (ranges.length === 0) continue
      const error = delivery.lossAt(nowMs)
      const { topic, partition } = delivery.partition
      if (error === undefined) requested.acknowledge(delivery, ranges)
      else this.#options.onOutcome({ topic, partition, ranges, error })
    }
    return requested
  }

  #forgetFinished(): void {
    const nowMs = this.#options.clock.monotonicMs()
    let hasLost = false
    for (const delivery of this.#held) {
      if (delivery.isOpen && delivery.lossAt(nowMs) === undefined) continue
      this.#held.delete(delivery)
      hasLost ||= delivery.isInUse
    }
    if (hasLost) this.#options.onLost()
    if (this.#held.size > 0) return
    this.#lockCheck?.cancel()
    this.#lockCheck = undefined
  }

  #checkLocksLater(lockDurationMs: number): void {
    this.#lockCheck ??= this.#options.clock.setTimer(lockDurationMs / 10, () => {
      this.#lockCheck = undefined
      if (!this.isHolding) return
      this.#checkLocksLater(lockDurationMs)
      if (this.#options.config.shareAutoRenew) this.#renewAging()
    })
  }

  #renewAging(): void {
    const { clock, config, isParked, onDue } = this.#options
    const nowMs = clock.monotonicMs()
    const isWaiting = this.#options.isWaiting()
    for (const delivery of this.#held) {
      if (isWaiting) delivery.touchedMs = nowMs
      const isAging = nowMs - delivery.lockedMs >= delivery.lockDurationMs * RENEW_AFTER
      const isIdle = nowMs - delivery.touchedMs >= config.maxPollIntervalMs || (isParked() && !delivery.isInUse)
      // Records that were acquired together share one lock time, so they are all renewed while any of them waits for a
      // retry.
      const isWanted = !isIdle || delivery.isBackingOff
      const isComplete = !delivery.isDecoding || delivery.stalled !== undefined
      if (isAging && isWanted && delivery.isRenewable && isComplete) this.#renewing.add(delivery)
    }
    if (this.#renewing.size > 0) onDue()
  }
}
