import { KafkaError } from '@ottla/protocol'
import type { Operation } from '../operations/operation.ts'

/** An operation in the queue, with the callbacks of its caller. */
export interface QueuedOperation {
  /** The name used in log messages. */
  readonly name: string
  readonly run: Operation<unknown>
  /** The deadline on the monotonic clock. */
  readonly deadlineMs: number | undefined
  /** Chooses the error for the caller when it is unknown whether the records were committed. */
  readonly whenUnknown: (reason: KafkaError) => KafkaError
  readonly resolve: (response: unknown) => void
  readonly reject: (error: unknown) => void
}

const QUEUED_MAX = 4096

/**
 * A FIFO queue of operations. When it is full, a new operation fails immediately, because it would only time out later.
 */
export class OperationQueue {
  #queue: QueuedOperation[] = []

  get length(): number {
    return this.#queue.length
  }

  push(operation: QueuedOperation): void {
    if (this.#queue.length >= QUEUED_MAX) {
      operation.reject(new KafkaError('REQUEST_TIMED_OUT', `${QUEUED_MAX} metadata changes are already queued`))
      return
    }
    this.#queue.push(operation)
  }

  /** Removes and returns all queued operations. */
  take(): QueuedOperation[] {
    const taken = this.#queue
    this.#queue = []
    return taken
  }

  /** Returns operations that were taken but not started to the front of the queue. */
  putBack(operations: readonly QueuedOperation[]): void {
    if (operations.length > 0) this.#queue = [...operations, ...this.#queue]
  }
}
