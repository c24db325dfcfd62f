import type { ConsumedBatch } from '../../consumer/consumed-batch.ts'
import type { TopicPartition } from '../../consumer/offsets/topic-partition.ts'
import { KafkaJSProtocolError } from '../errors.ts'
import type { OffsetEntry } from './offset-book.ts'

/** One batch that the program's handler is at work on. */
export class Handling implements TopicPartition {
  readonly topic: string
  readonly partition: number
  readonly consumed: ConsumedBatch<Buffer, Buffer>
  readonly entry: OffsetEntry
  /** The offset of the next message to handle. */
  nextOffset: number
  /** When the handler has last shown that it goes on. */
  signMs: number
  /** The program reads on elsewhere: what is left of the batch is void. */
  isSought = false
  /** The partition is to go to another member, or has gone. */
  isLeaving = false
  /** Another member may have it by now. */
  isLost = false
  #wake: () => void = () => undefined

  constructor(consumed: ConsumedBatch<Buffer, Buffer>, entry: OffsetEntry, nowMs: number) {
    this.topic = consumed.topic
    this.partition = consumed.partition
    this.consumed = consumed
    this.entry = entry
    this.nextOffset = consumed.firstOffset
    this.signMs = nowMs
  }

  get isWhole(): boolean {
    return this.nextOffset >= this.consumed.nextOffset
  }

  /** Everything before this offset is handled. */
  resolveUpTo(nextOffset: number): void {
    if (nextOffset > this.nextOffset) this.moveTo(nextOffset)
  }

  /** Like `resolveUpTo`, but a lower offset takes back what was resolved, so those messages come again. */
  moveTo(nextOffset: number): void {
    this.nextOffset = nextOffset
    this.entry.resolved = nextOffset
  }

  resolveAll(): void {
    this.resolveUpTo(this.consumed.nextOffset)
  }

  /** The consumer need not wait for what the handler has left. */
  leave(): void {
    this.isLeaving = true
    this.#wake()
  }

  seek(): void {
    this.isSought = true
    this.#wake()
  }

  /** Ends a pause between two attempts. */
  wake(): void {
    this.#wake()
  }

  /** Resolves when something has happened that makes another attempt pointless. */
  woken(): Promise<void> {
    return new Promise((resolve) => {
      this.#wake = resolve
    })
  }
}

/** What `heartbeat` rejects with in a handler, so that it comes to its end. */
export function rebalanceError(): KafkaJSProtocolError {
  const type = 'REBALANCE_IN_PROGRESS'
  const message = 'The group rebalances: messages that are not resolved come again, here or at another member'
  return new KafkaJSProtocolError({ type, message, code: 27, retriable: false } as unknown as Error)
}

export function isRebalanceError(error: unknown): boolean {
  return (error as { readonly type?: string }).type === 'REBALANCE_IN_PROGRESS'
}
