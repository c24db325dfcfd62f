import { operator } from '../../operators/operator.ts'
import type { StreamRecord } from '../../record.ts'
import { Step } from '../step.ts'
import type { TaskWork } from '../task-work.ts'
import type { AheadRecord } from './ahead-record.ts'
import { type CallQueue, DirectCallQueue } from './call-queue.ts'

type AnyRecord = StreamRecord<unknown, unknown>

/**
 * Cuts the steps of a task in two at its calls. The steps from a source to a call have no state, and run as soon as a
 * record is fetched. Each edge that leaves them gets a step that keeps its records in the task's `AheadRecord`. See
 * docs/internals/streams-calls.md.
 */
export class ReadAhead {
  readonly queues: CallQueue[] = []
  isClosed = false
  readonly #task: TaskWork
  /** Whether each visited step leads to a call. */
  readonly #isInFront = new Map<Step, boolean>()
  readonly #collectors = new Map<Step, Step>()

  constructor(task: TaskWork, sources: readonly Step[]) {
    this.#task = task
    for (const source of sources) this.#cut(source)
  }

  hasCalls(source: Step): boolean {
    return this.#isInFront.get(source) === true
  }

  close(): void {
    this.isClosed = true
    for (const queue of this.queues) queue.dropClosed()
  }

  #cut(step: Step): boolean {
    const known = this.#isInFront.get(step)
    if (known !== undefined) return known
    const leads = step.children.map((child) => child.callSpec !== undefined || this.#cut(child))
    const isInFront = leads.includes(true)
    this.#isInFront.set(step, isInFront)
    for (const [index, child] of isInFront ? step.children.entries() : []) {
      if (child.callSpec !== undefined) step.children[index] = this.#collectorOf(child)
      else if (!leads[index])
        step.children[index] = this.#standIn(child, (ahead, record) =>
          ahead.deliveries.push(() => child.process(record)),
        )
    }
    return isInFront
  }

  #collectorOf(call: Step): Step {
    const known = this.#collectors.get(call)
    if (known !== undefined) return known
    const task = this.#task
    const queue = task.host.callQueueOf?.(call.name, call.callSpec!) ?? new DirectCallQueue(call.name, call.callSpec!)
    const collector = this.#standIn(call, (ahead, record) => {
      let result: AnyRecord | undefined
      ahead.deliveries.push(() => {
        call.processedCount++
        return result && call.forward(result)
      })
      ahead.pendingCount++
      queue.add({
        key: record.key,
        value: record.value,
        origin: task.metadata!,
        owner: this,
        succeed(value) {
          result = record.withValue(value ?? null)
          ahead.pendingCount--
        },
        fail(error) {
          ahead.failures.push(() => task.failed(call.name, error))
          ahead.pendingCount--
        },
      })
    })
    this.queues.push(queue)
    this.#collectors.set(call, collector)
    return collector
  }

  /** The step has the name of the one that it replaces, because a branch forwards by name. */
  #standIn({ name }: Step, keep: (ahead: AheadRecord, record: AnyRecord) => void): Step {
    const work = operator(() => (record: AnyRecord) => void keep(this.#task.outcomes.ahead!, record))
    const step = new Step(name, this.#task, work)
    step.init()
    return step
  }
}
