import * as databases from './index.ts'

/** All plug-ins of this package, for a worker. */
export const databasePlugins = [
  databases.jdbcSource,
  databases.jdbcSink,
  // Both sinks have the short name JdbcSinkConnector, which selects the one that is listed first.
  databases.debeziumSink,
  databases.postgresCdc,
  databases.mysqlCdc,
  databases.mariadbCdc,
  databases.extractNewRecordState,
  databases.unwrapFromEnvelope,
  databases.extractChangedRecordState,
  databases.byLogicalTableRouter,
  databases.outboxEventRouter,
  databases.mongodbCdc,
  databases.mongodbSink,
  databases.mongodbSource,
  databases.extractNewDocumentState,
  databases.mongoEventRouter,
  databases.cloudEventsConverter,
] as const
