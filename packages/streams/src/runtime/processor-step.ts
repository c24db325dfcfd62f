import { isPromise, type MaybePromise, whenReady } from '../maybe-promise.ts'
import { ProcessingFailure } from '../operators/processing-failure.ts'
import type { Cancellable, Schedule } from '../processor.ts'
import type { StreamRecord } from '../record.ts'
import type { Timer } from '../state/timer-store.ts'
import { Step } from './step.ts'

type AnyRecord = StreamRecord<unknown, unknown>

/**
 * Runs a user-defined processor. As in Java, such a processor may call `forward` without awaiting it. This class
 * therefore keeps the forwarded records in order, and finishes an input record only when all of them are processed.
 */
export class ProcessorStep extends Step {
  /** The promise of the last `forward` call that is still in flight. It is chained after those of all earlier calls. */
  #forwarding: Promise<void> | undefined
  #initializing: Promise<void> | undefined
  /** The number of unfinished calls of `process` and of punctuators. */
  #callCount = 0

  override init(): void {
    const done: unknown = this.processor.init?.(this)
    if (!isPromise(done)) return
    this.#initializing = Promise.resolve(done).then(
      () => {
        this.#initializing = undefined
      },
      (cause: unknown) => {
        throw new ProcessingFailure('processing', `${this.name} failed in init: ${String(cause)}`, { cause })
      },
    )
    this.task.waitFor(this.#initializing)
  }

  override close(): void {
    const done: unknown = this.processor.close?.()
    if (isPromise(done)) done.then(undefined, (error) => this.task.host.warn(`${this.name} failed in close`, error))
  }

  override forward(record: AnyRecord, child?: string): MaybePromise<void> {
    if (this.#callCount === 0) {
      throw new ProcessingFailure(
        'processing',
        `${this.name} called forward() outside of process() and its punctuators, where no commit would cover the ` +
          'record. Return the promise of asynchronous work, and use context.schedule() or a timerStore in place of setTimeout',
      )
    }
    const earlier = this.#forwarding
    // Check the child's name now, so that `forward` throws immediately for an unknown child, even if the record has to
    // wait for earlier records.
    if (earlier !== undefined && child !== undefined) this.childNamed(child)
    const done = earlier === undefined ? super.forward(record, child) : earlier.then(() => super.forward(record, child))
    if (done === undefined) return
    this.#forwarding = done
    // `#finish` reports a failure. Until then it must not count as an unhandled rejection.
    const settle = (isFailed: boolean) => () => {
      if (this.#forwarding === done && !isFailed) this.#forwarding = undefined
    }
    done.then(settle(false), settle(true))
    return done
  }

  override schedule(schedule: Schedule, punctuate: (timestamp: number) => MaybePromise<void>): Cancellable {
    return super.schedule(schedule, (timestamp) => whenReady(this.#initializing, () => this.#run(punctuate, timestamp)))
  }

  override onTimer(timer: Timer<unknown, unknown>): MaybePromise<void> {
    return whenReady(this.#initializing, () => this.#run((due) => super.onTimer(due), timer))
  }

  protected override work(record: AnyRecord): MaybePromise<void> {
    if (this.#initializing === undefined) return this.#run(this.#process, record)
    return this.#initializing.then(() => this.#run(this.#process, record))
  }

  readonly #process = (record: AnyRecord) => this.processor.process(record)

  #run<T>(act: (argument: T) => MaybePromise<void>, argument: T): MaybePromise<void> {
    this.#callCount++
    let done: MaybePromise<void>
    try {
      done = act(argument)
    } catch (error) {
      if (this.#forwarding !== undefined) return this.#finish(Promise.reject(error))
      this.#callCount--
      throw error
    }
    if (isPromise(done) || this.#forwarding !== undefined) return this.#finish(done)
    this.#callCount--
  }

  async #finish(done: MaybePromise<void>): Promise<void> {
    try {
      await done
    } finally {
      try {
        while (this.#forwarding !== undefined) await this.#forwarding
      } finally {
        this.#callCount--
      }
    }
  }
}
