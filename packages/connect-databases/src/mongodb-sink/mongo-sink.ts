import { defineSink } from '@ottla/connect'
import { classifyError, loadDriver } from '../mongodb/driver.ts'
import { throwIfProblems } from '../sql/settings.ts'
import { mongoSinkOriginal, mongoSinkProblems, mongoSinkSettings, mongoSinkWarnings } from './sink-settings.ts'
import { MongoSinkTask } from './sink-task.ts'
import { topicProblems } from './topic-settings.ts'

/** A sink connector that writes documents to MongoDB, or applies Debezium's change events to it. */
export const mongodbSink = defineSink({
  handlesFailures: true,
  takesConnectValues: true,
  name: 'com.mongodb.kafka.connect.MongoSinkConnector',
  taskClassName: 'com.mongodb.kafka.connect.sink.MongoSinkTask',
  version: '2.0.0',
  settings: mongoSinkSettings,
  original: mongoSinkOriginal,
  validate: (settings, { properties }) => ({ ...topicProblems(settings, properties), ...mongoSinkProblems(settings) }),
  warnings: mongoSinkWarnings,
  tasks: (_settings, tasksMax) => Array.from({ length: tasksMax }, () => ({})),
  alterOffsets: () => true,
  start: async (settings, context) => {
    throwIfProblems({ ...topicProblems(settings, context.properties), ...mongoSinkProblems(settings) })
    const driver = await loadDriver()
    try {
      return new MongoSinkTask(driver, await driver.MongoClient.connect(settings['connection.uri']), settings, context)
    } catch (error) {
      throw classifyError(driver, error)
    }
  },
})
