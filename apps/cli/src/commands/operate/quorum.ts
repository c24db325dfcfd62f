import { Command } from 'commander'
import { accessOptions } from '../../connection/cluster-access.ts'
import { collectValues, integerAtLeast } from '../../flags/value-parsers.ts'
import { outputOption } from '../../output/format.ts'
import { type ConfirmOptions, confirmIfInteractive, confirmOptions } from '../../prompts/confirm.ts'
import type { AddOptions, DescribeOptions, QuorumActions, RemoveOptions } from '../../quorum/run-quorum.ts'
import type { RecoverOptions } from '../../storage/recover-quorum.ts'

/**
 * `ottla quorum`, which has the subcommands, flags and output of kafka-metadata-quorum. Connection flags may also come
 * before the subcommand, as Kafka's tool requires.
 */
export function quorumCommand(): Command {
  const quorum = accessOptions(new Command('quorum'))
    .description('Inspect the controller quorum, and add or remove voters.')
    .option(
      '--bootstrap-controller <host:port>',
      'connect to these controllers, separated by commas, instead of a broker',
    )
    .configureHelp({ showGlobalOptions: true })
  const add = (name: string, description: string) =>
    quorum.command(name).description(description).configureHelp({ showGlobalOptions: true })

  add('describe', 'Show the leader and voters, or the replication progress of each node.')
    .option('--status', 'show a summary (the default)')
    .option('--replication', 'show each node and its lag')
    .option('--human-readable', 'with --replication: show elapsed times instead of timestamps')
    .addOption(outputOption())
    .action((_: unknown, command: Command) =>
      run(({ describe }) => describe(command.optsWithGlobals<DescribeOptions>())),
    )

  add('add-controller', 'Promote a controller that is already an observer to a voter.')
    .option('-c, --config <file>', "the controller's server.properties; defaults to --command-config, as in Kafka")
    .option('--dry-run', 'show the change without applying it')
    .addOption(outputOption())
    .action((_: unknown, command: Command) => run((actions) => actions.add(command.optsWithGlobals<AddOptions>())))

  confirmOptions(add('remove-controller', 'Remove a controller from the voters.'))
    .requiredOption('-i, --controller-id <id>', "the controller's node.id", integerAtLeast('--controller-id'))
    .requiredOption(
      '-d, --controller-directory-id <id>',
      "the id of the controller's metadata directory, as shown by describe",
    )
    .option('--unregister', 'also remove its registration, which would otherwise limit feature upgrades')
    .addOption(outputOption())
    .action(async (_: unknown, command: Command) => {
      const options = command.optsWithGlobals<RemoveOptions & ConfirmOptions>()
      await confirmIfInteractive(options, `remove controller ${options.controllerId} from the voters`)
      await run((actions) => actions.remove(options))
    })

  confirmOptions(quorum.command('recover'))
    .description('Prepare a stopped controller to restart a quorum whose majority has lost its disks.')
    .requiredOption('-c, --config <file>', "the controller's server.properties")
    .option(
      '--from <directory>',
      "another node's metadata directory, or a copy of it, to use if its log is newer; can be repeated",
      collectValues,
    )
    .addOption(outputOption())
    .action(async (options: RecoverOptions) => {
      const { runStorage } = await import('../../storage/storage-actions.ts')
      await runStorage(async () => (await import('../../storage/recover-quorum.ts')).recover(options))
    })
  return quorum
}

async function run(action: (actions: QuorumActions) => Promise<void>): Promise<void> {
  const { quorumActions } = await import('../../quorum/run-quorum.ts')
  await action(quorumActions)
}
