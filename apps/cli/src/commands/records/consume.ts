import { primitiveTypes } from '@ottla/record-io'
import { Command, Option } from 'commander'
import { accessOptions } from '../../connection/cluster-access.ts'
import { readOptions } from '../../consume/read-options.ts'
import { recordFormats } from '../../consume/record-text.ts'
import { runConsume } from '../../consume/run-consume.ts'
import { TOPIC_OPTION, withTopicArguments } from '../../flags/topic-argument.ts'
import { integerAtLeast } from '../../flags/value-parsers.ts'
import { includeOption } from '../../schema/registry-option.ts'

/** `ottla consume TOPIC...` */
export function consumeCommand(): Command {
  const consume = new Command('consume')
    .description('Read records from topics. Runs until interrupted, unless an end is given.')
    .argument('[topics...]')
    .option(...TOPIC_OPTION)
    .option('-r, --regex', 'treat the topics as regular expressions that match the whole name')
  return readOptions(accessOptions(consume), true)
    .addOption(new Option('--from-beginning', "Kafka's name for --from earliest").implies({ from: 'earliest' }))
    .option('-e, --exit-at-end', 'exit at the end offsets that the partitions had when reading began')
    .option('-n, --max <count>', 'exit after printing this many records', integerAtLeast('--max', 1))
    .addOption(
      new Option('-g, --group <group>', 'read as a member of this group, and commit the printed records').conflicts([
        'partition',
        'until',
        'controlRecords',
      ]),
    )
    .addOption(
      new Option(
        '--share-group <group>',
        'read as a member of this share group, and accept the printed records',
      ).conflicts([
        ...['group', 'regex', 'partition', 'until', 'controlRecords', 'isolation'],
        ...['key', 'grep', 'filter'],
      ]),
    )
    .addOption(
      new Option('--acknowledge <type>', 'with --share-group: how to acknowledge each printed record').choices([
        'accept',
        'release',
        'reject',
      ]),
    )
    .addOption(
      new Option(
        '-o, --output <format>',
        'value: one value per line; table: adds partition, offset, time and key; json, yaml: all fields, with ' +
          'Base64 for bytes that are not UTF-8; ndjson: a format that produce restores byte for byte; hex: a hex dump',
      )
        .choices(recordFormats)
        .default('value'),
    )
    .addOption(
      new Option('-f, --format <format>', 'print each record with this format string; see below').conflicts('output'),
    )
    .addOption(
      new Option('--headers', 'print a table, with the headers as its last column').implies({ output: 'table' }),
    )
    .option('--control-records', 'also show the markers that commit and abort transactions')
    .addOption(
      new Option(
        '--registry <url>',
        'decode keys and values with the schemas in this registry, and print them as JSON like kafka-avro-console-consumer',
      ).env('OTTLA_REGISTRY'),
    )
    .addOption(
      new Option('--key-type <type>', 'decode binary keys as this type; --key then takes a value of this type').choices(
        primitiveTypes,
      ),
    )
    .addOption(new Option('--value-type <type>', 'decode binary values as this type').choices(primitiveTypes))
    .addOption(
      new Option(
        '--value-schema <schema>',
        'decode Protobuf values that have no schema id with this .proto file or subject',
      ).conflicts('valueType'),
    )
    .addOption(new Option('--key-schema <schema>', 'like --value-schema, for keys').conflicts('keyType'))
    .option('--value-message <name>', 'the message type for --value-schema; defaults to the first in the schema')
    .option('--key-message <name>', 'like --value-message, for keys')
    .addOption(includeOption())
    .option(
      '--readable',
      'show Avro decimals, times and nullable fields in human-readable form, and decode records of internal topics and the compact ones of a sync; ' +
        'the default on a terminal, with -o value or table',
    )
    .option('--no-readable', 'print the same output on a terminal as in a pipe')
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
  ottla consume orders --from :end --isolation read-committed -o ndjson | ottla produce copy --format ndjson`,
    )
    .action(withTopicArguments('consume', runConsume))
}
