import type { Job } from '../storage/job.ts'

/** A worker's membership in its Connect cluster: whether it is the leader, and which connectors and tasks it owns. */
export interface Membership {
  readonly isLeader: boolean
  /** The leader's URL, or undefined while this worker is not in the group. */
  readonly leaderUrl: string | undefined
  readonly generation: number
  /** Whether requests between workers must be signed. */
  readonly isSessioned: boolean
  /** Whether the leader keeps the jobs of a lost worker unassigned, in case that worker returns. */
  readonly awaitsLostWorkers?: boolean
  owns(job: Job): boolean
  /** The URL of the worker that runs a job. Only the leader knows it. */
  ownerUrl(job: Job): string | undefined
  /** Resolves when no rebalance is in progress. */
  stable(): Promise<void>
  /** Resolves after a rebalance whose assignment reflects the config topic up to this offset. */
  rebalanced(configOffset: number): Promise<void>
  /** Resolves when all members have stopped the tasks that the config topic has removed up to this offset. */
  drained(configOffset: number): Promise<void>
  /** On the leader, resolves when all members have stopped the connectors and tasks that no longer exist. */
  released(): Promise<void>
}

/** The membership of a standalone worker, which is its own leader and runs every job. */
export const alone: Membership = {
  isLeader: true,
  leaderUrl: '',
  generation: 0,
  isSessioned: false,
  owns: () => true,
  ownerUrl: () => undefined,
  rebalanced: () => Promise.resolve(),
  drained: () => Promise.resolve(),
  released: () => Promise.resolve(),
  stable: () => Promise.resolve(),
}
