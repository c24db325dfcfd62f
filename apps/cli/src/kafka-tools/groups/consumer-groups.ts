import type { Client } from '@ottla/client'
import { compareText, deleteGroupOffsets, findGroups } from '@ottla/operations'
import { printGap } from '../../connection/partial-results.ts'
import { UsageError } from '../../errors/report.ts'
import { groupTables, noticeOf } from '../../groups/describe-groups.ts'
import { type Column, column, kafkaTable } from '../../groups/group-table.ts'
import { namesIn, STATES } from '../../groups/list-groups.ts'
import { topicScope } from '../../groups/reset-arguments.ts'
import { chosenGroups } from '../../groups/select-groups.ts'
import { print } from '../../output/print-text.ts'
import { failureText, flagTool, toBothStreams, warn } from '../runner/flag-tool.ts'
import type { Flags } from '../runner/flags.ts'
import { ACCESS_FLAGS, accessOf, withToolClient } from '../runner/tool-client.ts'
import { viewOf } from './group-flags.ts'
import { printDeletions } from './print-deletions.ts'
import { GOAL_FLAGS, GOAL_NAMES, resetGroups } from './reset-groups.ts'

export const main = flagTool({
  about: 'List, describe and delete consumer groups, and reset and delete their offsets.',
  flags: {
    ...ACCESS_FLAGS,
    list: 'list the groups',
    describe: 'show offsets and lag, members or state',
    delete: 'delete inactive groups',
    'reset-offsets': 'reset the offsets of inactive groups',
    'delete-offsets': 'delete the offsets of topics that no member reads',
    'validate-regex <regex>': 'check a subscription pattern (RE2)',
    'group <group>': 'a group; can be repeated',
    'all-groups': 'every consumer group',
    'topic <topic>': 'a topic, optionally with partitions, as in orders:0,1; can be repeated',
    'all-topics': 'every partition that the group has an offset for',
    offsets: 'with --describe: offsets and lag; the default',
    members: 'with --describe: the members',
    'state [states]': 'with --describe: the state; with --list: show each state, optionally filtered to these',
    'type [types]': 'with --list: show each type, optionally filtered to these (classic, consumer)',
    verbose: 'with --describe: also epochs and assignments',
    ...GOAL_FLAGS,
    'dry-run': 'only show the new offsets; the default',
    execute: 'set the new offsets',
    export: 'print the new offsets as lines for --from-file',
    'timeout <ms>': 'how long to wait for a broker; 30000 by default',
  },
  // Kafka's tool exits with 0 after a failure.
  onFailure: toBothStreams('\nError: Executing consumer group command failed due to ', 0),
  async run(flags) {
    const action = flags.exactlyOne(['list', 'describe', 'delete', 'reset-offsets', 'delete-offsets', 'validate-regex'])
    if (action === 'validate-regex') return validateRegex(flags.required(action))
    checkFlags(flags, action)
    const access = { ...accessOf(flags), waitMs: flags.integer('timeout') ?? 30_000 }
    await withToolClient(access, async (client) => {
      if (action === 'list') return list(client, flags)
      const chosen = { group: flags.all('group'), allGroups: flags.has('all-groups') }
      await actions[action](client, (await chosenGroups(client, action, chosen)).sort(compareText), flags)
    })
  },
})

function checkFlags(flags: Flags, action: string): void {
  if (action === 'list') flags.exclude(action, ['group', 'all-groups'])
  else if (action === 'delete-offsets') for (const name of ['group', 'topic']) flags.exactlyOne([name])
  else flags.exactlyOne(['group', 'all-groups'])
  if (!action.endsWith('offsets')) flags.exclude(action, ['topic'])
  if (action !== 'describe') flags.exclude(action, ['members', 'offsets', 'verbose'])
  if (action !== 'list') flags.exclude(action, ['type'])
  if (action === 'describe') flags.atMostOne(['members', 'offsets', 'state'])
  if (action === 'describe' && flags.all('state').length > 0)
    throw new UsageError('--state takes no value with --describe')
  for (const topic of flags.all('topic')) topicScope(topic)
  if (action !== 'reset-offsets') return
  flags.atMostOne(['dry-run', 'execute'])
  const goal = flags.exactlyOne(GOAL_NAMES)
  if (goal !== 'from-file') flags.exactlyOne(['topic', 'all-topics'])
}

async function list(client: Client, flags: Flags): Promise<void> {
  const states = namesIn('--state', flags.text('state'), STATES)
  const types = namesIn('--type', flags.text('type'), ['Classic', 'Consumer'])
  const groups = await findGroups(client.admin, { states, types, consumersOnly: true })
  const shown = (['type', 'state'] as const).filter((name) => flags.has(name))
  if (shown.length === 0) return void process.stdout.write(groups.map(({ groupId }) => `${groupId}\n`).join(''))
  const width = groups.reduce((widest, { groupId }) => Math.max(widest, groupId.length), 15) + 10
  const columns: Column<(typeof groups)[number]>[] = [column('GROUP', width, 'groupId')]
  for (const name of shown) columns.push(column(name.toUpperCase(), 20, name))
  process.stdout.write(kafkaTable(columns, groups, { isPadded: true }))
}

const actions = {
  'reset-offsets': resetGroups,

  async describe(client: Client, groupIds: readonly string[], flags: Flags) {
    const groups = await Promise.all(groupIds.map((groupId) => client.admin.groups.describe(groupId)))
    const view = viewOf(flags)
    for (const [index, { rows, text }] of (await groupTables(client, groups, view, printGap)).entries()) {
      const notice = noticeOf(groups[index]!)
      if (notice !== undefined) warn(`\n${notice}`)
      // Match the spacing of kafka-consumer-groups: it pads the last column only in the `--members` table, and without
      // `--verbose` it adds one more space to each line of that table.
      const table = text({ isPadded: view.members }).replaceAll('\n', view.members && !view.verbose ? ' \n' : '\n')
      if (rows.length > 0 || view.members) process.stdout.write(`\n${table}`)
    }
  },

  async delete(client: Client, groupIds: readonly string[]) {
    printDeletions('consumer', await client.admin.groups.deleteAll(groupIds))
  },

  async 'delete-offsets'(client: Client, [groupId = '']: readonly string[], flags: Flags) {
    const rows = await deleteGroupOffsets(client.admin, groupId, flags.all('topic').map(topicScope), 'report')
    const hasFailed = rows.some(({ partition, error }) => partition !== null && error !== undefined)
    print(
      hasFailed
        ? '\nError: some offsets could not be deleted.'
        : `Request succeeded for deleting offsets from group ${groupId}.`,
    )
    const width = rows.reduce((widest, { topic }) => Math.max(widest, topic.length), 15)
    const line = (topic: string, partition: string, status: string) =>
      `${topic.padEnd(width)} ${partition.padEnd(10)} ${status.padEnd(15)}`
    print('', line('TOPIC', 'PARTITION', 'STATUS'))
    for (const { topic, partition, error } of rows.sort((left, right) => compareText(left.topic, right.topic))) {
      print(line(topic, String(partition ?? '-'), error === undefined ? 'Successful' : `Error: ${failureText(error)}`))
    }
  },
}

async function validateRegex(source: string): Promise<void> {
  const { RE2JS, RE2JSException } = await import('re2js')
  try {
    RE2JS.compile(source)
    print(`The regular expression \`${source}\` is valid.`)
  } catch (error) {
    if (!(error instanceof RE2JSException)) throw error
    print(`The regular expression \`${source}\` is invalid: ${/: ([^:]+)/.exec(error.message)?.[1] ?? error.message}.`)
  }
}
