import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { ToolError } from '@ottla/rig'
import { transformSync } from 'esbuild'
import type {} from 'vitest'
import { createVitest, type TestModule, type Vitest } from 'vitest/node'
import { addSwitches } from './switches.ts'
import { SETUP, TestProcess } from './test-process.ts'
import type { Mutation } from './typed-source.ts'

declare module 'vitest' {
  interface ProvidedContext {
    /** `modulesFile` has the code with switches, by the URL of the compiled file. */
    mutatedRun: { modulesFile: string; applied: number[]; isSurvey: boolean }
  }
  interface TaskMeta {
    reached?: number[]
    shared?: number[]
    atImport?: number[]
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
  /** The time before the first test. */
  readonly overheadMs: number
}

/** Runs test files against the compiled workspace, with some of the mutations switched on. */
export class TestRun {
  /** The mutations in code that has run during an import. Switching one of them needs a new process. */
  readonly atImport = new Set<Mutation>()
  /** Whether the latest run of `findFailed` ended in a hang or a crash. */
  hasHung = false
  readonly #vitest: Vitest
  readonly #mutations: readonly Mutation[]
  readonly #slackMs: number
  /** Also the tests' temporary directory, because a killed test cannot remove its files. */
  readonly #directory = mkdtempSync(join(tmpdir(), 'mut-'))
  readonly #modulesFile = join(this.#directory, 'modules.json')
  readonly #plain = new TestProcess()
  readonly #mutatedAtImport = new TestProcess()
  #appliedAtImport = ''

  private constructor(vitest: Vitest, mutations: readonly Mutation[], slackMs: number) {
    this.#vitest = vitest
    this.#mutations = mutations
    this.#slackMs = slackMs
    writeFileSync(this.#modulesFile, JSON.stringify(compile(mutations)))
  }

  /** A test may take three times its normal duration plus `slackMs`. */
  static async open(
    root: string,
    mutations: readonly Mutation[],
    { slackMs = 2_500, title = '' } = {},
  ): Promise<TestRun> {
    const { OTTLA_TEST_COMPILED = '' } = process.env
    process.env.OTTLA_TEST_COMPILED = '1'
    const vitest = await createVitest(
      'test',
      { root, watch: true, maxWorkers: 1, isolate: true, cache: false, disableConsoleIntercept: true, reporters: [{}] },
      // Vitest replaces `watch: null`, and would then watch every file of the workspace.
      { server: { watch: { ignored: () => true } } },
    ).finally(() => Object.assign(process.env, { OTTLA_TEST_COMPILED }))
    const run = new TestRun(vitest, mutations, slackMs)
    const { config } = vitest.getRootProject()
    config.setupFiles.unshift(join(import.meta.dirname, '..', 'bin', 'setup.js'))
    config.pool = 'mutate'
    if (title !== '') vitest.setGlobalTestNamePattern(title)
    config.env = { ...config.env, TMPDIR: run.#directory }
    return run
  }

  /** Lists the test files whose paths contain one of the filters. */
  async findFiles(filters: readonly string[]): Promise<string[]> {
    return (await this.#vitest.globTestSpecifications([...filters])).map(({ moduleId }) => moduleId).sort()
  }

  /** Runs a file with the original code, and records which mutations its tests reach. */
  async survey(path: string): Promise<TestFile> {
    const wasAlive = this.#plain.isAlive
    const { module, isPassed, message } = await this.#run(this.#plain, path, [], () => SURVEY_LIMIT_MS)
    if (module === undefined || !isPassed) {
      this.#plain.kill()
      if (wasAlive) return this.survey(path)
      throw new ToolError(`${path} fails without any mutation: ${message}`)
    }
    const { durationsMs } = this.#plain
    const select = (indexes: number[]) => new Set(indexes.flatMap((index) => this.#mutations[index] ?? []))
    const tests = [...module.children.allTests('passed')].map((test) => {
      const { reached = [], shared = [], atImport = [] } = test.meta()
      for (const mutation of select(atImport)) this.atImport.add(mutation)
      return { id: test.id, durationMs: durationsMs.get(test.id) ?? 0, reached: select([...reached, ...shared]) }
    })
    return { path, tests, overheadMs: durationsMs.get(SETUP) ?? 0 }
  }

  /** Returns the first test that fails or hangs, none if all pass, or all of them if no single test is at fault. */
  async findFailed(file: TestFile, tests: readonly Test[], mutations: readonly Mutation[]): Promise<readonly Test[]> {
    const worker = this.#processFor(mutations)
    const wasAlive = worker.isAlive
    const limitMsOf = (step: string) => {
      const index = tests.findIndex(({ id }) => id === step)
      if (index < 0) return IMPORT_LIMIT_MS + 3 * file.overheadMs
      return this.#slackMs * (wasAlive ? 1 : 2) + 3 * tests[index]!.durationMs + file.overheadMs
    }
    const { module, isPassed } = await this.#run(worker, file.path, mutations, limitMsOf, tests)
    this.hasHung = !worker.isAlive
    if (isPassed) return []
    const failedId = worker.isAlive ? [...(module?.children.allTests('failed') ?? [])][0]?.id : worker.step
    const failed = tests.filter(({ id }) => id === failedId)
    if (wasAlive && worker.isAlive && worker === this.#plain && mutations.length <= 1) {
      // An earlier mutation may have left a wrong value in a cache, or a task that fails later.
      const isSound = failed.length > 0 && (await this.#run(worker, file.path, [], limitMsOf, failed)).isPassed
      if (!isSound) {
        worker.kill()
        return this.findFailed(file, tests, mutations)
      }
    }
    return failed.length > 0 ? failed : tests
  }

  async close(): Promise<void> {
    this.#plain.kill()
    this.#mutatedAtImport.kill()
    await this.#vitest.close()
    rmSync(this.#directory, { recursive: true, force: true, maxRetries: 3 })
  }

  #processFor(mutations: readonly Mutation[]): TestProcess {
    if (!mutations.some((one) => this.atImport.has(one))) return this.#plain
    const applied = mutations.map((one) => this.#mutations.indexOf(one)).join()
    if (applied !== this.#appliedAtImport) this.#mutatedAtImport.kill()
    this.#appliedAtImport = applied
    return this.#mutatedAtImport
  }

  async #run(
    worker: TestProcess,
    path: string,
    mutations: readonly Mutation[],
    limitMsOf: (step: string) => number,
    tests?: readonly Test[],
  ): Promise<{ module: TestModule | undefined; isPassed: boolean; message: string | undefined }> {
    const project = this.#vitest.getRootProject()
    project.config.poolRunner = { name: 'mutate', createPoolWorker: (options) => worker.lend(options, limitMsOf) }
    const applied = mutations.map((one) => this.#mutations.indexOf(one))
    this.#vitest.provide('mutatedRun', { modulesFile: this.#modulesFile, applied, isSurvey: tests === undefined })
    const specification = project.createSpecification(path, tests && { testIds: tests.map(({ id }) => id) })
    const { testModules, unhandledErrors } = await this.#vitest.runTestSpecifications([specification])
    // `testModules` also contains earlier results of other test files.
    const module = testModules.find(({ moduleId }) => moduleId === path)
    const isPassed = unhandledErrors.length === 0 && ['passed', 'skipped'].includes(module?.state() ?? '')
    const [failed] = module?.children.allTests('failed') ?? []
    const error = failed?.result().errors?.[0] ?? module?.errors()[0] ?? (unhandledErrors[0] as Error | undefined)
    return { module, isPassed, message: error?.message }
  }
}

/** Returns the code with switches, by the URL of the compiled file that it replaces. */
function compile(mutations: readonly Mutation[]): Record<string, string> {
  const modules: Record<string, string> = {}
  const numbered = [...mutations.entries()]
  for (const [path, source] of new Map(mutations.map(({ path, source }) => [path, source]))) {
    const own = numbered.filter(([, mutation]) => mutation.path === path)
    const { code } = transformSync(addSwitches(source, own), { loader: 'ts', target: 'node26', sourcefile: path })
    const url = pathToFileURL(path.replace(/^(.*)\/src\/(.*)\.ts$/, '$1/dist/$2.js')).href
    modules[url] = code.replaceAll(/((?:from |import[ (])"\.[^"]*)\.ts"/g, '$1.js"')
  }
  return modules
}

const IMPORT_LIMIT_MS = 60_000
const SURVEY_LIMIT_MS = 1_800_000
