import type { Request, Response } from './messages.ts'
import type { LogEnd, QuorumChange, Records } from './records.ts'

/** An event for the Raft core. Times come from a monotonic clock. */
export type Input = { readonly nowMs: number } & RaftEvent

export type RaftEvent =
  /** The timer set for `wakeMs` has fired. */
  | { readonly kind: 'tick' }
  /** A request from another node or a client. The core responds with a `reply` effect that has the same ID. */
  | { readonly kind: 'request'; readonly id: number; readonly request: Request }
  /** The response to an outgoing request. `number` identifies the `send` effect that sent the request. */
  | { readonly kind: 'response'; readonly number: number; readonly response: Response }
  /** An outgoing request failed without a response. `number` identifies the `send` effect that sent it. */
  | { readonly kind: 'failure'; readonly number: number; readonly reason: 'failed' | 'unsupported-version' }
  /**
   * Records that the application wants to append while this node is the leader of `epoch`. Their offsets start at the
   * current log end offset.
   */
  | { readonly kind: 'append'; readonly epoch: number; readonly records: Records }
  /** The log is synced below `offset`. `cutCount` is the number of truncations completed before the sync started. */
  | { readonly kind: 'synced'; readonly offset: number; readonly cutCount: number }
  /** A write failed, and the log still ends at `offset`. */
  | { readonly kind: 'write-failed'; readonly offset: number }
  /**
   * The leader's snapshot is on disk. The log now starts at the snapshot's end, or is unchanged if `keepsLog` is set.
   */
  | {
      readonly kind: 'snapshot-installed'
      readonly snapshot: LogEnd
      readonly changes: readonly QuorumChange[]
      readonly keepsLog: boolean
    }
  /** The fetched snapshot was corrupt or could not be written. The log is unchanged. */
  | { readonly kind: 'snapshot-failed' }
  /** The application has written a snapshot of committed records. */
  | { readonly kind: 'snapshot-written'; readonly snapshot: LogEnd }
  /** The log before this snapshot's end offset has been deleted. */
  | { readonly kind: 'log-trimmed'; readonly snapshot: LogEnd }
  /** The application asks the leader to resign. */
  | { readonly kind: 'resign'; readonly epoch: number }
  /** The process is shutting down: a leader resigns, and the node starts no more elections. */
  | { readonly kind: 'stop' }
