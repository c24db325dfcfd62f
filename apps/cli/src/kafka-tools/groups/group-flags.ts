import type { Client } from '@ottla/client'
import { compareText, groupsOfType } from '@ottla/operations'
import { column, kafkaTable } from '../../groups/group-table.ts'
import { namesIn } from '../../groups/list-groups.ts'
import { printLines } from '../../output/print-text.ts'
import type { Flags } from '../runner/flags.ts'

type GroupType = Parameters<typeof groupsOfType>[1]

/** Implements `--list` for the share and streams group tools. `states` are the valid values of `--state`. */
export async function printGroups(client: Client, flags: Flags, type: GroupType, states: readonly string[]) {
  const groups = await groupsOfType(client.admin, type, namesIn('--state', flags.text('state'), states))
  if (!flags.has('state')) return printLines(groups.map(({ groupId }) => groupId))
  process.stdout.write(kafkaTable([column('GROUP', 15, 'groupId'), column('STATE', 0, 'state')], groups))
}

/** Returns the groups selected with `--group` and `--all-groups`, sorted. */
export async function namedGroups(client: Client, flags: Flags, type: GroupType): Promise<string[]> {
  const all = flags.has('all-groups') ? await groupsOfType(client.admin, type) : []
  return [...new Set([...flags.all('group'), ...all.map(({ groupId }) => groupId)])].sort(compareText)
}

/** Returns the flags that choose which table `--describe` shows. */
export function viewOf(flags: Flags) {
  return { members: flags.has('members'), state: flags.has('state'), verbose: flags.has('verbose') }
}
