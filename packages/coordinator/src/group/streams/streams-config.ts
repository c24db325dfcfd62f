/** The broker's `group.streams.*` settings (KIP-1071). They are read again for each operation. */
export interface StreamsConfig {
  /** The maximum number of members (`group.streams.max.size`). */
  readonly groupSizeMax: number
  /** Returns a group's effective settings: its overrides, clamped to the broker's limits. The group need not exist. */
  ofGroup(groupId: string): StreamsGroupConfig
}

export interface StreamsGroupConfig {
  /** The group's `streams.session.timeout.ms`. */
  readonly sessionTimeoutMs: number
  /** The group's `streams.heartbeat.interval.ms`. */
  readonly heartbeatIntervalMs: number
  /** The group's `streams.assignment.interval.ms`. */
  readonly assignmentIntervalMs: number
  /** The group's `streams.initial.rebalance.delay.ms`. */
  readonly initialRebalanceDelayMs: number
  /** The group's `streams.num.standby.replicas`. */
  readonly standbyReplicas: number
  /** The group's `streams.num.warmup.replicas`. */
  readonly warmupReplicas: number
  /** The group's `streams.acceptable.recovery.lag`. */
  readonly acceptableRecoveryLag: number
  /** The group's `streams.task.offset.interval.ms`. */
  readonly taskOffsetIntervalMs?: number
  /** The group's `streams.rack.aware.assignment.tags`. */
  readonly rackAwareTags?: readonly string[]
  /** The broker's `group.streams.topology.description.enable`. */
  readonly storesDescription?: boolean
}
