import type { TaskTable, Workers, WorkerTasks } from '../workers.ts'
import type { Incarnation } from './incarnation.ts'
import type { SeededRandom } from './random.ts'

export interface SimulatedWorkersOptions {
  tasks?: TaskTable
  /** The range of a task's duration. */
  taskMs?: readonly [number, number]
}

/** Runs each worker task as a single simulation event after a random delay. */
export class SimulatedWorkers implements Workers {
  readonly #incarnation: Incarnation
  readonly #random: SeededRandom
  readonly #tasks: TaskTable
  readonly #taskMs: readonly [number, number]

  constructor(incarnation: Incarnation, random: SeededRandom, options: SimulatedWorkersOptions) {
    this.#incarnation = incarnation
    this.#random = random
    this.#tasks = options.tasks ?? {}
    this.#taskMs = options.taskMs ?? [0.1, 20]
  }

  async run<Name extends keyof WorkerTasks & string>(
    name: Name,
    input: WorkerTasks[Name]['input'],
    transfer: readonly ArrayBuffer[] = [],
  ): Promise<WorkerTasks[Name]['output']> {
    const task = (this.#tasks as Record<string, ((input: unknown, transfer: () => void) => unknown) | undefined>)[name]
    if (task === undefined) throw new Error(`no task is called ${name}`)
    // Clone and transfer the input as for a real thread, so that code that relies on shared memory fails here too.
    const own: unknown = structuredClone(input, { transfer: [...transfer] })
    const output = await this.#incarnation.perform(this.#random.between(this.#taskMs), 'task', () =>
      task(own, () => undefined),
    )
    return output as WorkerTasks[Name]['output']
  }

  close(): Promise<void> {
    return Promise.resolve()
  }
}
