import { readSettingsFile } from '@ottla/app-kit/settings-file'
import { ConfigError } from '@ottla/connect'
import { createInternalTopics } from '@ottla/connect/worker'
import { ConfigProviderError, MetricRegistry } from '@ottla/platform'
import { createLogger, nodePlatform } from '@ottla/platform/node'
import { Command } from 'commander'
import { InputError } from '../errors/report.ts'
import { print } from '../output/print-text.ts'
import { commandTool } from './runner/command-tool.ts'

export const main = commandTool(() => {
  const tool = new Command('connect-internal-topics').description('Manage the internal topics of Connect workers.')
  tool
    .command('create')
    .description('Create the topics for offsets, configs and statuses, unless they exist.')
    .requiredOption('--worker-config <file>', "a distributed worker's properties file")
    .action(create)
  return tool
})

async function create({ workerConfig }: { readonly workerConfig: string }): Promise<void> {
  const properties = Object.fromEntries(readSettingsFile(workerConfig).entries)
  const platform = nodePlatform({
    logger: createLogger({ level: 'warn', format: 'plain' }),
    metrics: new MetricRegistry(),
  })
  try {
    for await (const { name, isNew } of createInternalTopics(properties, platform))
      print(`${isNew ? 'Created internal topic' : 'Internal topic already exists'}: ${name}`)
  } catch (cause) {
    const isInput = cause instanceof ConfigError || cause instanceof ConfigProviderError
    throw isInput ? new InputError(`${workerConfig}: ${cause.message}`, { cause }) : cause
  }
  print('Command executed successfully')
}
