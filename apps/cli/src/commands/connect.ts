import { Command, Option } from 'commander'
import type { WorkerArguments } from 'ottla-connect/run-connect-worker'
import type { MirrorArguments } from 'ottla-connect/run-mirror-maker'
import type { ConnectAccess } from '../connect-worker/connect-api.ts'
import * as manage from '../connect-worker/manage-connectors.ts'
import { newConnector } from '../connect-worker/scaffold/new-connector.ts'
import { accessOptions } from '../connection/cluster-access.ts'
import { outputOption } from '../output/format.ts'
import { askingFirst, confirmOptions } from '../prompts/confirm.ts'

/** `ottla connect`: runs a worker, or manages the connectors of any worker. */
export function connectCommand(): Command {
  const connect = new Command('connect').description('Run and manage connectors between topics and other systems.')
  workerCommand(connect.command('start')).addHelpText(
    'after',
    `
The settings are those of Kafka's worker. With offset.storage.file.filename it runs alone, as connect-standalone.
With group.id it shares its connectors with the other workers of that group, as connect-distributed.

Examples:
  ottla connect start worker.properties file-source.properties
  ottla connect start connect-distributed.properties --listen 127.0.0.1:8084`,
  )
  mirrorCommand(connect.command('mirror')).addHelpText(
    'after',
    `
The file is that of Kafka's connect-mirror-maker. Nodes with the same file share the work.

Examples:
  ottla connect mirror mm2.properties
  ottla connect mirror mm2.properties --clusters backup --listen 127.0.0.1:8085`,
  )
  connect
    .command('new')
    .addOption(outputOption())
    .description('Create an npm package with a working connector and its checks, to start your own from.')
    .argument('<package>', 'the name of the package')
    .addOption(
      new Option('--kind <kind>', 'a sink reads topics, and a source writes them')
        .choices(['sink', 'source'])
        .makeOptionMandatory(),
    )
    .option('--directory <folder>', 'where it goes; a new folder with its name if left out')
    .addHelpText('after', '\nExamples:\n  ottla connect new my-sink --kind sink')
    .action(newConnector)
  addManagement(connect)
  return connect
}

/** Kafka's `connect-standalone` or `connect-distributed`. */
export function kafkaConnectTool(mode: 'standalone' | 'distributed'): Command {
  return workerCommand(new Command(`connect-${mode}`), mode)
}

/** Kafka's `connect-mirror-maker`. */
export function kafkaMirrorMaker(): Command {
  return mirrorCommand(new Command('connect-mirror-maker'))
}

function mirrorCommand(command: Command): Command {
  return command
    .description('Replicate topics and group offsets between clusters with MirrorMaker 2, until it is told to stop.')
    .argument('<mm2.properties>', 'the clusters and the flows between them')
    .option('--clusters <alias...>', 'run only the flows into these clusters')
    .option('--listen <host:port>', 'serve /metrics and /status there')
    .action(async (file: string, options: MirrorArguments) => {
      const { runMirrorMaker } = await import('ottla-connect/run-mirror-maker')
      await runMirrorMaker(file, options)
    })
}

/** The worker is loaded only when it runs: the other commands start faster without. */
function workerCommand(command: Command, mode?: WorkerArguments['mode']): Command {
  return accessOptions(command)
    .description('Run a Connect worker until it is told to stop.')
    .argument('<worker.properties>', "the worker's settings")
    .argument('[connector...]', 'connectors of a standalone worker: a file of settings each, as properties or JSON')
    .option('--listen <host:port>', 'where the REST API is reached; `listeners` in the file if left out')
    .action(async (file: string, connectors: string[], options: WorkerArguments) => {
      const { runConnectWorker } = await import('ottla-connect/run-connect-worker')
      await runConnectWorker({ ...options, mode }, file, connectors)
    })
}

function addManagement(connect: Command): void {
  const add = (name: string, description: string, example = '') =>
    connect
      .command(name)
      .description(description)
      .addOption(
        new Option('--url <url>', 'the REST API of a worker').env('OTTLA_CONNECT_URL').default('http://127.0.0.1:8083'),
      )
      .addOption(new Option('--user <user:password>', 'for basic authentication').env('OTTLA_CONNECT_USER'))
      .addHelpText('after', `\nExamples:\n  ottla connect ${name} ${example}`.trimEnd())
  const named = (name: string, description: string) =>
    add(name, description, 'orders').argument('<name>', 'the connector')
  const withFile = (name: string, description: string) =>
    add(name, description, 'orders.json').argument('<file>', "the connector's settings, as properties or JSON")
  const stateChanges = {
    pause: 'Pause a connector. Its tasks stay, and move no records.',
    resume: 'Resume a paused or stopped connector.',
    stop: 'Stop a connector and end its tasks. Its settings and offsets stay.',
  }

  add('list', 'List the connectors with their states.').addOption(outputOption()).action(manage.listConnectors)
  named('status', 'Show the state of a connector and its tasks, and why they failed.')
    .addOption(outputOption())
    .action(manage.showStatus)
  named('config', 'Print the settings of a connector, as `create` takes them.')
    .addOption(outputOption())
    .action(manage.showConfig)
  withFile('create', 'Create a connector.')
    .option('--replace', 'change its settings if it exists')
    .addOption(outputOption())
    .action(manage.createConnector)
  withFile('validate', 'Check the settings of a connector without creating it.')
    .addOption(outputOption())
    .action(manage.validateConnector)
  for (const [action, description] of Object.entries(stateChanges)) {
    named(action, description)
      .addOption(outputOption())
      .action((name: string, access: ConnectAccess) => manage.setState(action, name, access))
  }
  named('restart', 'Restart a connector and its tasks.')
    .option('--only-failed', 'restart only what has failed')
    .addOption(new Option('--task <number>', 'restart only this task').conflicts('onlyFailed'))
    .addOption(outputOption())
    .action(manage.restartConnector)
  confirmOptions(named('delete', 'Delete a connector. Its offsets stay.'))
    .addOption(outputOption())
    .action(askingFirst((name: string) => `delete the connector ${name}`, manage.deleteConnector))
  confirmOptions(named('offsets', 'Print the offsets of a connector, or change those of a stopped one.'))
    .option('--set <file>', 'store the offsets in this file, in the form in which they are printed')
    .addOption(new Option('--reset', 'remove all offsets, so that the connector starts over').conflicts('set'))
    .addOption(outputOption())
    .action((name: string, options) => {
      if (!options.reset && options.set === undefined) return manage.manageOffsets(name, options)
      const describe = () => `${options.reset ? 'remove all' : 'replace'} offsets of the connector ${name}`
      return askingFirst(describe, manage.manageOffsets)(name, options)
    })
  add('plugins', 'List the connector classes of a worker.')
    .option('--all', 'converters, transforms and predicates too')
    .addOption(outputOption())
    .action(manage.listPlugins)
}
