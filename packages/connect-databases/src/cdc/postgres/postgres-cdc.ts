import { ConnectError, defineSource } from '@ottla/connect'
import { throwIfProblems } from '../../sql/settings.ts'
import { postgresDefaults } from '../events/capture-defaults.ts'
import { DEBEZIUM_VERSION } from '../events/capture-settings.ts'
import { listCaptureTopics } from '../events/written-topics.ts'
import { parseCdcOffset } from './cdc-offset.ts'
import { cdcProblems, cdcSettings, cdcWarnings, debeziumForPostgres } from './cdc-settings.ts'
import { CdcTask } from './cdc-task.ts'
import { findCatalogWarnings } from './checks/catalog-warnings.ts'

/**
 * A source connector that takes a snapshot of PostgreSQL tables and then streams their changes from the write-ahead
 * log.
 */
export const postgresCdc = defineSource({
  name: 'io.debezium.connector.postgresql.PostgresConnector',
  taskClassName: 'io.debezium.connector.postgresql.PostgresConnectorTask',
  version: DEBEZIUM_VERSION,
  settings: cdcSettings,
  defaults: postgresDefaults,
  listTopics: listCaptureTopics,
  original: debeziumForPostgres,
  validate: (settings, { properties }) => cdcProblems(settings, properties),
  warnings: async (settings, context) => [...cdcWarnings(settings), ...(await findCatalogWarnings(settings, context))],
  needs: () => ({ value: 'struct', user: 'Change data capture' }),
  supportsExactlyOnce: () => true,
  alterOffsets: (settings, offsets) => {
    for (const { partition, offset } of offsets) {
      if (offset === null) continue
      if (partition?.server !== settings['topic.prefix'])
        throw new ConnectError('the server of a partition has to be topic.prefix')
      parseCdcOffset(offset)
    }
    // Altering the stored offset does not move the replication slot, which keeps its own position.
    return false
  },
  start: (settings, context) => {
    throwIfProblems(cdcProblems(settings, context.properties))
    return CdcTask.start(settings, context)
  },
})
