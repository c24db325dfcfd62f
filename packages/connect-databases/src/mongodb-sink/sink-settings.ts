import { type Original, originalSetting, type SettingProblems, type SettingsOf } from '@ottla/connect'
import { DEFAULT_PLACEHOLDER } from '@ottla/connect/formats'
import { z } from 'zod'
import { connectionString } from '../mongodb/driver.ts'
import { missingRowTimeout } from '../sql/missing-rows.ts'
import { choice } from '../sql/settings.ts'

const PACKAGE = 'com.mongodb.kafka.connect.sink'

/** Declares a setting whose value is a class name of the Java connector. The first name is the default. */
function classChoice(subpackage: string, names: readonly string[]) {
  const classes = names.map((name) => name && `${PACKAGE}.${subpackage}.${name}`)
  return choice(classes, classes[0]!)
}

export const mongoSinkSettings = {
  'connection.uri': connectionString,
  database: z.string().min(1).describe('The database to write to.'),
  collection: z.string().default('').describe("The collection to write to. Empty means the topic's name."),
  'change.data.capture.handler': classChoice('cdc.debezium', [
    '',
    'mongodb.ChangeStreamHandler',
    'mongodb.MongoDbHandler',
    'rdbms.RdbmsHandler',
    'rdbms.postgres.PostgresHandler',
    'rdbms.mysql.MysqlHandler',
  ]).describe("The kind of Debezium's change events to apply. Empty means that each value is a document."),
  'document.id.strategy': classChoice('processor.id.strategy', [
    'BsonOidStrategy',
    'ProvidedInKeyStrategy',
    'ProvidedInValueStrategy',
    'FullKeyStrategy',
    'KafkaMetaDataStrategy',
  ]).describe('Where the _id of a document comes from.'),
  'document.id.strategy.overwrite.existing': z
    .boolean()
    .default(false)
    .describe("Whether the strategy replaces a document's own _id."),
  'writemodel.strategy': classChoice('writemodel.strategy', [
    'DefaultWriteModelStrategy',
    'ReplaceOneDefaultStrategy',
    'InsertOneDefaultStrategy',
    'UpdateOneDefaultStrategy',
  ]).describe('Whether a document replaces the one with its _id, is inserted, or is merged into it.'),
  'delete.on.null.values': z
    .boolean()
    .default(false)
    .describe('Whether a tombstone deletes the document that its key names.'),
  'max.batch.size': z
    .int32()
    .min(0)
    .default(0)
    .describe('The maximum number of records in one write. 0 means no limit.'),
  'unavailable.value.placeholder': z
    .string()
    .default(DEFAULT_PLACEHOLDER)
    .describe("The source connector's placeholder for an unchanged large value. Only Ottla has this setting."),
  'missing.row.timeout.ms': missingRowTimeout,
}

export type MongoSinkSettings = SettingsOf<typeof mongoSinkSettings>

const { fixed, noEffect, supported, unsupported } = originalSetting
const TRANSFORM = 'Use a transform.'
const RETRIES = noEffect('A write is retried until the server is available.')

export const mongoSinkOriginal: Original = {
  name: 'MongoDB sink',
  settings: {
    'topic.override.*.collection': supported('The collection for one topic.'),
    'topic.override.*.database': supported('The database for one topic.'),
    'topic.override.*': unsupported('Use another connector for this topic.'),
    'post.processor.chain': fixed(`${PACKAGE}.processor.DocumentIdAdder`, TRANSFORM),
    '*.projection.type': fixed('none', TRANSFORM),
    '*.projection.list': unsupported(TRANSFORM),
    'field.renamer.*': fixed('[]', TRANSFORM),
    'namespace.mapper': fixed(`${PACKAGE}.namespace.mapping.DefaultNamespaceMapper`, TRANSFORM),
    'delete.writemodel.strategy': fixed(`${PACKAGE}.writemodel.strategy.DeleteOneDefaultStrategy`),
    'bulk.write.ordered': noEffect('Writes are always ordered.'),
    'max.num.retries': RETRIES,
    'retries.defer.timeout': RETRIES,
    'rate.limiting.*': fixed('0'),
    'mongo.errors.*': unsupported('Use errors.tolerance and errors.log.enable.'),
    'timeseries.*': unsupported(),
    'server.api.*': unsupported(),
    'connection.ssl.*': unsupported('Set tlsCAFile and tlsCertificateKeyFile in connection.uri.'),
  },
}

export function mongoSinkProblems(settings: MongoSinkSettings): SettingProblems {
  const hasKeys =
    settings['document.id.strategy'].endsWith('KeyStrategy') || settings['change.data.capture.handler'] !== ''
  if (hasKeys || !settings['delete.on.null.values']) return {}
  return {
    'delete.on.null.values':
      'delete.on.null.values needs ProvidedInKeyStrategy or FullKeyStrategy as document.id.strategy',
  }
}
