import { Command, Option } from 'commander'
import { accessOptions } from '../connection/cluster-access.ts'
import { fileFormatOption } from '../export/file-format.ts'
import { bytes } from '../flags/value-parsers.ts'
import { runImport } from '../import/run-import.ts'
import { writeOptions } from '../produce/write-options.ts'

/** `ottla import TOPIC FILE` */
export function importCommand(): Command {
  const command = new Command('import')
    .description('Write the records of an export to a topic, or each row of any other file as a JSON value.')
    .argument('<topic>', 'created if it is missing')
    .argument('<file>', 'a .jsonl, .csv or .parquet file, or - for standard input')
    .addOption(fileFormatOption())
    .addOption(
      new Option(
        '--as <kind>',
        'records: the columns are key, value, headers, partition and timestamp; rows: each row is a value; by default ' +
          'records where the file has topic, partition, offset and value',
      ).choices(['records', 'rows']),
    )
    .option('--key-column <name>', 'the column of a row that is its key')
    .option(
      '--delimiter <text>',
      'between the cells of CSV; by default , ; | or tab, as the header has it',
      bytes('--delimiter'),
    )
    .option('--encoding <name>', 'of CSV that is not UTF-8 and has no byte-order mark, such as windows-1252')
    .option('--dry-run', 'only check the file')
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
