import { type Original, originalSetting, type SettingProblems, type SettingsOf } from '@ottla/connect'
import { z } from 'zod'
import { choice, compiled, list, patterns } from '../../sql/settings.ts'
import { connectionSettings, otherConnectionSettings, urlProblems } from '../jdbc-database.ts'

function mappings() {
  const isValid = (entry: string) =>
    entry.includes(':') && compiled(entry.slice(0, entry.lastIndexOf(':'))) !== undefined
  return list().refine(
    (entries) => entries.every(isValid),
    'each entry has to be a regular expression, a colon and columns',
  )
}

export const sourceSettings = {
  ...connectionSettings,
  mode: choice(['', 'bulk', 'incrementing', 'timestamp', 'timestamp+incrementing'], '').meta({
    description:
      'How each poll selects rows: all rows, or new rows by an incrementing column, a timestamp column, or both.',
    importance: 'HIGH',
  }),
  'topic.prefix': z
    .string()
    .regex(/^[\w.-]{0,249}$/, 'a topic can have only letters, digits, dots, hyphens and underscores')
    .default('')
    .meta({
      description:
        "The prefix that is added to a table's name to form the topic name. With a query, it is the whole topic name.",
      importance: 'HIGH',
    }),
  'table.whitelist': list().describe('The tables to copy, with or without their schemas.'),
  'table.blacklist': list().describe('The tables to exclude.'),
  'table.include.list': patterns().describe('Regular expressions for the tables to copy.'),
  'table.exclude.list': patterns().describe('Regular expressions for the tables to exclude.'),
  'catalog.pattern': z.string().optional().describe('A LIKE pattern for the databases whose tables are copied.'),
  'schema.pattern': z
    .string()
    .optional()
    .describe('A LIKE pattern for the PostgreSQL schemas whose tables are copied.'),
  'table.types': list(['TABLE']).describe(
    'Any of TABLE, VIEW, PARTITIONED TABLE, MATERIALIZED VIEW and FOREIGN TABLE.',
  ),
  'table.poll.interval.ms': z.int32().min(1).default(60_000).describe('How often to look for new and dropped tables.'),
  query: z.string().default('').describe('A SELECT statement whose rows are copied instead of tables.'),
  'query.suffix': z.string().default('').describe('SQL to append to each statement, such as a LIMIT.'),
  'query.retry.attempts': z
    .int32()
    .default(-1)
    .describe(
      'The maximum number of consecutive retries of a failed poll. -1 retries transient failures without limit.',
    ),
  'incrementing.column.name': z
    .string()
    .default('')
    .describe(
      "The strictly increasing column that identifies new rows. Empty means the table's auto-increment column.",
    ),
  'incrementing.column.mapping': mappings().describe(
    'The incrementing column for each table, as pattern:column entries.',
  ),
  'timestamp.column.name': list().describe(
    'The columns that hold the time of the last change. The first non-null one is used.',
  ),
  'timestamp.columns.mapping': mappings().describe(
    'The timestamp columns for each table, as pattern:[column|column] entries.',
  ),
  'timestamp.initial': z
    .int()
    .min(-1)
    .max(8e15)
    .optional()
    .describe('The time in milliseconds after which the first poll starts. -1 means now.'),
  'timestamp.delay.interval.ms': z
    .int()
    .min(-8e12)
    .max(8e12)
    .default(0)
    .describe('The minimum age of a row before it is read, which gives earlier transactions time to commit.'),
  'timestamp.granularity': choice(
    [
      'connect_logical',
      'micros_long',
      'micros_string',
      'micros_iso_datetime_string',
      'nanos_long',
      'nanos_string',
      'nanos_iso_datetime_string',
    ],
    'connect_logical',
  ).describe('How timestamps are represented in records. connect_logical has only millisecond precision.'),
  'validate.non.null': z
    .boolean()
    .default(true)
    .describe('Whether to reject a nullable incrementing or timestamp column.'),
  'numeric.mapping': choice(['none', 'precision_only', 'best_fit', 'best_fit_eager_double'], 'none').describe(
    'Which NUMERIC columns are mapped to integers or floats instead of decimals.',
  ),
  'numeric.precision.mapping': z
    .boolean()
    .default(false)
    .describe('The legacy equivalent of numeric.mapping=precision_only.'),
  'poll.interval.ms': z.int32().min(0).default(5000).describe('The delay between two queries of a table.'),
  'batch.max.rows': z.int32().min(1).default(100).describe('The maximum number of rows in one batch.'),
  'transaction.isolation.mode': choice(
    ['DEFAULT', 'READ_UNCOMMITTED', 'READ_COMMITTED', 'REPEATABLE_READ', 'SERIALIZABLE'],
    'DEFAULT',
  ).describe('The isolation level of the queries.'),
  tables: z
    .string()
    .default('')
    .meta({ description: 'The tables of one task. The connector sets it.', importance: 'LOW' }),
}

const { noEffect, unsupported } = originalSetting

export const sourceOriginal: Original = {
  name: "Confluent's JDBC source",
  settings: {
    'query.masked': unsupported('Set query, and use a config provider to hide it.'),
    'table.monitoring.startup.polling.limit.ms': noEffect('The connector lists the tables before it starts tasks.'),
    'tables.fetched': noEffect('Only Java workers use this task setting.'),
    ...otherConnectionSettings,
  },
}

export type SourceSettings = SettingsOf<typeof sourceSettings>

export function sourceProblems(settings: SourceSettings): SettingProblems {
  const { mode, query } = settings
  const [filter, second] = (
    ['table.whitelist', 'table.blacklist', 'table.include.list', 'table.exclude.list'] as const
  ).filter((name) => settings[name].length > 0)
  const hasTimestamp = settings['timestamp.column.name'].length + settings['timestamp.columns.mapping'].length > 0
  const needsNumber = query !== '' && mode.includes('incrementing') && settings['incrementing.column.name'] === ''
  return {
    ...urlProblems(settings),
    ...(mode === '' && { mode: 'mode has to be set: bulk, incrementing, timestamp or timestamp+incrementing' }),
    ...(second !== undefined &&
      filter !== 'table.include.list' && { [second]: `${filter} and ${second} cannot both be set` }),
    ...(query !== '' && filter !== undefined && { query: `query and ${filter} cannot both be set` }),
    ...(query !== '' &&
      settings['topic.prefix'] === '' && { 'topic.prefix': 'with a query, topic.prefix has to name the topic' }),
    ...(mode.includes('timestamp') &&
      !hasTimestamp && { 'timestamp.column.name': `mode=${mode} needs timestamp.column.name` }),
    ...(needsNumber && { 'incrementing.column.name': `mode=${mode} with a query needs incrementing.column.name` }),
  }
}
