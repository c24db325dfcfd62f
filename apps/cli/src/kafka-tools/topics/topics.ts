import { type Client, succeeded, type TopicMetadata } from '@ottla/client'
import { findTopics } from '@ottla/operations'
import { isUuid } from '@ottla/protocol'
import { InputError, UsageError } from '../../errors/report.ts'
import { print } from '../../output/print-text.ts'
import { flagTool, toBothStreams, warn } from '../runner/flag-tool.ts'
import { type Flags, FlagValueError, integerOf } from '../runner/flags.ts'
import { namePattern } from '../runner/name-pattern.ts'
import { ACCESS_FLAGS, accessOf, withToolClient } from '../runner/tool-client.ts'
import { describeTopics, PARTITION_FILTERS } from './describe-topics.ts'

export const main = flagTool({
  about: 'Create, list, describe, change and delete topics.',
  flags: {
    ...ACCESS_FLAGS,
    create: 'create a topic',
    list: 'list the names of topics',
    describe: 'show topics and their partitions',
    alter: 'add partitions',
    delete: 'delete topics',
    'topic <topic>': 'a name with --create, and a regular expression otherwise',
    'topic-id <id>': 'with --describe: the topic with this id',
    'partitions <count>': 'the total number of partitions',
    'replication-factor <count>': 'the number of replicas of each partition',
    'replica-assignment <brokers>': 'the brokers of each partition, as in 1:2,2:3',
    'config <name=value>': 'with --create: a topic setting; can be repeated',
    'delete-config <name>': 'has no effect; use kafka-configs',
    'if-exists': 'succeed if no topic matches',
    'if-not-exists': 'with --create: succeed if the topic exists',
    'exclude-internal': 'omit internal topics',
    'topics-with-overrides': 'describe only topics with setting overrides, without their partitions',
    'under-replicated-partitions': 'describe only partitions with replicas out of sync',
    'unavailable-partitions': 'describe only partitions without a leader',
    'under-min-isr-partitions': 'describe only partitions whose ISR is smaller than min.insync.replicas',
    'at-min-isr-partitions': 'describe only partitions whose ISR size equals min.insync.replicas',
    'partition-size-limit-per-response <count>': 'has no effect on the output',
  },
  onFailure: toBothStreams('Error while executing topic command : ', 1),
  async run(flags) {
    const action = flags.exactlyOne(['list', 'describe', 'create', 'alter', 'delete'])
    checkFlags(flags, action)
    if (flags.has('delete-config')) warn('--delete-config has no effect: change settings with kafka-configs')
    await withToolClient(accessOf(flags), (client) => actions[action](client, flags))
  },
})

function checkFlags(flags: Flags, action: string): void {
  if (action === 'create' || action === 'alter' || action === 'delete') {
    if (!flags.has('topic')) throw new UsageError('--topic is required')
  }
  if (action === 'alter' && flags.has('config'))
    throw new UsageError('change settings with kafka-configs, not with --alter')
  if (action === 'alter' && !flags.has('partitions')) throw new UsageError('--partitions is required')
  if (action !== 'create') flags.exclude(action, ['config', 'replication-factor', 'if-not-exists'])
  if (action !== 'create' && action !== 'alter') flags.exclude(action, ['partitions', 'replica-assignment'])
  if (action !== 'describe') flags.exclude(action, [...PARTITION_FILTERS, 'topics-with-overrides'])
  if (action !== 'describe' && action !== 'list') flags.exclude(action, ['exclude-internal'])
  if (action === 'create' || action === 'list') flags.exclude(action, ['if-exists'])
  if (action === 'create') flags.exclude('replica-assignment', ['partitions', 'replication-factor'])
  flags.exclude('topics-with-overrides', PARTITION_FILTERS)
}

const actions = {
  async list(client: Client, flags: Flags) {
    print((await matching(client, flags)).map(({ name }) => name).join('\n'))
  },

  async describe(client: Client, flags: Flags) {
    const id = flags.text('topic-id')
    const topics = id === undefined ? await existing(client, flags) : await withId(client, id, flags)
    await describeTopics(client, namesOf(topics), flags)
  },

  async create(client: Client, flags: Flags) {
    const name = flags.required('topic')
    if (/[._]/.test(name)) {
      print(
        "WARNING: metric names do not distinguish '.' from '_', so use only one of the two in the names of your topics.",
      )
    }
    const bare = flags.all('config').find((text) => !text.includes('='))
    if (bare !== undefined) throw new FlagValueError(`--config: '${bare}' is not name=value`)
    const configs = Object.fromEntries([...flags.pairs('config')].map(([key, value]) => [key.trim(), value.trim()]))
    const [partitions, replicationFactor] = [positive(flags, 'partitions'), positive(flags, 'replication-factor')]
    const assignment = assignmentOf(flags)
    const shape = { ...(partitions && { partitions }), ...(replicationFactor && { replicationFactor }) }
    const outcomes = await client.admin.topics.create([{ name, configs, ...shape, ...(assignment && { assignment }) }])
    if (outcomes[0]?.error?.errorName === 'TOPIC_ALREADY_EXISTS') {
      if (flags.has('if-not-exists')) return
      throw new InputError(`Topic '${name}' already exists.`)
    }
    succeeded(outcomes)
    print(`Created topic ${name}.`)
  },

  async alter(client: Client, flags: Flags) {
    const count = flags.integer('partitions')!
    const assignment = assignmentOf(flags)
    const more = (await existing(client, flags)).map(({ name, partitions }) => ({
      topic: name,
      count,
      // `--replica-assignment` covers the existing partitions too, so pass on only the entries for the new partitions.
      ...(assignment && { assignment: assignment.slice(partitions.length) }),
    }))
    succeeded(await client.admin.topics.createPartitions(more))
  },

  async delete(client: Client, flags: Flags) {
    succeeded(await client.admin.topics.delete(namesOf(await existing(client, flags))))
  },
}

function namesOf(topics: readonly TopicMetadata[]): string[] {
  return topics.map(({ name }) => name)
}

async function matching(client: Client, flags: Flags): Promise<TopicMetadata[]> {
  const text = flags.text('topic')
  const pattern = text === undefined ? undefined : namePattern(text)
  return findTopics(client.admin, { pattern, excludeInternal: flags.has('exclude-internal') })
}

async function existing(client: Client, flags: Flags): Promise<TopicMetadata[]> {
  const topics = await matching(client, flags)
  const asked = flags.text('topic')
  if (topics.length === 0 && asked && !flags.has('if-exists')) throw new InputError(`Topic '${asked}' does not exist`)
  return topics
}

async function withId(client: Client, id: string, flags: Flags): Promise<TopicMetadata[]> {
  if (!isUuid(id)) throw new FlagValueError(`--topic-id: '${id}' is not an id of 22 characters`)
  const topics = (await client.admin.topics.list()).filter((topic) => topic.id === id)
  if (topics.length === 0 && !flags.has('if-exists')) throw new InputError(`TopicId '${id}' does not exist`)
  return topics
}

function positive(flags: Flags, name: string): number | undefined {
  const count = flags.integer(name)
  if (count !== undefined && (count < 1 || count >= 2 ** (name === 'partitions' ? 31 : 15))) {
    throw new FlagValueError(`--${name}: ${count} is out of range; it must be at least 1`)
  }
  return count
}

function assignmentOf(flags: Flags): number[][] | undefined {
  return flags
    .text('replica-assignment')
    ?.split(',')
    .map((replicas) => replicas.split(':').map((id) => integerOf(id, '--replica-assignment')))
}
