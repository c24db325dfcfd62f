import type { Command } from 'commander'
import { InputError, UsageError } from '../errors/user-errors.ts'
import { type OutputFormat, printData } from '../output/format.ts'
import { printable } from '../output/printable.ts'

export interface ConfirmOptions {
  readonly yes?: boolean
  readonly dryRun?: boolean
}

export const YES_OPTION = ['-y, --yes', 'do not ask for confirmation'] as const

/** Adds `--yes` and `--dry-run` to a destructive command. */
export function confirmOptions(command: Command): Command {
  return command.option(...YES_OPTION).option('--dry-run', 'show what would be done, without doing it')
}

/**
 * Decides whether to perform `action`, such as `delete orders`. A dry run prints the action and returns false. On a
 * terminal, asks the user and throws if they decline. Without a terminal, `unattended` decides whether to proceed or to
 * require `--yes`.
 */
export async function isConfirmed(
  { yes, dryRun }: ConfirmOptions,
  action: string,
  unattended: 'proceed' | 'refuse' = 'proceed',
): Promise<boolean> {
  if (dryRun) process.stderr.write(`would ${printable(action)}\n`)
  if (dryRun || yes) return !dryRun
  if (!isInteractive()) {
    if (unattended === 'proceed') return true
    throw new UsageError(`this would ${printable(action)}; add --yes to do it`)
  }
  const { askTerminal } = await import('./ask-terminal.ts')
  const answer = await askTerminal(`This will ${printable(action)}.\nContinue? [y/N] `, 'shown')
  if (!/^\s*y(es)?\s*$/i.test(answer)) throw new InputError('cancelled; nothing was changed')
  return true
}

/** Wraps `run` in a confirmation. `describe` is called only for a dry run or a prompt. */
export function withConfirmation<Target, Options>(
  describe: (target: Target, options: Options) => string | Promise<string>,
  run: (target: Target, options: Options) => Promise<void>,
): (target: Target, options: Options & ConfirmOptions & { readonly output?: OutputFormat }) => Promise<void> {
  return async (target, options) => {
    if (options.dryRun || willAsk(options)) {
      const action = await describe(target, options)
      if (!(await isConfirmed(options, action))) return printData({ dryRun: true, action }, options.output ?? 'table')
    }
    await run(target, options)
  }
}

/** Asks for confirmation, for a command that implements its own dry run. Throws if the user declines. */
export async function confirmIfInteractive(options: ConfirmOptions, action: string): Promise<void> {
  if (willAsk(options)) await isConfirmed(options, action)
}

/** Whether `isConfirmed` would prompt the user. */
export function willAsk({ yes, dryRun }: ConfirmOptions): boolean {
  return !yes && !dryRun && isInteractive()
}

function isInteractive(): boolean {
  return process.stdin.isTTY === true && process.stderr.isTTY === true
}
