import { Command } from 'commander'
import { accessOptions } from '../connection/cluster-access.ts'
import { wholeNumber } from '../flags/value-parsers.ts'
import { outputOption } from '../output/format.ts'
import { askIfAttended, type ConfirmOptions, confirmOptions } from '../prompts/confirm.ts'
import type { AddOptions, DescribeOptions, QuorumActions, RemoveOptions } from '../quorum/run-quorum.ts'

/**
 * `ottla quorum describe|add-controller|remove-controller`: flags and text of kafka-metadata-quorum. Those that say where to ask may stand
 * before the name of the command as well, as Kafka wants them.
 */
export function quorumCommand(): Command {
  const quorum = accessOptions(new Command('quorum'))
    .description('Look at the controllers that keep the metadata, and change which of them vote.')
    .option('--bootstrap-controller <host:port>', 'ask these controllers, separated by commas, and no broker')
    .configureHelp({ showGlobalOptions: true })
  const add = (name: string, description: string) =>
    quorum.command(name).description(description).configureHelp({ showGlobalOptions: true })

  add('describe', 'Show who leads and who votes, or how far each node has come.')
    .option('--status', 'a summary; the default')
    .option('--replication', 'each node, and how far it is behind')
    .option('--human-readable', 'with --replication: how long ago instead of timestamps')
    .addOption(outputOption())
    .action((_: unknown, command: Command) =>
      run(({ describe }) => describe(command.optsWithGlobals<DescribeOptions>())),
    )

  add('add-controller', 'Have a controller vote that follows already.')
    .option('-c, --config <file>', 'server.properties of that controller; by default --command-config, as in Kafka')
    .option('--dry-run', 'only say what would be done')
    .addOption(outputOption())
    .action((_: unknown, command: Command) => run((actions) => actions.add(command.optsWithGlobals<AddOptions>())))

  confirmOptions(add('remove-controller', 'Have a controller not vote any more.'))
    .requiredOption('-i, --controller-id <id>', 'its node.id', wholeNumber('--controller-id'))
    .requiredOption('-d, --controller-directory-id <id>', 'of the folder with its metadata log; describe shows it')
    .addOption(outputOption())
    .action(async (_: unknown, command: Command) => {
      const options = command.optsWithGlobals<RemoveOptions & ConfirmOptions>()
      await askIfAttended(options, `remove controller ${options.controllerId} from the voters`)
      await run((actions) => actions.remove(options))
    })
  return quorum
}

async function run(action: (actions: QuorumActions) => Promise<void>): Promise<void> {
  const { quorumActions } = await import('../quorum/run-quorum.ts')
  await action(quorumActions)
}
