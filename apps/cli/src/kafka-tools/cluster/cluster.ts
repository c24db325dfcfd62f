import type { Admin, DescribedBroker } from '@ottla/client'
import { maxOf } from '@ottla/platform'
import { Command, Option } from 'commander'
import { connectToController, controllersOf, withAnyAdmin } from '../../connection/controller-access.ts'
import { UsageError } from '../../errors/report.ts'
import { integerAtLeast } from '../../flags/value-parsers.ts'
import { print } from '../../output/print-text.ts'
import { commandTool } from '../runner/command-tool.ts'
import { fileSettings, withToolClient } from '../runner/tool-client.ts'
import { printBrokerVersions, printVersions } from './broker-api-versions.ts'

interface Options {
  readonly bootstrapServer?: string
  readonly bootstrapController?: string
  readonly commandConfig?: string
  readonly config?: string
  readonly includeFencedBrokers?: boolean
  readonly id: number
}

export const main = commandTool(() => {
  const tool = new Command('kafka-cluster').description(
    'Show the id and the nodes of a cluster, and unregister brokers.',
  )
  const add = (name: string, description: string) =>
    tool
      .command(name)
      .description(description)
      .option('-b, --bootstrap-server <host:port>', 'the brokers to connect to')
      .addOption(
        new Option('-C, --bootstrap-controller <host:port>', 'the controllers to connect to instead').conflicts(
          'bootstrapServer',
        ),
      )
      .option('-c, --command-config <file>', 'a client properties file, for example with TLS and SASL settings')
      .addOption(new Option('--config <file>', 'deprecated name of --command-config').conflicts('commandConfig'))
  add('cluster-id', 'Print the id of the cluster.').action(clusterId)
  add('unregister', 'Permanently remove a stopped broker from the cluster.')
    .requiredOption('-i, --id <id>', 'the broker id', integerAtLeast('--id'))
    .action((options: Options) =>
      withAdmin(options, async (admin) => {
        await admin.cluster.unregisterBroker(options.id)
        print(`Broker ${options.id} is no longer registered.`)
      }),
    )
  add('unregister-controller', 'Remove the registration of a controller that has left the cluster.')
    .requiredOption('-i, --id <id>', 'the controller id', integerAtLeast('--id'))
    .action((options: Options) =>
      withAdmin(options, async (admin) => {
        await admin.cluster.unregisterController(options.id)
        print(`Controller ${options.id} is no longer registered.`)
      }),
    )
  add('api-versions', 'Show the API versions that the brokers, or the controllers, support.').action(apiVersions)
  add('list-endpoints', 'List the brokers, or the controllers.')
    .addOption(new Option('--include-fenced-brokers', 'include fenced brokers').conflicts('bootstrapController'))
    .action(listEndpoints)
  return tool
})

function accessIn({ bootstrapServer, bootstrapController, commandConfig, config }: Options) {
  if (bootstrapServer === undefined && bootstrapController === undefined) {
    throw new UsageError('give --bootstrap-server or --bootstrap-controller')
  }
  if (config !== undefined) print('Option --config is deprecated. Use --command-config instead.')
  const file = commandConfig ?? config
  return {
    bootstrapServer: null,
    ...(bootstrapController && { bootstrapController }),
    ...(file && { commandConfig: file }),
  }
}

function withAdmin(options: Options, work: (admin: Admin) => Promise<void>): Promise<void> {
  const access = accessIn(options)
  if (options.bootstrapServer === undefined) return withAnyAdmin(access, work)
  const settings = fileSettings(access.commandConfig)
  return withToolClient({ servers: options.bootstrapServer, settings }, ({ admin }) => work(admin))
}

async function clusterId(options: Options): Promise<void> {
  const show = (described: { clusterId: string | null }) => print(`Cluster ID: ${described.clusterId}`)
  if (options.bootstrapController !== undefined)
    show(await controllersOf(options.bootstrapController, accessIn(options)))
  else await withAdmin(options, async (admin) => show(await admin.cluster.describe()))
}

async function apiVersions(options: Options): Promise<void> {
  const access = accessIn(options)
  const { bootstrapServer: servers, bootstrapController } = options
  if (servers !== undefined)
    return withToolClient({ servers, settings: fileSettings(access.commandConfig) }, printBrokerVersions)
  for (const node of (await controllersOf(bootstrapController!, access)).controllers) {
    const negotiated = connectToController(node, access).then((connection) => {
      connection.close()
      return connection
    })
    await printVersions(node, negotiated)
  }
}

async function listEndpoints(options: Options): Promise<void> {
  const { bootstrapController, includeFencedBrokers = false } = options
  if (bootstrapController !== undefined) {
    return printEndpoints((await controllersOf(bootstrapController, accessIn(options))).controllers, 'controller')
  }
  await withAdmin(options, async (admin) =>
    printEndpoints((await admin.cluster.describe({ includeFencedBrokers })).brokers, 'broker'),
  )
}

function printEndpoints(nodes: readonly DescribedBroker[], type: 'broker' | 'controller'): void {
  const hostWidth = Math.max(4, maxOf(nodes.map(({ host }) => host.length)))
  const rackWidth = maxOf(nodes.map(({ rack }) => rack?.length ?? 10))
  const widths = [10, hostWidth, 10, rackWidth, ...(type === 'broker' ? [10] : []), 15]
  const state = (text: string) => (type === 'broker' ? [text] : [])
  const line = (...cells: unknown[]) => cells.map((cell, index) => String(cell).padEnd(widths[index]!)).join(' ')
  print(line('ID', 'HOST', 'PORT', 'RACK', ...state('STATE'), 'ENDPOINT_TYPE'))
  for (const { id, host, port, rack, isFenced } of nodes.toSorted((left, right) => left.id - right.id)) {
    print(line(id, host, port, rack, ...state(isFenced ? 'fenced' : 'unfenced'), type))
  }
}
