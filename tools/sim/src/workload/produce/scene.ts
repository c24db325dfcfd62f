import type { SimulatedBroker } from '@ottla/broker/testing'
import type { World } from '@ottla/platform/simulated'
import type { SentBatches } from '../../checkers/sent-batch.ts'
import type { TopicChecker } from '../../checkers/topic-checker.ts'
import type { ProducePlan } from './produce-plan.ts'

/** The state shared by all parts of a run. */
export interface Scene {
  readonly world: World
  readonly plan: ProducePlan
  readonly broker: SimulatedBroker
  readonly gate: Gate
  readonly sent: SentBatches
  readonly topics: TopicChecker
  /** The broker's incarnation counters, which `Executioner` updates. */
  readonly lives: Lives
  /** When set, clients finish their pending work and start nothing new. */
  isEnding: boolean
  readonly counts: Counts
  /** Fails the run with an error from background work. */
  readonly fail: (error: unknown) => void
}

export interface Lives {
  /** Incremented when the broker process starts to shut down and when it ends. */
  process: number
  /** The number of power losses. */
  machine: number
  /** Whether the broker is shutting down cleanly, and so may reject requests. */
  isStopping: boolean
}

/** Activity counters for the run's summary, which show that the run exercised something. */
export interface Counts {
  sent: number
  acknowledged: number
  read: number
  created: number
  deleted: number
  refused: number
}

/** Blocks clients while `Inspector` checks which data survived a power loss. */
export class Gate {
  #isOpen = true
  #waiting: (() => void)[] = []

  close(): void {
    this.#isOpen = false
  }

  open(): void {
    this.#isOpen = true
    for (const pass of this.#waiting.splice(0)) pass()
  }

  async pass(): Promise<void> {
    while (!this.#isOpen) await new Promise<void>((resolve) => this.#waiting.push(resolve))
  }
}
