import type { TopicPartition } from '../../consumer/offsets/topic-partition.ts'
import type { ConsumedBatch } from '../../consumer/records/consumed-batch.ts'
import { KafkaJSProtocolError } from '../errors.ts'
import type { OffsetEntry } from './offset-tracker.ts'

/** The state of one batch that a handler is processing. */
export class Handling implements TopicPartition {
  readonly topic: string
  readonly partition: number
  readonly consumed: ConsumedBatch<Buffer, Buffer>
  readonly entry: OffsetEntry
  /** The offset of the next message to handle. */
  nextOffset: number
  /** When the handler last made progress. */
  progressMs: number
  /** Whether the application has called `seek`, which invalidates the rest of the batch. */
  isSought = false
  /** Whether the partition is being revoked or has been revoked. */
  isLeaving = false
  /** Whether the partition was lost, so that another member may already own it. */
  isLost = false
  #wake: () => void = () => undefined

  constructor(consumed: ConsumedBatch<Buffer, Buffer>, entry: OffsetEntry, nowMs: number) {
    this.topic = consumed.topic
    this.partition = consumed.partition
    this.consumed = consumed
    this.entry = entry
    this.nextOffset = consumed.firstOffset
    this.progressMs = nowMs
  }

  get isWhole(): boolean {
    return this.nextOffset >= this.consumed.nextOffset
  }

  /** Marks all messages before this offset as resolved. */
  resolveUpTo(nextOffset: number): void {
    if (nextOffset > this.nextOffset) this.moveTo(nextOffset)
  }

  /** Like `resolveUpTo`, but a lower offset unresolves messages, so that they are delivered again. */
  moveTo(nextOffset: number): void {
    this.nextOffset = nextOffset
    this.entry.resolved = nextOffset
  }

  resolveAll(): void {
    this.resolveUpTo(this.consumed.nextOffset)
  }

  /** Marks the partition as being revoked, so that the rest of the batch is not processed. */
  leave(): void {
    this.isLeaving = true
    this.#wake()
  }

  seek(): void {
    this.isSought = true
    this.#wake()
  }

  /** Ends the backoff between two attempts. */
  wake(): void {
    this.#wake()
  }

  /** Resolves at the next `wake`, `seek` or `leave`. */
  woken(): Promise<void> {
    return new Promise((resolve) => {
      this.#wake = resolve
    })
  }
}

/** The error with which `heartbeat()` rejects during a rebalance, so that the handler stops. */
export function rebalanceError(): KafkaJSProtocolError {
  const type = 'REBALANCE_IN_PROGRESS'
  const message = 'The group is rebalancing: unresolved messages will be delivered again, to this or another member'
  return new KafkaJSProtocolError({ type, message, code: 27, retriable: false } as unknown as Error)
}

export function isRebalanceError(error: unknown): boolean {
  return (error as { readonly type?: string }).type === 'REBALANCE_IN_PROGRESS'
}

/** Whether a commit failed because the group has moved on. KafkaJS rejoins after these errors instead of crashing. */
export function isMembershipError({ type }: Error & { readonly type?: string }): boolean {
  return type === 'UNKNOWN_MEMBER_ID' || type === 'ILLEGAL_GENERATION' || type === 'REBALANCE_IN_PROGRESS'
}
