import { ConnectError, defineSource } from '@ottla/connect'
import { throwIfProblems } from '../../sql/settings.ts'
import { mongodbDefaults } from '../events/capture-defaults.ts'
import { captureWarnings, snapshotWarnings } from '../events/capture-settings.ts'
import { listCaptureTopics } from '../events/written-topics.ts'
import { checkOffset } from './change-stream.ts'
import { debeziumForMongodb, MONGODB_DEBEZIUM_VERSION, mongodbProblems, mongodbSettings } from './mongodb-settings.ts'
import { MongodbTask } from './mongodb-task.ts'

/** A source connector that takes a snapshot of MongoDB collections and then follows their change stream. */
export const mongodbCdc = defineSource({
  name: 'io.debezium.connector.mongodb.MongoDbConnector',
  taskClassName: 'io.debezium.connector.mongodb.MongoDbConnectorTask',
  version: MONGODB_DEBEZIUM_VERSION,
  settings: mongodbSettings,
  defaults: mongodbDefaults,
  listTopics: listCaptureTopics,
  original: debeziumForMongodb,
  validate: (settings, { properties }) => mongodbProblems(settings, properties),
  warnings: (settings) => [...captureWarnings(settings), ...snapshotWarnings(settings['snapshot.mode'])],
  needs: () => ({ value: 'struct', user: 'Change data capture' }),
  supportsExactlyOnce: () => true,
  alterOffsets: (settings, offsets) => {
    for (const { partition, offset } of offsets) {
      if (offset === null) continue
      if (partition?.server_id !== settings['topic.prefix'])
        throw new ConnectError('the server_id of a partition has to be topic.prefix')
      checkOffset(offset)
    }
    return true
  },
  start: (settings, context) => {
    throwIfProblems(mongodbProblems(settings, context.properties))
    return MongodbTask.start(settings, context)
  },
})
