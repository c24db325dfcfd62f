import { Command, Option } from 'commander'
import { accessOptions } from '../../connection/cluster-access.ts'
import { fileFormatOption } from '../../export/file-format.ts'
import { bytes } from '../../flags/value-parsers.ts'
import { runImport } from '../../import/run-import.ts'
import { writeOptions } from '../../produce/write-options.ts'

/** `ottla import TOPIC FILE` */
export function importCommand(): Command {
  const command = new Command('import')
    .description('Write the records of an export to a topic. For any other file, write each row as a JSON value.')
    .argument('<topic>', 'the target topic, created if missing')
    .argument('<file>', 'a .jsonl, .csv or .parquet file, or - for standard input')
    .addOption(fileFormatOption())
    .addOption(
      new Option(
        '--as <kind>',
        'records: the columns are key, value, headers, partition and timestamp; rows: each row becomes a value; defaults to ' +
          'records if the file has the columns topic, partition, offset and value',
      ).choices(['records', 'rows']),
    )
    .option('--key-column <name>', 'the column to use as the record key')
    .option(
      '--delimiter <text>',
      'the CSV delimiter; by default , ; | or tab, detected from the header',
      bytes('--delimiter'),
    )
    .option(
      '--encoding <name>',
      'the encoding of a CSV file that is not UTF-8 and has no byte-order mark, such as windows-1252',
    )
    .addOption(
      new Option(
        '--summary-rows <action>',
        'what to do with CSV rows that look like totals or units; by default they are an error',
      ).choices(['skip', 'keep']),
    )
    .option('--dry-run', 'validate the file without writing records')
  return writeOptions(accessOptions(command))
    .addHelpText(
      'after',
      `
Examples:
  ottla import orders orders.parquet
  ottla import customers customers.csv --key-column id
  gunzip < orders.jsonl.gz | ottla import orders -`,
    )
    .action(runImport)
}
