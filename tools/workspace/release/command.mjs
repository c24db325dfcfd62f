/** Argument parsing and error reporting for the commands that pack, install and publish. */
import { execFileSync } from 'node:child_process'
import { parseArgs } from 'node:util'
import { requireNode, root } from '../workspace.mjs'

/** A failure that the user can fix. It is printed without a stack trace. */
export class CommandError extends Error {}

export async function runCommand(main) {
  requireNode()
  try {
    await main(process.argv.slice(2))
  } catch (error) {
    if (!(error instanceof CommandError)) throw error
    console.error(error.message)
    process.exitCode = 1
  }
}

/** Parses arguments as `parseArgs` does, and adds the usage to its errors. `--help` prints the usage and exits. */
export function parseArguments(usage, config) {
  if (config.args.includes('--help')) {
    console.log(usage)
    process.exit(0)
  }
  try {
    return parseArgs(config)
  } catch (error) {
    throw new CommandError(`${error.message}\n${usage}`)
  }
}

export function git(...args) {
  try {
    return execFileSync('git', args, { cwd: root, encoding: 'utf8', stdio: 'pipe' }).trimEnd()
  } catch (error) {
    throw new CommandError(`git ${args.join(' ')} failed in ${root}: ${error.stderr ?? error.message}`)
  }
}
