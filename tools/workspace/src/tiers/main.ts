import { realpathSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { cacheFolder } from '@ottla/rig'
import { runFirstTier } from './first-tier.ts'
import type { Options } from './options.ts'
import { releaseSuites } from './release-suites.ts'
import { installServers, runReleaseTier } from './release-tier.ts'
import { formatSummary, type Results } from './results.ts'
import { ResultStore } from './reuse/result-store.ts'
import { runTests } from './test-runner.ts'
import type { Workspace } from './workspace.ts'

/** The tools that many tests of the second tier and steps of the release tier run. */
const TOOLS = ['conformance', 'end-to-end', 'sim']

/** Runs the tiers that the options and the environment ask for, and returns the exit code. */
export async function main(options: Options, workspace: Workspace): Promise<number> {
  const { env } = process
  const root = realpathSync(workspace.root)
  const runsBoth = isOn(env.OTTLA_TEST_ALL)
  const runsSecondTier = options['second-tier'] || runsBoth
  const tools = runsSecondTier || options.release ? await bundleTools(workspace) : []
  // A test that checked these builds itself would read all their sources, and so depend on them.
  env.OTTLA_TEST_BUILT = [root, ...tools.map((tool) => join(root, 'tools', tool))].join(delimiter)
  if (options.release) Object.assign(env, installServers(root), { CI: 'true' })
  else env.OTTLA_TEST_COMPILED = '1'
  if (options.outside !== undefined && !options.release) env.OTTLA_TEST_OUTSIDE = options.outside

  const store = new ResultStore(root, env.OTTLA_TEST_STORE ?? cacheFolder('test-results'), workspace.installedMs)
  if (store.obstacle !== undefined) console.log(`No result is reused or stored, because ${store.obstacle}.`)
  const reuses = !options.all && !isOn(env.TURBO_FORCE)
  if (options.release) {
    const suites = releaseSuites.filter(({ name }) => !options.hasNames || options.names.includes(name))
    const { failedSteps } = workspace
    return runReleaseTier({ ...options, root, suites, store, reuses, failedSteps, print: console.log })
  }

  // Many tests need Linux, so only a run on Linux can be complete.
  const run = { root, store, reuses, rejectsSkips: isOn(env.CI) && process.platform === 'linux', print: console.log }
  const results: Results[] = []
  if (!options['second-tier']) {
    const isWhole = (runsBoth || isOn(env.CI)) && !options.continue
    results.push(...(await runFirstTier(workspace, { ...run, reuses: reuses && !isWhole })))
  }
  if (runsSecondTier) {
    if (options.outside === undefined && !options.hasNames) console.log('not run  outside: no --outside DIR was given')
    const selection = { suites: options.names, omitsLong: options.short === true, outside: env.OTTLA_TEST_OUTSIDE }
    results.push(...(await runTests({ ...run, ...selection })).values())
  }
  console.log(formatSummary(results, workspace.failedSteps, store.unstored))
  return workspace.failedSteps.length > 0 || results.some(({ failures }) => failures.length > 0) ? 1 : 0
}

/** Returns the tools whose bundles are now current. A tool bundles itself when it starts. */
async function bundleTools({ runQuietly }: Workspace): Promise<string[]> {
  const start = (tool: string) => runQuietly(process.execPath, [`tools/${tool}/bin/${tool}.js`, '--help'])
  const codes = await Promise.all(TOOLS.map(start))
  return TOOLS.filter((_, index) => codes[index] === 0)
}

function isOn(value: string | undefined): boolean {
  return value !== undefined && !['', '0', 'false'].includes(value)
}
