/** The settings that all of Debezium's relational connectors have. Each connector adds its own. */
import {
  type Original,
  type OriginalSetting,
  originalSetting,
  type Properties,
  type SettingProblems,
  type SettingsOf,
  type SettingWarning,
} from '@ottla/connect'
import { DEFAULT_PLACEHOLDER } from '@ottla/connect/formats'
import { z } from 'zod'
import { choice, compiled, list, patterns } from '../../sql/settings.ts'
import { copyProblems, copySettings } from '../copy/copy-settings.ts'
import { columnRuleProblems } from './column-rules.ts'
import { parseKeyRules, splitList } from './table-selection.ts'

/** The Debezium release whose records the connectors reproduce. */
export const DEBEZIUM_VERSION = '2.7.4.Final'

const STRATEGIES = ['Schema', 'Default', 'SchemaUnicode', 'DefaultUnicode', 'SchemaRegex', 'DefaultRegex'] as const

const topicPart = z
  .string()
  .regex(/^[\w.-]+$/, 'a topic needs letters, digits, dots, hyphens or underscores, and nothing else')

/** A setting that is a regular expression, or empty. */
export function patternSetting() {
  return z
    .string()
    .refine((text) => compiled(text) !== undefined, 'it has to be a valid regular expression')
    .default('')
}

export const SKIPPED_TO_SNAPSHOT =
  'snapshot.mode=always skips the changes since the stored offset, so the deletes in between are lost'

/** Returns the warnings about settings that all of Debezium's connectors have. */
export function captureWarnings(settings: CommonSettings): SettingWarning[] {
  const { 'event.processing.failure.handling.mode': onFailure, 'notification.enabled.channels': channels } = settings
  const warnings: SettingWarning[] = []
  if (onFailure !== 'fail')
    warnings.push(
      missedChanges(
        'event.processing.failure.handling.mode',
        `event.processing.failure.handling.mode=${onFailure} skips a change that cannot be converted`,
        'Set it to fail',
      ),
    )
  if (channels.some((channel) => channel !== 'sink' && channel !== 'log'))
    warnings.push({
      setting: 'notification.enabled.channels',
      message: 'notification.enabled.channels has channels other than sink and log, which have no effect.',
    })
  return warnings
}

/** Returns the warning of a connector that does not stream the changes from before a new snapshot. */
export function snapshotWarnings(mode: string): SettingWarning[] {
  return mode === 'always' ? [missedChanges('snapshot.mode', SKIPPED_TO_SNAPSHOT, 'Use snapshot.mode=initial')] : []
}

export function missedChanges(setting: string, detail: string, remedy: string): SettingWarning {
  return { setting, gap: { code: 'CHANGES_MAYBE_MISSED', subject: setting, detail, remedy } }
}

/** The settings that the connector for MongoDB has too. */
export const commonSettings = {
  'topic.prefix': topicPart.describe(
    "The prefix of each table's topic name. It also identifies the connector's stored offset.",
  ),
  'topic.delimiter': topicPart
    .default('.')
    .describe('The separator between the prefix, schema and table in a topic name.'),
  'topic.naming.strategy': choice(
    ['', ...STRATEGIES.map((name) => `io.debezium.schema.${name}TopicNamingStrategy` as const)],
    '',
  ).describe('How topics are named. Empty means PREFIX.SCHEMA.TABLE, or PREFIX.DATABASE.TABLE for MySQL.'),
  'topic.regex': patternSetting().describe('With a Regex naming strategy, the topic names to replace.'),
  'topic.replacement': z.string().default('').describe('The replacement for a topic name that matches topic.regex.'),
  'topic.key.enforce.uniqueness': z
    .boolean()
    .default(true)
    .describe("With a Regex naming strategy, whether each key gets a field with the table's original topic name."),
  'topic.key.field.name': z
    .string()
    .min(1)
    .default('__dbz__physicalTableIdentifier')
    .describe('The name of the field that topic.key.enforce.uniqueness adds.'),
  'topic.key.field.regex': patternSetting().describe('The values of the added key field to replace.'),
  'topic.key.field.replacement': z
    .string()
    .default('')
    .describe('The replacement for a value that matches topic.key.field.regex.'),
  'topic.heartbeat.prefix': topicPart
    .default('__debezium-heartbeat')
    .describe('The prefix that is added before topic.prefix to name the heartbeat topic.'),
  'topic.transaction': topicPart
    .default('transaction')
    .describe('The suffix that is added after topic.prefix to name the transaction topic.'),
  'snapshot.include.collection.list': patterns().describe(
    'Regular expressions for the tables to include in the snapshot. Empty means all captured tables.',
  ),
  'snapshot.fetch.size': z.int32().min(0).default(2000).describe('The number of snapshot rows to fetch at a time.'),
  'snapshot.delay.ms': z.int().min(0).default(0).describe('How long to wait before the initial snapshot.'),
  'streaming.delay.ms': z.int().min(0).default(0).describe('How long to wait between the snapshot and streaming.'),
  'tombstones.on.delete': z.boolean().default(true).describe('Whether a tombstone follows each delete event.'),
  'skipped.operations': list(['t'])
    .refine(
      (all) => all.every((one) => ['c', 'u', 'd', 't', 'none'].includes(one)),
      'it can list c, u, d and t, or be none',
    )
    .describe('The operations to skip: c (create), u (update), d (delete) and t (truncate).'),
  'provide.transaction.metadata': z
    .boolean()
    .default(false)
    .describe("Whether to write a record at each transaction's begin and end, and to number the changes between them."),
  'schema.name.adjustment.mode': choice(['none', 'avro', 'avro_unicode'], 'none').describe(
    'How to replace characters that Avro does not allow in the name of a schema: with _ (avro) or _uXXXX (avro_unicode).',
  ),
  'event.processing.failure.handling.mode': choice(['fail', 'warn', 'skip', 'ignore'], 'fail').describe(
    'How to handle a change that cannot be converted. With any mode but fail, the whole change is skipped.',
  ),
  'heartbeat.interval.ms': z
    .int32()
    .min(0)
    .default(0)
    .describe('How often to write a heartbeat record. 0 means never.'),
  'signal.data.collection': z.string().default('').describe('The signal table, as schema.table.'),
  'signal.enabled.channels': list(['source'])
    .refine(
      (all) => all.every((one) => ['source', 'kafka', 'file'].includes(one)),
      'it can list source, kafka and file',
    )
    .describe('Where signals come from: the signal table (source), a topic (kafka) or a file.'),
  'signal.poll.interval.ms': z.int().min(1).default(5000).describe('How often to read the signal topic or file.'),
  'signal.file': z.string().default('file-signals.txt').describe('The file of signals, with one JSON object per line.'),
  'signal.kafka.topic': z.string().default('').describe('The signal topic. Empty means PREFIX-signal.'),
  'signal.kafka.bootstrap.servers': z.string().default('').describe('The brokers that have the signal topic.'),
  'signal.kafka.groupId': z
    .string()
    .default('kafka-signal')
    .describe(
      'The group in which Debezium stored its position in the signal topic. Reading starts there if the connector has no position of its own.',
    ),
  'incremental.snapshot.chunk.size': z
    .int32()
    .min(1)
    .default(1024)
    .describe('The number of rows that an incremental snapshot reads at a time.'),
  'incremental.snapshot.watermarking.strategy': choice(['insert_insert', 'insert_delete'], 'insert_insert').describe(
    'Whether the end of a chunk is marked by a second row in the signal table, or by deleting the first row.',
  ),
  'max.batch.size': z.int32().min(1).default(2048).describe('The maximum number of changes in one batch.'),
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
  'notification.enabled.channels': list().describe(
    'Where the progress of snapshots is reported: in a topic (sink) or in the log. Any other channel is reported and ignored.',
  ),
  'notification.sink.topic.name': z.string().default('').describe('The topic for notifications.'),
}

export type CommonSettings = SettingsOf<typeof commonSettings>

export const captureSettings = {
  ...commonSettings,
  ...copySettings,
  'table.include.list': patterns().describe('Regular expressions for the tables to capture, as schema.table.'),
  'table.exclude.list': patterns().describe('Regular expressions for the tables to exclude.'),
  'column.include.list': patterns().describe(
    'Regular expressions for the columns to include in record values, as schema.table.column.',
  ),
  'column.exclude.list': patterns().describe('Regular expressions for the columns to exclude from record values.'),
  'column.propagate.source.type': patterns().describe(
    'Regular expressions for the columns whose SQL type, length and scale become parameters of their schema.',
  ),
  'datatype.propagate.source.type': patterns().describe(
    'Like column.propagate.source.type, but it selects columns by type, as schema.table.type.',
  ),
  'include.schema.comments': z
    .boolean()
    .default(false)
    .describe("Whether a column's comment becomes the documentation of its field."),
  'message.key.columns': z
    .string()
    .default('')
    .describe(
      'Columns to use as the record key instead of the primary key, as schema.table:column,column;schema.table:column.',
    ),
  'snapshot.select.statement.overrides': list().describe(
    'The tables whose snapshot uses the query in snapshot.select.statement.overrides.SCHEMA.TABLE.',
  ),
  'skip.messages.without.change': z
    .boolean()
    .default(false)
    .describe('Whether to skip an update that changes no included column. The log has to contain the whole old row.'),
  'decimal.handling.mode': choice(['precise', 'double', 'string'], 'precise').describe(
    'How exact numbers are represented.',
  ),
  'binary.handling.mode': choice(['bytes', 'base64', 'base64-url-safe', 'hex'], 'bytes').describe(
    'How binary columns are represented.',
  ),
  'unavailable.value.placeholder': z
    .string()
    .default(DEFAULT_PLACEHOLDER)
    .describe('The placeholder for a large value that an update did not change, and that the log therefore omits.'),
  'field.name.adjustment.mode': choice(['none', 'avro', 'avro_unicode'], 'none').describe(
    'How to replace characters that Avro does not allow in a field name: with _ (avro) or _uXXXX (avro_unicode).',
  ),
  'event.converting.failure.handling.mode': choice(['fail', 'warn', 'skip'], 'warn').describe(
    'How to handle a value that its field cannot represent. With warn and skip, the field is null.',
  ),
  'heartbeat.action.query': z.string().default('').describe('SQL to run with each heartbeat.'),
  'read.only': z
    .boolean()
    .default(false)
    .describe('Whether incremental snapshots use log positions instead of writing markers to the signal table.'),
}

export type CaptureSettings = SettingsOf<typeof captureSettings>

const { fixed, unsupported, noEffect, renamed, supported } = originalSetting
const NO_JAVA = 'Java classes need a Java worker: docs/connect/java.md.'
const NO_QUEUE = 'The connector reads only as fast as the worker writes, and buffers a few megabytes.'

/** Debezium 1's name for topic.prefix. A config that depends on it also gets those defaults of Debezium 1 that differ. */
export function formerPrefix(defaultsOf?: (name: string) => Properties): OriginalSetting {
  return renamed(
    'topic.prefix',
    (name) => ({ 'topic.prefix': name, 'schema.name.adjustment.mode': 'avro', ...defaultsOf?.(name) }),
    "Then also set schema.name.adjustment.mode=avro, which was Debezium 1's default.",
  )
}

/** Debezium 1's names for the include and exclude lists of these parts. */
export function formerLists(...parts: readonly string[]): Original['settings'] {
  return Object.fromEntries(
    parts.flatMap((part) => [
      [`${part}.whitelist`, renamed(`${part}.include.list`)],
      [`${part}.blacklist`, renamed(`${part}.exclude.list`)],
    ]),
  )
}

/** The other settings that all of Debezium's relational connectors have. */
export const otherCaptureSettings: Original['settings'] = {
  'column.mask.with.*.chars': supported('Regular expressions for the string columns to replace with asterisks.'),
  'column.mask.hash.*.with.salt.*': supported('Regular expressions for the string columns to replace with a hash.'),
  'column.truncate.to.*.chars': supported('Regular expressions for the string and binary columns to shorten.'),
  'snapshot.select.statement.overrides.*': supported("The query for one table's snapshot."),
  'signal.consumer.*': supported('Client settings for reading the signal topic.'),
  'signal.kafka.poll.timeout.ms': noEffect('The signal topic is read to its end at each interval.'),
  'signal.kafka.consumer.offset.commit.enabled': noEffect('The position in the signal topic is always stored.'),
  converters: unsupported(NO_JAVA),
  'transaction.metadata.factory': fixed('io.debezium.pipeline.txmetadata.DefaultTransactionMetadataFactory', NO_JAVA),
  'snapshot.query.mode': fixed('select_all', 'Use snapshot.select.statement.overrides.'),
  'snapshot.*.custom.name': unsupported(NO_JAVA),
  'snapshot.mode.custom.name': unsupported(NO_JAVA),
  'snapshot.tables.order.by.row.count': fixed('disabled', 'Tables are read in the order of table.include.list.'),
  'snapshot.max.threads': noEffect('Tables are read one after another.'),
  'incremental.snapshot.allow.schema.changes': noEffect('Each chunk is read with the current columns of its table.'),
  'table.ignore.builtin': fixed('true', 'System tables are never captured.'),
  'extended.headers.enabled': fixed('false', 'Records have the format of Debezium 2.7, without these headers.'),
  'heartbeat.topics.prefix': renamed('topic.heartbeat.prefix'),
  'max.queue.size': noEffect(NO_QUEUE),
  'max.queue.size.in.bytes': noEffect(NO_QUEUE),
  'poll.interval.ms': noEffect('Changes are passed on as soon as they arrive.'),
  'query.fetch.size': noEffect('Use snapshot.fetch.size.'),
  'topic.cache.size': noEffect("Each table's topic name is computed once."),
  'custom.metric.tags': noEffect("The worker's task metrics apply, and there are no JMX beans."),
  'executor.shutdown.timeout.ms': noEffect("The worker's task.shutdown.graceful.timeout.ms applies."),
  'connection.validation.timeout.ms': noEffect('Validation only warns if it cannot connect to the database.'),
  'guardrail.collections.max': fixed('0'),
  'guardrail.collections.limit.action': noEffect('The number of tables is not limited.'),
  'openlineage.integration.enabled': fixed('false'),
  'openlineage.integration.*': noEffect('OpenLineage events are not sent.'),
  'database.server.name': formerPrefix(),
  'database.history*': noEffect('This connector has no schema history.'),
  ...formerLists('table', 'column'),
  'sanitize.field.names': renamed('field.name.adjustment.mode', (isOn) => ({
    'field.name.adjustment.mode': isOn.toLowerCase() === 'true' ? 'avro' : 'none',
  })),
  'toasted.value.placeholder': renamed('unavailable.value.placeholder'),
  'internal.*': unsupported(),
}

/** Checks the settings against each other. `parts` names the connector's own pairs of include and exclude lists. */
export function captureProblems(
  settings: CaptureSettings,
  properties: Properties,
  parts: readonly string[] = [],
): SettingProblems {
  const problems: Record<string, string> = {
    ...columnRuleProblems(properties),
    ...(settings['copy.exact'] && copyProblems(properties)),
    ...commonProblems(settings, properties, [...parts, 'table', 'column']),
  }
  if (settings['copy.record.format'] === 'compact' && !settings['copy.exact'])
    problems['copy.record.format'] = 'copy.record.format=compact needs copy.exact=true'
  if (parseKeyRules(settings['message.key.columns']) === undefined) {
    problems['message.key.columns'] =
      'message.key.columns has to have the form schema.table:column,column;schema.table:column'
  }
  if (![0, 2].includes(splitList(settings['signal.data.collection'], '.').length))
    problems['signal.data.collection'] = 'signal.data.collection has to have the form schema.table'
  for (const table of settings['snapshot.select.statement.overrides']) {
    const name = `snapshot.select.statement.overrides.${table}`
    if (!properties[name]?.trim()) problems['snapshot.select.statement.overrides'] = `${name} is required`
  }
  return problems
}

export function commonProblems(
  settings: CommonSettings,
  properties: Properties,
  parts: readonly string[],
): Record<string, string> {
  const problems: Record<string, string> = {}
  for (const part of parts) {
    const [include, exclude] = [`${part}.include.list`, `${part}.exclude.list`]
    if (properties[include]?.trim() && properties[exclude]?.trim())
      problems[exclude] = `${include} and ${exclude} cannot both be set`
  }
  const needs = (name: keyof CommonSettings, reason: string) => {
    if (settings[name] === '') problems[name] = `${name} is required ${reason}`
  }
  if (settings['topic.naming.strategy'].includes('Regex')) {
    needs('topic.regex', 'by this topic.naming.strategy')
    needs('topic.replacement', 'by this topic.naming.strategy')
  }
  if (settings['topic.key.field.regex'] !== '') needs('topic.key.field.replacement', 'with topic.key.field.regex')
  if (settings['signal.enabled.channels'].includes('kafka'))
    needs('signal.kafka.bootstrap.servers', 'by the kafka signal channel')
  if (settings['notification.enabled.channels'].includes('sink'))
    needs('notification.sink.topic.name', 'by the sink notification channel')
  return problems
}
