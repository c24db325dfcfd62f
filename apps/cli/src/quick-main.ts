import { groupsCommand } from './commands/groups.ts'
import { apiVersionsCommand } from './commands/operate/api-versions.ts'
import { clusterCommand } from './commands/operate/cluster.ts'
import { logDirsCommand } from './commands/operate/log-dirs.ts'
import { topicsCommand } from './commands/topics.ts'
import { rootCommand } from './program/root-command.ts'
import { runProgram } from './program/run-program.ts'

/**
 * Entry point of a small bundle for the most common short-lived commands, which `bin/ottla.js` lists. In the main
 * bundle they would share chunks with all other commands, and load many more files.
 */
export function main(args: readonly string[]): Promise<void> {
  const commands = [topicsCommand, groupsCommand, clusterCommand, logDirsCommand, apiVersionsCommand]
  return runProgram(args, () => rootCommand(commands.map((build) => build())).parseAsync([...args], { from: 'user' }))
}
