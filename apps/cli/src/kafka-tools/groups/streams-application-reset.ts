import { type Client, succeeded } from '@ottla/client'
import { listStreamsOwners } from '@ottla/client/internal'
import { activeState, applyOffsetReset, compareText, type NewOffset } from '@ottla/operations'
import { InputError } from '../../errors/report.ts'
import { goalOf, type PlanOptions, planFor } from '../../groups/reset-offsets.ts'
import { print, printLines } from '../../output/print-text.ts'
import { flagTool } from '../runner/flag-tool.ts'
import type { Flags } from '../runner/flags.ts'
import { ACCESS_FLAGS, fileSettings, serversOf, withToolClient } from '../runner/tool-client.ts'
import { GOAL_FLAGS, GOAL_NAMES, planOptionsOf } from './reset-groups.ts'

const { 'to-current': _notHere, ...GOALS } = GOAL_FLAGS

export const main = flagTool({
  about:
    'Reset a stopped Streams application: reset its input offsets and delete its internal topics. Local state is not deleted.',
  flags: {
    ...ACCESS_FLAGS,
    'bootstrap-server <host:port>': 'the brokers to connect to; localhost:9092 by default',
    'application-id <id>': 'the application; required',
    'input-topics <topics>': 'reset the offsets of these topics, by default to the earliest offset',
    'intermediate-topics <topics>': 'skip to the end of these topics; deprecated',
    'internal-topics <topics>': 'delete only these internal topics',
    ...GOALS,
    'dry-run': 'only show what would be done',
    force: 'remove members that are still in the group',
    'config-file <file>': 'deprecated name of --command-config',
  },
  async run(flags) {
    const application = flags.required('application-id')
    flags.atMostOne(GOAL_NAMES)
    const file = flags.atMostOne(['command-config', 'config-file'])
    if (file === 'config-file') print('Option --config-file is deprecated. Use --command-config instead.')
    const servers = flags.has('bootstrap-server') ? serversOf(flags) : 'localhost:9092'
    await withToolClient({ servers, settings: fileSettings(file && flags.text(file)) }, async (client) => {
      await rejectActiveGroup(client, application, flags)
      const existing = (await client.admin.topics.list()).map(({ name }) => name).sort(compareText)
      // Validates the topics to delete before anything is changed.
      const topicsToDelete = internalTopics(application, existing, flags)
      if (flags.has('dry-run'))
        print('----Dry run displays the actions which will be performed when running Streams Reset Tool----')
      await resetOffsets(client, application, existing, flags)
      print(
        `Deleting ${flags.has('internal-topics') ? 'specified' : 'inferred'} internal topics ${bracketed(topicsToDelete)}`,
      )
      if (!flags.has('dry-run')) succeeded(await client.admin.topics.delete(topicsToDelete))
      print('Done.')
    })
  },
})

const listIn = (flags: Flags, name: string) => flags.all(name).flatMap((text) => text.split(','))
const bracketed = (names: readonly string[]) => `[${names.join(', ')}]`

async function rejectActiveGroup(client: Client, application: string, flags: Flags): Promise<void> {
  if ((await activeState(client, application)) === undefined) return
  if ((await client.admin.groups.describe(application)).type === 'Streams') {
    throw new InputError(
      `ERROR: ${application} is still active: stop all its instances, and wait for their sessions to end`,
    )
  }
  if (!flags.has('force'))
    throw new InputError(`ERROR: ${application} is still active: stop all its instances, or add --force`)
  if (!flags.has('dry-run')) succeeded(await client.admin.groups.removeMembers(application))
}

function internalTopics(application: string, existing: readonly string[], flags: Flags): readonly string[] {
  const given = [...listIn(flags, 'input-topics'), ...listIn(flags, 'intermediate-topics')]
  const inferred = existing.filter((name) => listStreamsOwners(name).includes(application) && !given.includes(name))
  const named = listIn(flags, 'internal-topics')
  const foreign = named.filter((name) => !inferred.includes(name))
  if (foreign.length > 0)
    throw new InputError(`ERROR: not among the internal topics ${bracketed(inferred)}: ${foreign.join(', ')}`)
  return named.length > 0 ? named : inferred
}

async function resetOffsets(
  client: Client,
  application: string,
  existing: readonly string[],
  flags: Flags,
): Promise<void> {
  const [inputs, intermediates] = [listIn(flags, 'input-topics'), listIn(flags, 'intermediate-topics')]
  if (inputs.length + intermediates.length === 0)
    return print('No input or intermediate topics specified. Skipping seek.')
  if (intermediates.length > 0) print('WARN: --intermediate-topics is deprecated')
  if (inputs.length > 0) print(`Reset-offsets for input topics ${bracketed(inputs)}`)
  if (intermediates.length > 0) print(`Seek-to-end for intermediate topics ${bracketed(intermediates)}`)
  const plan = async (kind: string, topics: readonly string[], goal: PlanOptions) => {
    const missing = topics.filter((name) => !existing.includes(name))
    if (missing.length > 0) {
      printLines([`Following ${kind} topics are not found, skipping them`, ...missing.map((name) => `Topic: ${name}`)])
      process.exitCode = 1
    }
    const options = { ...goal, topic: topics.filter((name) => existing.includes(name)) }
    if (options.topic.length === 0) return []
    const planned = await planFor(client, application, { options, goal: goalOf(options), isOnlyGroup: true })
    return planned.filter(({ topic }) => topics.includes(topic))
  }
  const goal = GOAL_NAMES.some((name) => flags.has(name)) ? planOptionsOf(flags) : { toEarliest: true }
  const [rewound, skipped] = [
    await plan('input', inputs, goal),
    await plan('intermediate', intermediates, { toLatest: true }),
  ]
  const line = ({ topic, partition, newOffset }: NewOffset) =>
    `Topic: ${topic} Partition: ${partition} Offset: ${newOffset}`
  if (rewound.length > 0)
    printLines([
      `Following input topics offsets will be reset to (for consumer group ${application})`,
      ...rewound.map(line),
    ])
  if (skipped.length > 0) {
    print(`Following intermediate topics offsets will be reset to end (for consumer group ${application})`)
    printLines(new Set(skipped.map(({ topic }) => `Topic: ${topic}`)))
  }
  if (!flags.has('dry-run')) await applyOffsetReset(client, application, [...rewound, ...skipped])
  print('Done.')
}
