import { defineSink } from '@ottla/connect'
import { nullDefaults } from '@ottla/connect/internal/defaults'
import { throwIfProblems } from '../../sql/settings.ts'
import { JDBC_VERSION, parameterWarnings } from '../jdbc-database.ts'
import { sinkOriginal, sinkProblems, sinkSettings } from './sink-settings.ts'
import { JdbcSinkTask } from './sink-task.ts'

/** A sink connector that writes records to PostgreSQL, MySQL, MariaDB or SQLite tables. */
export const jdbcSink = defineSink({
  handlesFailures: true,
  takesConnectValues: true,
  name: 'io.confluent.connect.jdbc.JdbcSinkConnector',
  taskClassName: 'io.confluent.connect.jdbc.sink.JdbcSinkTask',
  version: JDBC_VERSION,
  settings: sinkSettings,
  defaults: nullDefaults,
  original: sinkOriginal,
  validate: sinkProblems,
  needs: () => ({ value: 'struct', user: 'The JDBC sink' }),
  applies: (settings) => ({
    readsEvents: false,
    rejectsTombstonesUntil:
      !settings['delete.enabled'] && settings['pk.mode'] === 'record_key' ? ['delete.enabled', 'true'] : undefined,
  }),
  warnings: (settings, context) => parameterWarnings(settings, context),
  tasks: (_settings, tasksMax) => Array.from({ length: tasksMax }, () => ({})),
  alterOffsets: () => true,
  start: (settings, context) => {
    throwIfProblems(sinkProblems(settings))
    return new JdbcSinkTask(settings, context)
  },
})
