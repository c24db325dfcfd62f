import type { Election } from './election.ts'
import type { Request, Response } from './messages.ts'
import type { ControlRecord, LogEnd, Records } from './records.ts'
import type { Endpoint } from './voters.ts'

/**
 * An action, such as a disk write or a request, that the Raft core (the state machine, which does no I/O) asks the
 * driver to perform. The driver finishes each effect before it starts the next, so a node never sends a message that
 * depends on state that a crash could still lose.
 */
export type Effect =
  /** Writes the election state to `quorum-state` and syncs it. */
  | { readonly kind: 'save-election'; readonly election: Election; readonly kraftVersion: number }
  /**
   * Appends records to the log. The Raft driver syncs them to disk in the background, and then passes a `synced` input
   * to the state machine.
   */
  | { readonly kind: 'write'; readonly records: Records }
  | {
      readonly kind: 'write-control'
      readonly baseOffset: number
      readonly epoch: number
      readonly records: readonly ControlRecord[]
    }
  /** Truncates the log at `offset`, after the reads in flight have finished. */
  | { readonly kind: 'cut'; readonly offset: number; readonly cutCount: number }
  | { readonly kind: 'send'; readonly number: number; readonly to: Peer; readonly request: Request }
  /** Responds to the request with this ID. If `read` is set, the driver adds those log or snapshot bytes. */
  | { readonly kind: 'reply'; readonly id: number; readonly response: Response; readonly read?: LogRead | SnapshotRead }
  /** Writes a chunk of the leader's snapshot. A chunk at position 0 restarts the file. */
  | {
      readonly kind: 'write-snapshot'
      readonly snapshot: LogEnd
      readonly position: number
      readonly bytes: Uint8Array
    }
  /**
   * Replaces the log with a fully fetched snapshot. If `keepsLog` is set, the log is kept instead, because the node was
   * only missing a snapshot of the records before its log start offset. The Raft driver reports the outcome with a
   * `snapshot-installed` or `snapshot-failed` input.
   */
  | {
      readonly kind: 'install-snapshot'
      readonly snapshot: LogEnd
      readonly cutCount: number
      readonly keepsLog: boolean
    }
  /** Everything below `offset` is committed. */
  | { readonly kind: 'commit'; readonly offset: number }
  /** Reports the current leader as known to this node. `leaderId` is -1 if it is unknown. */
  | {
      readonly kind: 'leader'
      readonly epoch: number
      readonly leaderId: number
      readonly endpoints: readonly Endpoint[]
    }
  /** This node is the leader and may accept appends. All commits of earlier leaders have already been reported. */
  | { readonly kind: 'lead'; readonly epoch: number }
  /** This node is no longer the leader of `epoch`. */
  | { readonly kind: 'resign'; readonly epoch: number }
  /** Reports a problem that an operator should investigate. The node keeps running. */
  | { readonly kind: 'complain'; readonly about: Complaint }

/** A request to read batches, starting at `offset`. */
export interface LogRead {
  readonly offset: number
  readonly maxBytes: number
}

export interface SnapshotRead {
  readonly snapshot: LogEnd
  readonly position: number
  readonly maxBytes: number
}

export type Complaint =
  /**
   * The leader asked this node to truncate committed records. The leader has lost data or belongs to another cluster.
   */
  | { readonly problem: 'leader-lacks-committed'; readonly offset: number; readonly committedOffset: number }
  /**
   * This node has no valid snapshot for the records before `startOffset`, and the leader has no snapshot to send yet.
   */
  | { readonly problem: 'leader-has-no-snapshot'; readonly startOffset: number }
  /** The fetched records do not continue from this node's log end offset and epoch. */
  | { readonly problem: 'records-do-not-fit'; readonly baseOffset: number; readonly endOffset: number }

/** The destination of a request. */
export interface Peer {
  /** The node ID, or -1 for a bootstrap server whose ID is unknown. */
  readonly id: number
  readonly host: string
  readonly port: number
}
