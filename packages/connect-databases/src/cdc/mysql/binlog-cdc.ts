import { ConnectError, defineSource, type SourcePlugin } from '@ottla/connect'
import { throwIfProblems } from '../../sql/settings.ts'
import { binlogDefaults } from '../events/capture-defaults.ts'
import { captureWarnings, DEBEZIUM_VERSION, snapshotWarnings } from '../events/capture-settings.ts'
import { listCaptureTopics } from '../events/written-topics.ts'
import type { ConnectorName } from './binlog-capture.ts'
import { parseBinlogOffset } from './binlog-offset.ts'
import { binlogProblems, binlogSettings, otherBinlogSettings } from './binlog-settings.ts'

/** A source connector that takes a snapshot of MySQL tables and then streams their changes from the binlog. */
export const mysqlCdc: SourcePlugin = defineBinlogSource('mysql', 'io.debezium.connector.mysql.MySqlConnector', 'MySQL')

/** Like `mysqlCdc`, but with the names of Debezium's connector for MariaDB, and with MariaDB's GTIDs in its offsets. */
export const mariadbCdc: SourcePlugin = defineBinlogSource(
  'mariadb',
  'io.debezium.connector.mariadb.MariaDbConnector',
  'MariaDB',
)

function defineBinlogSource(connector: ConnectorName, name: string, product: string): SourcePlugin {
  const sourceMaker = name.replace(/Connector$/, 'SourceInfoStructMaker')
  return defineSource({
    name,
    taskClassName: `${name}Task`,
    version: DEBEZIUM_VERSION,
    settings: binlogSettings,
    defaults: binlogDefaults,
    listTopics: listCaptureTopics,
    original: { name: `Debezium for ${product}`, settings: otherBinlogSettings(sourceMaker), failsTask: /^/ },
    validate: (settings, { properties }) => binlogProblems(settings, properties),
    warnings: async (settings, context) => [
      ...captureWarnings(settings),
      ...snapshotWarnings(settings['snapshot.mode']),
      ...(await (await import('./catalog-warnings.ts')).findCatalogWarnings(settings, context)),
    ],
    needs: () => ({ value: 'struct', user: 'Change data capture' }),
    supportsExactlyOnce: () => true,
    alterOffsets: (settings, offsets) => {
      for (const { partition, offset } of offsets) {
        if (offset === null) continue
        if (partition?.server !== settings['topic.prefix'])
          throw new ConnectError('the server of a partition has to be topic.prefix')
        parseBinlogOffset(offset)
      }
      return true
    },
    start: async (settings, context) => {
      throwIfProblems(binlogProblems(settings, context.properties))
      const { BinlogTask } = await import('./binlog-task.ts')
      return BinlogTask.start(connector, settings, context)
    },
  })
}
