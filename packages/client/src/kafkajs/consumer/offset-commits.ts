import type { Clock } from '@ottla/platform'
import type { Consumer as CoreConsumer, OffsetToCommit } from '../../consumer/consumer.ts'
import type { OffsetTracker } from './offset-tracker.ts'

export interface OffsetCommitsOptions {
  readonly core: Pick<CoreConsumer, 'commit'>
  readonly tracker: OffsetTracker
  readonly clock: Clock
  readonly autoCommitInterval: number | null
  readonly autoCommitThreshold: number | null
}

/** Commits resolved offsets. Concurrent handlers share one request. */
export class OffsetCommits {
  readonly #options: OffsetCommitsOptions
  #last: Promise<void> = Promise.resolve()
  #next: Promise<void> | undefined
  #committedMs: number

  constructor(options: OffsetCommitsOptions) {
    this.#options = options
    this.#committedMs = options.clock.monotonicMs()
  }

  /** Commits all offsets that are resolved when the request is sent. */
  commit(): Promise<void> {
    this.#next ??= this.#last.then(() => {
      this.#next = undefined
      const { core, tracker, clock } = this.#options
      this.#committedMs = clock.monotonicMs()
      const offsets = tracker.uncommitted.map(({ topic, partition, resolved: offset }) => ({
        topic,
        partition,
        offset,
      }))
      const committing = offsets.length === 0 ? Promise.resolve() : core.commit(offsets)
      this.#last = committing.catch(() => undefined)
      return committing
    })
    return this.#next
  }

  commitThese(offsets: readonly OffsetToCommit[]): Promise<void> {
    return this.#options.core.commit(offsets)
  }

  /** Whether `autoCommitInterval` or `autoCommitThreshold` requires a commit now. */
  get isDue(): boolean {
    const { autoCommitInterval, autoCommitThreshold, clock, tracker } = this.#options
    if (autoCommitInterval !== null && clock.monotonicMs() >= this.#committedMs + autoCommitInterval) return true
    return autoCommitThreshold !== null && tracker.uncommittedCount >= autoCommitThreshold
  }
}
