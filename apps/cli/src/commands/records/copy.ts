import { Command, Option } from 'commander'
import { accessOptions } from '../../connection/cluster-access.ts'
import { readOptions } from '../../consume/read-options.ts'
import { runCopy } from '../../copy/run-copy.ts'
import { outputOption } from '../../output/format.ts'
import { compressionOption } from '../../produce/write-options.ts'

/** `ottla copy SOURCE [TARGET]` */
export function copyCommand(): Command {
  const copy = new Command('copy')
    .description('Copy the records of a topic with their keys, headers, timestamps and partitions.')
    .argument('<topic>', 'the source topic')
    .argument('[target]', "the target topic, created if missing; on another cluster it defaults to the source's name")
  accessOptions(copy)
    .option('--to-bootstrap-server <host:port>', 'the brokers of the target cluster')
    .option('--to-command-config <file>', 'TLS and SASL settings for the target cluster')
    .addOption(
      new Option('--to-profile <name>', "take the target cluster's brokers and settings from this profile").conflicts(
        'toCommandConfig',
      ),
    )
  return readOptions(copy)
    .option(
      '--registry <url>',
      'let --filter, --key and --grep see records decoded with the schemas in this registry; the bytes are copied unchanged',
    )
    .addOption(new Option('--follow', 'keep copying new records until interrupted').conflicts('until'))
    .option('--append', 'allow a target topic that already has other records')
    .option(
      '--restart',
      'discard the progress of an earlier copy; its records stay in the target and may be copied again',
    )
    .addOption(compressionOption())
    .option('--dry-run', 'show what would be copied, without copying')
    .addOption(outputOption())
    .addHelpText(
      'after',
      `
After an interruption, the same command resumes where it stopped and copies no record twice.

Examples:
  ottla copy orders orders-backup
  ottla copy orders --profile prod --to-profile staging --from -1d
  ottla copy orders large-orders --filter 'value.total > 1000'
  ottla copy payments refunds --registry http://127.0.0.1:8081 --filter 'value.type == "REFUND"'`,
    )
    .action(runCopy)
}
