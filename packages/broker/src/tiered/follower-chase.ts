import { type Clock, noteSituation } from '@ottla/platform'

export const HEAD_START_MS = 30_000

/**
 * Detects a follower that keeps falling behind its leader's local log start offset. The follower needs several requests
 * to restart its log there, and if local retention deletes a segment in less time, it never receives a record. The
 * leader then keeps its local segments for a while. A follower that is stuck at one offset cannot extend that time.
 */
export class FollowerChase {
  readonly #clock: Clock
  /** By broker ID, the last offset that a follower asked for and that was only in remote storage. */
  readonly #missedOffsets = new Map<number, number>()
  #keepUntilMs = Number.NEGATIVE_INFINITY

  constructor(clock: Clock) {
    this.#clock = clock
  }

  get keepsLocalSegments(): boolean {
    return this.#clock.monotonicMs() < this.#keepUntilMs
  }

  noteMiss(brokerId: number, fetchOffset: number): void {
    const previous = this.#missedOffsets.get(brokerId)
    this.#missedOffsets.set(brokerId, fetchOffset)
    if (previous === undefined || fetchOffset <= previous || this.keepsLocalSegments) return
    noteSituation('follower-chases-local-start')
    this.#keepUntilMs = this.#clock.monotonicMs() + HEAD_START_MS
  }
}
