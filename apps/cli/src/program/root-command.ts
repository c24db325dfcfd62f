import { exitCodesHelp } from '@ottla/app-kit/exit-code'
import { version } from '@ottla/app-kit/version'
import { maskUrlPasswords } from '@ottla/platform'
import { Command } from 'commander'
import { addProfileOption } from '../profile/profile-option.ts'

/** `ottla` itself, with these commands. */
export function rootCommand(commands: readonly Command[]): Command {
  const ottla = new Command('ottla')
    .description('Apache Kafka in TypeScript: the broker, and tools for it and for any other Kafka broker.')
    .version(version)
    .addHelpText(
      'after',
      `
Examples:
  ottla broker start                                 a broker on 127.0.0.1:9092, data under ./data
  ottla topics create orders --partitions 3
  echo 'hello' | ottla produce orders
  ottla consume orders --from earliest --exit-at-end

${exitCodesHelp}`,
    )
  for (const command of commands) ottla.addCommand(command)
  addProfileOption(ottla)
  throwInsteadOfExit(ottla)
  return ottla
}

/** The parser's own exit code for a wrong command line is 1; ours is 2, so it throws and `report.ts` decides. */
function throwInsteadOfExit(command: Command): void {
  command.exitOverride().showHelpAfterError('(add --help for what this command takes)')
  command.configureOutput({ outputError: (text, write) => write(maskUrlPasswords(withGuess(command, text))) })
  for (const child of command.commands) throwInsteadOfExit(child)
}

const SEARCH = 'consume TOPIC -e --grep TEXT'

/** What new users type first. The parser's own suggestion goes by spelling, and offers `delete` for `reset`. */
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
