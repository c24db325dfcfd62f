import { exitCodesHelp } from '@ottla/app-kit/exit-code'
import { version } from '@ottla/app-kit/version'
import { maskUrlPasswords } from '@ottla/platform'
import { Command } from 'commander'
import { addProfileOption } from '../profile/profile-option.ts'
import { addAliases } from './aliases.ts'

/** Builds the `ottla` root command with these subcommands. */
export function rootCommand(commands: readonly Command[]): Command {
  const ottla = new Command('ottla')
    .description('Apache Kafka in TypeScript: the broker, and tools that work with any Kafka cluster.')
    .version(version)
    .addHelpText(
      'after',
      `
Examples:
  ottla broker start                                 a broker on 127.0.0.1:9092, data under ./data
  ottla topics create orders --partitions 3
  echo 'hello' | ottla produce orders
  ottla consume orders --from earliest --exit-at-end

Durations and sizes take units, as in retention.ms=7d. As in rpk, ls means list and --brokers means -b.

${exitCodesHelp}`,
    )
  for (const command of commands) ottla.addCommand(command)
  addProfileOption(ottla)
  addAliases(ottla)
  throwInsteadOfExit(ottla)
  return ottla
}

/**
 * Makes Commander throw instead of exiting, so that `report.ts` can use exit code 2 for usage errors instead of
 * Commander's 1.
 */
function throwInsteadOfExit(command: Command): void {
  command.exitOverride().showHelpAfterError('(add --help for usage)')
  command.configureOutput({ outputError: (text, write) => write(maskUrlPasswords(withGuess(command, text))) })
  for (const child of command.commands) throwInsteadOfExit(child)
}

const SEARCH = 'consume TOPIC -e --grep TEXT'

/**
 * Maps commands that new users commonly guess to the right ones. Commander suggests by spelling, and would offer
 * `delete` for `reset`.
 */
const guesses: ReadonlyMap<string, string> = new Map([
  ['ottla search', SEARCH],
  ['ottla find', SEARCH],
  ['ottla grep', SEARCH],
  ['groups reset', 'groups reset-offsets'],
  ['groups seek', 'groups reset-offsets'],
  ...['copy', 'consume', 'produce'].map((name) => [`topics ${name}`, name] as const),
])

function withGuess(command: Command, text: string): string {
  const [line, typed] = /^error: unknown command '(.*)'/.exec(text) ?? []
  const meant = guesses.get(`${command.name()} ${typed}`)
  return meant === undefined ? text : `${line}\n(Did you mean ottla ${meant}?)\n`
}
