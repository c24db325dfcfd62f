import type { Command } from 'commander'
import { respellFlags } from '../flags/flag-spellings.ts'

/** The singular names that users of rpk type, by the name of the command. `bin/ottla.js` knows the first two as well. */
export const COMMAND_ALIASES: ReadonlyMap<string, string> = new Map([
  ['topics', 'topic'],
  ['groups', 'group'],
  ['acls', 'acl'],
])

/** Accepts the spellings of rpk: singular command names, `ls` for `list`, `--brokers` for `-b`, and `-o=json`. */
export function addAliases(root: Command): void {
  for (const command of root.commands) {
    const alias = COMMAND_ALIASES.get(command.name())
    if (alias !== undefined) command.alias(alias)
    addListAliases(command)
  }
  respellFlags(root, { findFlag: (typed) => (typed === '--brokers' ? '--bootstrap-server' : undefined) })
}

function addListAliases(command: Command): void {
  if (command.name() === 'list') command.alias('ls')
  for (const child of command.commands) addListAliases(child)
}
