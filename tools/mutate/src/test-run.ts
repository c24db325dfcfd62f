import { join } from 'node:path'
import type {} from 'vitest'
import { createVitest, type TestSpecification, type Vitest } from 'vitest/node'

declare module 'vitest' {
  interface ProvidedContext {
    /** The time limit for one test file. */
    limitMs: number
  }
}

/** Runs the same test files repeatedly, each time with a different mutation of one source file. */
export class TestRun {
  readonly #vitest: Vitest
  readonly #source: { readonly path: string; text: string | undefined }
  #tests: { readonly specification: TestSpecification; limitMs: number }[]

  readonly #slackMs: number

  private constructor(
    vitest: Vitest,
    source: { path: string; text: string | undefined },
    tests: TestSpecification[],
    slackMs: number,
  ) {
    this.#vitest = vitest
    this.#source = source
    this.#slackMs = slackMs
    this.#tests = tests.map((specification) => ({ specification, limitMs: FIRST_LIMIT_MS }))
  }

  /**
   * `tests` are paths or substrings of paths. Each test file may take five times its normal duration plus `slackMs`.
   */
  static async open(root: string, path: string, tests: readonly string[], { slackMs = 5_000 } = {}): Promise<TestRun> {
    const source: { path: string; text: string | undefined } = { path, text: undefined }
    const vitest = await createVitest(
      'test',
      {
        root,
        watch: true,
        maxWorkers: 1,
        bail: 1,
        // A reused process would keep the previously loaded source.
        isolate: true,
        silent: true,
        reporters: [{}],
        setupFiles: [join(import.meta.dirname, '..', 'bin', 'watchdog.js')],
      },
      {
        server: { watch: null },
        plugins: [
          {
            name: 'changed source',
            enforce: 'pre',
            load: (id) => (id.split('?')[0] === source.path ? source.text : undefined),
          },
        ],
      },
    )
    const found = await vitest.globTestSpecifications([...tests])
    const rankOf = ({ moduleId }: TestSpecification) => tests.findIndex((test) => moduleId.includes(test))
    return new TestRun(
      vitest,
      source,
      found.sort((left, right) => rankOf(left) - rankOf(right)),
      slackMs,
    )
  }

  get testCount(): number {
    return this.#tests.length
  }

  /** Runs the tests without a mutation to measure their duration. Returns the path of a failing test file, if any. */
  async rehearse(): Promise<string | undefined> {
    for (const test of this.#tests) {
      const startedMs = performance.now()
      if (!(await this.#passes(test))) return test.specification.moduleId
      test.limitMs = this.#slackMs + 5 * (performance.now() - startedMs)
    }
    return undefined
  }

  /** Whether a test fails or times out with this source text. `undefined` means the original text. */
  async notices(text: string | undefined): Promise<boolean> {
    this.#source.text = text
    this.#forgetSource()
    for (const test of this.#tests) if (!(await this.#passes(test))) return true
    return false
  }

  /** Invalidates only the mutated file. Its importers stay cached, which is faster and ignores concurrent edits. */
  #forgetSource(): void {
    for (const { vite } of this.#vitest.projects) {
      for (const { moduleGraph } of Object.values(vite.environments)) {
        for (const module of moduleGraph.getModulesByFile(this.#source.path) ?? []) module.transformResult = null
      }
    }
  }

  async close(): Promise<void> {
    await this.#vitest.close()
  }

  async #passes({ specification, limitMs }: { specification: TestSpecification; limitMs: number }): Promise<boolean> {
    this.#vitest.provide('limitMs', limitMs)
    const { testModules, unhandledErrors } = await this.#vitest.runTestSpecifications([specification])
    // `testModules` also contains earlier results of other test files.
    const module = testModules.find(({ moduleId }) => moduleId === specification.moduleId)
    return unhandledErrors.length === 0 && module?.state() === 'passed'
  }
}

const FIRST_LIMIT_MS = 300_000
