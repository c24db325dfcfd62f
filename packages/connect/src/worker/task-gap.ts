import { WORKER_NOTES } from '../storage/offset-store.ts'
import type { WorkerParts } from './worker-parts.ts'

const KEPT_MS = 24 * 60 * 60 * 1000

/** The last reason why a task's copy may be wrong. It is stored, because a rebalance or a crash must not hide it. */
export class TaskGap {
  message: string | undefined
  readonly #parts: WorkerParts
  readonly #key: { readonly gap_of: string; readonly possible?: true }

  constructor(parts: WorkerParts, task: string, { isCertain = true } = {}) {
    this.#parts = parts
    this.#key = { gap_of: task, ...(!isCertain && { possible: true }) }
  }

  /** The task does not wait for this, because a source's open transaction can delay the store. */
  load(): void {
    const { offsets, platform } = this.#parts
    offsets.get(WORKER_NOTES, this.#key).then((stored) => {
      if (stored !== null && platform.clock.now() - Number(stored.time_ms) < KEPT_MS)
        this.message ??= String(stored.message)
    }, this.#warn)
  }

  report(gap: string): void {
    const { offsets, platform } = this.#parts
    const nowMs = platform.clock.now()
    platform.logger[this.#key.possible ? 'warn' : 'error'](
      { task: this.#key.gap_of, gap },
      'the copy may differ from its source',
    )
    this.message = `the copy may differ from its source since ${new Date(nowMs).toISOString()}, because ${gap}`
    offsets
      .put(WORKER_NOTES, [{ partition: this.#key, offset: { message: this.message, time_ms: nowMs } }])
      .catch(this.#warn)
  }

  readonly #warn = (error: unknown) =>
    this.#parts.platform.logger.warn({ task: this.#key.gap_of, error }, "could not read or store a task's gap")
}
