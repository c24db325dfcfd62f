import type { Timer } from '@ottla/platform'
import type { CompressionType } from '@ottla/protocol/compression'
import type { Identity } from '../identity.ts'
import type { BatchWriter } from './batch-writer.ts'

/** The partition that a batch is for. */
export interface BatchTarget {
  readonly topic: string
  readonly partition: number
  readonly name: string
}

/** A send that waits for batches to settle. */
export interface BatchWaiter {
  openCount: number
  onBatchSettled(): void
}

/** One batch of a producer. It collects records, waits, is sent with possible retries, and settles exactly once. */
export class ProducerBatch<Queue extends BatchTarget = BatchTarget> {
  readonly queue: Queue
  /** The time at which the batch expires. */
  readonly deadlineMs: number
  readonly compression: CompressionType
  /** The batch's encoder; `undefined` after compression or release. */
  writer: BatchWriter | undefined
  recordCount = 0
  /** The index of the first record of each atomic run, if the batch holds such runs. */
  runStarts: number[] | undefined
  /** The encoded batch, once it is finished. */
  bytes: Uint8Array | undefined
  /** The batch's share of `buffer.memory`, held until it has settled and no socket can read it. */
  heldBytes: number
  isOpen = true
  /** Whether the batch is ready to send without waiting for more records. */
  isDue = false
  /** Whether asynchronous compression is in progress. */
  isCompressing = false

  /** The producer id and epoch; `undefined` until the first attempt. */
  identity: Identity | undefined
  baseSequence = -1
  attemptCount = 0
  /** Whether an attempt had an unknown outcome, so that the broker may have the batch. */
  hasUnknownOutcome = false
  lastError: unknown

  isSettled = false
  /** The offset of the first record, or -1 if the broker did not report it. */
  baseOffset = -1
  appendTimeMs = -1
  /** The partition's log start offset at the time of the write, or -1 if it was not reported. */
  logStartOffset = -1
  error: unknown
  /** The smaller batches into which this one was split, in order. */
  parts: readonly ProducerBatch<Queue>[] | undefined
  /** The `linger.ms` timer that makes the batch due. */
  linger: Timer | undefined
  /** The neighbours of this batch in a `BatchList`. */
  older: ProducerBatch<Queue> | undefined
  newer: ProducerBatch<Queue> | undefined
  #sends: BatchWaiter[] | undefined
  readonly #onSettled: () => void

  constructor(
    queue: Queue,
    parts: {
      readonly writer: BatchWriter
      readonly deadlineMs: number
      readonly heldBytes: number
      readonly compression?: CompressionType
      readonly onSettled: () => void
    },
  ) {
    this.queue = queue
    this.writer = parts.writer
    this.deadlineMs = parts.deadlineMs
    this.heldBytes = parts.heldBytes
    this.compression = parts.compression ?? 'none'
    this.#onSettled = parts.onSettled
  }

  /** Closes the batch to further records. */
  close(): void {
    this.isOpen = false
    this.isDue = true
    this.linger?.cancel()
    this.linger = undefined
  }

  /** Registers a send to notify when this batch settles. */
  add(send: BatchWaiter): void {
    // The `send` calls for one topic append their records one call after another. So if this call is already registered
    // with the batch, it is the last entry.
    const sends = this.#sends
    if (sends === undefined) this.#sends = [send]
    else if (sends[sends.length - 1] === send) return
    else sends.push(send)
    send.openCount += 1
  }

  succeed(baseOffset: number, appendTimeMs: number): void {
    if (this.isSettled) return
    this.baseOffset = baseOffset
    this.appendTimeMs = appendTimeMs
    this.#settle()
  }

  fail(error: unknown): void {
    if (this.isSettled) return
    this.error = error
    this.#settle()
  }

  /**
   * Replaces this batch with the smaller batches into which it was split. This batch settles after all of them have
   * settled.
   */
  replaceBy(parts: readonly ProducerBatch<Queue>[]): void {
    this.parts = parts
  }

  /** Called when one of `parts` has settled. */
  onPartSettled(): void {
    if (this.parts?.every((part) => part.isSettled)) this.#settle()
  }

  /** Returns the offset or error of the record at this offset delta. */
  outcomeOf(delta: number): { readonly offset: number; readonly appendTimeMs?: number; readonly error?: unknown } {
    if (this.parts !== undefined) {
      let first = 0
      for (const part of this.parts) {
        if (delta < first + part.recordCount) return part.outcomeOf(delta - first)
        first += part.recordCount
      }
    }
    if (this.error !== undefined) return { offset: -1, error: this.error }
    const offset = this.baseOffset < 0 ? -1 : this.baseOffset + delta
    return this.appendTimeMs < 0 ? { offset } : { offset, appendTimeMs: this.appendTimeMs }
  }

  #settle(): void {
    this.isSettled = true
    this.close()
    this.#onSettled()
    // Drop the references to sends. A send that spans two batches would link them into a chain, and one old-generation
    // object would keep the whole chain from being collected.
    const sends = this.#sends
    this.#sends = undefined
    if (sends !== undefined) for (const send of sends) send.onBatchSettled()
  }
}
