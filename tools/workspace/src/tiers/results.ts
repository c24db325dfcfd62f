import type { TestCase, TestModule } from 'vitest/node'
import { skipIsExpected } from './expected-skips.ts'

/** The outcome of the tests of a package or a suite. */
export class Results {
  passed = 0
  /** The tests that did not run, because they have passed with the same inputs. */
  reused = 0
  /** The time of the files, added up over all workers. */
  seconds = 0
  /** One line for each failed test. */
  readonly failures: string[] = []
  /** One line for each skipped test. Tests with the same reason in one file have the same line. */
  readonly skips: string[] = []
  /** One line for each time that a test ran again. */
  readonly retries: string[] = []
  #hasUnexpectedSkip = false

  /** Whether another run with the same inputs can be expected to pass. A skipped test may only lack a server for now. */
  get isRepeatable(): boolean {
    return this.failures.length === 0 && this.retries.length === 0 && !this.#hasUnexpectedSkip
  }

  add(other: Results): void {
    this.passed += other.passed
    this.reused += other.reused
    this.seconds += other.seconds
    for (const list of ['failures', 'skips', 'retries'] as const) this[list].push(...other[list])
    this.#hasUnexpectedSkip ||= other.#hasUnexpectedSkip
  }

  /** Adds some tests of a file. If `rejectsSkips` is set, a skip that `expected-skips.ts` does not list is a failure. */
  addFile(module: TestModule, tests: readonly TestCase[], rejectsSkips: boolean): void {
    const file = module.relativeModuleId
    const failedBefore = this.failures.length
    const { collectDuration, duration } = module.diagnostic()
    this.seconds += (collectDuration + duration) / 1000
    // An error outside a test, as in an import or a hook, counts as one failure. Vitest skips the tests after it.
    for (const suite of [module, ...module.children.allSuites()]) {
      const [error] = suite.errors()
      if (error !== undefined) this.addFailure(file, error)
    }
    const hasBrokenHook = this.failures.length > failedBefore

    for (const test of tests) {
      const result = test.result()
      const place = `${file} > ${test.fullName}`
      const retries = test.annotations().filter(({ type }) => type === 'retry')
      this.retries.push(...retries.map(({ message }) => `${place}: ${shorten(message)}`))
      if (test.diagnostic()?.retryCount) this.retries.push(`${place}: retried by vitest`)

      if (result.state === 'skipped' && !skipIsExpected(place, result.note)) this.#hasUnexpectedSkip = true
      if (result.state === 'passed') this.passed++
      else if (result.state === 'failed') this.addFailure(place, result.errors[0])
      else if (result.state === 'pending') this.failures.push(`${place}: did not finish`)
      else if (rejectsSkips && !hasBrokenHook && !skipIsExpected(place, result.note))
        this.failures.push(`${place}: skipped in CI${result.note === undefined ? '' : ` (${shorten(result.note)})`}`)
      else this.skips.push(`${file}: ${result.note ?? test.fullName.split(' > ')[0]}`)
    }
    if (!module.ok() && this.failures.length === failedBefore) this.addFailure(file, undefined)
  }

  addFailure(place: string, error: { message?: string; stacks?: { file: string; line: number }[] } | undefined): void {
    const line = error?.stacks?.find(({ file }) => file.endsWith('.test.ts'))?.line
    this.failures.push(`${place}${line === undefined ? '' : ` (line ${line})`}: ${shorten(error?.message ?? 'failed')}`)
  }
}

export function formatOutcome(name: string, { passed, reused, seconds, failures, skips }: Results): string {
  const counts = `${passed} passed${failures.length > 0 ? `, ${failures.length} failed` : ''}${reused > 0 ? `, ${reused} reused` : ''}`
  const reasons = [...new Set(skips)].map(
    (line) => `      skipped ${skips.filter((one) => one === line).length} in ${line}`,
  )
  const title = `${failures.length > 0 ? 'FAILED' : 'ok'}  ${name}: ${counts} (${seconds.toFixed(0)} s)`
  return [title, ...reasons].join('\n')
}

/**
 * Returns the closing lines of a run, because CI services often keep only the end of a long log. A failed step counts as
 * one failure, so that the last line never looks better than the run was.
 */
export function formatSummary(
  outcomes: readonly Results[],
  failedSteps: readonly string[],
  unstored: readonly string[] = [],
): string {
  const failures = [...failedSteps, ...outcomes.flatMap((outcome) => outcome.failures)]
  const passed = outcomes.reduce((sum, outcome) => sum + outcome.passed, 0)
  const reused = outcomes.reduce((sum, outcome) => sum + outcome.reused, 0)
  return [
    ...unstored.slice(0, UNSTORED_SHOWN).map((line) => `not stored: ${line}`),
    ...outcomes.flatMap(({ retries }) => retries).map((line) => `retried: ${line}`),
    ...failures.slice(0, FAILURES_SHOWN).map((line) => `failed: ${line}`),
    ...(reused > 0 ? [`${reused} reused from earlier runs with the same inputs`] : []),
    `${passed} passed, ${failures.length} failed, ${outcomes.flatMap(({ skips }) => skips).length} skipped`,
  ].join('\n')
}

const FAILURES_SHOWN = 30
const UNSTORED_SHOWN = 10

function shorten(message: string): string {
  return message.replace(/\s+/g, ' ').slice(0, 300)
}
