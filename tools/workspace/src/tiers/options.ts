import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { suites } from './suites.ts'

const USAGE = `usage: npm run test:all -- [SUITE...] [--outside DIR]

${suites.map(({ name, description }) => `  ${name.padEnd(12)} ${description}`).join('\n')}`

const FLAGS = {
  'second-tier': { type: 'boolean' },
  all: { type: 'boolean' },
  outside: { type: 'string' },
  help: { type: 'boolean' },
} as const

export type Options = ReturnType<typeof parseOptions>

/**
 * Returns the options, or prints the usage and returns the exit code.
 *
 * @public `test.mjs` imports it from a bundle, which knip does not follow.
 */
export function readOptions(args: string[]): Options | number {
  try {
    const options = parseOptions(args)
    if (!options.help) return options
    console.log(USAGE)
    return 0
  } catch (error) {
    console.error(`${(error as Error).message}\n\n${USAGE}`)
    return 2
  }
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
