import type { CallContext } from '@ottla/client'
import { isThenable } from '@ottla/client/internal/user-code'
import type { SinkContext, SinkPlugin, SinkTask } from '../../define/connector.ts'
import type { SinkRecord } from '../../record.ts'
import type { TaskScope } from '../task-scope.ts'
import { OrdinaryRecords } from './ordinary-records.ts'
import { nameOf, type SinkPartitions } from './sink-partitions.ts'

/** Holds a sink's task. A failed one can be replaced while its consumer stays in the group, and keeps its records. */
export class TaskSlot {
  task!: SinkTask
  /** Whether a record that `put` has accepted may be unwritten, and who then says what is safe to commit. */
  buffering: 'none' | 'flush' | 'preCommit' = 'none'
  isRetired = false
  readonly #scope: TaskScope
  readonly #plugin: SinkPlugin
  readonly #partitions: SinkPartitions
  readonly #context: SinkContext
  readonly #ordinary: OrdinaryRecords | undefined
  #stopping = new AbortController()

  constructor(scope: TaskScope, plugin: SinkPlugin, partitions: SinkPartitions, context: SinkContext) {
    this.#scope = scope
    this.#plugin = plugin
    this.#partitions = partitions
    this.#ordinary = plugin.takesConnectValues || plugin.parsesJson ? undefined : new OrdinaryRecords(scope)
    this.#context = this.#ordinary?.adapt(context) ?? context
    scope.signal.addEventListener('abort', () => this.#stopping.abort(scope.signal.reason), { once: true })
  }

  async start(): Promise<void> {
    const scope = this.#scope
    this.#stopping = new AbortController()
    if (scope.signal.aborted) this.#stopping.abort(scope.signal.reason)
    const context = { ...this.#context, signal: this.#stopping.signal }
    this.task = await scope.call('start', () => this.#plugin.startTask(scope.spec.task, context))
    this.buffering = this.task.preCommit ? 'preCommit' : this.task.flush ? 'flush' : 'none'
    this.isRetired = false
    const { all } = this.#partitions
    if (all.length > 0) await scope.call('open', () => this.task.open?.(all.map(nameOf)))
  }

  /** Passes records to the task, in the form that its plug-in takes. */
  put(records: readonly SinkRecord[], call: CallContext): void | Promise<void> {
    const ordinary = this.#ordinary
    if (ordinary === undefined) return this.task.put(records, call)
    const copies = records.map((record) => ordinary.copy(record))
    // The task may empty the array that it gets.
    const result = this.task.put([...copies], call)
    return isThenable(result)
      ? Promise.resolve(result).then(() => ordinary.checkDigits(copies))
      : ordinary.checkDigits(copies)
  }

  /** Stops the task without a flush, which ends its connections and discards its buffer. */
  async retire(): Promise<void> {
    this.#stopping.abort()
    if (this.isRetired) return
    const scope = this.#scope
    const { task } = this
    const { needsKeyOrder = true, identifiesByOffset = false } = task
    this.task = { needsKeyOrder, identifiesByOffset, put: () => {} }
    this.isRetired = true
    const { all } = this.#partitions
    const stop = async () => {
      if (all.length > 0) await scope.attempt('close', () => task.close?.(all.map(nameOf)))
      await scope.attempt('stop', () => task.stop?.())
    }
    await scope.awaitStop(stop())
    for (const state of all) state.isPaused = false
  }
}
