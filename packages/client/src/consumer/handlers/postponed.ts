import type { Timer } from '@ottla/platform'
import type { Taken } from '../fetch/record-source.ts'
import type { RunReader } from './run-reader.ts'

/** The records of retry topics that wait until they are due. */
export class Postponed<Item> {
  readonly #reader: RunReader
  readonly #timers = new Map<Taken<Item>, Timer>()
  readonly #due: Taken<Item>[] = []

  constructor(reader: RunReader) {
    this.#reader = reader
  }

  /** Blocks the record's partition, whose later records are due even later. A rebalance does not wait for the record. */
  add(taken: Taken<Item>, delayMs: number): void {
    taken.partition.setHold('postponed', true)
    taken.progress.abandon()
    const timer = this.#reader.clock.setTimer(delayMs, () => {
      this.#timers.delete(taken)
      this.#due.push(taken)
      this.#reader.wake()
    })
    this.#timers.set(taken, timer)
  }

  /** Returns a record that is due. One of a paused or busy partition keeps waiting. */
  takeDue(): Taken<Item> | undefined {
    if (this.#due.length === 0) return undefined
    const index = this.#due.findIndex(
      ({ partition }) => !(partition.isPaused || partition.isBusy) || partition.isLeaving,
    )
    if (index < 0 || this.#reader.isEnding()) return undefined
    const [taken] = this.#due.splice(index, 1)
    const { partition, progress } = taken!
    partition.setHold('postponed', false)
    if (partition.position.progress !== progress || partition.isLeaving) return this.takeDue()
    progress.undoAbandon()
    return taken
  }

  /** Rewinds to all waiting records, after the last handler has ended. */
  giveBack(): void {
    for (const timer of this.#timers.values()) timer.cancel()
    for (const taken of [...this.#timers.keys(), ...this.#due]) {
      taken.partition.setHold('postponed', false)
      this.#reader.giveBack(taken)
    }
  }
}
