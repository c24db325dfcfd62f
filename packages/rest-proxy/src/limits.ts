const MIB = 1024 * 1024

export interface RestLimits {
  /** The maximum size of a request body, or of one record in a streaming produce. */
  readonly bodyBytes: number
  /** The maximum total size of in-flight request bodies and unsent responses. */
  readonly heldBodyBytes: number
  /** The time limit for receiving a request body or sending a response, and the idle timeout of a streaming produce. */
  readonly bodyWithinMs: number
  readonly connections: number
  /** The maximum number of logins that have a Kafka client at the same time. */
  readonly callers: number
  /** How long a verified login is cached before it is checked with a broker again. */
  readonly loginValidMs: number
  readonly consumerInstances: number
  /** A consumer instance is closed after this long without a request. */
  readonly instanceIdleMs: number
  readonly streams: number
  /** The maximum number of streams with a `filter`. Each has its own JavaScript engine. */
  readonly filters: number
  /** The maximum number of keys that all snapshots together keep in memory. */
  readonly snapshotKeys: number
  /** A stream's client is disconnected after reading nothing for this long. */
  readonly stallMs: number
  /** How often an idle stream sends its position and checks for new partitions. */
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
