import type { Partition } from './partition.ts'

/** Replicates the partitions that other brokers lead. */
export interface Followers {
  /** Starts fetching from the partition's current leader, if it has one. */
  follow(partition: Partition): void
  /**
   * Stops fetching. Returns a promise if an append or truncation for the old leader is in flight. The partition must
   * not take another role until it resolves.
   */
  leave(partition: Partition): Promise<void> | undefined
}
