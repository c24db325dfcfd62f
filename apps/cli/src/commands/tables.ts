import { Command, Option } from 'commander'
import { serverOptions } from '../connection/server-options.ts'
import { collectValues, integerAtLeast, milliseconds, settings } from '../flags/value-parsers.ts'
import { outputOption } from '../output/format.ts'
import { serviceProfileOption } from '../profile/service-profile.ts'
import { confirmOptions } from '../prompts/confirm.ts'
import { createTable, deleteTable, describeTable, listTables } from '../tables/manage-tables.ts'
import type { ServeOptions } from '../tables/serve-tables.ts'

/** `ottla tables`: runs the table server, or manages its tables. */
export function tablesCommand(): Command {
  const tables = new Command('tables').description('Keep topics as Apache Iceberg tables.')
  const add = (name: string, description: string, ...examples: string[]) =>
    serviceProfileOption(tables.command(name), 'tables')
      .description(description)
      .addOption(
        new Option('--url <url>', 'the URL of the table server')
          .env('OTTLA_TABLES_URL')
          .default('http://127.0.0.1:8181'),
      )
      .addOption(new Option('--user <user:password>', 'log in as this Kafka user').env('OTTLA_TABLES_USER'))
      .addOption(new Option('--token <token>', 'log in with this OAuth token').env('OTTLA_TABLES_TOKEN'))
      .addOption(outputOption())
      .addHelpText(
        'after',
        `\nExamples:${examples.map((example) => `\n  ottla tables ${name} ${example}`.trimEnd()).join('')}`,
      )

  add(
    'create',
    'Create a table from a topic, including the records that it already has.',
    'orders',
    "clicks --partition-by 'day(_kafka.timestamp)' --interval 5s",
  )
    .argument('<topic>', 'the topic')
    .option(
      '--name <table>',
      "the table's name, as NAME or NAMESPACE.NAME; defaults to the topic's name with _ for . and -",
    )
    .addOption(
      new Option('--format <format>', 'the format of the values; auto also reads the formats of the registry').choices([
        'auto',
        'json',
        'string',
        'bytes',
      ]),
    )
    .addOption(
      new Option('--mode <mode>', 'auto upserts for a compacted topic and for change events').choices([
        'auto',
        'append',
        'upsert',
      ]),
    )
    .option('--partition-by <fields>', 'columns or transforms, such as region,day(created),bucket(id,16)')
    .option('--interval <duration>', 'the time between commits; defaults to 1m', milliseconds('--interval', 1))
    .addOption(
      new Option(
        '--on-error <action>',
        'stop at a record that cannot be written, or put it into the table NAME_dlq',
      ).choices(['stop', 'table']),
    )
    .option('--tasks <count>', 'the number of tasks that share the partitions', integerAtLeast('--tasks', 1))
    .option('--set <name=value>', 'another setting of the connector; can be repeated', settings('--set'))
    .action(createTable)
  add('list', 'List the tables with their states, rows and lag.', '').action(listTables)
  add('describe', 'Show the rows, lag, columns and errors of a table, and how to read it.', 'orders')
    .argument('<table>', 'the table')
    .action(describeTable)
  confirmOptions(
    add('delete', 'Stop writing a table. It stays readable unless it is purged.', 'orders', 'orders --purge'),
  )
    .argument('<table>', 'the table')
    .option('--purge', 'also drop the table and delete its files')
    .action(deleteTable)
  addStart(tables)
  return tables
}

function addStart(tables: Command): void {
  serverOptions(tables.command('start'))
    .description('Run the table server, with the built-in REST catalog, until stopped.')
    .argument('[tables.properties]', "the settings for every table's connector, including iceberg.catalog.*")
    .option('--warehouse <location>', 'a directory that all workers share, or a bucket such as s3://lake/tables')
    .option('--connect <url>', "the URL of a Connect worker's REST API", 'http://127.0.0.1:8083')
    .option('--registry <url>', 'the schema registry, for Avro, Protobuf and JSON Schema')
    .option('--listen <host:port>', 'the address to listen on', '127.0.0.1:8181')
    .option('--shared-login', 'let requests without credentials use the credentials or certificate in the settings')
    .option(
      '--allow-origin <origin>',
      'an origin that browsers may call the server from; can be repeated',
      collectValues,
    )
    .option('--allow-host <name>', 'a host name to accept requests for; can be repeated', collectValues)
    .option('--tls-certificate <file>', 'serve HTTPS with this PEM certificate; requires --tls-key')
    .option('--tls-key <file>', "the certificate's private key, in PEM format")
    .addHelpText(
      'after',
      '\nExamples:\n  ottla tables start --warehouse s3://lake/tables --connect http://connect.example:8083',
    )
    .action(async (file: string | undefined, options: ServeOptions) =>
      (await import('../tables/serve-tables.ts')).serveTables(file, options),
    )
}
