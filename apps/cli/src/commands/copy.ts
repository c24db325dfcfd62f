import { Command, Option } from 'commander'
import { accessOptions } from '../connection/cluster-access.ts'
import { readOptions } from '../consume/read-options.ts'
import { runCopy } from '../copy/run-copy.ts'
import { outputOption } from '../output/format.ts'
import { compressionOption } from '../produce/write-options.ts'

/** `ottla copy SOURCE [TARGET]` */
export function copyCommand(): Command {
  const copy = new Command('copy')
    .description('Copy the records of a topic with their keys, headers, timestamps and partitions.')
    .argument('<topic>', 'the source')
    .argument('[target]', 'created if it is missing; on another cluster it has the same name by default')
  accessOptions(copy)
    .option('--to-bootstrap-server <host:port>', 'the cluster of the target')
    .option('--to-command-config <file>', 'encryption and login there')
    .addOption(new Option('--to-profile <name>', 'both, from a profile').conflicts('toCommandConfig'))
  return readOptions(copy)
    .addOption(new Option('--follow', 'go on with new records until interrupted').conflicts('until'))
    .option('--append', 'copy into a topic that has other records')
    .option('--restart', 'forget how far an earlier copy came; what it copied stays, and may be copied again')
    .addOption(compressionOption())
    .option('--dry-run', 'only say what would be done')
    .addOption(outputOption())
    .addHelpText(
      'after',
      `
After a break, the same command goes on where it was, and copies no record twice.

Examples:
  ottla copy orders orders-backup
  ottla copy orders --profile prod --to-profile staging --from -1d
  ottla copy orders large-orders --filter 'value.total > 1000'`,
    )
    .action(runCopy)
}
