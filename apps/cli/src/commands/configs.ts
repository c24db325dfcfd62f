import { Command } from 'commander'
import type { ConfigsOptions, EntityFlag } from '../configs/entity.ts'
import { accessOptions, BY_CONTROLLER } from '../connection/cluster-access.ts'
import { outputOption } from '../output/format.ts'
import { YES_OPTION } from '../prompts/confirm.ts'

type Actions = typeof import('../configs/run-configs.ts')

/** Flag and help text. */
type Flags = Readonly<Record<string, string>>

export const SETTING_ENTITIES: Flags = {
  '--topic <name>': 'a topic',
  '--broker <id>': 'one broker',
  '--broker-defaults': 'all brokers that have no value of their own',
  '--broker-logger <id>': 'the log levels of one broker, until it stops',
  '--group <id>': 'a group',
  '--client-metrics <name>': 'a subscription to the metrics of clients',
}

export const QUOTA_ENTITIES: Flags = {
  '--user <name>': 'a user',
  '--user-defaults': 'each user without a quota of its own',
  '--client <id>': 'a client id, alone or with a user',
  '--client-defaults': 'each client id without a quota of its own',
  '--ip <address>': 'an address',
  '--ip-defaults': 'each address without a quota of its own',
}

const DRY_RUN = ['--dry-run', 'only check the change'] as const
export const ALL = ['--all', 'defaults and inherited values too'] as const

/** `ottla configs describe|set|delete` */
export function configsCommand(): Command {
  const configs = new Command('configs').description(
    'Show and change the settings of brokers, topics, groups and loggers while they run.',
  )
  const add = (name: string, description: string) =>
    entityOptions(configs.command(name).description(description), SETTING_ENTITIES).option(...BY_CONTROLLER)

  add('describe', 'Show settings and where their values come from. Without an entity: all that were changed.')
    .argument('[name...]', 'only these settings, changed or not')
    .option(...ALL)
    .addOption(outputOption())
    .action(run('describeConfigs'))
  add('set', 'Change settings; all of them or none.')
    .argument('[name=value...]', 'the new values')
    .option('--file <file>', 'read them from a properties file, which keeps secrets off the command line')
    .option(...DRY_RUN)
    .addOption(outputOption())
    .action(run('setConfigs'))
  add('delete', 'Remove values, so that the next source counts again.')
    .argument('<name...>', 'the settings')
    .option(...YES_OPTION)
    .option(...DRY_RUN)
    .addOption(outputOption())
    .action(run('deleteConfigs'))
  return configs.addHelpText(
    'after',
    `
Examples:
  ottla configs set --broker-defaults log.retention.ms=86400000
  ottla configs describe --broker 1 log.retention.ms
  ottla configs set --broker-logger 1 kafka.request.logger=DEBUG`,
  )
}

/** `ottla quotas list|set|delete|why` */
export function quotasCommand(): Command {
  const quotas = new Command('quotas').description(
    'Limit how much users, client ids and addresses may use of each broker.',
  )
  const add = (name: string, description: string) =>
    entityOptions(quotas.command(name).description(description), QUOTA_ENTITIES)

  add('list', 'List quotas: all, or those that name an entity.')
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
    .argument('[name...]', 'all of them by default')
    .option(...YES_OPTION)
    .option(...DRY_RUN)
    .addOption(outputOption())
    .action(run('deleteQuotas'))
  accessOptions(quotas.command('why').description('Show which quotas apply to a client, and which entity sets each.'))
    .option('--user <name>', 'its user', 'ANONYMOUS')
    .option('--client <id>', 'its client id')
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

/** Types and names pair up by their order on the command line, which the parser does not keep by itself. */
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
