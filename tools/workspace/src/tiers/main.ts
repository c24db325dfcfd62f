import { runFirstTier } from './first-tier.ts'
import type { Options } from './options.ts'
import { releaseSuites } from './release-suites.ts'
import { runReleaseTier } from './release-tier.ts'
import { formatSummary, type Outcome } from './results.ts'
import { runTests } from './test-runner.ts'
import type { Workspace } from './workspace.ts'

/** Runs the tiers that the options and the environment ask for, and returns the exit code. */
export async function main(options: Options, workspace: Workspace): Promise<number> {
  if (options.release) {
    const suites = releaseSuites.filter(({ name }) => !options.hasNames || options.names.includes(name))
    return runReleaseTier({ ...options, suites }, workspace, console.log)
  }
  const { env } = process
  env.OTTLA_TEST_COMPILED = '1'
  if (options.outside !== undefined) env.OTTLA_TEST_OUTSIDE = options.outside
  // Many tests need Linux, so only a run on Linux can be complete.
  const rejectsSkips = isOn(env.CI) && process.platform === 'linux'
  const runsBoth = isOn(env.OTTLA_TEST_ALL)

  const outcomes: Outcome[] = []
  if (!options['second-tier']) {
    const isFull = options.all || runsBoth || isOn(env.CI) || isOn(env.TURBO_FORCE)
    outcomes.push(...(await runFirstTier(workspace, { isFull, rejectsSkips })))
  }
  if (options['second-tier'] || runsBoth) {
    if (options.outside === undefined && !options.hasNames) console.log('not run  outside: no --outside DIR was given')
    const run = {
      root: workspace.root,
      suites: options.names,
      omitsLong: options.short === true,
      rejectsSkips,
      print: console.log,
    }
    outcomes.push(...(await runTests(run)).values())
  }
  console.log(formatSummary(outcomes, workspace.failedSteps))
  return workspace.failedSteps.length > 0 || outcomes.some(({ failures }) => failures.length > 0) ? 1 : 0
}

function isOn(value: string | undefined): boolean {
  return value !== undefined && !['', '0', 'false'].includes(value)
}
