import { on } from 'node:events'
import { createContext, Script } from 'node:vm'
import type { ThreadProgram } from '@ottla/platform/node'
import type { FilterInput } from './filter-input.ts'
import type { FilterLimits, ScriptFilter } from './script-filter.ts'
import { InputError, UsageError } from './user-errors.ts'

/**
 * The URL for the worker thread to load. Import this module only dynamically, so that a bundler emits it as a separate
 * file.
 */
export const url = import.meta.url

export interface FilterThreadData {
  readonly expression: string
  readonly limits: FilterLimits
  readonly label: string
}

export interface FilterFailures {
  readonly failedCount: number
  readonly firstFailure: string | undefined
}

/** The thread's response to its start and to each list of inputs. The thread exits after reporting a problem. */
export type FilterAnswer =
  | { readonly verdicts: readonly boolean[]; readonly failures: FilterFailures; readonly tookMs: number }
  | { readonly problem: string; readonly isUsage: boolean }

/**
 * The watchdog timer is restarted after this much filtering time, so that its timeout applies to roughly one record.
 */
const SLICE_MS = 20
/**
 * The watchdog timeout. The script engine cannot interrupt its own built-in functions, so Node terminates them after
 * this time.
 */
const WATCHDOG_MS = 2_000

const nowMs = () => process.uptime() * 1_000

const program: ThreadProgram<FilterThreadData> = {
  async serve(port, { expression, limits, label }) {
    const { ScriptFilter } = await import('./script-filter.ts')
    try {
      const test = watchedTest(await ScriptFilter.compile(expression, limits, label), label)
      port.postMessage(test([]))
      for await (const [inputs] of on(port, 'message')) port.postMessage(test(inputs as FilterInput[]))
    } catch (error) {
      if (!(error instanceof UsageError || error instanceof InputError)) throw error
      port.postMessage({ problem: error.message, isUsage: error instanceof UsageError } satisfies FilterAnswer)
    }
  },
}

export default program

function watchedTest(filter: ScriptFilter, label: string): (inputs: readonly FilterInput[]) => FilterAnswer {
  const script = new Script('work()')
  const context = createContext({})
  return (inputs) => {
    const startMs = nowMs()
    const verdicts: boolean[] = []
    context.work = () => {
      const untilMs = nowMs() + SLICE_MS
      do verdicts.push(filter.matchesInput(inputs[verdicts.length]!))
      while (verdicts.length < inputs.length && nowMs() < untilMs)
    }
    try {
      while (verdicts.length < inputs.length) script.runInContext(context, { timeout: WATCHDOG_MS })
    } catch (error) {
      if ((error as { code?: unknown }).code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error
      throw new InputError(`${label} took more than ${WATCHDOG_MS} ms for one record`)
    }
    const { failedCount, firstFailure } = filter
    return { verdicts, failures: { failedCount, firstFailure }, tookMs: nowMs() - startMs }
  }
}
