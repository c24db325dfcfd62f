/** The settings of the connectors for MySQL and MariaDB. */

import { createHash } from 'node:crypto'
import { type Original, originalSetting, type Properties, type SettingProblems, type SettingsOf } from '@ottla/connect'
import { z } from 'zod'
import { choice, compiled, list, patterns } from '../../sql/settings.ts'
import {
  captureProblems,
  captureSettings,
  formerLists,
  formerPrefix,
  otherCaptureSettings,
} from '../events/capture-settings.ts'
import { splitList } from '../events/table-selection.ts'

const KAFKA_HISTORY = 'io.debezium.storage.kafka.history.KafkaSchemaHistory'
export const FILE_HISTORY = 'io.debezium.storage.file.history.FileSchemaHistory'
const BOOLEAN_CONVERTER = /^io\.debezium\.connector\.(binlog|mysql)\.converters\.TinyIntOneToBooleanConverter$/

const text = (description: string) => z.string().default('').describe(description)
const secret = (description: string) => z.string().default('').meta({ description, isSecret: true })
const flag = (fallback: boolean, description: string) => z.boolean().default(fallback).describe(description)
const milliseconds = (fallback: number, description: string) => z.int32().min(0).default(fallback).describe(description)

export const binlogSettings = {
  'database.hostname': z.string().min(1).describe('The host name or IP address of the database server.'),
  'database.port': z.int32().min(1).max(65_535).default(3306).describe('The port of the database server.'),
  'database.user': z.string().min(1).describe('The user to log in as.'),
  'database.password': secret("The user's password."),
  'database.server.id': z
    .int()
    .min(1)
    .max(2 ** 32 - 1)
    .describe('The ID under which the connector reads the binlog. No other replica or connector may have it.'),
  'database.ssl.mode': choice(
    [
      'disabled',
      'preferred',
      'required',
      'verify_ca',
      'verify_identity',
      'disable',
      'trust',
      'verify-ca',
      'verify-full',
    ],
    'preferred',
  ).describe("Whether to use TLS, and how to verify the server. The last four values are MariaDB's names."),
  'database.ssl.truststore': text('The file with the trusted certificates, as JKS, PKCS #12 or PEM.'),
  'database.ssl.truststore.password': secret('The password of the trust store.'),
  'database.ssl.keystore': text("The file with the client's certificate and key, as JKS, PKCS #12 or PEM."),
  'database.ssl.keystore.password': secret('The password of the key store.'),
  'database.allowPublicKeyRetrieval': flag(
    false,
    'Whether a login without TLS may encrypt the password with a key that the server sends, which nothing verifies.',
  ),
  'driver.allowPublicKeyRetrieval': flag(false, 'The same as database.allowPublicKeyRetrieval.'),
  'database.initial.statements': text(
    'Statements to run on each new connection that does not read the binlog, separated by ;. Write ;; for a semicolon.',
  ),
  'database.query.timeout.ms': milliseconds(
    600_000,
    'How long the server may be silent during a query. 0 means no limit.',
  ),
  'connect.timeout.ms': milliseconds(30_000, 'How long to wait for a connection.'),
  'connect.keep.alive': flag(true, 'Whether to reconnect when the server stops sending events and heartbeats.'),
  'connect.keep.alive.interval.ms': z
    .int32()
    .min(1000)
    .default(60_000)
    .describe('How long the binlog connection may be silent before it counts as lost.'),
  ...captureSettings,
  'database.include.list': patterns().describe('Regular expressions for the databases to capture.'),
  'database.exclude.list': patterns().describe('Regular expressions for the databases to exclude.'),
  'snapshot.mode': choice(
    [
      'initial',
      'initial_only',
      'when_needed',
      'always',
      'no_data',
      'schema_only',
      'never',
      'recovery',
      'schema_only_recovery',
    ],
    'initial',
  ).describe('When to take a snapshot, and whether it includes rows.'),
  'snapshot.locking.mode': choice(['minimal', 'extended', 'none'], 'minimal').describe(
    'How long a snapshot blocks writes: while it reads the schemas (minimal), until its end (extended), or not at all.',
  ),
  'snapshot.lock.timeout.ms': milliseconds(10_000, 'How long a snapshot waits for its lock.'),
  'include.schema.changes': flag(true, 'Whether to write each DDL statement to the topic that topic.prefix names.'),
  'include.query': flag(false, 'Whether source.query has the statement that caused a change, if the server logs it.'),
  'gtid.source.includes': patterns().describe(
    "Regular expressions for the sources of GTIDs to read: MySQL's server UUIDs.",
  ),
  'gtid.source.excludes': patterns().describe('Regular expressions for the sources of GTIDs to leave out.'),
  'gtid.source.filter.dml.events': flag(true, 'Whether changes from a source that is left out are skipped.'),
  'time.precision.mode': choice(['adaptive_time_microseconds', 'connect'], 'adaptive_time_microseconds').describe(
    "Whether dates and times use Debezium's types, or Connect's types with millisecond precision.",
  ),
  'bigint.unsigned.handling.mode': choice(['long', 'precise'], 'long').describe(
    'Whether BIGINT UNSIGNED is an int64, in which values from 2^63 are negative, or a Decimal.',
  ),
  'enable.time.adjuster': flag(
    true,
    'Whether a year below 100 is read as one from 1970 to 2069. With copy.exact, it never is.',
  ),
  converters: list().describe('Names for converters. The only NAME.type is TinyIntOneToBooleanConverter.'),
  'inconsistent.schema.handling.mode': choice(['fail', 'warn', 'skip'], 'fail').describe(
    'How to handle rows that do not match the schema history. With warn and skip, they are lost.',
  ),
  'schema.history.internal': choice([KAFKA_HISTORY, FILE_HISTORY], KAFKA_HISTORY).describe(
    'Whether the schema history is stored in a topic or in a file.',
  ),
  'schema.history.internal.kafka.topic': text('The topic of the schema history. Only this connector may use it.'),
  'schema.history.internal.kafka.bootstrap.servers': text('The brokers that have the topic of the schema history.'),
  'schema.history.internal.file.filename': text('The file of the schema history.'),
  'schema.history.internal.skip.unparseable.ddl': flag(
    false,
    'Whether to continue after DDL for a captured table that cannot be applied. Its rows then have no known schema.',
  ),
  'schema.history.internal.store.only.captured.databases.ddl': flag(
    true,
    'Whether the history leaves out the databases that are not captured.',
  ),
  'schema.history.internal.store.only.captured.tables.ddl': flag(
    false,
    'Whether the history leaves out the tables that are not captured.',
  ),
}

export type BinlogSettings = SettingsOf<typeof binlogSettings>

const { fixed, unsupported, noEffect, renamed, supported } = originalSetting
const USES_UTC = noEffect("TIMESTAMP values are always read in UTC, so the server's time zone does not matter.")
const NO_JDBC = noEffect('The connector does not use a JDBC driver.')
/** The properties of the JDBC driver that are common in Debezium's configurations, and that do not change its records. */
const HARMLESS_DRIVER_PROPERTIES = [
  'useUnicode',
  'characterEncoding',
  'autoReconnect',
  'tcpKeepAlive',
  'useCursorFetch',
]
/** Without these, a connection could be less secure than the user has asked for. */
const TLS_DRIVER_PROPERTIES = ['ssl*', 'requireSSL', '*Certificate*', 'serverSslCert']
const USES_OWN_TLS = unsupported('Use the database.ssl settings.')
const FORMER_HISTORIES: ReadonlyMap<string, string> = new Map([
  ['io.debezium.relational.history.KafkaDatabaseHistory', KAFKA_HISTORY],
  ['io.debezium.relational.history.FileDatabaseHistory', FILE_HISTORY],
])
const HISTORY_CLIENT = noEffect("The history is read to its end, within the Kafka client's own timeouts.")

/** Debezium 1 chose a random ID at each start. This one is stable, and above the IDs that people give to servers. */
function deriveServerId(name: string): number {
  return 2 ** 30 + createHash('sha256').update(name).digest().readUIntBE(0, 3)
}

/** The other settings of Debezium's connectors for MySQL and MariaDB. */
export function otherBinlogSettings(sourceMaker: string): Original['settings'] {
  const { converters: _, 'database.history*': _history, ...shared } = otherCaptureSettings
  const driverSettings = (prefix: string) => ({
    [`${prefix}.connectionTimeZone`]: USES_UTC,
    [`${prefix}.serverTimezone`]: USES_UTC,
    [`${prefix}.useSSL`]: fixed('false', 'database.ssl.mode chooses TLS.'),
    ...Object.fromEntries(TLS_DRIVER_PROPERTIES.map((name) => [`${prefix}.${name}`, USES_OWN_TLS])),
    ...Object.fromEntries(HARMLESS_DRIVER_PROPERTIES.map((name) => [`${prefix}.${name}`, NO_JDBC])),
  })
  return {
    ...shared,
    ...formerLists('database'),
    'database.server.name': formerPrefix((name) => ({ 'database.server.id': String(deriveServerId(name)) })),
    'database.history': renamed('schema.history.internal', (name) => ({
      'schema.history.internal': FORMER_HISTORIES.get(name) ?? name,
    })),
    'database.history.store.only.monitored.tables.ddl': renamed(
      'schema.history.internal.store.only.captured.tables.ddl',
    ),
    'database.history.*': renamed('schema.history.internal.*'),
    'schema.history.internal.producer.*': supported('Client settings for creating and writing the history topic.'),
    'schema.history.internal.consumer.*': supported('Client settings for reading the history topic.'),
    'schema.history.internal.kafka.recovery.*': HISTORY_CLIENT,
    'schema.history.internal.kafka.*.timeout.ms': HISTORY_CLIENT,
    'schema.history.internal.name': noEffect('The history has no metrics of its own.'),
    'database.dbname': noEffect('Debezium ignores it too. database.include.list selects the databases.'),
    'database.server.id.offset': noEffect('A snapshot does not connect as a replica.'),
    'database.jdbc.driver': NO_JDBC,
    'database.protocol': fixed(['jdbc:mysql', 'jdbc:mariadb']),
    ...driverSettings('database'),
    ...driverSettings('driver'),
    'connector.adapter': noEffect('The connector detects whether the server is MySQL or MariaDB.'),
    'binlog.buffer.size': noEffect('Changes that were rolled back are always left out, whatever their number.'),
    'post.processors': unsupported('The binlog has whole rows, so no column has to be selected again.'),
    'event.deserialization.failure.handling.mode': fixed('fail', 'Use event.processing.failure.handling.mode.'),
    'min.row.count.to.stream.results': noEffect('The rows of every table are streamed.'),
    'use.nongraceful.disconnect': noEffect('The binlog connection is always closed at once.'),
    'snapshot.mode.configuration.based.*': noEffect('It applies only to a snapshot.mode that is not supported.'),
    'sourceinfo.struct.maker': fixed(sourceMaker, 'Ottla cannot load Java classes.'),
    '*.type': supported('The class of an entry of converters.'),
    '*.selector': supported('Regular expressions for the columns that an entry of converters applies to.'),
    '*.length.checker': supported('Whether an entry of converters applies only to columns with the length 1.'),
  }
}

export function binlogProblems(settings: BinlogSettings, properties: Properties): SettingProblems {
  const problems = { ...captureProblems(settings, properties, ['database']) }
  const required =
    settings['schema.history.internal'] === FILE_HISTORY
      ? (['schema.history.internal.file.filename'] as const)
      : (['schema.history.internal.kafka.topic', 'schema.history.internal.kafka.bootstrap.servers'] as const)
  for (const name of required) if (settings[name] === '') problems[name] = `${name} is required`
  if (
    settings['include.schema.changes'] &&
    settings['schema.history.internal.kafka.topic'] === settings['topic.prefix']
  )
    problems['schema.history.internal.kafka.topic'] = 'the history topic has to differ from topic.prefix'
  if (settings['gtid.source.includes'].length > 0 && settings['gtid.source.excludes'].length > 0)
    problems['gtid.source.excludes'] = 'gtid.source.includes and gtid.source.excludes cannot both be set'
  for (const name of settings.converters) {
    if (!BOOLEAN_CONVERTER.test(properties[`${name}.type`]?.trim() ?? ''))
      problems.converters = `${name}.type has to be io.debezium.connector.binlog.converters.TinyIntOneToBooleanConverter. Other classes need a Java worker: docs/connect/java.md`
    else if (!splitList(properties[`${name}.selector`] ?? '').every(compiled))
      problems.converters = `${name}.selector has to list valid regular expressions`
  }
  return problems
}
