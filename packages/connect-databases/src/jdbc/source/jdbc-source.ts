import { ConfigError, ConnectError, defineSource } from '@ottla/connect'
import { throwIfProblems } from '../../sql/settings.ts'
import { TopicOwners, toTopicPart } from '../../sql/topic-owners.ts'
import { JDBC_VERSION, JdbcDatabase, parameterWarnings } from '../jdbc-database.ts'
import { checkTables, NO_TABLES } from './source-check.ts'
import { sourceOriginal, sourceProblems, sourceSettings } from './source-settings.ts'
import { JdbcSourceTask } from './source-task.ts'
import { findTables, formatTables } from './table-list.ts'
import { parseOffset } from './watermark.ts'

/** A source connector that polls tables, or a query, in PostgreSQL, MySQL, MariaDB or SQLite. */
export const jdbcSource = defineSource({
  name: 'io.confluent.connect.jdbc.JdbcSourceConnector',
  taskClassName: 'io.confluent.connect.jdbc.source.JdbcSourceTask',
  version: JDBC_VERSION,
  settings: sourceSettings,
  listTopics: (settings) => [`${settings['topic.prefix']}*`],
  defaults: {
    'safe-v1': {
      'timestamp.granularity': {
        value: 'micros_iso_datetime_string',
        risk: 'Timestamps are cut to milliseconds.',
        alsoSafe: ['micros_long', 'micros_string', 'nanos_long', 'nanos_string', 'nanos_iso_datetime_string'],
      },
    },
  },
  original: sourceOriginal,
  validate: sourceProblems,
  needs: () => ({ value: 'struct', user: 'The JDBC source' }),
  warnings: async (settings, context) => [
    ...parameterWarnings(settings, context),
    ...(await checkTables(settings, context)),
  ],
  supportsExactlyOnce: ({ mode }) => mode.includes('incrementing'),
  tasks: async (settings, tasksMax, context) => {
    if (settings.query !== '') return [{}]
    const tables = await findTables(settings, new JdbcDatabase(settings, context))
    // The worker shows this error in the connector's status and retries.
    if (tables.length === 0) throw new ConfigError(NO_TABLES)
    const owners = new TopicOwners('Read one of them with another connector and topic.prefix')
    for (const table of tables) owners.claim(settings['topic.prefix'] + toTopicPart(table.name), table)
    const count = Math.min(tasksMax, tables.length)
    return Array.from({ length: count }, (_, task) => ({
      tables: formatTables(tables.filter((_table, index) => index % count === task)),
    }))
  },
  // Each `changed()` call makes the worker list the tables again. Tasks restart only if their table lists differ.
  watch: (settings, changed) => {
    const timer =
      settings.query === '' ? setInterval(() => changed(), settings['table.poll.interval.ms']).unref() : undefined
    return () => clearInterval(timer)
  },
  alterOffsets: (_settings, offsets) => {
    for (const { partition, offset } of offsets) {
      if (offset === null) continue
      if (typeof (partition?.table ?? partition?.query) !== 'string')
        throw new ConnectError('a partition needs a table or a query')
      parseOffset(offset)
    }
    return true
  },
  start: (settings, context) => {
    throwIfProblems(sourceProblems(settings))
    return JdbcSourceTask.start(settings, context)
  },
})
