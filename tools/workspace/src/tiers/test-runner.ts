import { readFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { relative, sep } from 'node:path'
import { Writable } from 'node:stream'
import { ProcessFamily } from '@ottla/rig'
import {
  BaseSequencer,
  createVitest,
  MinimalReporter,
  type PoolOptions,
  type TestCase,
  type TestModule,
  type TestSpecification,
  type Vitest,
} from 'vitest/node'
import { formatOutcome, Results } from './results.ts'
import type { ResultStore, Step } from './reuse/result-store.ts'
import { Scheduler } from './scheduler.ts'
import { findSuite, LONG, readTags, SECONDS_OF_LONG_FILES, suites } from './suites.ts'
import { TracedWorker, type WorkerContext } from './traced-worker.ts'

export interface TestRun {
  readonly root: string
  /** The packages whose first tier runs, as directories. */
  readonly members?: readonly string[]
  /** The suites of the second tier that run. */
  readonly suites?: readonly string[]
  /** Leaves out the tests of these suites that have the tag `long`. */
  readonly omitsLong?: boolean
  /** The directory of the suite `outside`. */
  readonly outside?: string | undefined
  readonly store: ResultStore
  /** Leaves out the files that have passed with the same inputs. Results are stored either way. */
  readonly reuses: boolean
  readonly rejectsSkips: boolean
  /** Fails the run if a test prints a log line or a process warning. */
  readonly rejectsOutput?: boolean
  /** Leaves out vitest's report with the details of failures. */
  readonly isQuiet?: boolean
  readonly print: (line: string) => void
}

interface TestFile extends Step {
  /** The packages or suites that have tests in this file. */
  readonly groups: readonly string[]
  readonly specification: TestSpecification
  /** The step of a run that omits no long tests. A short run counts for it too, if the file has none. */
  readonly whole: Step
  hasLongTests?: boolean
  longCount?: number
  startedMs?: number
  worker?: TracedWorker
  results?: Results
}

/**
 * Runs tests in one vitest, whose workers load each module only once. Returns the results by package or suite, and prints
 * each when its last file has finished. Each file that passes is stored at once, so an interrupted run loses little.
 */
export async function runTests(run: TestRun): Promise<Map<string, Results>> {
  const { root, store, print } = run
  const results = new Map([...(run.members ?? []), ...(run.suites ?? [])].map((group) => [group, new Results()]))
  const others = new Results()
  const files = new Map<string, TestFile>()
  const unfinished = new Set<TestFile>()
  const workers: TracedWorker[] = []
  /** The workers in which something has failed outside a test. Any of their files may be the cause. */
  const suspects = new Set<TracedWorker>()
  const forget = (file: TestFile) => {
    for (const step of [file, file.whole]) store.forget(step)
  }
  const suspect = (some: readonly TracedWorker[]) => {
    for (const worker of some) {
      suspects.add(worker)
      for (const name of worker.files) forget(files.get(name)!)
    }
  }

  const shown = new Set<string>()
  const showFailures = ({ failures }: Results) => {
    for (const failure of failures) if (!shown.has(failure)) print(`FAILED  ${failure}`)
    for (const failure of failures) shown.add(failure)
  }
  // Some files go on for minutes after a test has failed.
  const onTestCaseResult = (test: TestCase) => {
    const result = test.result()
    if (result.state !== 'failed') return
    const ofTest = new Results()
    ofTest.addFailure(`${test.module.relativeModuleId} > ${test.fullName}`, result.errors[0])
    showFailures(ofTest)
    forget(files.get(test.module.relativeModuleId)!)
  }
  const onTestModuleEnd = (module: TestModule) => {
    const file = files.get(module.relativeModuleId)!
    unfinished.delete(file)
    file.results = new Results()
    const longTests = [...module.children.allTests()].filter(({ tags }) => tags.includes(LONG.name))
    file.hasLongTests = longTests.length > 0
    file.longCount = longTests.filter((test) => test.result().state === 'passed').length
    for (const group of file.groups) {
      const tests = [...module.children.allTests()].filter(({ tags }) => findGroup(run, file.name, tags) === group)
      const ofGroup = new Results()
      ofGroup.addFile(module, tests, run.rejectsSkips)
      if (group === file.groups[0]) ofGroup.failures.push(...findLostTags(module))
      showFailures(ofGroup)
      for (const sum of [file.results, results.get(group)!]) sum.add(ofGroup)
      if (![...unfinished].some(({ groups }) => groups.includes(group)))
        print(formatOutcome(group, results.get(group)!))
    }
    if (!file.results.isRepeatable) forget(file)
  }
  const onUnhandledError = (error: { message?: string; VITEST_TEST_PATH?: string }) => {
    const file = files.get(toName(root, error.VITEST_TEST_PATH ?? root))
    print(`FAILED  an unhandled error${file ? ` during ${file.name}` : ''}: ${error.message}`)
    // The pool reports the workers that have died at the end of the run, and does not name their files.
    const causes = error.message?.startsWith('[vitest-pool]: Worker') ? [...unfinished] : [file]
    const some = causes.flatMap((cause) => cause?.worker ?? [])
    suspect(some.length > 0 ? some : workers)
  }

  // Tests also wait for sockets and other processes, above all in the second tier.
  const capacity = availableParallelism() + (run.suites === undefined ? 1 : 2)
  const max = capacity + (run.suites === undefined ? 0 : 2)
  const family = new ProcessFamily()
  const context: WorkerContext = {
    root,
    inputs: store.obstacle === undefined ? store.inputs : undefined,
    scheduler: new Scheduler({ capacity, max, periodMs: 5000, idleCores: 0.75 }),
    env: family.env,
    onFileStart: (name, worker) => Object.assign(files.get(name)!, { worker, startedMs: performance.now() }),
    onFileEnd(name, inputs) {
      const file = files.get(name)!
      store.writeSeconds(file, (performance.now() - file.startedMs!) / 1000)
      if (!file.results?.isRepeatable || suspects.has(file.worker!)) return
      const outside = file.groups.includes('outside') && run.outside !== undefined ? [`outside ${run.outside}`] : []
      const pass = { inputs: [...inputs, ...outside], count: file.results.passed }
      store.add(file.hasLongTests ? file : file.whole, { ...pass, longCount: file.longCount })
    },
  }
  const createPoolWorker = (options: PoolOptions) => {
    workers.push(new TracedWorker(options, context))
    return workers.at(-1)!
  }

  // Ottla's loggers write to the file descriptor, so only this process can see all that a worker prints.
  let printed = ''
  const stderr = new Writable({
    write(chunk, _encoding, done) {
      printed += chunk
      process.stderr.write(chunk)
      done()
    },
  })
  const config = {
    root,
    watch: false,
    maxWorkers: max,
    pool: { name: 'traced', createPoolWorker },
    reporters: [...(run.isQuiet ? [] : [new FailureReporter()]), { onTestCaseResult, onTestModuleEnd }],
    sequence: { sequencer: InGivenOrder },
    onUnhandledError,
  }
  // Vitest exits at once after a signal.
  const cleanUp = () => {
    process.off('exit', cleanUp)
    context.scheduler.close()
    family.kill('SIGKILL')
    if (printed.match(STRAY_LINE)) suspect(workers)
    store.flush()
    for (const worker of workers) worker.removeTrace()
  }
  process.on('exit', cleanUp)
  let vitest: Vitest | undefined
  try {
    vitest = await createVitest('test', config, {}, run.rejectsOutput ? { stderr } : {})
    if (vitest.config.pool !== 'traced')
      throw new Error("Remove `pool` from vitest's settings, because the runner has its own.")
    await vitest.standalone()
    for (const file of await listFiles(run, vitest, [...results.keys()])) {
      const pass = run.reuses ? (store.find(file) ?? store.find(file.whole)) : undefined
      if (pass === undefined) unfinished.add(file)
      else results.get(file.groups[0]!)!.reused += pass.count - ((run.omitsLong && pass.longCount) || 0)
      files.set(file.name, file)
    }
    if (unfinished.size === 0) return results

    const specifications = [...unfinished].map(({ specification }) => specification)
    const { unhandledErrors } = await vitest.runTestSpecifications(specifications)
    for (const error of unhandledErrors) others.addFailure('an unhandled error', error as Error)
    for (const file of unfinished) {
      others.failures.push(`${file.name}: did not finish`)
      forget(file)
    }
    for (const line of printed.match(STRAY_LINE) ?? []) others.addFailure('a test printed', { message: line })
    return others.failures.length > 0 ? results.set('outside of tests', others) : results
  } finally {
    await vitest?.close()
    cleanUp()
  }
}

/**
 * Notices about deprecated and experimental features depend on the version of Node, so they are allowed. So is the warning
 * that KafkaJS itself causes from Node 22 on, by setting a timer to minus the current time.
 */
const STRAY_LINE =
  /^(\{"level":|\(node:\d+\) (?!.*(Deprecation|Experimental)Warning|TimeoutNegativeWarning: -\d{13} )).*/gm

const FIRST_TIER = `(${suites.map(({ name }) => `!${name}`).join(' && ')})`

/** Shorter files keep their order, because the files of a package need the same modules. */
const LONG_FILE_SECONDS = 20

/** Lists the files that may have tests for the run: the long ones first, and then the others by group and name. */
async function listFiles(run: TestRun, vitest: Vitest, allGroups: readonly string[]): Promise<TestFile[]> {
  const files: (TestFile & { seconds: number })[] = []
  for (const { moduleId, project } of await vitest.globTestSpecifications()) {
    const name = toName(run.root, moduleId)
    const tags = readTags(readFileSync(moduleId, 'utf8'))
    const possible = [[], ...tags.ofTests.map((tag) => [tag])].map((own) =>
      findGroup(run, name, [...tags.ofFile, ...own]),
    )
    const groups = allGroups.filter((group) => possible.includes(group))
    if (groups.length === 0) continue
    const filter = groups.map((group) => findSuite([group]) ?? FIRST_TIER).join(' || ')
    const testTagsFilter = [filter, ...(run.omitsLong ? [`!${LONG.name}`] : [])]
    const step = { name, variant: testTagsFilter.join() }
    const seconds = run.store.readSeconds(step) ?? SECONDS_OF_LONG_FILES[name] ?? 0
    const specification = project.createSpecification(moduleId, { testTagsFilter })
    files.push({
      ...step,
      whole: { name, variant: filter },
      groups,
      specification,
      seconds: seconds < LONG_FILE_SECONDS ? 0 : seconds,
    })
  }
  const rank = ({ groups }: TestFile) => allGroups.indexOf(groups[0]!)
  return files.sort((a, b) => b.seconds - a.seconds || rank(a) - rank(b) || a.name.localeCompare(b.name))
}

function toName(root: string, path: string): string {
  return relative(root, path).replaceAll(sep, '/')
}

/** Returns the suite of a test, or its package if it is in the first tier. Returns undefined if the run omits it. */
function findGroup(run: TestRun, file: string, tags: readonly string[]): string | undefined {
  if (run.omitsLong && tags.includes(LONG.name)) return undefined
  return findSuite(tags) ?? run.members?.find((member) => file.startsWith(`${member}/`))
}

/** Reports the tags that `readTags` cannot see, because no tier would run their tests. */
function findLostTags(module: TestModule): string[] {
  const found = Object.values(readTags(readFileSync(module.moduleId, 'utf8'))).flat()
  const used = new Set([...module.children.allTests()].flatMap(({ tags }) => findSuite(tags) ?? []))
  return [...used]
    .filter((tag) => !found.includes(tag))
    .map(
      (tag) =>
        `${module.relativeModuleId}: write the tag in this file as { tags: '${tag}' }, or no tier runs its tests`,
    )
}

/** Prints only the details of failures. Vitest's totals would count the tests of other tiers as skipped. */
class FailureReporter extends MinimalReporter {
  override reportTestSummary(): void {}
}

class InGivenOrder extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return files
  }
}
