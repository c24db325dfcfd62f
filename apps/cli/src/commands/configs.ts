import { Command } from 'commander'
import type { ConfigsOptions, EntityFlag } from '../configs/entity.ts'
import { accessOptions, BY_CONTROLLER } from '../connection/cluster-access.ts'
import { outputOption } from '../output/format.ts'
import { YES_OPTION } from '../prompts/confirm.ts'

type Actions = typeof import('../configs/run-configs.ts')

/** Maps each flag to its help text. */
type Flags = Readonly<Record<string, string>>

export const SETTING_ENTITIES: Flags = {
  '--topic <name>': 'a topic',
  '--broker <id>': 'one broker',
  '--broker-defaults': 'the default for all brokers',
  '--broker-logger <id>': 'the log levels of one broker; changes last until it restarts',
  '--group <id>': 'a group',
  '--client-metrics <name>': 'a client metrics subscription',
}

export const QUOTA_ENTITIES: Flags = {
  '--user <name>': 'a user',
  '--user-defaults': 'the default for each user',
  '--client <id>': 'a client id, alone or combined with a user',
  '--client-defaults': 'the default for each client id',
  '--ip <address>': 'an IP address',
  '--ip-defaults': 'the default for each IP address',
}

const DRY_RUN = ['--dry-run', 'validate the change without applying it'] as const
export const ALL = ['--all', 'include default and inherited values'] as const

/** `ottla configs describe|set|delete` */
export function configsCommand(): Command {
  const configs = new Command('configs').description(
    'Show and change the dynamic settings of brokers, topics, groups and loggers.',
  )
  const add = (name: string, description: string) =>
    entityOptions(configs.command(name).description(description), SETTING_ENTITIES).option(...BY_CONTROLLER)

  add('describe', 'Show settings and the source of each value. Without an entity, show all changed settings.')
    .argument('[name...]', 'only these settings, including unchanged ones')
    .option(...ALL)
    .addOption(outputOption())
    .action(run('describeConfigs'))
  add('set', 'Change settings atomically.')
    .argument('[name=value...]', 'the new values')
    .option('--file <file>', 'read the values from a properties file, which keeps secrets off the command line')
    .option(...DRY_RUN)
    .addOption(outputOption())
    .action(run('setConfigs'))
  add('delete', 'Remove settings, so that their inherited or default values apply.')
    .argument('<name...>', 'the settings')
    .option(...YES_OPTION)
    .option(...DRY_RUN)
    .addOption(outputOption())
    .action(run('deleteConfigs'))
  return configs.addHelpText(
    'after',
    `
Examples:
  ottla configs set --broker-defaults log.retention.ms=1d log.segment.bytes=256MiB
  ottla configs describe --broker 1 log.retention.ms
  ottla configs set --broker-logger 1 kafka.request.logger=DEBUG`,
  )
}

/** `ottla quotas list|set|delete|why` */
export function quotasCommand(): Command {
  const quotas = new Command('quotas').description(
    'Manage the per-broker quotas of users, client ids and IP addresses.',
  )
  const add = (name: string, description: string) =>
    entityOptions(quotas.command(name).description(description), QUOTA_ENTITIES)

  add('list', 'List all quotas, or the quotas of an entity.')
    .addOption(outputOption())
    .action(async (options: ConfigsOptions) => (await load()).listQuotas(options))
  add('set', 'Set quotas of one entity.')
    .argument(
      '<name=value...>',
      'producer_byte_rate, consumer_byte_rate, request_percentage, controller_mutation_rate or connection_creation_rate',
    )
    .option(...DRY_RUN)
    .addOption(outputOption())
    .action(run('setQuotas'))
  add('delete', 'Remove quotas of one entity.')
    .argument('[name...]', 'the quotas to remove; defaults to all')
    .option(...YES_OPTION)
    .option(...DRY_RUN)
    .addOption(outputOption())
    .action(run('deleteQuotas'))
  accessOptions(quotas.command('why').description('Show which quotas apply to a client, and which entity sets each.'))
    .option('--user <name>', "the client's user", 'ANONYMOUS')
    .option('--client <id>', 'the client id')
    .addOption(outputOption())
    .action(async (options: ConfigsOptions) => (await load()).explainQuotas(options))
  return quotas.addHelpText(
    'after',
    `
Examples:
  ottla quotas set --user ann producer_byte_rate=10MiB consumer_byte_rate=20MiB
  ottla quotas set --ip-defaults connection_creation_rate=50
  ottla quotas why --user ann --client billing`,
  )
}

/**
 * Adds the flags that select a config entity, and records the order in which they are given. Entity types and names are
 * paired by position, and the argument parser does not preserve the order.
 */
export function entityOptions(command: Command, flags: Flags): Command {
  const given: EntityFlag[] = []
  for (const [usage, text] of Object.entries(flags)) {
    const flag = usage.slice('--'.length).split(' ')[0]!
    command.option(usage, text).on(`option:${flag}`, (value?: string) => given.push({ flag, value }))
  }
  return accessOptions(command).hook('preAction', () => void command.setOptionValue('entityFlags', given))
}

function run(action: Exclude<keyof Actions, 'listQuotas' | 'explainQuotas'>) {
  return async (words: string[], options: ConfigsOptions) => (await load())[action](words, options)
}

function load(): Promise<Actions> {
  return import('../configs/run-configs.ts')
}
