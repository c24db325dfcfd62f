/** The broker's `group.consumer.*` settings (KIP-848). They are read again for each operation. */
export interface ConsumerConfig {
  /** The maximum number of members (`group.consumer.max.size`). */
  readonly groupSizeMax: number
  /** The names of the enabled assignors (`group.consumer.assignors`). The first is the default. */
  readonly assignors: readonly string[]
  /** The allowed protocol migrations (`group.consumer.migration.policy`). */
  readonly migrationPolicy: MigrationPolicy
  /** How often subscribed regular expressions are resolved again (`group.consumer.regex.refresh.interval.ms`). */
  readonly regexRefreshIntervalMs: number
  /** Returns a group's effective settings: its overrides, clamped to the broker's limits. The group need not exist. */
  ofGroup(groupId: string): ConsumerGroupConfig
}

/** The directions in which a non-empty group may migrate between the classic and the consumer protocol. */
export type MigrationPolicy = 'disabled' | 'upgrade' | 'downgrade' | 'bidirectional'

/** The settings that a consumer group can override. */
export interface ConsumerGroupConfig {
  /** The group's `consumer.session.timeout.ms`. */
  readonly sessionTimeoutMs: number
  /** The group's `consumer.heartbeat.interval.ms`. */
  readonly heartbeatIntervalMs: number
  /** The group's `consumer.assignment.interval.ms`. */
  readonly assignmentIntervalMs: number
}
