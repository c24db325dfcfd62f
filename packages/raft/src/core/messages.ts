import type { ErrorName } from '@ottla/protocol'
import type { LogEnd, Records } from './records.ts'
import type { ReplicaKey } from './replica-key.ts'
import type { Endpoint, Voter } from './voters.ts'

/** A request between Raft nodes. There is only one log, so the wire format's topic and partition fields are omitted. */
export type Request =
  | VoteRequest
  | BeginQuorumEpochRequest
  | EndQuorumEpochRequest
  | FetchRequest
  | FetchSnapshotRequest
  | AddVoterRequest
  | RemoveVoterRequest
  | UpdateVoterRequest
  | UpgradeRequest
  | DescribeQuorumRequest
  | ApiVersionsRequest

export interface VoteRequest {
  readonly kind: 'vote'
  readonly epoch: number
  readonly candidate: ReplicaKey
  /** The intended recipient. A node that has lost its disk has a new directory ID and no longer matches. */
  readonly voter: ReplicaKey | undefined
  /** The end of the candidate's log. */
  readonly end: LogEnd
  /** Asks whether the vote would be granted, without recording a vote (Pre-Vote, KIP-996). */
  readonly isPreVote: boolean
}

export interface BeginQuorumEpochRequest {
  readonly kind: 'begin-quorum-epoch'
  readonly epoch: number
  readonly leaderId: number
  readonly leaderEndpoints: readonly Endpoint[]
  readonly voter: ReplicaKey | undefined
}

export interface EndQuorumEpochRequest {
  readonly kind: 'end-quorum-epoch'
  readonly epoch: number
  readonly leaderId: number
  readonly leaderEndpoints: readonly Endpoint[]
  /** The preferred next leaders, best first. */
  readonly successors: readonly ReplicaKey[]
}

export interface FetchRequest {
  readonly kind: 'fetch'
  readonly epoch: number
  readonly replica: ReplicaKey
  /** The end of the fetching replica's log. The replica has synced all records below it. */
  readonly end: LogEnd
  /** The high watermark known to the replica, or -1. */
  readonly highWatermark: number
  readonly maxWaitMs: number
  readonly maxBytes: number
}

export interface FetchSnapshotRequest {
  readonly kind: 'fetch-snapshot'
  readonly epoch: number
  readonly replica: ReplicaKey
  /** The snapshot ID: the end offset and epoch of the records that it covers. */
  readonly snapshot: LogEnd
  /** The byte position in the snapshot. */
  readonly position: number
  readonly maxBytes: number
}

export interface AddVoterRequest {
  readonly kind: 'add-voter'
  readonly voter: ReplicaKey
  readonly endpoints: readonly Endpoint[]
  /** If false, the leader responds as soon as the voters record is appended. */
  readonly isAnsweredWhenCommitted: boolean
  readonly timeoutMs: number
}

export interface RemoveVoterRequest {
  readonly kind: 'remove-voter'
  readonly voter: ReplicaKey
}

/** Sends a voter's endpoints and supported `kraft.version` range to the leader. */
export interface UpdateVoterRequest {
  readonly kind: 'update-voter'
  readonly epoch: number
  readonly voter: Voter
}

/** Upgrades `kraft.version`. This request comes from the local application, not from another node. */
export interface UpgradeRequest {
  readonly kind: 'upgrade'
  readonly kraftVersion: number
  /** Validates the upgrade without applying it. */
  readonly isDryRun: boolean
}

export interface DescribeQuorumRequest {
  readonly kind: 'describe-quorum'
}

/** Sent by the leader to a node that is being added as a voter. */
export interface ApiVersionsRequest {
  readonly kind: 'api-versions'
}

/** The responder's current epoch and leader, included in most responses. */
export interface LeaderInfo {
  readonly epoch: number
  /** The leader's node ID, or -1 if it is unknown. */
  readonly leaderId: number
  readonly leaderEndpoints: readonly Endpoint[]
}

export type Response =
  | VoteResponse
  | BeginQuorumEpochResponse
  | EndQuorumEpochResponse
  | FetchResponse
  | FetchSnapshotResponse
  | UpdateVoterResponse
  | ChangeResponse
  | DescribeQuorumResponse
  | ApiVersionsResponse

interface Answer extends LeaderInfo {
  readonly error: ErrorName
}

export interface VoteResponse extends Answer {
  readonly kind: 'vote'
  readonly isGranted: boolean
}

export interface BeginQuorumEpochResponse extends Answer {
  readonly kind: 'begin-quorum-epoch'
}

export interface EndQuorumEpochResponse extends Answer {
  readonly kind: 'end-quorum-epoch'
}

export interface FetchResponse extends Answer {
  readonly kind: 'fetch'
  /** The leader's high watermark, or -1 until the leader has committed a record in its epoch. */
  readonly highWatermark: number
  readonly logStartOffset: number
  /** Set if the logs diverge. The follower truncates its log and fetches again. */
  readonly diverging: LogEnd | undefined
  /** Set if the follower must fetch this snapshot before it can fetch records. */
  readonly snapshot: LogEnd | undefined
  /**
   * The fetched records. On the leader, the Raft state machine leaves this undefined, and the driver fills it in from
   * the log.
   */
  readonly records: Records | undefined
}

export interface FetchSnapshotResponse extends Answer {
  readonly kind: 'fetch-snapshot'
  readonly snapshot: LogEnd
  /**
   * The total size of the snapshot. On the leader, this field and `bytes` are filled in by the Raft driver, which does
   * the disk I/O.
   */
  readonly sizeBytes: number
  readonly position: number
  readonly bytes: Uint8Array
}

export interface UpdateVoterResponse extends Answer {
  readonly kind: 'update-voter'
}

/** The response to a voter change or an upgrade. It carries no epoch or leader. */
export interface ChangeResponse {
  readonly kind: 'add-voter' | 'remove-voter' | 'upgrade'
  readonly error: ErrorName
  readonly detail: string | undefined
}

export interface DescribeQuorumResponse extends Answer {
  readonly kind: 'describe-quorum'
  readonly highWatermark: number
  readonly voters: readonly ReplicaDescription[]
  readonly observers: readonly ReplicaDescription[]
  /** The endpoints of the voters. */
  readonly nodes: readonly { readonly id: number; readonly endpoints: readonly Endpoint[] }[]
}

/** The replication progress of one replica. Times come from the leader's monotonic clock. */
export interface ReplicaDescription {
  readonly key: ReplicaKey
  readonly endOffset: number
  readonly lastFetchMs: number
  readonly lastCaughtUpMs: number
}

export interface ApiVersionsResponse {
  readonly kind: 'api-versions'
  readonly error: ErrorName
  /** The supported `kraft.version` range, or undefined if the node does not report that feature. */
  readonly kraftVersions: { readonly min: number; readonly max: number } | undefined
}
