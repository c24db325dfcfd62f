import { Command } from 'commander'
import { COMMAND_ALIASES } from './aliases.ts'
import { commandList } from './command-list.ts'
import { rootCommand } from './root-command.ts'

/**
 * Builds the root command, loading only the command that the arguments name. The others get just a name and summary,
 * for help and suggestions.
 */
export async function rootCommandFor([first, second, , completed]: readonly string[]): Promise<Command> {
  // `completion words -- topics ...` also needs the command that is being completed.
  const wanted = first === 'help' || first === '--' ? [second] : first === 'completion' ? [first, completed] : [first]
  const commands = commandList.map(async ({ name, alias, summary, load }) => {
    const names = [name, alias, COMMAND_ALIASES.get(name)]
    const isWanted = wanted.some((word) => word !== undefined && names.includes(word))
    return isWanted ? (await load())() : new Command(name).summary(summary)
  })
  return rootCommand(await Promise.all(commands))
}
