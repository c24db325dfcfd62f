import type { Voter } from './voters.ts'

/** The first offset of a leader epoch. */
export interface EpochStart {
  readonly epoch: number
  readonly startOffset: number
}

/** The end of a log: the offset after its last record, and the epoch of that record. */
export interface LogEnd {
  readonly offset: number
  readonly epoch: number
}

/**
 * Consecutive complete record batches, with the metadata that the Raft state machine needs. The state machine never
 * parses the bytes.
 */
export interface Records {
  readonly bytes: Uint8Array
  readonly baseOffset: number
  /** The offset after the last record. */
  readonly endOffset: number
  /** The epochs of the batches, in order, starting with the epoch of the first record. */
  readonly epochs: readonly EpochStart[]
  readonly changes: readonly QuorumChange[]
}

/** A control record that changes the quorum. Exactly one of `voters` and `kraftVersion` is set. */
export interface QuorumChange {
  readonly offset: number
  readonly voters?: readonly Voter[]
  readonly kraftVersion?: number
}

/** The control record that a new leader writes at the start of its epoch. */
export interface LeaderChange {
  readonly kind: 'leader-change'
  readonly leaderId: number
  readonly voterIds: readonly number[]
  readonly grantingVoterIds: readonly number[]
}

export type ControlRecord =
  | LeaderChange
  | { readonly kind: 'kraft-version'; readonly kraftVersion: number }
  | { readonly kind: 'voters'; readonly voters: readonly Voter[] }
