import { primitiveTypes } from '@ottla/record-io'
import { Command, Option } from 'commander'
import { accessOptions } from '../connection/cluster-access.ts'
import { readOptions } from '../consume/read-options.ts'
import { recordFormats } from '../consume/record-text.ts'
import { runConsume } from '../consume/run-consume.ts'
import { ofTopics, TOPIC_OPTION } from '../flags/topic-argument.ts'
import { wholeNumber } from '../flags/value-parsers.ts'

/** `ottla consume TOPIC...`: records of all partitions, or of some, alone or in a group. */
export function consumeCommand(): Command {
  const consume = new Command('consume')
    .description('Read records of topics; goes on until it is interrupted, unless told where to end.')
    .argument('[topics...]')
    .option(...TOPIC_OPTION)
    .option('-r, --regex', 'the topics are regular expressions that match whole names')
  return readOptions(accessOptions(consume), true)
    .addOption(new Option('--from-beginning', "Kafka's name for --from earliest").implies({ from: 'earliest' }))
    .option('-e, --exit-at-end', 'end where the log ended when reading began')
    .option('-n, --max <count>', 'end after printing this many records', wholeNumber('--max', 1))
    .addOption(
      new Option('-g, --group <group>', 'read as a member of this group, and commit what was printed').conflicts([
        'partition',
        'until',
        'controlRecords',
      ]),
    )
    .addOption(
      new Option(
        '--share-group <group>',
        'read as a queue, in this share group, and accept what was printed',
      ).conflicts([
        ...['group', 'regex', 'partition', 'until', 'controlRecords', 'isolation'],
        ...['key', 'grep', 'filter'],
      ]),
    )
    .addOption(
      new Option('--acknowledge <type>', 'with --share-group: what becomes of a printed record').choices([
        'accept',
        'release',
        'reject',
      ]),
    )
    .addOption(
      new Option(
        '-o, --output <format>',
        'value: a line for each value; table: with place, time and key; json, yaml: everything, bytes that are not ' +
          'UTF-8 also in Base64; ndjson: what produce restores to the byte; hex: a dump of the bytes',
      )
        .choices(recordFormats)
        .default('value'),
    )
    .addOption(new Option('-f, --format <format>', 'print each record by this format, see below').conflicts('output'))
    .addOption(
      new Option('--headers', 'print a table, with the headers as its last column').implies({ output: 'table' }),
    )
    .option('--control-records', 'show the markers that commit and abort transactions too')
    .addOption(
      new Option(
        '--registry <url>',
        'print keys and values that have a schema in this registry as JSON, in the form of kafka-avro-console-consumer',
      ).env('OTTLA_REGISTRY'),
    )
    .addOption(
      new Option('--key-type <type>', 'decode binary keys of this type; --key then takes such a value').choices(
        primitiveTypes,
      ),
    )
    .addOption(new Option('--value-type <type>', 'decode binary values of this type').choices(primitiveTypes))
    .option(
      '--readable',
      'show Avro decimals, times and nullable fields as people read them, and decode the records of internal topics; ' +
        'the default on a terminal, with -o value or table',
    )
    .option('--no-readable', 'print records on a terminal as in a pipe')
    .addHelpText(
      'after',
      `
Fields of --format, as in kcat and rpk:
  %t topic   %p partition   %o offset   %d or %T timestamp   %i number of the record
  %k key     %v or %s value   %K, %V or %S their lengths, -1 for null
  %h headers, or %h{%k=%v;} for each   %H their number   %c type of a control record
  %e leader epoch   %x, %y producer id and epoch   %a{compression}   %[, %|, %] log start, last stable offset, high watermark
  %v{hex} %v{base64} %v{json} %v{unpack[>iq]}   %d{iso} %d{strftime[%F %T]}   %V{big32}

Variables of --filter:
  key, value (parsed where they are JSON objects or arrays), keyText, valueText, keyHex,
  valueHex, headers, topic, partition, offset, timestamp

Examples:
  ottla consume orders --from earliest --exit-at-end
  ottla consume orders --partition 0 --from 1200 --max 10 -o json
  ottla consume orders --from @-1h:end --grep A-1042 -o table
  ottla consume orders -e --filter 'value.total > 100' -f '%p:%o %k %v\\n'
  ottla consume counts -e --key-type long --key 42 --value-type long -o table
  ottla consume --regex 'orders.*' --group audit
  ottla consume jobs --share-group workers --max 1
  ottla consume orders --registry http://127.0.0.1:8081
  ottla consume orders --from :end -o ndjson | ottla produce copy --format ndjson`,
    )
    .action(ofTopics('consume', runConsume))
}
