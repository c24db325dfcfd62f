/**
 * The `group.share.*` settings that concern share group membership (KIP-932). They are read again for each operation.
 */
export interface ShareConfig {
  /** The maximum number of members (`group.share.max.size`). */
  readonly groupSizeMax: number
  /** Up to this many pairs of a member and a partition, every member gets all partitions of its topics. */
  readonly fullAssignmentSizeMax?: number | undefined
  /** The backoff before state initialization is retried (`group.share.initialize.retry.interval.ms`). */
  readonly initializeRetryIntervalMs: number
  /** Returns a group's effective settings, including its overrides. The group need not exist. */
  ofGroup(groupId: string): {
    readonly sessionTimeoutMs: number
    readonly heartbeatIntervalMs: number
    readonly assignmentIntervalMs: number
  }
}
