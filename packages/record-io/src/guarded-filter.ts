import { on } from 'node:events'
import { compileFunction } from 'node:vm'
import { type Clock, Mutex, pushAll } from '@ottla/platform'
import { startModuleThread } from '@ottla/platform/node'
import { type FilterInput, filterInputOf, variablesIn } from './filter-input.ts'
import type { FilterAnswer, FilterFailures, FilterThreadData } from './filter-thread.ts'
import type { FilterLimits } from './script-filter.ts'
import type { ShownRecord } from './shown-record.ts'
import { InputError, UsageError } from './user-errors.ts'

export interface GuardedFilterOptions {
  readonly limits: FilterLimits
  /** The filter's name in errors. */
  readonly label: string
  readonly clock: Pick<Clock, 'sleep'>
  /** Closes the filter when aborted. */
  readonly signal?: AbortSignal | undefined
}

/**
 * Limits for one batch of records sent to the filter thread: its run time as estimated from earlier records, its record
 * count and its text size.
 */
const PORTION_MS = 50
const PORTION_RECORDS_MAX = 2_000
const PORTION_CHARACTERS = 1024 * 1024
/** A filter that takes longer than this per record is throttled: it sleeps ten times as long as it has run. */
const COSTLY_MS = 2
const COSTLY_PORTION_MS = 25

/** A `ScriptFilter` for servers. It runs on its own thread, so that one caller's filter does not block the others. */
export class GuardedFilter {
  failures: FilterFailures = { failedCount: 0, firstFailure: undefined }
  readonly #options: GuardedFilterOptions
  readonly #expression: string
  readonly #names: readonly string[]
  readonly #thread: ReturnType<typeof startModuleThread>
  readonly #answers: AsyncIterator<unknown[]>
  readonly #mutex = new Mutex()
  readonly #ended = new AbortController()
  #portionRecords = 16

  /** Compiles a filter and starts its thread. The caller must close the filter or abort its signal. */
  static async compile(expression: string, options: GuardedFilterOptions): Promise<GuardedFilter> {
    try {
      // Check that the filter is a single valid expression, without running it. Otherwise a filter could close its
      // wrapper function, and the code after it would run in the script engine at compile time, where no timeout
      // applies.
      compileFunction(`"use strict"; return (${expression}\n)`)
    } catch (error) {
      throw new UsageError(`${options.label} is not a valid JavaScript expression: ${(error as Error).message}`)
    }
    const { url } = await import('./filter-thread.ts')
    options.signal?.throwIfAborted()
    const filter = new GuardedFilter(url, expression, options)
    await filter.#nextAnswer()
    return filter
  }

  private constructor(url: string, expression: string, options: GuardedFilterOptions) {
    const { limits, label, signal } = options
    const data: FilterThreadData = { expression, limits, label }
    this.#options = options
    this.#expression = expression
    this.#names = variablesIn(expression)
    this.#thread = startModuleThread(url, { data, expected: 'the program of a filter', execArgv: [] })
    this.#answers = on(this.#thread, 'message', { signal: this.#ended.signal })
    this.#thread.once('exit', () => this.close())
    signal?.addEventListener('abort', () => this.close(), { signal: this.#ended.signal })
  }

  /** Returns whether each record matches. Rejects if the filter exceeds a limit or uses an unknown variable. */
  test(records: readonly ShownRecord[], signal?: AbortSignal): Promise<boolean[]> {
    return this.#mutex.runExclusive(async () => {
      const verdicts: boolean[] = []
      while (verdicts.length < records.length) {
        signal?.throwIfAborted()
        this.#thread.postMessage(this.#portionOf(records, verdicts.length))
        const { verdicts: some, tookMs } = await this.#nextAnswer()
        pushAll(verdicts, some)
        const eachMs = tookMs / some.length
        this.#portionRecords = Math.min(Math.ceil(PORTION_MS / eachMs), PORTION_RECORDS_MAX)
        if (eachMs > COSTLY_MS && tookMs > COSTLY_PORTION_MS) await this.#options.clock.sleep(10 * tookMs, signal)
      }
      return verdicts
    })
  }

  /** Terminates the thread, even in the middle of a record. Idempotent. */
  close(): void {
    // Thread errors normally reject the pending call. After closing there is none, so they are ignored.
    if (!this.#ended.signal.aborted) this.#thread.on('error', () => {})
    this.#ended.abort()
    void this.#thread.terminate()
  }

  #portionOf(records: readonly ShownRecord[], start: number): FilterInput[] {
    const inputs: FilterInput[] = []
    let characters = 0
    for (const record of records.slice(start, start + this.#portionRecords)) {
      if (characters >= PORTION_CHARACTERS) break
      const input = filterInputOf(record, this.#names, this.#expression)
      inputs.push(input)
      characters += input.json.length
    }
    return inputs
  }

  async #nextAnswer(): Promise<Extract<FilterAnswer, { verdicts: unknown }>> {
    try {
      const { value, done } = await this.#answers.next()
      if (done) throw new Error(`${this.#options.label} is closed`)
      const answer = value[0] as FilterAnswer
      if ('problem' in answer) throw new (answer.isUsage ? UsageError : InputError)(answer.problem)
      this.failures = answer.failures
      return answer
    } catch (error) {
      this.close()
      throw error
    }
  }
}
