import type { Clock } from '@ottla/platform'

/** What a connector or task waits for, and since when. */
export interface Wait {
  readonly reason: string
  readonly sinceMs: number
  /** Set if a person may have to act. The task then counts as stopped, although it keeps trying. */
  readonly remedy?: string | undefined
}

/** The parts of a task that can wait. If several do, the status has the reason of the first. */
const WAITERS = ['connector', 'call', 'converter', 'flush', 'order', 'consumer', 'producer'] as const
/** Short waits for the records of other partitions are normal. */
const ORDER_QUIET_MS = 10_000

/** Collects the waits of a running task for its status. */
export class TaskWaits {
  readonly #clock: Clock
  readonly #report: (wait: Wait | null) => void
  readonly #waits = new Map<(typeof WAITERS)[number], Wait>()
  #reported: Wait | undefined

  constructor(clock: Clock, report: (wait: Wait | null) => void) {
    this.#clock = clock
    this.#report = report
  }

  get isWaiting(): boolean {
    return this.#reported !== undefined
  }

  has(waiter: (typeof WAITERS)[number]): boolean {
    return this.#waits.has(waiter)
  }

  /** Starts or continues a wait, or ends it if there is no reason. */
  set(waiter: (typeof WAITERS)[number], reason: string | null | undefined, remedy?: string): void {
    if (!reason && !this.#waits.delete(waiter)) return
    const nowMs = this.#clock.now()
    if (reason)
      this.#waits.set(waiter, { reason, sinceMs: this.#waits.get(waiter)?.sinceMs ?? nowMs, ...(remedy && { remedy }) })
    const [shown] = WAITERS.flatMap((one) => {
      const wait = this.#waits.get(one)
      return wait === undefined || (one === 'order' && nowMs - wait.sinceMs < ORDER_QUIET_MS) ? [] : wait
    })
    if (shown?.reason === this.#reported?.reason) return
    this.#reported = shown
    this.#report(shown ?? null)
  }
}
