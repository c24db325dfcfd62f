import {
  type Original,
  originalSetting,
  type SettingProblems,
  type SettingsOf,
  type SettingWarning,
} from '@ottla/connect'
import { DEFAULT_PLACEHOLDER } from '@ottla/connect/formats'
import { missingRowTimeout } from '@ottla/connect/internal/changes'
import { z } from 'zod'
import { connectionString } from '../mongodb/driver.ts'
import { parseExtendedJson } from '../mongodb/json-parser.ts'
import { choice, list, parsable } from '../sql/settings.ts'

const PACKAGE = 'com.mongodb.kafka.connect.sink'

/** Declares a setting whose value is a class name of the Java connector. The first name is the default. */
function classChoice(subpackage: string, names: readonly string[]) {
  const classes = names.map((name) => name && `${PACKAGE}.${subpackage}.${name}`)
  return choice(classes, classes[0]!)
}

export function shortClassName(name: string): string {
  return name.slice(name.lastIndexOf('.') + 1)
}

/** Parses `field.renamer.mapping` to the new name of each path, such as `value.address.zip`. */
export function parseRenames(json: string): Map<string, string> {
  const pairs = [parseExtendedJson(json || '[]')].flat().map((entry) => {
    const [from, to] = entry instanceof Map ? [entry.get('oldName'), entry.get('newName')] : []
    if (typeof from === 'string' && typeof to === 'string') return [from, to] as const
    throw new TypeError('each entry needs the strings oldName and newName')
  })
  return new Map(pairs)
}

const POST_PROCESSOR =
  /^com\.mongodb\.kafka\.connect\.sink\.processor\.(DocumentIdAdder|KafkaMetaAdder|field\.renaming\.RenameByMapping|(AllowList|BlockList|Whitelist|Blacklist)(Key|Value)Projector)$/

const projectionType = (user: string) =>
  choice(['', 'none', 'AllowList', 'BlockList', 'Whitelist', 'Blacklist'], '').describe(
    `Whether ${user} keeps or removes the listed fields.`,
  )
const projectionList = (user: string) =>
  list()
    .refine(
      (paths) => paths.every((path) => !path.replace(/(^|\.)\*\*$/, '').includes('*')),
      'the only wildcard is a final **',
    )
    .describe(`The fields for ${user}, with dots between nested names.`)

export const mongoSinkSettings = {
  'connection.uri': connectionString,
  database: z.string().min(1).describe('The database to write to.'),
  collection: z.string().default('').describe("The collection to write to. Empty means the topic's name."),
  'change.data.capture.handler': classChoice('cdc', [
    '',
    'mongodb.ChangeStreamHandler',
    'debezium.mongodb.ChangeStreamHandler',
    'debezium.mongodb.MongoDbHandler',
    'debezium.rdbms.RdbmsHandler',
    'debezium.rdbms.postgres.PostgresHandler',
    'debezium.rdbms.mysql.MysqlHandler',
  ]).describe('The kind of change events to apply. Empty means that each value is a document.'),
  'document.id.strategy': classChoice('processor.id.strategy', [
    'BsonOidStrategy',
    'ProvidedInKeyStrategy',
    'ProvidedInValueStrategy',
    'FullKeyStrategy',
    'KafkaMetaDataStrategy',
    'PartialKeyStrategy',
    'PartialValueStrategy',
    'UuidStrategy',
    'UuidProvidedInKeyStrategy',
    'UuidProvidedInValueStrategy',
  ]).describe('Where the _id of a document comes from.'),
  'document.id.strategy.overwrite.existing': z
    .boolean()
    .default(false)
    .describe("Whether the strategy replaces a document's own _id."),
  'document.id.strategy.uuid.format': choice(['string', 'binary'], 'string').describe(
    'The type of the IDs of UuidStrategy.',
  ),
  'document.id.strategy.partial.key.projection.type': projectionType('PartialKeyStrategy'),
  'document.id.strategy.partial.key.projection.list': projectionList('PartialKeyStrategy'),
  'document.id.strategy.partial.value.projection.type': projectionType('PartialValueStrategy'),
  'document.id.strategy.partial.value.projection.list': projectionList('PartialValueStrategy'),
  'post.processor.chain': list()
    .refine(
      (names) => names.every((name) => POST_PROCESSOR.test(name)),
      'only DocumentIdAdder, KafkaMetaAdder, RenameByMapping and the projectors are supported; use a transform',
    )
    .describe('The post-processors that change each document, in order.'),
  'key.projection.type': projectionType('PartialKeyStrategy, by default,'),
  'key.projection.list': projectionList('the key projectors'),
  'value.projection.type': projectionType('PartialValueStrategy, by default,'),
  'value.projection.list': projectionList('the value projectors'),
  'field.renamer.mapping': parsable(parseRenames).describe(
    'For RenameByMapping, a JSON array of objects with oldName and newName.',
  ),
  'writemodel.strategy': classChoice('writemodel.strategy', [
    'DefaultWriteModelStrategy',
    'ReplaceOneDefaultStrategy',
    'InsertOneDefaultStrategy',
    'UpdateOneDefaultStrategy',
    'UpdateOneTimestampsStrategy',
    'ReplaceOneBusinessKeyStrategy',
    'UpdateOneBusinessKeyTimestampStrategy',
  ]).describe(
    'Whether a document replaces the one with its _id, is inserted, or is merged into it. With a business key, the fields of its _id find the other document.',
  ),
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
  'mongo.errors.tolerance': choice(['', 'none', 'all', 'data'], '').describe(
    'Whether a document that cannot be written is skipped. Empty means errors.tolerance.',
  ),
  'missing.row.timeout.ms': missingRowTimeout,
}

export type MongoSinkSettings = SettingsOf<typeof mongoSinkSettings>

/** The settings that a topic can override. They affect only where and how its own documents are written. */
export const OVERRIDABLE = (Object.keys(mongoSinkSettings) as (keyof MongoSinkSettings)[]).filter((name) =>
  /^(database|collection|document\.|post\.|key\.|value\.|field\.|writemodel\.|delete\.)/.test(name),
)

const { fixed, noEffect, supported, unsupported } = originalSetting
const TRANSFORM = 'Use a transform.'
const RETRIES = noEffect('A write is retried until the server is available.')

export const mongoSinkOriginal: Original = {
  name: 'MongoDB sink',
  settings: {
    ...Object.fromEntries(
      OVERRIDABLE.map((name) => [`topic.override.*.${name}`, supported('The setting for one topic.')]),
    ),
    'topic.override.*.max.batch.size': noEffect('max.batch.size applies to all topics.'),
    'topic.override.*': unsupported('Use another connector for this topic.'),
    'field.renamer.regexp': noEffect('It applies only to RenameByRegex, which is rejected.'),
    'namespace.mapper': fixed(`${PACKAGE}.namespace.mapping.DefaultNamespaceMapper`, TRANSFORM),
    'delete.writemodel.strategy': fixed(`${PACKAGE}.writemodel.strategy.DeleteOneDefaultStrategy`),
    'bulk.write.ordered': noEffect('Writes are always ordered.'),
    'max.num.retries': RETRIES,
    'retries.defer.timeout': RETRIES,
    'rate.limiting.*': noEffect('Writes are not throttled.'),
    'mongo.errors.log.enable': noEffect('Use errors.log.enable.'),
    'timeseries.*': unsupported(),
    'server.api.*': noEffect('The connector does not pin a version of the Stable API.'),
    'connection.ssl.*': unsupported('Set tlsCAFile and tlsCertificateKeyFile in connection.uri.'),
  },
}

/** Returns the projection of a partial ID. Its own settings take precedence over those of the post-processors. */
export function partialIdOf(settings: MongoSinkSettings, part: 'key' | 'value') {
  const own = settings[`document.id.strategy.partial.${part}.projection.list`]
  const type = settings[`document.id.strategy.partial.${part}.projection.type`] || settings[`${part}.projection.type`]
  return {
    isAllowed: /^(Allow|White)/.test(type),
    type,
    fields: own.length > 0 ? own : settings[`${part}.projection.list`],
  }
}

export function mongoSinkWarnings(settings: MongoSinkSettings): SettingWarning[] {
  const chain = settings['post.processor.chain'].join()
  const strategy = settings['document.id.strategy']
  const users = {
    'key.projection.list': /KeyProjector|PartialKey/,
    'value.projection.list': /ValueProjector|PartialValue/,
    'field.renamer.mapping': /RenameByMapping/,
  } as const
  return (Object.keys(users) as (keyof typeof users)[])
    .filter((setting) => !['', '[]'].includes(String(settings[setting])) && !users[setting].test(chain + strategy))
    .map((setting) => ({ setting, message: `${setting} has no effect without its class in post.processor.chain.` }))
}

export function mongoSinkProblems(settings: MongoSinkSettings): SettingProblems {
  const [, side] = /Partial(Key|Value)Strategy$/.exec(settings['document.id.strategy']) ?? []
  const part = side === 'Key' ? 'key' : 'value'
  if (side !== undefined && ['', 'none'].includes(partialIdOf(settings, part).type)) {
    const name = `document.id.strategy.partial.${part}.projection.type`
    return { [name]: `Partial${side}Strategy needs ${name}` }
  }
  const hasKeys =
    settings['document.id.strategy'].endsWith('KeyStrategy') || settings['change.data.capture.handler'] !== ''
  if (hasKeys || !settings['delete.on.null.values']) return {}
  return {
    'delete.on.null.values':
      'delete.on.null.values needs a document.id.strategy that reads the key, such as ProvidedInKeyStrategy or FullKeyStrategy',
  }
}
