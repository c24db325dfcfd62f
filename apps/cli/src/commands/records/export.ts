import { Command } from 'commander'
import { accessOptions } from '../../connection/cluster-access.ts'
import { readOptions } from '../../consume/read-options.ts'
import { fileFormatOption } from '../../export/file-format.ts'
import { runExport } from '../../export/run-export.ts'
import { outputOption } from '../../output/format.ts'

/** `ottla export TOPIC FILE` */
export function exportCommand(): Command {
  const command = new Command('export')
    .description('Save the current records of a topic to a file that import restores byte for byte.')
    .argument('<topic>')
    .argument('<file>', 'a .jsonl, .csv or .parquet file, or - for standard output')
    .addOption(fileFormatOption())
  return readOptions(accessOptions(command))
    .option(
      '--registry <url>',
      'decode keys and values with the schemas in this registry; CSV and Parquet then contain JSON instead of bytes',
    )
    .option('-y, --yes', 'overwrite the file without asking')
    .addOption(outputOption())
    .addHelpText(
      'after',
      `
Examples:
  ottla export orders orders.parquet
  ottla export orders yesterday.csv --from yesterday --until today
  ottla export orders - | gzip > orders.jsonl.gz`,
    )
    .action(runExport)
}
