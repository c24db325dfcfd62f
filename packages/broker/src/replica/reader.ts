import type { LogOffsets, ReadLimit } from '@ottla/storage'

/** The replica id of tools that compare replicas, such as `kafka-replica-verification`. */
export const DEBUGGING_REPLICA_ID = -2

/** Who reads a partition. A consumer sees what is committed; a follower has to see what it is to help to commit. */
export type Reader =
  | {
      readonly kind: 'consumer'
      readonly isolation: 'read-uncommitted' | 'read-committed'
      /** Where it stands, if it may be served by a replica that is near instead of the leader (KIP-392). */
      readonly rack?: string
      /** A follower serves it as well as the leader. */
      readonly mayUseFollower?: boolean
    }
  /** `brokerEpoch` is that of the life of the broker in which it reads; -1 where it does not say. */
  | { readonly kind: 'follower'; readonly brokerId: number; readonly brokerEpoch: number }

export function readLimitOf(reader: Reader): ReadLimit {
  if (reader.kind === 'follower') return 'log-end'
  return reader.isolation === 'read-committed' ? 'last-stable' : 'high-watermark'
}

/** One past the last offset that may be read up to this limit. */
export function endOffsetFor(log: LogOffsets, limit: ReadLimit): number {
  if (limit === 'log-end') return log.logEndOffset
  return limit === 'last-stable' ? log.lastStableOffset : log.highWatermark
}
