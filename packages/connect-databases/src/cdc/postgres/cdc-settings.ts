import type { Properties, SettingProblems, SettingsOf } from '@ottla/connect'
import { z } from 'zod'
import type { ConnectionOptions } from '../../sql/database.ts'
import { choice, compiled, list, patterns } from '../../sql/settings.ts'

/** The Debezium release on which the event format is modelled. */
export const DEBEZIUM_VERSION = '2.7.4.Final'

const topicPart = z
  .string()
  .regex(/^[\w.-]+$/, 'a topic needs letters, digits, dots, hyphens or underscores, and nothing else')

export const cdcSettings = {
  'topic.prefix': topicPart.describe(
    "The prefix of each table's topic name. It also identifies the connector's stored offset.",
  ),
  'topic.delimiter': topicPart
    .default('.')
    .describe('The separator between the prefix, schema and table in a topic name.'),
  'database.hostname': z.string().min(1).describe('The host name of the PostgreSQL server.'),
  'database.port': z.int32().min(1).max(65_535).default(5432).describe('The port of the PostgreSQL server.'),
  'database.user': z.string().min(1).describe('A user with the REPLICATION attribute.'),
  'database.password': z.string().optional().meta({ description: "The user's password.", isSecret: true }),
  'database.dbname': z.string().min(1).describe('The database whose changes are read.'),
  'database.sslmode': choice(['disable', 'allow', 'prefer', 'require', 'verify-ca', 'verify-full'], 'prefer').describe(
    'Whether to use TLS, and what to verify.',
  ),
  'database.sslrootcert': z.string().optional().describe('A PEM file with the certificates to trust.'),
  'database.sslcert': z.string().optional().describe("A PEM file with the client's certificate."),
  'database.sslkey': z.string().optional().describe("A PEM file with the client's key."),
  'database.sslpassword': z
    .string()
    .optional()
    .meta({ description: "The password of the client's key.", isSecret: true }),
  'plugin.name': choice(['pgoutput'], 'pgoutput').describe('The logical decoding plug-in. Only pgoutput is supported.'),
  'slot.name': z
    .string()
    .regex(/^[a-z0-9_]{1,63}$/, 'a slot needs up to 63 lower-case letters, digits or underscores')
    .default('debezium')
    .describe('The replication slot. Each connector needs its own.'),
  'slot.drop.on.stop': z
    .boolean()
    .default(false)
    .describe('Whether to drop the slot when the task stops. Changes are then lost until it starts again.'),
  'slot.max.retries': z
    .int32()
    .min(0)
    .default(6)
    .describe('How many periods of slot.retry.delay.ms to wait at startup for a slot that is in use.'),
  'slot.retry.delay.ms': z
    .int32()
    .min(0)
    .default(10_000)
    .describe('The length of each period that slot.max.retries counts.'),
  'publication.name': z
    .string()
    .min(1)
    .default('dbz_publication')
    .describe('The publication that selects the tables whose changes PostgreSQL sends.'),
  'publication.autocreate.mode': choice(['all_tables', 'filtered', 'no_tables', 'disabled'], 'all_tables').describe(
    'Which tables to include when creating a missing publication. With filtered, the table list is also updated at each start.',
  ),
  'publish.via.partition.root': z
    .boolean()
    .default(false)
    .describe('Whether a new publication reports changes to partitions under the name of the partitioned table.'),
  'snapshot.mode': choice(['initial', 'always', 'initial_only', 'no_data', 'never', 'when_needed'], 'initial').describe(
    'When to take a snapshot of the existing rows.',
  ),
  'snapshot.include.collection.list': patterns().describe(
    'Regular expressions for the tables to include in the snapshot. Empty means all captured tables.',
  ),
  'snapshot.fetch.size': z.int32().min(0).default(2000).describe('The number of snapshot rows to fetch at a time.'),
  'schema.include.list': patterns().describe('Regular expressions for the schemas to capture.'),
  'schema.exclude.list': patterns().describe('Regular expressions for the schemas to exclude.'),
  'table.include.list': patterns().describe('Regular expressions for the tables to capture, as schema.table.'),
  'table.exclude.list': patterns().describe('Regular expressions for the tables to exclude.'),
  'column.include.list': patterns().describe(
    'Regular expressions for the columns to include in record values, as schema.table.column.',
  ),
  'column.exclude.list': patterns().describe('Regular expressions for the columns to exclude from record values.'),
  'message.key.columns': z
    .string()
    .default('')
    .describe(
      'Columns to use as the record key instead of the primary key, as schema.table:column,column;schema.table:column.',
    ),
  'tombstones.on.delete': z.boolean().default(true).describe('Whether a tombstone follows each delete event.'),
  'skipped.operations': list(['t'])
    .refine(
      (all) => all.every((one) => ['c', 'u', 'd', 't', 'none'].includes(one)),
      'it can list c, u, d and t, or be none',
    )
    .describe('The operations to skip: c (create), u (update), d (delete) and t (truncate).'),
  'decimal.handling.mode': choice(['precise', 'double', 'string'], 'precise').describe(
    'How numeric and money columns are represented.',
  ),
  'money.fraction.digits': z.int32().min(0).max(18).default(2).describe('The scale of money columns.'),
  'time.precision.mode': choice(['adaptive', 'adaptive_time_microseconds', 'connect'], 'adaptive').describe(
    "How dates and times are represented: as Debezium's numeric types, or as Connect's logical types with millisecond precision.",
  ),
  'interval.handling.mode': choice(['numeric', 'string'], 'numeric').describe(
    'How intervals are represented: as microseconds or as ISO 8601 strings.',
  ),
  'binary.handling.mode': choice(['bytes', 'base64', 'base64-url-safe', 'hex'], 'bytes').describe(
    'How bytea columns are represented.',
  ),
  'hstore.handling.mode': choice(['json', 'map'], 'json').describe('How hstore columns are represented.'),
  'include.unknown.datatypes': z
    .boolean()
    .default(false)
    .describe('Whether values of unsupported types are emitted as bytes instead of strings.'),
  'unavailable.value.placeholder': z
    .string()
    .default('__debezium_unavailable_value')
    .describe('The placeholder for a large (TOAST) value that an update did not change.'),
  'schema.name.adjustment.mode': choice(['none', 'avro'], 'none').describe(
    'With avro, characters that Avro does not allow in the name of a schema become underscores.',
  ),
  'field.name.adjustment.mode': choice(['none', 'avro'], 'none').describe(
    'With avro, characters that Avro does not allow in a field name become underscores.',
  ),
  'event.processing.failure.handling.mode': choice(['fail', 'warn', 'skip'], 'fail').describe(
    'How to handle a change with a value that its schema cannot represent.',
  ),
  'heartbeat.interval.ms': z
    .int32()
    .min(0)
    .default(0)
    .describe('How often to write a heartbeat record. 0 means never.'),
  'topic.heartbeat.prefix': topicPart
    .default('__debezium-heartbeat')
    .describe('The prefix that is added before topic.prefix to name the heartbeat topic.'),
  'heartbeat.action.query': z.string().default('').describe('SQL to run with each heartbeat.'),
  'max.batch.size': z.int32().min(1).default(2048).describe('The maximum number of changes in one batch.'),
  'status.update.interval.ms': z
    .int32()
    .min(1)
    .default(10_000)
    .describe('How often to report to PostgreSQL which changes have been written to Kafka.'),
  'errors.max.retries': z
    .int32()
    .min(-1)
    .default(-1)
    .describe('The maximum number of consecutive reconnection attempts before the task fails. -1 means no limit.'),
  'retriable.restart.connector.wait.ms': z
    .int32()
    .min(0)
    .default(10_000)
    .describe('The delay before each reconnection attempt.'),
}

export type CdcSettings = SettingsOf<typeof cdcSettings>

/**
 * Unsupported Debezium settings that affect which data leaves the database, or its format. They are rejected because
 * ignoring them would be harmful.
 */
const UNSUPPORTED =
  /^(column\.mask\.hash\..*|converters|post\.processors|signal\.data\.collection|snapshot\.select\.statement\.overrides|replica\.identity\.autoset\.values|database\.initial\.statements|provide\.transaction\.metadata|skip\.messages\.without\.change|(schema|table|column)\.(white|black)list)$/

export const COLUMN_RULE = /^column\.(mask\.with|truncate\.to)\.(\d{1,6})\.chars$/

export function cdcProblems(settings: CdcSettings, properties: Properties): SettingProblems {
  const problems: Record<string, string> = {}
  for (const part of ['schema', 'table', 'column'] as const) {
    const [include, exclude] = [`${part}.include.list`, `${part}.exclude.list`] as const
    if (settings[include].length > 0 && settings[exclude].length > 0)
      problems[exclude] = `${include} and ${exclude} cannot both be set`
  }
  for (const [name, value = ''] of Object.entries(properties)) {
    if (UNSUPPORTED.test(name) && !/^(false)?$/i.test(value.trim())) problems[name] = `${name} is not supported`
    if (COLUMN_RULE.test(name) && !splitList(value).every(compiled))
      problems[name] = `${name} has to list valid regular expressions`
  }
  if (keyRules(settings).some(({ table, columns }) => table === undefined || columns.length === 0)) {
    problems['message.key.columns'] =
      'message.key.columns has to have the form schema.table:column,column;schema.table:column'
  }
  return problems
}

export function keyRules(settings: CdcSettings): { readonly table: RegExp | undefined; readonly columns: string[] }[] {
  return splitList(settings['message.key.columns'], ';').map((entry) => {
    const colon = entry.lastIndexOf(':')
    return {
      table: colon < 0 ? undefined : compiled(entry.slice(0, colon)),
      columns: splitList(entry.slice(colon + 1)),
    }
  })
}

export function splitList(text: string, separator = ','): string[] {
  return text
    .split(separator)
    .map((part) => part.trim())
    .filter(Boolean)
}

/** Builds the connection options. As in Debezium, all `database.*` and `driver.*` settings are passed to the driver. */
export function connectionOptions(settings: CdcSettings, properties: Properties): ConnectionOptions {
  const passedOn = Object.entries(properties).flatMap(([name, value]) => {
    const [, parameter] = /^(?:database|driver)\.(.*)/.exec(name) ?? []
    return parameter !== undefined && value ? [[parameter.toLowerCase(), value.trim()] as const] : []
  })
  return {
    host: settings['database.hostname'],
    port: settings['database.port'],
    database: settings['database.dbname'],
    user: settings['database.user'],
    password: settings['database.password'],
    parameters: new Map(passedOn),
  }
}
