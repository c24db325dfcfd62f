import { RetriableError } from '@ottla/connect-data'
import type { RecordMapper } from '../plugin.ts'
import type { ConnectRecord } from '../record.ts'
import { diagnose } from './outage-policy.ts'
import type { TaskScope } from './task-scope.ts'
import { Changes } from './waiting.ts'

/** Calls a task's mapper, and opens it again after an error that the task waits for, because its connections may be broken. */
export class MapperSlot {
  readonly #mapper: RecordMapper
  readonly #callEnds = new Changes()
  #scope!: TaskScope
  #state: 'open' | 'suspect' | 'closed' = 'closed'
  #runningCount = 0
  #reopening: Promise<void> | undefined

  constructor(mapper: RecordMapper) {
    this.#mapper = mapper
  }

  async open(scope: TaskScope): Promise<void> {
    this.#scope = scope
    scope.onClose(() => this.#close())
    await this.#open()
  }

  map<R extends ConnectRecord>(record: R): R[] | Promise<R[]> {
    if (this.#state === 'open') return this.#call(record)
    this.#reopening ??= this.#reopen().finally(() => {
      this.#reopening = undefined
    })
    return this.#reopening.then(() => this.map(record))
  }

  #call<R extends ConnectRecord>(record: R): R[] | Promise<R[]> {
    try {
      const result = this.#scope.handle('a converter or transform', (call) => this.#mapper.map(record, call))
      return result instanceof Promise ? this.#track(result) : result
    } catch (error) {
      this.#noteFailure(error)
      throw error
    }
  }

  async #track<Result>(call: Promise<Result>): Promise<Result> {
    this.#runningCount += 1
    try {
      return await call
    } catch (error) {
      this.#noteFailure(error)
      throw error
    } finally {
      if (--this.#runningCount === 0) this.#callEnds.notify()
    }
  }

  #noteFailure(error: unknown): void {
    if (this.#state === 'open' && !(error instanceof RetriableError) && this.#scope.policy.awaits(diagnose(error)))
      this.#state = 'suspect'
  }

  async #reopen(): Promise<void> {
    const scope = this.#scope
    // Closing their connections would make the running calls fail too.
    await this.#callEnds.until(() => this.#runningCount === 0)
    scope.signal.throwIfAborted()
    await scope.awaitStop(scope.attempt('stop', () => this.#close()))
    scope.signal.throwIfAborted()
    try {
      await this.#open()
    } catch (error) {
      // No record is at fault, so the error must not set one aside.
      if (!scope.policy.awaits(diagnose(error))) scope.fail(error)
      throw error
    }
    scope.signal.throwIfAborted()
  }

  async #open(): Promise<void> {
    const scope = this.#scope
    await scope.call('start', () => this.#mapper.open(scope.context))
    this.#state = 'open'
    if (scope.isClosed) await this.#close()
  }

  async #close(): Promise<void> {
    if (this.#state === 'closed') return
    this.#state = 'closed'
    await this.#mapper.close()
  }
}
