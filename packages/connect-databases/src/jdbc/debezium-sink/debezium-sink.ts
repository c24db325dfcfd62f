import { defineSink } from '@ottla/connect'
import { seesWholeReads } from '@ottla/connect/internal/changes'
import { throwIfProblems } from '../../sql/settings.ts'
import { parameterWarnings } from '../jdbc-database.ts'
import { JdbcSinkTask } from '../sink/sink-task.ts'
import { debeziumColumn, exactColumn } from './column-types.ts'
import { eventUnwrapper } from './event-unwrapper.ts'
import { debeziumSinkOriginal, debeziumSinkProblems, debeziumSinkSettings, toSinkSettings } from './settings.ts'

/** A sink connector that applies Debezium's change events, or plain rows, to PostgreSQL, MySQL, MariaDB or SQLite tables. */
export const debeziumSink = defineSink({
  handlesFailures: true,
  takesConnectValues: true,
  name: 'io.debezium.connector.jdbc.JdbcSinkConnector',
  taskClassName: 'io.debezium.connector.jdbc.JdbcSinkConnectorTask',
  version: '3.3.1.Final',
  settings: debeziumSinkSettings,
  original: debeziumSinkOriginal,
  validate: debeziumSinkProblems,
  needs: () => ({ value: 'struct', user: 'The JDBC sink' }),
  applies: (settings) =>
    settings['insert.mode'] === 'insert'
      ? undefined
      : { readsEvents: true, skipsDeletesUntil: settings['delete.enabled'] ? undefined : ['delete.enabled', 'true'] },
  warnings: (settings, context) => parameterWarnings(toSinkSettings(settings), { ...context, properties: {} }),
  tasks: (_settings, tasksMax) => Array.from({ length: tasksMax }, () => ({})),
  alterOffsets: () => true,
  start: (settings, given) => {
    throwIfProblems(debeziumSinkProblems(settings))
    // Unlike Confluent's sink, Debezium's does not pass settings with the prefix `connection.` to the driver.
    const kept = Object.entries(given.properties).filter(([name]) => !name.startsWith('connection.'))
    const context: typeof given = Object.create(given, { properties: { value: Object.fromEntries(kept) } })
    const sinkSettings = toSinkSettings(settings)
    const chooseColumn = settings['schema.evolution'] === 'replace' ? exactColumn : debeziumColumn
    return new JdbcSinkTask(sinkSettings, context, {
      stopsTables: settings['tables.on.error'] === 'stop-table',
      ...eventUnwrapper(settings, context),
      merges: seesWholeReads(given.properties),
      retriesSetting: 'flush.max.retries',
      evolution: 'schema.evolution=basic',
      columnFor: (schema, isKey, dialect) =>
        chooseColumn(schema, { isKey, dialect, postgisSchema: settings['dialect.postgres.postgis.schema'] }),
    })
  },
})
