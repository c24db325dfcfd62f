import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { releaseSuites } from './release-suites.ts'
import { suites } from './suites.ts'

const USAGE = `usage: npm run test:all -- [SUITE...] [--short] [--all] [--outside DIR]

With --short, it leaves out the tests with the tag 'long', as CI does. With --all, it also runs the files that have passed
with the same inputs.

${suites.map(({ name, description }) => `  ${name.padEnd(12)} ${description}`).join('\n')}`

const RELEASE_USAGE = `usage: npm run test:release -- [SUITE...] [--all] [--outside DIR] [--base-image IMAGE] [--list]

It leaves out the steps that have passed with the same inputs, unless you add --all. --continue names this default.
--list only prints the suites.

${releaseSuites.map(({ name, steps, needs }) => [needs ? `${name} (needs --${needs})` : name, ...steps].join('\n    ')).join('\n')}`

const FLAGS = {
  'second-tier': { type: 'boolean' },
  release: { type: 'boolean' },
  all: { type: 'boolean' },
  short: { type: 'boolean' },
  continue: { type: 'boolean' },
  list: { type: 'boolean' },
  outside: { type: 'string' },
  'base-image': { type: 'string' },
  help: { type: 'boolean', short: 'h' },
} as const

export type Options = ReturnType<typeof parseOptions>

/**
 * Returns the options, or prints the usage and returns the exit code.
 *
 * @public `test.mjs` imports it from a bundle, which knip does not follow.
 */
export function readOptions(args: string[]): Options | number {
  const usage = args.includes('--release') ? RELEASE_USAGE : USAGE
  try {
    const options = parseOptions(args)
    if (!options.help && !options.list) return options
    console.log(options.help ? usage : options.names.join('\n'))
    return 0
  } catch (error) {
    console.error(`${usage}\n\n${(error as Error).message}`)
    return 2
  }
}

function parseOptions(args: string[]) {
  const { values, positionals } = parseArgs({ args, options: FLAGS, allowPositionals: true })
  if (values.short && !values['second-tier']) throw new Error('Only npm run test:all takes --short.')
  if (values.all && values.continue)
    throw new Error('--all runs everything again, so it cannot be combined with --continue.')
  const releaseFlag = ['base-image', 'list'].find((flag) => flag in values)
  if (releaseFlag && !values.release) throw new Error(`Only npm run test:release takes --${releaseFlag}.`)
  const hasNames = positionals.length > 0
  if (hasNames && !values['second-tier'] && !values.release)
    throw new Error('Only npm run test:all and npm run test:release take the names of suites.')

  const known = values.release ? releaseSuites : suites
  for (const name of positionals) {
    const suite = known.find((one) => one.name === name)
    if (suite === undefined) throw new Error(`There is no suite named ${name}.`)
    if (suite.needs && !(suite.needs in values)) throw new Error(`The suite ${name} needs --${suite.needs}.`)
  }
  // npm runs scripts in the root, and names the user's directory in INIT_CWD.
  const outside = values.outside === undefined ? undefined : resolve(process.env.INIT_CWD ?? '', values.outside)
  if (outside !== undefined && !existsSync(outside)) throw new Error(`${outside} does not exist.`)
  const names = known
    .filter(({ needs }) => needs === undefined || needs in values)
    .map(({ name }) => name)
    .filter((name) => (hasNames ? positionals.includes(name) : values.release || name !== 'release'))
  return { ...values, outside, names, hasNames }
}
