import { Command, Option } from 'commander'
import { accessOptions } from '../../connection/cluster-access.ts'
import { UsageError } from '../../errors/report.ts'
import { TOPIC_OPTION, withTopicArgument } from '../../flags/topic-argument.ts'
import { bytes, collectValues, integerAtLeast } from '../../flags/value-parsers.ts'
import { runProduce } from '../../produce/run-produce.ts'
import { writeOptions } from '../../produce/write-options.ts'
import { includeOption, registryOption } from '../../schema/registry-option.ts'

/** `ottla produce TOPIC`, which reads records from standard input or a file. */
export function produceCommand(): Command {
  const produce = accessOptions(
    new Command('produce')
      .description('Write records to a topic, one per input line.')
      .argument('[topic]')
      .option(...TOPIC_OPTION),
  )
    .addOption(
      new Option(
        '--format <format>',
        'lines: each line is a value; json, ndjson: an object with value and optional key, headers, partition and timestamp, ' +
          'or the output of consume -o ndjson or kcat -J',
      )
        .choices(['lines', 'json', 'ndjson'])
        .default('lines'),
    )
    .option(
      '-k, --key-separator <text>',
      'the separator between key and value in a line; \\t is a tab, and \\xHH is any byte',
      bytes('--key-separator'),
    )
    .addOption(
      new Option('--key <key>', 'the key for records that have none')
        .argParser(bytes('--key'))
        .conflicts('keySeparator'),
    )
    .option('-Z, --tombstone', 'write an empty value as null, which deletes its key from a compacted topic')
    .option('-p, --partition <number>', 'write only to this partition', integerAtLeast('--partition'))
    .option('-H, --header <name=value>', 'a header to add to every record; can be repeated', headers)
    .option(
      '--value-schema <schema>',
      'encode JSON values with this schema: a file, which is registered for the topic; a subject, such as ' +
        'orders-value or orders-value:3; or the schema itself',
    )
    .option('--key-schema <schema>', 'like --value-schema, for keys')
    .option('--value-message <name>', 'the Protobuf message type of the values; defaults to the first in the schema')
    .option('--key-message <name>', 'like --value-message, for keys')
    .addOption(includeOption())
    .addOption(registryOption())
    .option('-f, --file <path>', 'read this file instead of standard input')
    .addOption(
      new Option('--value <text>', 'write this value instead of reading lines; can be repeated')
        .argParser(collectValues)
        .conflicts(['file', 'format', 'keySeparator', 'valueFile']),
    )
    .addOption(
      new Option('--value-file <paths...>', 'write each of these files as one value').conflicts([
        'file',
        'format',
        'keySeparator',
      ]),
    )
    .option('--repeat <times>', 'write the whole input this many times, or forever', times)
  return writeOptions(produce)
    .addHelpText(
      'after',
      `
Examples:
  echo 'hello' | ottla produce greetings
  printf 'a:1\\nb:2\\n' | ottla produce pairs --key-separator :
  echo '{"key":"a","value":"1","headers":{"h":"x"}}' | ottla produce pairs --format json
  echo '{"id":1}' | ottla produce orders --value-schema order.avsc
  ottla produce customers --key c-17 --value '' --tombstone
  ottla produce images --value-file logo.png
  ottla produce load --file sample.txt --repeat forever --rate 500`,
    )
    .action(withTopicArgument('produce', runProduce))
}

/** Parses a `name=value` header and appends it. Order and duplicate names are kept, because records allow both. */
function headers(text: string, before: readonly { key: string; value: string }[] = []) {
  const separator = text.indexOf('=')
  if (separator < 1) throw new UsageError(`--header: '${text}' is not name=value`)
  return [...before, { key: text.slice(0, separator), value: text.slice(separator + 1) }]
}

function times(text: string): number {
  return text === 'forever' ? Number.POSITIVE_INFINITY : integerAtLeast('--repeat', 1)(text)
}
