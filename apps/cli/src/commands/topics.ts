import { type ConfigChange, succeeded } from '@ottla/client'
import {
  describeTopics,
  estimateRecords,
  findTopic,
  findTopicDifferences,
  findTopics,
  isUnknownTopic,
} from '@ottla/operations'
import { KafkaError } from '@ottla/protocol'
import { Command } from 'commander'
import { accessOptions, type ClusterAccess, withClient } from '../connection/cluster-access.ts'
import { impatient, reportGap } from '../connection/partial-results.ts'
import { UsageError } from '../errors/report.ts'
import { TOPIC_OPTION, withTopicArgument, withTopicArguments } from '../flags/topic-argument.ts'
import { collectValues, integerAtLeast, settings } from '../flags/value-parsers.ts'
import { counted } from '../output/amounts.ts'
import { type OutputFormat, outputOption, printData, printRows, tableOf } from '../output/format.ts'
import { type ConfirmOptions, confirmOptions, willAsk, withConfirmation } from '../prompts/confirm.ts'
import { warnOfServiceTopic } from '../prompts/service-topic-warning.ts'

interface Common extends ClusterAccess {
  output: OutputFormat
}

/** `ottla topics create|list|describe|alter|delete` */
export function topicsCommand(): Command {
  const topics = new Command('topics').description('Create, inspect, change and delete topics.')
  const add = (name: string, description: string) => accessOptions(topics.command(name).description(description))

  add('create', 'Create a topic.')
    .argument('[topic]')
    .option(...TOPIC_OPTION)
    .option(
      '-p, --partitions <count>',
      "the number of partitions; defaults to the broker's num.partitions",
      integerAtLeast('--partitions', 1),
    )
    .option(
      '-r, --replication-factor <count>',
      'the number of replicas of each partition',
      integerAtLeast('--replication-factor', 1),
    )
    .option(
      '-c, --config <name=value>',
      'a topic setting, such as retention.ms=7d; can be repeated',
      settings('--config'),
    )
    .option('--if-not-exists', 'succeed if the topic already exists, and warn if it differs')
    .option('--validate-only', 'validate the request without creating the topic')
    .addOption(outputOption())
    .action(withTopicArgument('topics create', create))

  add('list', 'List the names of all topics.')
    .option('--exclude-internal', 'omit internal topics')
    .addOption(outputOption())
    .action(list)

  add('describe', 'Show partitions, leaders, offsets and the settings that differ from the default.')
    .argument('[topics...]', 'defaults to all topics')
    .option(...TOPIC_OPTION)
    .addOption(outputOption())
    .action(describe)

  add('alter', 'Add partitions to a topic, or change its settings.')
    .argument('[topic]')
    .option(...TOPIC_OPTION)
    .option('-p, --partitions <count>', 'the new total number of partitions', integerAtLeast('--partitions', 1))
    .option('-c, --config <name=value>', 'set a topic setting; can be repeated', settings('--config'))
    .option('--delete-config <name>', 'reset a setting to its default; can be repeated', collectValues)
    .addOption(outputOption())
    .action(withTopicArgument('topics alter', alter))

  confirmOptions(add('delete', 'Delete topics with all their records.'))
    .argument('[topics...]')
    .option(...TOPIC_OPTION)
    .option('--if-exists', 'succeed if a topic does not exist')
    .addOption(outputOption())
    .action(withTopicArguments('topics delete', withConfirmation(describeRemoval, remove)))
  return topics
}

async function create(
  name: string,
  options: Common & {
    partitions?: number
    replicationFactor?: number
    config?: Record<string, string>
    ifNotExists?: boolean
    validateOnly?: boolean
  },
): Promise<void> {
  const { partitions, replicationFactor, config, validateOnly } = options
  await withClient(options, async (client) => {
    const topic = {
      name,
      ...(partitions !== undefined && { partitions }),
      ...(replicationFactor !== undefined && { replicationFactor }),
      ...(config !== undefined && { configs: config }),
    }
    try {
      succeeded(await client.admin.topics.create([topic], { validateOnly: validateOnly === true }))
    } catch (error) {
      if (!options.ifNotExists || !isNamed(error, 'TOPIC_ALREADY_EXISTS')) throw error
      process.stderr.write(`${name} already exists\n`)
      for (const difference of await findTopicDifferences(client.admin, topic))
        process.stderr.write(
          `warning: ${name} keeps ${difference}; ottla topics alter or ottla apply changes a topic\n`,
        )
      return printData({ topic: name, created: false }, options.output)
    }
    process.stderr.write(validateOnly ? `${name} could be created\n` : `created ${name}\n`)
    printData({ topic: name, created: !validateOnly }, options.output)
  })
}

async function list(options: Common & { excludeInternal?: boolean }): Promise<void> {
  await withClient(impatient(options), async (client) => {
    const rows = (await findTopics(client.admin, options)).map(({ name, id, partitions, isInternal }) => ({
      name,
      partitions: partitions.length,
      replicationFactor: partitions[0]?.replicas.length ?? 0,
      isInternal,
      id: id ?? null,
    }))
    printRows(rows, ['name', 'partitions', 'replicationFactor', 'id'], options.output)
  })
}

async function describe(named: string[], options: Common & { topic?: string[] }): Promise<void> {
  const names = [...new Set([...named, ...(options.topic ?? [])])]
  await withClient(impatient(options), async (client) => {
    const topics = names.length === 0 ? await client.admin.topics.list() : await client.admin.topics.metadata(names)
    const described = await describeTopics(client, topics, reportGap)
    if (options.output !== 'table') {
      printData(described, options.output)
      return
    }
    for (const { name, id, configs, partitions } of described) {
      const pairs = configs === null ? ['unknown'] : Object.entries(configs).map(([key, value]) => `${key}=${value}`)
      process.stdout.write(`${name}  ${id ?? ''}\n`)
      if (pairs.length > 0) process.stdout.write(`settings: ${pairs.join(' ')}\n`)
      process.stdout.write(`${tableOf(partitions, ['partition', 'leader', 'replicas', 'isr', 'earliest', 'latest'])}\n`)
    }
  })
}

async function alter(
  name: string,
  options: Common & { partitions?: number; config?: Record<string, string>; deleteConfig?: string[] },
): Promise<void> {
  const changes: ConfigChange[] = [
    ...Object.entries(options.config ?? {}).map(([key, value]) => ({ name: key, operation: 'set' as const, value })),
    ...(options.deleteConfig ?? []).map((key) => ({ name: key, operation: 'delete' as const })),
  ]
  if (changes.length === 0 && options.partitions === undefined) {
    throw new UsageError('topics alter: nothing to change; give --partitions, --config or --delete-config')
  }
  await withClient(options, async (client) => {
    await warnOfServiceTopic(name)
    const { admin } = client
    const count = options.partitions
    const isResized = count !== undefined && count !== (await admin.topics.metadata([name]))[0]!.partitions.length
    const growth = isResized ? [{ topic: name, count }] : []
    // A count that the broker rejects must not leave the settings changed.
    if (isResized) succeeded(await admin.topics.createPartitions(growth, { validateOnly: true }))
    if (changes.length > 0) succeeded(await admin.configs.alter([{ resource: { type: 'topic', name }, changes }]))
    if (isResized) succeeded(await admin.topics.createPartitions(growth))
    process.stderr.write(`altered ${name}\n`)
    printData(
      { topic: name, partitions: options.partitions ?? null, configs: changes.map((one) => one.name) },
      options.output,
    )
  })
}

type RemoveOptions = Common & ConfirmOptions & { ifExists?: boolean }

/** Describes the deletion for the confirmation prompt. The record counts help the user notice a wrong topic name. */
function describeRemoval(names: string[], options: RemoveOptions): Promise<string> {
  return withClient(options, async (client) => {
    const describeOne = async (name: string) => {
      const topic = await (options.ifExists ? findTopic(client, name) : client.topic(name))
      if (topic === undefined) return `${name} (does not exist)`
      await warnOfServiceTopic(name, client)
      const records = await estimateRecords(client.admin, topic)
      return `${name} (${counted(topic.partitions.length, 'partition')}, about ${counted(records, 'record')})`
    }
    return `delete ${(await Promise.all(names.map(describeOne))).join(', ')}`
  })
}

async function remove(names: string[], options: RemoveOptions): Promise<void> {
  await withClient(options, async (client) => {
    const rows: { topic: string; deleted: boolean }[] = []
    try {
      for (const topic of names) {
        // A prompt has shown the warning already.
        if (!willAsk(options)) await warnOfServiceTopic(topic, client)
        const deleted = await client.admin.topics
          .delete([topic])
          .then(succeeded)
          .then(
            () => true,
            (error) => (options.ifExists && isUnknownTopic(error) ? false : Promise.reject(error)),
          )
        process.stderr.write(deleted ? `deleted ${topic}\n` : `${topic} does not exist\n`)
        rows.push({ topic, deleted })
      }
    } finally {
      printData(rows, options.output)
    }
  })
}

function isNamed(error: unknown, errorName: KafkaError['errorName']): boolean {
  return error instanceof KafkaError && error.errorName === errorName
}
