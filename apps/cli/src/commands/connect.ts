import { Command, Option } from 'commander'
import type { WorkerArguments } from 'ottla-connect/run-connect-worker'
import type { MirrorArguments } from 'ottla-connect/run-mirror-maker'
import * as manage from '../connect-worker/manage-connectors.ts'
import { newConnector } from '../connect-worker/scaffold/new-connector.ts'
import type { ConnectAccess } from '../connection/connect-api.ts'
import { serverOptions } from '../connection/server-options.ts'
import { outputOption } from '../output/format.ts'
import { serviceProfileOption } from '../profile/service-profile.ts'
import { confirmOptions, withConfirmation } from '../prompts/confirm.ts'

/** `ottla connect`: runs a worker, or manages the connectors of any worker. */
export function connectCommand(): Command {
  const connect = new Command('connect').description('Run Connect workers and manage their connectors.')
  workerCommand(connect.command('start')).addHelpText(
    'after',
    `
The settings are the same as for Kafka's worker. With offset.storage.file.filename, the worker runs in standalone mode.
With group.id, it runs in distributed mode and shares connectors with the other workers in that group.

Examples:
  ottla connect start worker.properties file-source.properties
  ottla connect start connect-distributed.properties --listen 127.0.0.1:8084`,
  )
  mirrorCommand(connect.command('mirror')).addHelpText(
    'after',
    `
The file has the format of Kafka's connect-mirror-maker. Nodes started with the same file share the work.

Examples:
  ottla connect mirror mm2.properties
  ottla connect mirror mm2.properties --clusters backup --listen 127.0.0.1:8085`,
  )
  connect
    .command('new')
    .addOption(outputOption())
    .description('Create an npm package with a working plug-in and tests, as a starting point for your own.')
    .argument('<package>', 'the package name')
    .addOption(
      new Option(
        '--kind <kind>',
        'a sink reads from topics; a source writes to them; a transform changes records on the way',
      )
        .choices(['sink', 'source', 'transform'])
        .makeOptionMandatory(),
    )
    .option('--directory <folder>', 'the output directory; defaults to a new directory named after the package')
    .addHelpText('after', '\nExamples:\n  ottla connect new my-sink --kind sink')
    .action(newConnector)
  addManagement(connect)
  return connect
}

/** Builds the command for Kafka's `connect-standalone` or `connect-distributed` script. */
export function kafkaConnectTool(mode: 'standalone' | 'distributed'): Command {
  return workerCommand(new Command(`connect-${mode}`), mode)
}

/** Builds the command for Kafka's `connect-mirror-maker` script. */
export function kafkaMirrorMaker(): Command {
  return mirrorCommand(new Command('connect-mirror-maker'))
}

function mirrorCommand(command: Command): Command {
  return command
    .description('Replicate topics and group offsets between clusters with MirrorMaker 2, until stopped.')
    .argument('<mm2.properties>', 'the clusters and the flows between them')
    .option('--clusters <alias...>', 'run only the flows into these clusters')
    .option('--listen <host:port>', 'serve /metrics, /status and /gaps at this address')
    .action(async (file: string, options: MirrorArguments) => {
      const { runMirrorMaker } = await import('ottla-connect/run-mirror-maker')
      await runMirrorMaker(file, options)
    })
}

/** Defines a command that runs a worker. The worker's code is imported lazily, so that other commands start faster. */
function workerCommand(command: Command, mode?: WorkerArguments['mode']): Command {
  return serverOptions(command)
    .description('Run a Connect worker until stopped.')
    .argument('<worker.properties>', "the worker's settings")
    .argument('[connector...]', 'for a standalone worker, one properties or JSON file per connector')
    .option('--listen <host:port>', 'the address of the REST API; defaults to `listeners` in the file')
    .option('--watch', 'reload the TypeScript files in plugin.path after each edit')
    .action(async (file: string, connectors: string[], options: WorkerArguments) => {
      const { runConnectWorker } = await import('ottla-connect/run-connect-worker')
      await runConnectWorker({ ...options, mode }, file, connectors)
    })
}

function addManagement(connect: Command): void {
  const add = (name: string, description: string, example = '') =>
    serviceProfileOption(connect.command(name), 'connect')
      .description(description)
      .addOption(
        new Option('--url <url>', "the URL of a worker's REST API")
          .env('OTTLA_CONNECT_URL')
          .default('http://127.0.0.1:8083'),
      )
      .addOption(new Option('--user <user:password>', 'credentials for basic authentication').env('OTTLA_CONNECT_USER'))
      .addHelpText('after', `\nExamples:\n  ottla connect ${name} ${example}`.trimEnd())
  const named = (name: string, description: string) =>
    add(name, description, 'orders').argument('<name>', 'the connector')
  const withFile = (name: string, description: string) =>
    add(name, description, 'orders.json').argument('<file>', "the connector's settings, as properties or JSON")
  const stateChanges = {
    pause: 'Pause a connector. Its tasks stay assigned but process no records.',
    resume: 'Resume a paused or stopped connector.',
    stop: 'Stop a connector and shut down its tasks. Its settings and offsets are kept.',
  }

  add('list', 'List the connectors with their states.').addOption(outputOption()).action(manage.listConnectors)
  named('status', 'Show the state of a connector and its tasks, with the cause of any failure.')
    .addOption(outputOption())
    .action(manage.showStatus)
  named('config', 'Print the settings of a connector in the format that `create` accepts.')
    .addOption(outputOption())
    .action(manage.showConfig)
  withFile('create', 'Create a connector.')
    .option('--replace', "update the connector's settings if it already exists")
    .addOption(outputOption())
    .action(manage.createConnector)
  withFile('validate', 'Validate the settings of a connector without creating it.')
    .addOption(outputOption())
    .action(manage.validateConnector)
  for (const [action, description] of Object.entries(stateChanges)) {
    named(action, description)
      .addOption(outputOption())
      .action((name: string, access: ConnectAccess) =>
        manage.setState(action as 'pause' | 'resume' | 'stop', name, access),
      )
  }
  named('restart', 'Restart a connector and its tasks.')
    .option('--only-failed', 'restart only a failed connector and failed tasks')
    .addOption(new Option('--task <number>', 'restart only this task').conflicts('onlyFailed'))
    .addOption(outputOption())
    .action(manage.restartConnector)
  confirmOptions(named('delete', 'Delete a connector. Its offsets are kept.'))
    .addOption(outputOption())
    .action(withConfirmation((name: string) => `delete the connector ${name}`, manage.deleteConnector))
  confirmOptions(named('offsets', 'Print the offsets of a connector, or change the offsets of a stopped connector.'))
    .option('--set <file>', 'set the offsets from this file, in the format that this command prints')
    .addOption(new Option('--reset', 'remove all offsets, so that the connector starts over').conflicts('set'))
    .addOption(outputOption())
    .action((name: string, options) => {
      if (!options.reset && options.set === undefined) return manage.manageOffsets(name, options)
      const describe = () => `${options.reset ? 'remove all' : 'replace'} offsets of the connector ${name}`
      return withConfirmation(describe, manage.manageOffsets)(name, options)
    })
  add('plugins', 'List the connector classes of a worker.')
    .option('--all', 'include converters, transforms and predicates')
    .addOption(outputOption())
    .action(manage.listPlugins)
}
