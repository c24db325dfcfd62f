/** A sync is one source connector and one sink connector. Their settings are its only state. */
import { ConfigError, type Properties } from '@ottla/connect'
import { type DatabaseAddress, parseAddress } from './address.ts'
import { mysqlKind } from './mysql-kind.ts'
import { postgresKind } from './postgres-kind.ts'
import { escapePattern, type ServerKind, type SourceTable } from './server-kind.ts'

const RECORD_BYTES_MAX = 64 * 1024 * 1024
const JSON_CONVERTER = 'org.apache.kafka.connect.json.JsonConverter'

const BOTH = {
  'key.converter': JSON_CONVERTER,
  'key.converter.schemas.enable': 'true',
  'value.converter': JSON_CONVERTER,
  'value.converter.schemas.enable': 'true',
  'value.converter.exact.values': 'true',
  'task.commit.interval.ms': '1000',
}

/** Returns the names of everything that belongs to a sync. */
export function namesOf(name: string) {
  if (!/^[a-z][a-z\d_-]{0,39}$/.test(name))
    throw new ConfigError(
      'the name of a sync must start with a letter, and have up to 40 lower-case letters, digits, _ and -',
    )
  const plain = name.replaceAll('-', '_')
  return {
    source: `sync-${name}-source`,
    sink: `sync-${name}-sink`,
    topicPrefix: `sync.${name}`,
    slot: `ottla_${plain}`,
    namespace: plain,
  }
}

export function kindOf({ dialect }: DatabaseAddress): ServerKind | undefined {
  return { PostgreSQL: postgresKind, MySQL: mysqlKind, SQLite: undefined }[dialect.name]
}

/** Returns the database that a source connector reads. */
export function addressOfSource(settings: Properties): DatabaseAddress {
  return parseAddress(('slot.name' in settings ? postgresKind : mysqlKind).urlOf(settings))
}

/** The settings of a source that need a sink of this release. `ottla sync update` adds them to an older sync. */
export function liveSettings(name: string, isIceberg: boolean): Properties {
  return {
    'copy.alter.mode': isIceberg ? 'without_defaults' : 'always',
    'copy.sink.connectors': namesOf(name).sink,
    'incremental.snapshot.chunk.size': '4096',
  }
}

export function sourceSettings(name: string, isIceberg: boolean): Properties {
  return {
    ...liveSettings(name, isIceberg),
    'copy.column.types': String(!isIceberg),
    'topic.prefix': namesOf(name).topicPrefix,
    'copy.exact': 'true',
    'skipped.operations': 'none',
    'tombstones.on.delete': 'false',
    'snapshot.mode': 'when_needed',
    'event.converting.failure.handling.mode': 'fail',
    'retriable.restart.connector.wait.ms': '2000',
    // A truncation has no key, so it needs one partition for its order, and a topic that is not compacted.
    'topic.creation.default.partitions': '1',
    'topic.creation.default.replication.factor': '-1',
    'topic.creation.default.cleanup.policy': 'delete',
    'topic.creation.default.max.message.bytes': String(RECORD_BYTES_MAX),
    'producer.override.max.request.size': String(RECORD_BYTES_MAX),
    'producer.override.buffer.memory': String(2 * RECORD_BYTES_MAX),
    // Every record repeats its schema.
    'producer.override.compression.type': 'lz4',
    ...BOTH,
  }
}

/** The settings with which a new sync uses compact records. Each has many rows, so the sink takes fewer at a time, and a wait for a new topic would be much of a first copy. */
export const compactSettings = {
  source: { 'copy.record.format': 'compact' },
  sink: {
    'consumer.override.max.poll.records': '100',
    // The other tables wait until the sink has written what it has fetched of one that is being read.
    'consumer.override.max.partition.fetch.bytes': String(256 * 1024),
    'consumer.override.metadata.max.age.ms': '1000',
  },
}

/** The settings of both connectors of a new sync with `safe-v2`. */
export const safeSettings = {
  // A gap concerns one table, and a repair closes it, so it must not stop all the others.
  'task.on.gap': 'continue',
  // A database that Debezium has filled can have that program's placeholder as a value.
  'unavailable.value.placeholder': '__ottla_unchanged_5d41c7e2',
}

function sinkSettings(name: string): Properties {
  return {
    'topics.regex': `sync[.]${name}[.].+[.].+`,
    'consumer.override.metadata.max.age.ms': '3000',
    'consumer.override.session.timeout.ms': '10000',
    'tables.on.error': 'stop-table',
    ...BOTH,
  }
}

export function jdbcSinkSettings(name: string, { jdbcUrl, user, password }: DatabaseAddress): Properties {
  return {
    'connector.class': 'io.debezium.connector.jdbc.JdbcSinkConnector',
    'connection.url': jdbcUrl,
    ...(user && { 'connection.username': user }),
    ...(password && { 'connection.password': password }),
    'insert.mode': 'upsert',
    'primary.key.mode': 'record_key',
    'delete.enabled': 'true',
    'truncate.enabled': 'true',
    'quote.identifiers': 'true',
    'schema.evolution': 'replace',
    // biome-ignore lint/suspicious/noTemplateCurlyInString: the connector's own placeholder
    'collection.name.format': '${table}',
    ...sinkSettings(name),
  }
}

/** A live view's topic has the form of one table of a sync. */
export function viewSinkSettings(view: string, topic: string, to: DatabaseAddress): Properties {
  const { 'topics.regex': _, ...settings } = jdbcSinkSettings(view, to)
  return {
    ...settings,
    topics: topic,
    'collection.name.format': view,
    defaults: 'safe-v2',
    'task.on.gap': 'continue',
  }
}

/** `catalog` has the settings that the table server gives each of its connectors. */
export function icebergSinkSettings(name: string, source: DatabaseAddress, catalog: Properties): Properties {
  const { topicPrefix, namespace } = namesOf(name)
  return {
    'connector.class': 'IcebergSink',
    'iceberg.control.commit.interval-ms': '10000',
    ...Object.fromEntries(Object.entries(catalog).filter(([setting]) => !/^(key|value)\.converter/.test(setting))),
    'tables.mode': 'upsert',
    'tables.on.gap': 'continue',
    'tables.namespace': namespace,
    'tables.topic.prefixes': `${topicPrefix}.${defaultSchemaOf(source).replace(/[^\w.-]/g, '_')}.,${topicPrefix}.`,
    ...sinkSettings(name),
  }
}

function defaultSchemaOf({ dialect, database }: DatabaseAddress): string {
  return dialect.name === 'PostgreSQL' ? 'public' : database
}

export function labelOf({ schema, name }: SourceTable): string {
  return `${schema}.${name}`
}

/** Returns the name of a table's copy. That of an Iceberg table comes from its topic, which allows fewer characters. */
export function copyNameOf({ schema, name }: SourceTable, source: DatabaseAddress, isIceberg: boolean): string {
  const full = schema === defaultSchemaOf(source) ? name : `${schema}_${name}`
  return full.replace(isIceberg ? /\W/g : /[."`]/g, '_')
}

/**
 * Converts names such as `orders` and `sales.*` to the connector's lists. A name without a schema excludes a table in every
 * schema. It includes one in another schema only if the default schema has none.
 */
export function listSettings(
  { include, exclude }: Partial<Record<'include' | 'exclude', string | undefined>>,
  tables: readonly SourceTable[],
  source: DatabaseAddress,
): Properties {
  const toPattern = (name: string) => name.split('*').map(escapePattern).join('.*')
  const convert = (list: string, qualify: (name: string) => string) =>
    list
      .split(',')
      .map((name) => name.trim())
      .map((name) => toPattern(name.includes('.') ? name : qualify(name)))
      .join(',')
  const preferDefault = (name: string) => {
    const usual = `${defaultSchemaOf(source)}.${name}`
    return name !== '*' && selectTables(tables, { 'table.include.list': toPattern(usual) }).length > 0
      ? usual
      : `*.${name}`
  }
  return {
    ...(include && { 'table.include.list': convert(include, preferDefault) }),
    ...(exclude && { 'table.exclude.list': convert(exclude, (name) => `*.${name}`) }),
  }
}

/** Returns the tables that the lists of a source connector select. */
export function selectTables(tables: readonly SourceTable[], settings: Properties): SourceTable[] {
  const [included, excluded, schemas] = ['table.include', 'table.exclude', 'schema.include'].map((list) => {
    const patterns = settings[`${list}.list`]
      ?.split(',')
      .map((pattern) => pattern.trim())
      .join('|')
    return patterns ? new RegExp(`^(?:${patterns})$`, 'i') : undefined
  })
  return tables.filter(
    (table) =>
      (schemas?.test(table.schema) ?? true) &&
      (included?.test(labelOf(table)) ?? true) &&
      !excluded?.test(labelOf(table)),
  )
}
