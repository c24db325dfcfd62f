import type { ScheduledEvent, Scheduler } from './scheduler.ts'

/** The minimum duration of any operation, so that a busy loop cannot stop virtual time. */
const SHORTEST_MS = 0.001

/**
 * One run of a process on a simulated node. All of the process's events are scheduled through it, so nothing has any
 * effect after it ends:
 * - In-flight operations never complete: their promises stay pending and their callbacks never run.
 * - New operations (from the turn in which it was killed, or from a later test cleanup) are ignored and never settle.
 */
export class Incarnation {
  readonly node: string
  readonly #scheduler: Scheduler
  readonly #labels = new Map<string, string>()
  #isOver = false
  /** The events that came due while the process was paused, in order. `undefined` while it runs. */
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
    // Schedules the events that came due during the pause at slightly different times, so that the promise callbacks of
    // one event run before the next event.
    for (const [index, again] of held.entries()) again(SHORTEST_MS * (index + 1))
  }

  /** Runs `run` in this process after `delayMs`, or after the minimum delay if that is longer. */
  schedule(delayMs: number, label: string, run: () => void): ScheduledEvent {
    const task = new Task(run)
    this.#plan(task, Math.max(SHORTEST_MS, delayMs), this.#qualify(label))
    return task
  }

  /** Calls `perform` after `delayMs` and resolves with its result. */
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

  /**
   * Prefixes an event label with the node's name. The result is cached, so that the scheduler does not flatten and hash
   * a new string for each event.
   */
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
