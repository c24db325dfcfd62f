import { Command, Option } from 'commander'
import { accessOptions } from '../connection/cluster-access.ts'
import { UsageError } from '../errors/report.ts'
import { ofTopic, TOPIC_OPTION } from '../flags/topic-argument.ts'
import { bytes, several, wholeNumber } from '../flags/value-parsers.ts'
import { runProduce } from '../produce/run-produce.ts'
import { writeOptions } from '../produce/write-options.ts'
import { registryOption } from '../schema/registry-option.ts'

/** `ottla produce TOPIC`: records from standard input or a file. */
export function produceCommand(): Command {
  const produce = accessOptions(
    new Command('produce')
      .description('Write records to a topic, one for each line of the input.')
      .argument('[topic]')
      .option(...TOPIC_OPTION),
  )
    .addOption(
      new Option(
        '--format <format>',
        'lines: the line is the value; json, ndjson: an object with value and, if wanted, key, headers, partition, timestamp, ' +
          'or as consume -o ndjson and kcat -J print it',
      )
        .choices(['lines', 'json', 'ndjson'])
        .default('lines'),
    )
    .option(
      '-k, --key-separator <text>',
      'what stands between key and value in a line; \\t is a tab, \\xHH any byte',
      bytes('--key-separator'),
    )
    .addOption(
      new Option('--key <key>', 'the key of every record that has none')
        .argParser(bytes('--key'))
        .conflicts('keySeparator'),
    )
    .option('-Z, --tombstone', 'write an empty value as null, which deletes its key from a compacted topic')
    .option('-p, --partition <number>', 'write to this partition alone', wholeNumber('--partition'))
    .option('-H, --header <name=value>', 'a header of every record; may be given several times', headers)
    .option(
      '--value-schema <schema>',
      'the values are JSON, and written with this schema: a file, which is registered for the topic; a subject, such as ' +
        'orders-value or orders-value:3; or the schema itself',
    )
    .option('--key-schema <schema>', 'the same for the keys')
    .option(
      '--value-message <name>',
      'the message type of the values, if their schema is Protobuf; the first by default',
    )
    .option('--key-message <name>', 'the same for the keys')
    .addOption(registryOption())
    .option('-f, --file <path>', 'read this file instead of standard input')
    .addOption(
      new Option('--value <text>', 'write this value instead of reading lines; may be given several times')
        .argParser(several)
        .conflicts(['file', 'format', 'keySeparator', 'valueFile']),
    )
    .addOption(
      new Option('--value-file <paths...>', 'write each of these files whole, as one value').conflicts([
        'file',
        'format',
        'keySeparator',
      ]),
    )
    .option('--repeat <times>', 'write the whole input so many times, or forever', times)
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
    .action(ofTopic('produce', runProduce))
}

/** `name=value`, in the order in which they are given, twice the same name among them: records may have that. */
function headers(text: string, before: readonly { key: string; value: string }[] = []) {
  const separator = text.indexOf('=')
  if (separator < 1) throw new UsageError(`--header: '${text}' is not name=value`)
  return [...before, { key: text.slice(0, separator), value: text.slice(separator + 1) }]
}

function times(text: string): number {
  return text === 'forever' ? Number.POSITIVE_INFINITY : wholeNumber('--repeat', 1)(text)
}
