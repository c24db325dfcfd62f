import type { KafkaError } from '@ottla/protocol'
import type { LogEnd } from './core/records.ts'
import type { Endpoint } from './core/voters.ts'

/**
 * The callbacks of the application that uses the quorum. They must be synchronous. An exception is treated as a bug and
 * ends the process.
 */
export interface QuorumListener {
  /**
   * Replaces all earlier state with a snapshot, at startup or when this node has fallen behind the leader's log start
   * offset.
   */
  snapshot(id: LogEnd, snapshot: Uint8Array): void
  /**
   * Delivers the next committed batches. On the leader, these are usually the same bytes that were appended, without a
   * copy.
   */
  committed(batches: Uint8Array): void
  /** Called before the first append of an epoch, after all records committed by earlier leaders have been delivered. */
  becameLeader(epoch: number): void
  /**
   * Called when this node loses leadership, before its pending appends resolve. `reason` is the error to return to
   * callers until it leads again.
   */
  resigned(reason: KafkaError): void
  /** Reports the current leader, which may be this node, or `undefined` if it is unknown. */
  leaderChanged?(leader: QuorumLeader | undefined): void
}

export interface QuorumLeader {
  readonly id: number
  readonly epoch: number
  readonly endpoints: readonly Endpoint[]
}

export interface QuorumAppend {
  readonly epoch: number
  readonly baseOffset: number
  readonly batches: Uint8Array
}

/** The outcome of an append. `error` has an error code that can be returned to a client. */
export type AppendEnd =
  /** The batches are committed and were delivered to the listener. */
  | { readonly kind: 'committed' }
  /** The batches were not written and will never be committed. */
  | { readonly kind: 'refused'; readonly error: KafkaError }
  /** The batches may still be committed, after a restart or by the next leader. */
  | { readonly kind: 'unknown'; readonly error: KafkaError }
