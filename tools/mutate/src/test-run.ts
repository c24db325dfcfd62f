import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { ToolError } from '@ottla/rig'
import { transformSync } from 'esbuild'
import type {} from 'vitest'
import { createVitest, type TestModule, type Vitest } from 'vitest/node'
import { applyEdits } from './changes.ts'
import type { Mutation } from './typed-source.ts'

declare module 'vitest' {
  interface ProvidedContext {
    /** The time limit, and the changed code by the URL of the compiled file. */
    mutatedRun: { limitMs: number; modules: Record<string, string> }
  }
  interface TaskMeta {
    reached?: number[]
    shared?: number[]
  }
}

export interface Test {
  readonly id: string
  readonly durationMs: number
  readonly reached: ReadonlySet<Mutation>
}

export interface TestFile {
  readonly path: string
  readonly tests: readonly Test[]
  /** The mutations in code that runs outside the tests, such as at import. */
  readonly shared: ReadonlySet<Mutation>
  /** The time of a run without its tests. */
  readonly overheadMs: number
}

/** Runs test files against the compiled workspace with mutations, each time in a new process. */
export class TestRun {
  readonly #vitest: Vitest
  readonly #slackMs: number

  private constructor(vitest: Vitest, slackMs: number) {
    this.#vitest = vitest
    this.#slackMs = slackMs
  }

  /** A run may take five times its normal duration plus `slackMs`. */
  static async open(root: string, { slackMs = 5_000 } = {}): Promise<TestRun> {
    const { OTTLA_TEST_COMPILED = '' } = process.env
    process.env.OTTLA_TEST_COMPILED = '1'
    const vitest = await createVitest(
      'test',
      { root, watch: true, maxWorkers: 1, bail: 1, isolate: true, silent: true, reporters: [{}] },
      { server: { watch: null } },
    ).finally(() => Object.assign(process.env, { OTTLA_TEST_COMPILED }))
    vitest.getRootProject().config.setupFiles.unshift(join(import.meta.dirname, '..', 'bin', 'setup.js'))
    return new TestRun(vitest, slackMs)
  }

  /** Lists the test files whose paths contain one of the filters. */
  async findFiles(filters: readonly string[]): Promise<string[]> {
    return (await this.#vitest.globTestSpecifications([...filters])).map(({ moduleId }) => moduleId).sort()
  }

  /** Runs a file with the original code, and records which mutations its tests reach. */
  async survey(path: string, mutations: readonly Mutation[]): Promise<TestFile> {
    const probes = mutations.map((mutation, index) => {
      const { position, isStatement } = mutation.entry
      const isTopLevel = (mutation.source[position - 1] ?? '\n') === '\n'
      const text = `reachMutation(${index}, ${isTopLevel})${isStatement ? ';' : ' ? 0 : '}`
      return { ...mutation, start: position, end: position, text }
    })
    const startedMs = performance.now()
    const { module, isPassed } = await this.#run(path, probes, SURVEY_LIMIT_MS)
    if (module === undefined || !isPassed) throw new ToolError(`${path} fails without any mutation`)
    const passed = [...module.children.allTests('passed')]
    const select = (indexes: number[]) => new Set(indexes.flatMap((index) => mutations[index] ?? []))
    const tests = passed.map((test) => {
      const { reached = [], shared = [] } = test.meta()
      return { id: test.id, durationMs: test.diagnostic()?.duration ?? 0, reached: select([...reached, ...shared]) }
    })
    const overheadMs = Math.max(0, performance.now() - startedMs - sumDurations(tests))
    return { path, tests, overheadMs, shared: select(passed.at(-1)?.meta().shared ?? []) }
  }

  /** Returns the first test that fails, none if all pass, or all of them if the process hangs or crashes. */
  async findFailed(file: TestFile, tests: readonly Test[], mutations: readonly Mutation[]): Promise<readonly Test[]> {
    const limitMs = this.#slackMs + 5 * (file.overheadMs + sumDurations(tests))
    const { module, isPassed } = await this.#run(file.path, mutations, limitMs, tests)
    if (isPassed) return []
    const [failed] = module?.children.allTests('failed') ?? []
    const test = tests.find(({ id }) => id === failed?.id)
    return test === undefined ? tests : [test]
  }

  async close(): Promise<void> {
    await this.#vitest.close()
  }

  async #run(
    path: string,
    mutations: readonly Mutation[],
    limitMs: number,
    tests?: readonly Test[],
  ): Promise<{ module: TestModule | undefined; isPassed: boolean }> {
    const modules: Record<string, string> = {}
    for (const { path: mutated, source } of mutations) {
      const edits = mutations.filter((mutation) => mutation.path === mutated)
      const url = pathToFileURL(mutated.replace(/^(.*)\/src\/(.*)\.ts$/, '$1/dist/$2.js')).href
      modules[url] ??= transformSync(applyEdits(source, edits), { loader: 'ts', target: 'node20' }).code
    }
    this.#vitest.provide('mutatedRun', { limitMs, modules })
    const filter = tests && { testIds: tests.map(({ id }) => id) }
    const specification = this.#vitest.getRootProject().createSpecification(path, filter)
    const { testModules, unhandledErrors } = await this.#vitest.runTestSpecifications([specification])
    // `testModules` also contains earlier results of other test files.
    const module = testModules.find(({ moduleId }) => moduleId === path)
    return { module, isPassed: unhandledErrors.length === 0 && ['passed', 'skipped'].includes(module?.state() ?? '') }
  }
}

export function sumDurations(tests: readonly Test[]): number {
  return tests.reduce((sum, { durationMs }) => sum + durationMs, 0)
}

const SURVEY_LIMIT_MS = 1_800_000
