import { type Client, succeeded } from '@ottla/client'
import {
  activeState,
  applyOffsetReset,
  existingPartitions,
  groupsOfType,
  inputTopicsOf,
  internalTopicsOf,
  type NewOffset,
  offsetRows,
  type StreamsGroup,
  sortPartitions,
  streamsGroup,
} from '@ottla/operations'
import { InputError, UsageError } from '../../errors/report.ts'
import { coordinatorText, kafkaTable } from '../../groups/group-table.ts'
import { topicScope } from '../../groups/reset-arguments.ts'
import { goalOf, planFor, printPlans } from '../../groups/reset-offsets.ts'
import { streamsMemberTable } from '../../groups/streams-tables.ts'
import { printTopology } from '../../groups/topology-text.ts'
import { print } from '../../output/print-text.ts'
import { printable } from '../../output/printable.ts'
import { failureText, flagTool, toBothStreams } from '../runner/flag-tool.ts'
import type { Flags } from '../runner/flags.ts'
import { ACCESS_FLAGS, accessOf, withToolClient } from '../runner/tool-client.ts'
import { namedGroups, printGroups } from './group-flags.ts'
import { printDeletions } from './print-deletions.ts'
import { GOAL_FLAGS, GOAL_NAMES, planOptionsOf } from './reset-groups.ts'

const STATES = ['Stable', 'NotReady', 'Assigning', 'Reconciling', 'Dead', 'Empty']
const SCOPES = ['input-topic', 'all-input-topics']
const TOPIC_DELETIONS = ['delete-internal-topic', 'delete-all-internal-topics']

export const main = flagTool({
  about: 'List, describe and delete streams groups, and reset and delete their offsets.',
  flags: {
    ...ACCESS_FLAGS,
    list: 'list the streams groups',
    describe: 'show lag, members or state',
    delete: 'delete inactive groups',
    'reset-offsets': 'reset the offsets of inactive groups',
    'delete-offsets': 'delete the offsets of an inactive group',
    'group <group>': 'a group; can be repeated',
    'all-groups': 'every streams group',
    'input-topic <topic>': 'an input topic, optionally with partitions, as in orders:0,1; can be repeated',
    'all-input-topics': 'every input topic of the group',
    'delete-internal-topic <topics>': 'with --reset-offsets --execute: also delete these internal topics',
    'delete-all-internal-topics': 'with --delete, or --reset-offsets --execute: also delete all internal topics',
    offsets: 'with --describe: the lag of active tasks; the default',
    members: 'with --describe: the members and their tasks',
    'state [states]': 'with --describe: the state; with --list: show each state, optionally filtered to these',
    topology: 'with --describe: the sources, processors and sinks',
    verbose: 'with --describe: also offsets, epochs and target assignments',
    ...GOAL_FLAGS,
    'dry-run': 'only show the new offsets',
    execute: 'set the new offsets',
    export: 'print the offsets in the format of --from-file',
    'timeout <ms>': 'how long to wait for a broker; 30000 by default',
  },
  onFailure: toBothStreams('\nError: Executing streams group command failed due to ', 1),
  async run(flags) {
    const action = flags.exactlyOne(['list', 'describe', 'delete', 'reset-offsets', 'delete-offsets'])
    checkFlags(flags, action)
    await withToolClient({ ...accessOf(flags), waitMs: flags.integer('timeout') ?? 30_000 }, async (client) => {
      if (action === 'list') return printGroups(client, flags, 'Streams', STATES)
      await actions[action](client, await namedGroups(client, flags, 'Streams'), flags)
    })
  },
})

function checkFlags(flags: Flags, action: string): void {
  if (action === 'list') flags.exclude(action, ['group', 'all-groups'])
  else flags.exactlyOne(action === 'delete-offsets' ? ['group'] : ['group', 'all-groups'])
  if (action === 'describe') flags.atMostOne(['members', 'offsets', 'state', 'topology'])
  else flags.exclude(action, ['members', 'offsets', 'topology'])
  if (action === 'delete-offsets' && flags.all('group').length > 1)
    throw new UsageError('--delete-offsets takes one --group')
  if (action === 'reset-offsets') {
    checkResetFlags(flags)
    return
  }
  flags.exclude(action, action === 'delete' ? ['delete-internal-topic'] : TOPIC_DELETIONS)
  if (action === 'delete-offsets') flags.exactlyOne(SCOPES)
  else flags.exclude(action, SCOPES)
}

function checkResetFlags(flags: Flags): void {
  flags.exactlyOne(['execute', 'dry-run'])
  flags.exactlyOne(GOAL_NAMES)
  flags.exactlyOne([...SCOPES, 'from-file'])
  flags.atMostOne(TOPIC_DELETIONS)
  if (flags.has('dry-run')) flags.exclude('dry-run', TOPIC_DELETIONS)
}

type Cell = string | number | null | undefined

function printTable(
  titles: readonly (readonly [title: string, width: number])[],
  rows: readonly Cell[][],
  isPadded = false,
): void {
  const columns = titles.map(([title, width], index) => ({ title, width, cell: (row: Cell[]) => row[index] }))
  process.stdout.write(kafkaTable(columns, rows, { isPadded }))
}

/** Describes those of the given groups that exist and are streams groups. */
async function found(client: Client, groupIds: readonly string[]): Promise<Map<string, StreamsGroup>> {
  const known = new Set((await groupsOfType(client.admin, 'Streams')).map(({ groupId }) => groupId))
  const groups = succeeded(await client.admin.groups.describeStreams(groupIds.filter((groupId) => known.has(groupId))))
  return new Map(groups.map((group) => [group.groupId, group]))
}

const actions = {
  async describe(client: Client, groupIds: readonly string[], flags: Flags) {
    const isVerbose = flags.has('verbose')
    for (const group of await Promise.all(groupIds.map((groupId) => streamsGroup(client, groupId)))) {
      if (flags.has('state')) printState(client, group, isVerbose)
      else if (flags.has('topology')) await printTopology(client, group.groupId)
      else if (group.members.length === 0) continue
      else if (flags.has('members'))
        process.stdout.write(streamsMemberTable(group, isVerbose).text().replace(/;$/gm, '; '))
      else await printLag(client, group, isVerbose)
    }
  },

  async 'reset-offsets'(client: Client, groupIds: readonly string[], flags: Flags) {
    const groups = await found(client, groupIds)
    const resets: Reset[] = []
    for (const groupId of groupIds) {
      const reset = await planReset(client, groupId, groups.get(groupId), flags)
      if (typeof reset === 'string') print(`\nError: ${reset}`)
      else resets.push(reset)
    }
    for (const { groupId, plans, topicsToDelete } of flags.has('execute') ? resets : []) {
      await applyOffsetReset(client, groupId, plans)
      await deleteTopics(client, topicsToDelete)
    }
    printReset(
      resets.flatMap(({ plans }) => plans),
      flags,
    )
  },

  async delete(client: Client, groupIds: readonly string[], flags: Flags) {
    // DeleteGroups accepts groups of any type, and this tool must delete only streams groups.
    const groups = await found(client, groupIds)
    const outcomes = await client.admin.groups.deleteAll([...groups.keys()])
    const others = groupIds.filter((groupId) => !groups.has(groupId))
    printDeletions('streams', [
      ...outcomes,
      ...others.map((groupId) => ({ groupId, error: new InputError(notAGroup(groupId)) })),
    ])
    if (!flags.has('delete-all-internal-topics')) return
    const deleted = outcomes.filter(({ error }) => error === undefined).map(({ groupId }) => groups.get(groupId)!)
    await deleteTopics(client, deleted.flatMap(internalTopicsOf))
    if (deleted.length === 0) return
    print(
      `Deletion of associated internal topics of the streams groups (${deleted.map(({ groupId }) => `'${groupId}'`).join(', ')}) was successful.`,
    )
  },

  async 'delete-offsets'(client: Client, [groupId]: readonly string[], flags: Flags) {
    const group = await streamsGroup(client, groupId!)
    const inputs = inputTopicsOf(group)
    const partitions = flags.has('all-input-topics')
      ? (await client.admin.groups.committed(group.groupId)).filter(({ topic }) => inputs.includes(topic))
      : sortPartitions(await existingPartitions(client, flags.all('input-topic').map(topicScope)))
    const outcomes = await client.admin.groups.deleteOffsets(group.groupId, partitions)
    const hasFailed = outcomes.some(({ error }) => error !== undefined)
    print(
      hasFailed
        ? '\nError: Some offsets could not be deleted.'
        : `Request succeeded for deleting offsets from group ${groupId}.`,
      '',
    )
    const rows = outcomes.map(({ topic, partition, error }) => [
      topic,
      partition,
      error ? `Error: ${failureText(error)}` : 'Successful',
    ])
    printTable(
      [
        ['TOPIC', 15],
        ['PARTITION', 10],
        ['STATUS', 15],
      ],
      rows,
      true,
    )
  },
}

function notAGroup(groupId: string): string {
  return `Group '${groupId}' does not exist or is not a streams group.`
}

function printState(client: Client, group: StreamsGroup, isVerbose: boolean): void {
  if (group.state === 'Empty') print('', `Error: Streams group '${printable(group.groupId)}' has no active members.`)
  const coordinator = coordinatorText(client, group.coordinatorId).replace('  ', ' ')
  const epochTitles = [
    ['GROUP-EPOCH', 15],
    ['TARGET-ASSIGNMENT-EPOCH', 25],
  ] as const
  const epochs = isVerbose ? [group.epoch, group.assignmentEpoch] : []
  printTable(
    [
      ['GROUP', 15],
      ['COORDINATOR (ID)', 25],
      ['ASSIGNOR', 15],
      ['STATE', 25],
      ...(isVerbose ? epochTitles : []),
      ['#MEMBERS', 0],
    ],
    [[group.groupId, coordinator, group.assignor, group.state, ...epochs, group.members.length]],
  )
}

async function printLag(client: Client, { groupId }: StreamsGroup, isVerbose: boolean): Promise<void> {
  const all = await offsetRows(client, await client.admin.groups.describe(groupId))
  const rows = all
    .filter(({ consumerId }) => consumerId !== null)
    .map((row) => [
      groupId,
      row.topic,
      row.partition,
      ...(isVerbose ? [row.currentOffset, row.leaderEpoch, row.logEndOffset] : []),
      row.lag,
    ])
  const more = isVerbose ? ['CURRENT-OFFSET', 'LEADER-EPOCH', 'LOG-END-OFFSET'] : []
  const last = [...more, 'OFFSET-LAG'].map((title) => [title, 15] as const)
  printTable([['GROUP', 15], ['TOPIC', 15], ['PARTITION', 10], ...last], rows, isVerbose)
}

interface Reset {
  readonly groupId: string
  readonly plans: readonly NewOffset[]
  readonly topicsToDelete: readonly string[]
}

/** Plans a reset without changing anything. Returns the reason as a string if the group cannot be reset. */
async function planReset(
  client: Client,
  groupId: string,
  group: StreamsGroup | undefined,
  flags: Flags,
): Promise<Reset | string> {
  // With `--from-file` the group need not exist, so that offsets can be set for an application that has not run yet.
  if (group === undefined && !flags.has('from-file')) return notAGroup(groupId)
  const state = await activeState(client, groupId)
  if (state !== undefined) {
    return `Assignments can only be reset if the group '${groupId}' is inactive, but the current state is ${state}.`
  }
  const inputs = group === undefined ? [] : inputTopicsOf(group)
  const internal = group === undefined ? [] : internalTopicsOf(group)
  const named = flags.all('delete-internal-topic').flatMap((text) => text.split(','))
  const topic = flags.has('all-input-topics') ? inputs : flags.all('input-topic')
  const foreign = [
    ...topic.map((text) => topicScope(text).topic).filter((name) => !inputs.includes(name)),
    ...named.filter((name) => !internal.includes(name)),
  ]
  if (foreign.length > 0) {
    return `The group '${groupId}' has the input topics [${inputs}] and the internal topics [${internal}]. Check ${foreign.join(', ')}.`
  }
  const options = { ...planOptionsOf(flags), topic }
  const plans = await planFor(client, groupId, {
    options,
    goal: goalOf(options),
    isOnlyGroup: flags.all('group').length === 1,
  })
  return { groupId, plans, topicsToDelete: flags.has('delete-all-internal-topics') ? internal : named }
}

function printReset(plans: readonly NewOffset[], flags: Flags): void {
  if (flags.has('export'))
    printPlans(plans, { isExport: true, hasManyGroups: flags.all('group').length !== 1, output: 'table' })
  print('')
  if (flags.has('export')) return
  const rows = plans.map(({ group, topic, partition, newOffset }) => [group, topic, partition, newOffset])
  printTable(
    [
      ['GROUP', 30],
      ['TOPIC', 30],
      ['PARTITION', 10],
      ['NEW-OFFSET', 15],
    ],
    rows,
    true,
  )
}

/**
 * Deletes those of the topics that exist. A topology can name topics that were never created or are already deleted.
 */
async function deleteTopics(client: Client, names: readonly string[]): Promise<void> {
  if (names.length === 0) return
  const existing = new Set((await client.admin.topics.list()).map(({ name }) => name))
  succeeded(await client.admin.topics.delete(names.filter((name) => existing.has(name))))
}
