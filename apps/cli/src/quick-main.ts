import { apiVersionsCommand } from './commands/api-versions.ts'
import { clusterCommand } from './commands/cluster.ts'
import { groupsCommand } from './commands/groups.ts'
import { logDirsCommand } from './commands/log-dirs.ts'
import { topicsCommand } from './commands/topics.ts'
import { rootCommand } from './program/root-command.ts'
import { runProgram } from './program/run-program.ts'

/**
 * The commands that users run most and that end at once; `bin/ottla.js` has their names. In the large bundle they share
 * chunks with every other command, and so load dozens of files and half as much code again.
 */
export function main(args: readonly string[]): Promise<void> {
  const commands = [topicsCommand, groupsCommand, clusterCommand, logDirsCommand, apiVersionsCommand]
  return runProgram(args, () => rootCommand(commands.map((build) => build())).parseAsync([...args], { from: 'user' }))
}
