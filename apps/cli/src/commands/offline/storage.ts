import { Command } from 'commander'
import { collectValues } from '../../flags/value-parsers.ts'
import { type OutputFormat, outputOption } from '../../output/format.ts'
import type { FormatOptions, StorageActions } from '../../storage/storage-actions.ts'

type Printing = { output: OutputFormat }

const CONFIG = ['-c, --config <file>', "the node's server.properties"] as const

/** `ottla storage`, which has the subcommands, flags and output of kafka-storage. */
export function storageCommand(): Command {
  const storage = new Command('storage').description('Format and inspect the log directories of a node.')
  storage
    .command('format')
    .description('Format the log directories of a node.')
    .requiredOption(...CONFIG)
    .requiredOption('-t, --cluster-id <id>', 'the cluster id, which must be the same on all nodes')
    .option('-g, --ignore-formatted', 'skip directories that are already formatted')
    .option('-r, --release-version <version>', 'start with the feature levels of this release; defaults to 4.4')
    .option('-f, --feature <name=level>', 'the initial level of a feature; can be repeated', collectValues)
    .option('-S, --add-scram <credential>', 'an initial SCRAM credential; can be repeated', collectValues)
    .option('-s, --standalone', 'create a dynamic quorum with this node as the only voter')
    .option(
      '-I, --initial-controllers <voters>',
      'create a dynamic quorum with these voters: id@host:port:directory,...',
    )
    .option('-N, --no-initial-controllers', 'format a node that will join an existing dynamic quorum')
    .addHelpText(
      'after',
      `
Examples:
  ottla storage format -c server.properties -t $(ottla storage random-uuid)
  ottla storage format -c server.properties -t $ID --release-version 3.9     Apache Kafka 3.9 can open it too
  ottla storage format -c server.properties -t $ID --add-scram 'SCRAM-SHA-256=[name=alice,password=secret]'`,
    )
    .action((options: FormatOptions) => run(({ format }) => format(options)))
  storage
    .command('info')
    .description('Show the log directories of a node, and any problems with them.')
    .requiredOption(...CONFIG)
    .action(({ config, output }: Printing & { config: string }) => run(({ info }) => info(config, output)))
  storage
    .command('truncated')
    .description('List the committed records that truncations have set aside, or export them.')
    .argument('<directory...>', "the broker's log directories")
    .option('--export <id>', 'print the records of this truncation, for ottla produce --format json')
    .action((directories: string[], options: Printing & { export?: string }) =>
      run(({ truncated }) => truncated(directories, options)),
    )
  storage
    .command('version-mapping')
    .description('List the default feature levels of a release.')
    .option('-r, --release-version <version>', 'the release; defaults to 4.4')
    .action((options: Printing & { releaseVersion?: string }) => run(({ versions }) => versions(options)))
  storage
    .command('feature-dependencies')
    .description('Show the dependencies of feature levels.')
    .requiredOption('-f, --feature <name=level>', 'a feature and a level; can be repeated', collectValues)
    .action((options: Printing & { feature: string[] }) => run(({ dependencies }) => dependencies(options)))
  storage
    .command('random-uuid')
    .description('Print an id for a new cluster.')
    .action(({ output }: Printing) => run(({ uuid }) => uuid(output)))
  for (const command of storage.commands) command.addOption(outputOption())
  return storage
}

/** Imports the implementation lazily, so that other commands start faster. */
async function run(action: (actions: StorageActions) => Promise<void>): Promise<void> {
  const { runStorage } = await import('../../storage/storage-actions.ts')
  await runStorage(action)
}
