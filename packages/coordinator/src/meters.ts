import type { Counter, Histogram } from '@ottla/platform'

/** The metrics of a `PartitionRuntime`. */
export interface RuntimeMeter {
  /** The time from the start of loading until requests are accepted. */
  readonly loadTimeMs: Pick<Histogram, 'record'>
  /** The time from appending records until they are committed. */
  readonly flushTimeMs: Pick<Histogram, 'record'>
}

/** The group coordinator's counters, over all of its partitions. */
export interface GroupMeter {
  readonly offsetCommits: Pick<Counter, 'add'>
  readonly offsetExpirations: Pick<Counter, 'add'>
  readonly offsetDeletions: Pick<Counter, 'add'>
  /** Share group changes that required a new assignment. */
  readonly shareRebalances: Pick<Counter, 'add'>
  /** Classic group rebalances that completed with an assignment. */
  readonly classicRebalances: Pick<Counter, 'add'>
  /** Consumer group changes that required a new assignment. */
  readonly consumerRebalances: Pick<Counter, 'add'>
  /** Streams group changes that required a new assignment. */
  readonly streamsRebalances: Pick<Counter, 'add'>
}

const NOTHING = { record() {}, add() {} }

export const silentRuntimeMeter: RuntimeMeter = { loadTimeMs: NOTHING, flushTimeMs: NOTHING }

export const silentGroupMeter: GroupMeter = {
  offsetCommits: NOTHING,
  offsetExpirations: NOTHING,
  offsetDeletions: NOTHING,
  shareRebalances: NOTHING,
  classicRebalances: NOTHING,
  consumerRebalances: NOTHING,
  streamsRebalances: NOTHING,
}
