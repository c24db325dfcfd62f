import type { ScheduledEvent, Scheduler } from './scheduler.ts'

/** Everything that a process does takes time, so that no loop of it can hold the world in one moment for ever. */
const SHORTEST_MS = 0.001

/**
 * One life of a process on a simulated node, from its start to its end. Everything that a process does
 * goes by way of its life; once that is over, nothing of it touches the world again:
 *  - what was under way for it never completes: its promises stay pending, its callbacks do not run;
 *  - what code of it still asks for (in the turn in which it was killed, or in a clean-up that a test
 *    calls later) is not done and never answers.
 */
export class Life {
  readonly node: string
  readonly #scheduler: Scheduler
  readonly #labels = new Map<string, string>()
  #isOver = false
  /** What happens to a process that stands still, in order, until it goes on. */
  #held: ((delayMs: number) => void)[] | undefined

  constructor(node: string, scheduler: Scheduler) {
    this.node = node
    this.#scheduler = scheduler
  }

  get isOver(): boolean {
    return this.#isOver
  }

  get isPaused(): boolean {
    return this.#held !== undefined
  }

  end(): void {
    this.#isOver = true
    this.#held = undefined
  }

  pause(): void {
    this.#held ??= []
  }

  resume(): void {
    const held = this.#held ?? []
    this.#held = undefined
    // One after the other, as what each sets going in promises comes before the next.
    for (const [index, again] of held.entries()) again(SHORTEST_MS * (index + 1))
  }

  /** Runs `run` in this process after `delayMs`, or a moment later where that is none. */
  schedule(delayMs: number, label: string, run: () => void): ScheduledEvent {
    const task = new Task(run)
    this.#plan(task, Math.max(SHORTEST_MS, delayMs), this.#qualify(label))
    return task
  }

  /** Resolves with what `perform` gives after `delayMs`. */
  perform<Result>(delayMs: number, label: string, perform: () => Result): Promise<Result> {
    return new Promise((resolve, reject) => {
      if (this.#isOver) return
      this.schedule(delayMs, label, () => {
        try {
          resolve(perform())
        } catch (error) {
          reject(error)
        }
      })
    })
  }

  #plan(task: Task, delayMs: number, label: string): void {
    task.event = this.#scheduler.schedule(delayMs, label, () => {
      if (this.#isOver) return
      const { run } = task
      if (this.#held === undefined) run?.()
      else
        this.#held.push((againMs) => {
          if (task.run !== undefined) this.#plan(task, againMs, label)
        })
    })
  }

  /** Returns the same string every time, so that the scheduler does not flatten and hash a new one for each event. */
  #qualify(label: string): string {
    let qualified = this.#labels.get(label)
    if (qualified === undefined) {
      qualified = `${this.node} ${label}`
      this.#labels.set(label, qualified)
    }
    return qualified
  }
}

/** A callback of a process. It is scheduled again if it comes due while the process is paused. */
class Task implements ScheduledEvent {
  run: (() => void) | undefined
  event: ScheduledEvent | undefined

  constructor(run: () => void) {
    this.run = run
  }

  cancel(): void {
    this.run = undefined
    this.event?.cancel()
  }
}
