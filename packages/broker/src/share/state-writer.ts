import type { Clock } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import type { Deliveries, DeliveryChanges } from './deliveries.ts'

export interface StateWriterOptions {
  readonly clock: Pick<Clock, 'afterTurn'>
  readonly deliveries: Deliveries
  /** Persists changes. It retries internally, and rejects only if this leader may no longer write. */
  readonly write: (changes: DeliveryChanges) => Promise<void>
  readonly onStored: () => void
  readonly onFailure: (error: unknown) => void
}

/** Called when a write has ended, without `error` if it succeeded. */
export type WriteWaiter = (error?: KafkaError) => void

/**
 * Persists the state changes of one share partition. One write is in flight at a time, and changes made meanwhile go
 * into the next write.
 */
export class StateWriter {
  readonly #options: StateWriterOptions
  #isBusy = false
  #failure: KafkaError | undefined
  #waitingForThis: WriteWaiter[] = []
  #waitingForNext: WriteWaiter[] = []

  constructor(options: StateWriterOptions) {
    this.#options = options
  }

  get isIdle(): boolean {
    return !this.#isBusy
  }

  onChange(): void {
    if (this.#isBusy) return
    this.#isBusy = true
    this.#options.clock.afterTurn(() => void this.#writeAll())
  }

  /** Calls back when all changes so far are persisted. */
  whenStored(waiter: WriteWaiter): void {
    if (this.#failure !== undefined || !this.#isBusy) waiter(this.#failure)
    else if (this.#options.deliveries.hasChanges) this.#waitingForNext.push(waiter)
    else this.#waitingForThis.push(waiter)
  }

  close(failure = new KafkaError('NOT_LEADER_OR_FOLLOWER')): void {
    this.#failure = failure
    for (const waiter of [...this.#waitingForThis.splice(0), ...this.#waitingForNext.splice(0)]) waiter(failure)
  }

  async #writeAll(): Promise<void> {
    const { deliveries, write, onStored, onFailure } = this.#options
    try {
      while (deliveries.hasChanges && this.#failure === undefined) {
        this.#waitingForThis = this.#waitingForNext
        this.#waitingForNext = []
        const changes = deliveries.takeChanges()
        await write(changes)
        deliveries.stored(changes)
        for (const waiter of this.#waitingForThis.splice(0)) waiter()
        if (deliveries.hasChanges) onStored()
      }
      this.#isBusy = false
      onStored()
    } catch (error) {
      onFailure(error)
    }
  }
}
