import type { Client } from '@ottla/client'
import { activeState, applyOffsetReset, compareText, groupsOfType, type NewOffset, shareGroup } from '@ottla/operations'
import { pushAll } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import { InputError, UsageError } from '../../errors/report.ts'
import { kafkaTable } from '../../groups/group-table.ts'
import { goalOf, planFor, printPlans } from '../../groups/reset-offsets.ts'
import { shareTable } from '../../groups/share-tables.ts'
import { print } from '../../output/print-text.ts'
import { failureText, flagTool, toBothStreams, warn } from '../runner/flag-tool.ts'
import type { Flags } from '../runner/flags.ts'
import { ACCESS_FLAGS, accessOf, withToolClient } from '../runner/tool-client.ts'
import { namedGroups, printGroups, viewOf } from './group-flags.ts'
import { printDeletions } from './print-deletions.ts'
import { GOAL_FLAGS, planOptionsOf } from './reset-groups.ts'

const STATES = ['Stable', 'Dead', 'Empty']
const { 'shift-by <count>': _shift, 'by-duration <duration>': _duration, ...GOALS } = GOAL_FLAGS

export const main = flagTool({
  about: 'List, describe and delete share groups, and reset and delete their offsets.',
  flags: {
    ...ACCESS_FLAGS,
    list: 'list the share groups',
    describe: 'show start offsets and lag, members or state',
    delete: 'delete inactive groups',
    'reset-offsets': 'reset the start offsets of inactive groups',
    'delete-offsets': "delete an inactive group's offsets for topics",
    'group <group>': 'a group; can be repeated',
    'all-groups': 'every share group',
    'topic <topic>': 'a topic; with --reset-offsets optionally with partitions, as in orders:0,1; can be repeated',
    'all-topics': 'every partition that the group has state for',
    offsets: 'with --describe: start offsets and lag; the default',
    members: 'with --describe: the members',
    'state [states]': 'with --describe: the state; with --list: show each state, optionally filtered to these',
    verbose: 'with --describe: also epochs',
    ...GOALS,
    export: 'print the offsets in the format of --from-file',
    'dry-run': 'only show the new offsets',
    execute: 'set the new offsets',
    'timeout <ms>': 'how long to wait for a broker; 30000 by default',
  },
  // Kafka's tool exits with 0 after a failure.
  onFailure: toBothStreams('\nError: Executing share group command failed due to ', 0),
  async run(flags) {
    const action = flags.exactlyOne(['list', 'describe', 'delete', 'reset-offsets', 'delete-offsets'])
    checkFlags(flags, action)
    await withToolClient({ ...accessOf(flags), waitMs: flags.integer('timeout') ?? 30_000 }, async (client) => {
      if (action === 'list') return printGroups(client, flags, 'Share', STATES)
      await actions[action](client, await namedGroups(client, flags, 'Share'), flags)
    })
  },
})

function checkFlags(flags: Flags, action: string): void {
  if (action === 'list') flags.exclude(action, ['group', 'all-groups'])
  else flags.exactlyOne(action === 'delete-offsets' ? ['group'] : ['group', 'all-groups'])
  if (action === 'describe') flags.atMostOne(['members', 'offsets', 'state'])
  else flags.exclude(action, ['members', 'offsets'])
  if (action === 'describe' && flags.all('state').length > 0) {
    throw new UsageError('--state takes no value with --describe')
  }
  if (action === 'delete-offsets') flags.exactlyOne(['topic'])
  else if (action !== 'reset-offsets') flags.exclude(action, ['topic', 'all-topics'])
  else {
    flags.exactlyOne(['execute', 'dry-run'])
    if (!flags.has('from-file')) flags.exactlyOne(['all-topics', 'topic'])
    flags.exactlyOne(['to-datetime', 'to-earliest', 'to-latest', 'to-offset', 'to-current', 'from-file'])
  }
}

const actions = {
  async describe(client: Client, groupIds: readonly string[], flags: Flags) {
    const view = viewOf(flags)
    for (const group of await Promise.all(groupIds.map((groupId) => shareGroup(client, groupId)))) {
      const { rows, text, notice } = await shareTable(client, group, view)
      if (notice !== undefined) warn(`\n${notice}`)
      if (rows.length > 0) process.stdout.write(`\n${text()}`)
    }
  },

  async 'reset-offsets'(client: Client, groupIds: readonly string[], flags: Flags) {
    const options = { ...planOptionsOf(flags), share: true }
    const plans: NewOffset[] = []
    for (const groupId of groupIds) {
      if ((await activeState(client, groupId, options)) !== undefined) {
        warn(`Share group '${groupId}' is not empty.`)
        process.exitCode = 1
        return
      }
      pushAll(
        plans,
        await planFor(client, groupId, {
          options,
          goal: goalOf(options),
          isOnlyGroup: !flags.has('from-file') || groupIds.length === 1,
        }),
      )
    }
    if (flags.has('execute')) for (const groupId of groupIds) await applyOffsetReset(client, groupId, plans, options)
    printPlans(plans, {
      isExport: flags.has('export'),
      hasManyGroups: flags.all('group').length !== 1,
      output: 'table',
    })
    if (flags.has('export')) print('')
  },

  async delete(client: Client, groupIds: readonly string[]) {
    // DeleteGroups accepts groups of any type, and this tool must delete only share groups.
    const shares = new Set((await groupsOfType(client.admin, 'Share')).map(({ groupId }) => groupId))
    const outcomes = [
      ...(await client.admin.groups.deleteAll(groupIds.filter((groupId) => shares.has(groupId)))),
      ...groupIds
        .filter((groupId) => !shares.has(groupId))
        .map((groupId) => ({ groupId, error: new InputError(`Group '${groupId}' is not a share group.`) })),
    ]
    printDeletions('share', outcomes)
  },

  async 'delete-offsets'(client: Client, _groupIds: readonly string[], flags: Flags) {
    const topics = [...new Set(flags.all('topic'))].sort(compareText)
    const rows = await client.admin.groups.share.deleteOffsets(flags.required('group'), topics).catch((error) => {
      if (!(error instanceof KafkaError)) throw error
      print(`\nError: ${failureText(error)}`)
      return topics.map((topic) => ({ topic, error }))
    })
    type Row = (typeof rows)[number]
    const columns = [
      { title: 'TOPIC', width: 15, cell: ({ topic }: Row) => topic },
      { title: 'STATUS', width: 0, cell: ({ error }: Row) => (error ? `Error: ${failureText(error)}` : 'Successful') },
    ]
    process.stdout.write(`\n${kafkaTable<Row>(columns, rows)}`)
  },
}
