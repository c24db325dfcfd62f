import { isPromise, type MaybePromise } from '../maybe-promise.ts'
import type { Cancellable, Schedule } from '../processor.ts'

/** The consecutive runs of a punctuator that have thrown, and that the exception handler has let pass. */
export interface PunctuatorFailure {
  readonly step: string
  readonly count: number
  readonly sinceMs: number
  readonly reason: string
}

export interface Punctuation {
  due: number
  /** Set until a run succeeds. */
  failure?: PunctuatorFailure | undefined
  readonly every: number
  readonly run: (timestamp: number, self: Punctuation) => MaybePromise<void>
}

/** The scheduled punctuations for one notion of time: stream time or wall-clock time. */
export class Punctuations {
  readonly #waiting = new Set<Punctuation>()

  get size(): number {
    return this.#waiting.size
  }

  get failures(): PunctuatorFailure[] {
    return [...this.#waiting].flatMap(({ failure }) => failure ?? [])
  }

  /** `onAdded` may change the first time. */
  add(
    schedule: Schedule,
    firstDue: number,
    run: Punctuation['run'],
    onAdded?: (punctuation: Punctuation) => void,
  ): Cancellable {
    const punctuation = { due: firstDue, every: schedule.every, run }
    onAdded?.(punctuation)
    this.#waiting.add(punctuation)
    return { cancel: () => this.#waiting.delete(punctuation) }
  }

  clear(): void {
    this.#waiting.clear()
  }

  /** Runs each due punctuation once, the most overdue first, however far the time has jumped. */
  runDue(now: number): MaybePromise<void> {
    let next: Punctuation | undefined
    for (const punctuation of this.#waiting) {
      if (punctuation.due <= now && (next === undefined || punctuation.due < next.due)) next = punctuation
    }
    if (next === undefined) return
    // The next time stays aligned to the schedule's start.
    next.due += next.every * Math.max(1, Math.floor((now - next.due) / next.every) + 1)
    // Above 2^53, adding the interval may not change the number.
    if (next.due <= now) next.due = now * (1 + Number.EPSILON)
    const run = next.run(now, next)
    return isPromise(run) ? run.then(() => this.runDue(now)) : this.runDue(now)
  }
}
