import { assert } from '@ottla/platform'
import type { MaybePromise } from '@ottla/protocol/compression'
import type { AppendOptions, AppendResult } from '../batches/append.ts'
import type { Validated } from '../batches/batch-validator.ts'

interface Arrival {
  /**
   * The callback that passes this queued append on to be written, or undefined while the append is still being
   * validated.
   */
  admit: (() => void) | undefined
}

type Admit = (validated: Validated, options: AppendOptions, resolve: (result: AppendResult) => void) => void

/**
 * Orders the appends to one log. An append waits here during its validation, which may run on another thread, and
 * during operations that block appends. Appends are admitted in arrival order.
 */
export class AppendQueue {
  readonly #admit: Admit
  /** The appends that are still being validated, and those queued after them. */
  readonly #arrivals: Arrival[] = []
  /** The actions deferred while the queue is held, or undefined if it is not held. */
  #held: (() => void)[] | undefined

  constructor(admit: Admit) {
    this.#admit = admit
  }

  get isHeld(): boolean {
    return this.#held !== undefined
  }

  /** Queues an append ahead of all later ones. Rejects only if validation rejects. */
  enter(validated: MaybePromise<Validated>, options: AppendOptions): Promise<AppendResult> {
    return new Promise((resolve, reject) => {
      const admit = (result: Validated) => this.#admit(result, options, resolve)
      if (validated instanceof Promise) this.#arrive(validated, admit, reject)
      else this.inTurn(() => admit(validated))
    })
  }

  /** Runs `action` after all earlier entries have been admitted, or immediately if the queue is empty. */
  inTurn(action: () => void): void {
    if (this.#held !== undefined) this.#held.push(() => this.inTurn(action))
    else if (this.#arrivals.length === 0) action()
    else this.#arrivals.push({ admit: action })
  }

  /** Defers an append until the held queue is released. */
  afterHold(append: () => Promise<AppendResult>): Promise<AppendResult> {
    const held = this.#held
    assert(held !== undefined, 'an append is deferred only while the queue is held')
    return new Promise((resolve, reject) => {
      held.push(() => append().then(resolve, reject))
    })
  }

  /** Blocks admission until `work` has finished. */
  async hold<T>(work: () => Promise<T>): Promise<T> {
    assert(this.#held === undefined, 'only one operation at a time blocks the appends to a log')
    this.#held = []
    try {
      return await work()
    } finally {
      const waiting = this.#held
      this.#held = undefined
      this.#admitArrivals()
      for (const begin of waiting) begin()
    }
  }

  #arrive(
    validating: Promise<Validated>,
    admit: (validated: Validated) => void,
    reject: (error: unknown) => void,
  ): void {
    const arrival: Arrival = { admit: undefined }
    this.#arrivals.push(arrival)
    validating.then(
      (validated) => {
        arrival.admit = () => admit(validated)
        this.#admitArrivals()
      },
      (error: unknown) => {
        this.#arrivals.splice(this.#arrivals.indexOf(arrival), 1)
        reject(error)
        this.#admitArrivals()
      },
    )
  }

  #admitArrivals(): void {
    if (this.#held !== undefined) return
    for (let admit = this.#arrivals[0]?.admit; admit !== undefined; admit = this.#arrivals[0]?.admit) {
      this.#arrivals.shift()
      admit()
    }
  }
}
