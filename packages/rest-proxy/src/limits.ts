const MIB = 1024 * 1024

export interface RestLimits {
  /** One body, or one record of a streaming produce. */
  readonly bodyBytes: number
  /** All bodies that are being read or worked on, and answers that their callers have not taken. */
  readonly heldBodyBytes: number
  /** How long a body may take to arrive or to leave, and a streaming produce may be silent. */
  readonly bodyWithinMs: number
  readonly connections: number
  /** Logins that have a Kafka client at the same time. */
  readonly callers: number
  /** After this time the broker is asked again whether a login is valid. */
  readonly loginValidMs: number
  readonly consumerInstances: number
  /** An instance without a request for so long is closed. */
  readonly instanceIdleMs: number
  readonly streams: number
  /** Streams that have a `filter`, each with an engine of its own. */
  readonly filters: number
  /** Keys that all snapshots together keep in memory. */
  readonly snapshotKeys: number
  /** A client that takes nothing of a stream for so long is disconnected. */
  readonly stallMs: number
  /** How often a silent stream sends its position and looks for new partitions. */
  readonly heartbeatMs: number
}

export const defaultLimits: RestLimits = {
  bodyBytes: 16 * MIB,
  heldBodyBytes: 256 * MIB,
  bodyWithinMs: 60_000,
  connections: 10_000,
  callers: 500,
  loginValidMs: 60_000,
  consumerInstances: 1_000,
  instanceIdleMs: 300_000,
  streams: 1_000,
  filters: 100,
  snapshotKeys: 4_000_000,
  stallMs: 300_000,
  heartbeatMs: 15_000,
}
