import { Command } from 'commander'
import { commandList } from './command-list.ts'
import { rootCommand } from './root-command.ts'

/** `ottla` with the command that the arguments name. The others have only a name and a summary, for help and suggestions. */
export async function rootCommandFor([first, second, , completed]: readonly string[]): Promise<Command> {
  // `completion words -- topics ...` looks into the command that is being typed.
  const wanted = first === 'help' || first === '--' ? [second] : first === 'completion' ? [first, completed] : [first]
  const commands = commandList.map(async ({ name, alias, summary, load }) => {
    const isWanted = wanted.some((word) => word !== undefined && (word === name || word === alias))
    return isWanted ? (await load())() : new Command(name).summary(summary)
  })
  return rootCommand(await Promise.all(commands))
}
