import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { runFirstTier } from './first-tier.ts'
import { formatSummary, type Outcome } from './results.ts'
import { suites } from './suites.ts'
import { runTests } from './test-runner.ts'
import type { Workspace } from './workspace.ts'

const USAGE = `usage: npm run test:all -- [SUITE...] [--outside DIR]

${suites.map(({ name, description }) => `  ${name.padEnd(12)} ${description}`).join('\n')}`

const FLAGS = {
  'second-tier': { type: 'boolean' },
  all: { type: 'boolean' },
  outside: { type: 'string' },
  help: { type: 'boolean' },
} as const

/** Runs the tiers that the arguments and the environment ask for, and returns the exit code. */
export async function main(args: string[], workspace: Workspace): Promise<number> {
  const { env } = process
  let options: ReturnType<typeof parseOptions>
  try {
    options = parseOptions(args)
  } catch (error) {
    console.error(`${(error as Error).message}\n\n${USAGE}`)
    return 2
  }
  if (options.help) {
    console.log(USAGE)
    return 0
  }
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
    const run = { root: workspace.root, suites: options.names, rejectsSkips, print: console.log }
    outcomes.push(...(await runTests(run)).values())
  }
  console.log(formatSummary(outcomes, workspace.failedSteps))
  return workspace.failedSteps.length > 0 || outcomes.some(({ failures }) => failures.length > 0) ? 1 : 0
}

function parseOptions(args: string[]) {
  const { values, positionals } = parseArgs({ args, options: FLAGS, allowPositionals: true })
  const known = suites.map(({ name }) => name)
  const unknown = positionals.find((name) => !known.includes(name))
  if (unknown !== undefined) throw new Error(`There is no suite named ${unknown}.`)
  if (positionals.length > 0 && !values['second-tier'])
    throw new Error('Only npm run test:all takes the names of suites.')
  // npm runs scripts in the root, and names the user's directory in INIT_CWD.
  const outside = values.outside === undefined ? undefined : resolve(process.env.INIT_CWD ?? '', values.outside)
  if (outside !== undefined && !existsSync(outside)) throw new Error(`${outside} does not exist.`)
  if (outside === undefined && positionals.includes('outside'))
    throw new Error('The suite outside needs --outside DIR.')
  const hasNames = positionals.length > 0
  const names = known.filter((name) => (hasNames ? positionals.includes(name) : name !== 'outside' || outside))
  return { ...values, outside, names, hasNames }
}

function isOn(value: string | undefined): boolean {
  return value !== undefined && !['', '0', 'false'].includes(value)
}
