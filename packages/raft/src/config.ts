/** The `controller.quorum.*` settings. All nodes of a quorum should use the same values. */
export interface RaftConfig {
  /**
   * `controller.quorum.election.timeout.ms`: an election times out after a random time between one and two times this
   * value.
   */
  readonly electionTimeoutMs: number
  /** `controller.quorum.fetch.timeout.ms`: a follower starts an election after this long without a successful fetch. */
  readonly fetchTimeoutMs: number
  /**
   * `controller.quorum.election.backoff.max.ms`: the longest delay before a voter starts an election after the leader
   * resigns.
   */
  readonly electionBackoffMaxMs: number
  /** `controller.quorum.request.timeout.ms` */
  readonly requestTimeoutMs: number
  /** `controller.quorum.retry.backoff.ms` */
  readonly retryBackoffMs: number
  /** `controller.quorum.fetch.max.bytes` */
  readonly fetchMaxBytes: number
  /** `controller.quorum.fetch.snapshot.max.bytes` */
  readonly fetchSnapshotMaxBytes: number
  /** How long the leader may delay a fetch response while it has no new records. */
  readonly fetchMaxWaitMs: number
  /** `controller.quorum.auto.join.enable`: a controller that is not a voter asks to become one (KIP-1186). */
  readonly autoJoin: boolean
}

export const DEFAULT_RAFT_CONFIG: RaftConfig = Object.freeze({
  electionTimeoutMs: 1000,
  fetchTimeoutMs: 2000,
  electionBackoffMaxMs: 1000,
  requestTimeoutMs: 2000,
  retryBackoffMs: 20,
  fetchMaxBytes: 1_048_576,
  fetchSnapshotMaxBytes: 1_048_576,
  fetchMaxWaitMs: 500,
  autoJoin: false,
})
