import { execFileSync } from 'node:child_process'
import { randomInt } from 'node:crypto'
import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { availableParallelism, constants } from 'node:os'
import { join } from 'node:path'
import { runStep } from './release-step.ts'
import type { ReleaseSuite } from './release-suites.ts'
import { formatSummary, Results } from './results.ts'
import type { ResultStore, Step } from './reuse/result-store.ts'
import { Trace } from './reuse/trace.ts'
import { Scheduler } from './scheduler.ts'

export interface ReleaseRun {
  readonly root: string
  readonly suites: readonly ReleaseSuite[]
  readonly store: ResultStore
  /** Leaves out the steps that have passed with the same inputs. Results are stored either way. */
  readonly reuses: boolean
  readonly failedSteps: readonly string[]
  readonly outside?: string | undefined
  readonly 'base-image'?: string
  readonly timeoutMs?: number
  readonly print: (line: string) => void
}

interface Times {
  seconds: number
  cpuSeconds: number
}

interface SuiteRun extends Times {
  readonly suite: ReleaseSuite
  readonly results: Results
}

/** This only catches a hang, so it allows for a busy machine. */
const STEP_TIMEOUT_MS = 90 * 60_000
const BACKGROUND_TIMEOUT_MS = 6 * 3_600_000
const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const
/** The estimate for a step that has never run on this machine, unless its suite has one. */
const USUAL_STEP_SECONDS = 120
const USUAL_CORES = 0.5
const LINES_SHOWN = 100

/** Runs `.ci/install`, and returns the environment in which the tests find its servers. */
export function installServers(root: string): NodeJS.ProcessEnv {
  const script = '. .ci/install >&2; exec "$0" --print "JSON.stringify(process.env)"'
  const options = { cwd: root, encoding: 'utf8' } as const
  return JSON.parse(
    execFileSync('bash', ['-c', script, process.execPath], { ...options, stdio: ['ignore', 'pipe', 'inherit'] }),
  )
}

/** Runs every step of the suites, also after a failure, and returns the exit code. The heaviest suites start first, and of those the longest. */
export async function runReleaseTier(run: ReleaseRun): Promise<number> {
  const { store, print } = run
  if (store.inputs.files.size === 0) {
    print('The release tier needs a git clone, because it builds earlier releases from the history.')
    return 2
  }
  const interruption = new AbortController()
  const interrupt = (signal: NodeJS.Signals) => interruption.abort(signal)
  for (const signal of SIGNALS) process.on(signal, interrupt)
  // Steps must not compete for the cores: most produce and poll at a fixed rate, so one that is slowed down also needs more
  // CPU time. The period is long, because a step that waits for a timeout is busy again soon.
  const cores = availableParallelism()
  const scheduler = new Scheduler({ capacity: cores, max: 3 * cores, periodMs: 30_000, idleCores: 0.9 })

  const results = new Results()
  const summary: string[] = []
  const secondsOf = ({ steps, minutes }: ReleaseSuite) => {
    const estimate = minutes === undefined ? USUAL_STEP_SECONDS : (minutes * 60) / steps.length
    return steps.reduce((sum, name) => sum + (store.readSeconds({ name, variant: '' }) ?? estimate), 0)
  }
  const runSuite = async (suite: ReleaseSuite, priority: number) => {
    const ofSuite: SuiteRun = { suite, results: new Results(), seconds: 0, cpuSeconds: 0 }
    const turn = { lock: suite.lock, weight: coresOf(suite), priority }
    for (const command of suite.steps) {
      if (reusePass(run, ofSuite, command)) continue
      const work = () => runAndStore(run, ofSuite, command, interruption.signal)
      await (suite.isBackground ? work() : scheduler.run(work, turn))
    }
    results.add(ofSuite.results)
    summary.push(`${ofSuite.results.failures.length > 0 ? 'FAILED' : 'ok'}  ${suite.name} (${formatTimes(ofSuite)})`)
  }
  const running: Promise<void>[] = []
  // The light suites fill the room that the heavy ones leave.
  const order = (one: ReleaseSuite, other: ReleaseSuite) =>
    coresOf(other) - coresOf(one) || secondsOf(other) - secondsOf(one)
  for (const [rank, suite] of run.suites.toSorted(order).entries()) {
    if (suite.needs === undefined || run[suite.needs] !== undefined) {
      running.push(runSuite(suite, -rank))
    } else {
      summary.push(`not run  ${suite.name}: no --${suite.needs} was given`)
      results.skips.push(...suite.steps)
    }
  }
  try {
    await Promise.all(running)
  } finally {
    scheduler.close()
    for (const signal of SIGNALS) process.off(signal, interrupt)
  }
  const totals = formatSummary([results], run.failedSteps, store.unstored)
  if (interruption.signal.aborted) {
    print(totals)
    print('Interrupted. The same command, without --all, runs the steps that have not passed.')
    return 128 + constants.signals[interruption.signal.reason as NodeJS.Signals]
  }
  for (const line of [...summary, totals]) print(line)
  return run.failedSteps.length + results.failures.length > 0 ? 1 : 0
}

function coresOf(suite: ReleaseSuite): number {
  return suite.cores ?? USUAL_CORES
}

function findStep(run: ReleaseRun, { needs }: ReleaseSuite, command: string): Step {
  return { name: command, variant: needs === undefined ? '' : run[needs]! }
}

/** Counts the step as reused if it has passed with the same inputs, and returns whether it has. */
function reusePass(run: ReleaseRun, { suite, results }: SuiteRun, command: string): boolean {
  const step = findStep(run, suite, command)
  const mayReuse = run.reuses && suite.inputs !== 'own' && run.store.readFailedSeed(step) === undefined
  const pass = mayReuse ? run.store.find(step) : undefined
  if (pass === undefined) return false
  results.reused++
  run.print(`reused  ${suite.name}: ${command}${pass.seeds?.length ? ` (${pass.seeds.join('; ')})` : ''}`)
  return true
}

async function runAndStore(run: ReleaseRun, ofSuite: SuiteRun, command: string, signal: AbortSignal) {
  if (signal.aborted) return
  const { root, store, print } = run
  const { suite, results } = ofSuite
  const title = `${suite.name}: ${command}`
  const step = findStep(run, suite, command)
  // With a new seed, a step that has failed would most likely pass without a fix.
  const seed = (run.reuses ? store.readFailedSeed(step) : undefined) ?? String(randomInt(1_000_000_000))
  const seeds = command.includes('SEED') ? [`SEED=${seed}`] : []
  const logs = join(root, 'node_modules/.cache/ottla/release-logs')
  const log = join(logs, `${suite.name}-${suite.steps.indexOf(command) + 1}.log`)
  mkdirSync(logs, { recursive: true })
  writeFileSync(log, '')
  print(`== ${[title, ...seeds].join(', with ')}`)
  // The output of suites that run at once would be mixed.
  const showsOutput = run.suites.length === 1
  const trace = suite.inputs === undefined && store.obstacle === undefined ? new Trace(root) : undefined
  const REUSE = run.reuses ? '--continue' : '--all'
  const env = { ...process.env, INPUT: step.variant, SEED: seed, REUSE, INIT_CWD: root, OTTLA_TEST_ALL: '' }
  const startedMs = performance.now()
  const { failure, cpuSeconds } = await runStep(command, {
    cwd: root,
    env: trace?.addTo(env) ?? env,
    timeoutMs: run.timeoutMs ?? (suite.isBackground ? BACKGROUND_TIMEOUT_MS : STEP_TIMEOUT_MS),
    isBackground: suite.isBackground === true,
    signal,
    onOutput(chunk) {
      appendFileSync(log, chunk)
      if (showsOutput) process.stdout.write(chunk)
    },
  })
  const traced = trace?.takeLines().flatMap((line) => store.inputs.fromTrace(line))
  trace?.remove()
  if (signal.aborted) return

  const seconds = (performance.now() - startedMs) / 1000
  store.writeSeconds({ name: command, variant: '' }, seconds)
  ofSuite.seconds += seconds
  ofSuite.cpuSeconds += cpuSeconds
  const lines = readFileSync(log, 'utf8').trimEnd().split('\n')
  const retries = lines.filter((line) => line.startsWith('retried: ')).map((line) => line.slice('retried: '.length))
  results.retries.push(...retries)
  const isClean = failure === undefined && retries.length === 0
  if (!isClean) store.forget(step)
  if (seeds.length > 0) store.noteSeed(step, seed, isClean)
  if (failure !== undefined) {
    results.failures.push(`${title} (${[failure, ...seeds].join(', ')})`)
    return print(
      [...(showsOutput ? [] : lines.slice(-LINES_SHOWN)), `FAILED  ${title} (${failure}); see ${log}`].join('\n'),
    )
  }
  print(`ok  ${title} (${formatTimes({ seconds, cpuSeconds })})`)
  results.passed++
  if (suite.inputs === 'own' || retries.length > 0) return
  // A trace without a file of the workspace is that of a program which it cannot see into.
  const known =
    suite.inputs === 'code' ? ['code', 'system'] : traced?.some((one) => one.startsWith('file ')) ? traced : undefined
  const printedSeeds = lines.filter((line) => /\bseeds?\b.*\d/i.test(line)).slice(0, 1)
  store.add(step, {
    inputs: known ?? ['unknown it is not traced'],
    count: 1,
    seeds: seeds.length > 0 ? seeds : printedSeeds,
  })
  store.flush()
}

function formatTimes({ seconds, cpuSeconds }: Times): string {
  return `${(seconds / 60).toFixed(1)} min, ${(cpuSeconds / 60).toFixed(1)} CPU min`
}
