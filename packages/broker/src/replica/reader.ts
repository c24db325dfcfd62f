import type { LogOffsets, ReadLimit } from '@ottla/storage'

/** The replica id of tools that compare replicas, such as `kafka-replica-verification`. */
export const DEBUGGING_REPLICA_ID = -2

/**
 * The kind of client that reads a partition. A consumer sees only committed records, whereas a follower reads up to the
 * log end.
 */
export type Reader =
  | {
      readonly kind: 'consumer'
      readonly isolation: 'read-uncommitted' | 'read-committed'
      /** The consumer's rack, if the leader may redirect it to a closer replica (KIP-392). */
      readonly rack?: string
      /** Whether a follower may serve this consumer. */
      readonly mayUseFollower?: boolean
      /** Whether it is a tool that compares replicas, and so also reads those that are out of sync. */
      readonly isDebugging?: boolean
    }
  /** `brokerEpoch` is the epoch of the follower's broker, or -1 if the request has none. */
  | { readonly kind: 'follower'; readonly brokerId: number; readonly brokerEpoch: number }

export function readLimitOf(reader: Reader): ReadLimit {
  if (reader.kind === 'follower') return 'log-end'
  return reader.isolation === 'read-committed' ? 'last-stable' : 'high-watermark'
}

/** Returns the exclusive end offset for a read limit. */
export function endOffsetFor(log: LogOffsets, limit: ReadLimit): number {
  if (limit === 'log-end') return log.logEndOffset
  return limit === 'last-stable' ? log.lastStableOffset : log.highWatermark
}
