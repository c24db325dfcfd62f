/** Copies tables with change data capture, a converter and a JDBC sink, and compares the copies in SQL. */
import { type DiskBroker, startDiskBroker } from '@ottla/broker/testing'
import { type Client, connect } from '@ottla/client'
import {
  converters,
  findPlugin,
  type Properties,
  type SinkPlugin,
  type SinkRecord,
  type SourcePlugin,
  type SourceRecord,
  sinkContext,
  sourceContext,
  sourceRecord,
} from '@ottla/connect'
import { SchemaRegistryServer } from '@ottla/schema-registry'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { debeziumSink, extractNewRecordState, jdbcSink, mariadbCdc, postgresCdc } from './index.ts'
import { type ColumnCase, mariadbColumns, postgresColumns } from './testing/every-type.ts'
import { isMissing, openTestDatabase, type TestDatabase } from './testing/test-database.ts'

let kafka: DiskBroker
let client: Client
let registry: SchemaRegistryServer

beforeAll(async () => {
  kafka = await startDiskBroker({ settings: { 'group.initial.rebalance.delay.ms': '0' } })
  client = await connect({ bootstrapServers: kafka.bootstrap })
  const listeners = [{ host: '127.0.0.1', port: 0 }]
  registry = await SchemaRegistryServer.start({ ...kafka.platform, client, listeners })
})

afterAll(async () => {
  await registry?.stop()
  await client?.close()
  await kafka?.stop()
})

/** The converter settings that the manual recommends for a copy. */
const converterSettings: Readonly<Record<string, Properties>> = {
  JsonConverter: { 'replace.null.with.default': 'false' },
  AvroConverter: { 'ignore.default.for.nullables': 'true' },
  JsonSchemaConverter: { 'ignore.default.for.nullables': 'true' },
  ProtobufConverter: {
    'ignore.default.for.nullables': 'true',
    'optional.for.nullables': 'true',
    'enhanced.protobuf.schema.support': 'true',
    'logical.names.enabled': 'true',
  },
}

/** Serializes and deserializes records, as a topic between the two connectors would. */
async function throughConverter(name: string, records: readonly SourceRecord[]): Promise<SinkRecord[]> {
  const url = `http://127.0.0.1:${registry.listeners[0]!.port}`
  const settings = { 'schema.registry.url': url, ...converterSettings[name] }
  const [keys, values] = [true, false].map((isKey) => findPlugin(converters, name)!.create(settings, isKey))
  const converted: SinkRecord[] = []
  for (const [offset, record] of records.entries()) {
    const topic = `${name}.${record.topic}`
    const key = await keys!.toConnectData(topic, await keys!.fromConnectData(topic, record.keySchema, record.key))
    const bytes = await values!.fromConnectData(topic, record.valueSchema, record.value)
    const value = await values!.toConnectData(topic, bytes)
    converted.push({
      kind: 'sink',
      topic,
      partition: 0,
      offset,
      originalTopic: topic,
      originalPartition: 0,
      originalOffset: offset,
      keySchema: key.schema,
      key: key.value,
      valueSchema: value.schema,
      value: value.value,
      timestamp: null,
      timestampType: 'NoTimestampType',
      headers: [],
    })
  }
  keys!.close?.()
  values!.close?.()
  return converted
}

/** Takes a snapshot of two rows, inserts them again with other IDs, and deletes a fifth row. */
async function capture(database: TestDatabase, source: SourcePlugin, own: Properties, columns: readonly ColumnCase[]) {
  const names = columns.map((_, index) => `c${index}`)
  const definitions = columns.map(([type], index) => `${names[index]} ${type}`)
  const insert = (id: number) =>
    [1, 2].map((at) => `INSERT INTO source VALUES (${id + at}, ${columns.map((one) => one[at] ?? 'NULL')});`).join('')
  await database.sql(`CREATE TABLE source (id int PRIMARY KEY, ${definitions}); ${insert(0)}`)
  const { port, user, password } = database.server!
  const properties = {
    'database.hostname': '127.0.0.1',
    'database.port': String(port),
    'database.user': user,
    'database.password': password,
    ...own,
  }
  const task = await source.startTask(properties, sourceContext({ properties }))
  const records: SourceRecord[] = []
  const read = async (count: number) => {
    while (records.length < count)
      records.push(...(await task.poll()).filter(({ topic }) => topic.endsWith('.source')).map(sourceRecord))
  }
  try {
    await read(2)
    await database.sql(`${insert(2)} ${insert(4)} DELETE FROM source WHERE id > 4`)
    await read(10)
  } finally {
    await task.stop?.()
  }
  return records
}

async function write(sink: SinkPlugin, database: TestDatabase, table: string, records: readonly SinkRecord[]) {
  const properties = {
    ...database.settings,
    'table.name.format': table,
    'insert.mode': 'upsert',
    'delete.enabled': 'true',
    ...(sink === jdbcSink
      ? { 'pk.mode': 'record_key', 'replace.null.with.default': 'false' }
      : { 'primary.key.mode': 'record_key', 'connection.username': database.server!.user }),
  }
  const unwrap = extractNewRecordState.create({ 'replace.null.with.default': 'false' })
  const task = await sink.startTask(properties, sinkContext({ properties }))
  try {
    await task.put(sink === jdbcSink ? records.flatMap((record) => unwrap.apply(record) ?? []) : records)
  } finally {
    await task.stop?.()
  }
}

const cases = Object.keys(converterSettings).flatMap((converter) => [
  [converter, "Confluent's", jdbcSink] as const,
  [converter, "Debezium's", debeziumSink] as const,
])

/** As in Debezium, columns of these types are not in change events, even with `include.unknown.datatypes`. */
const LEFT_OUT = ['interval[]', 'money[]']

describe.skipIf(isMissing('PostgreSQL'))('a PostgreSQL table with every type', () => {
  let database: TestDatabase
  let records: SourceRecord[]
  beforeAll(async () => {
    database = await openTestDatabase('PostgreSQL')
    await database.sql(`CREATE EXTENSION hstore; CREATE EXTENSION ltree; CREATE EXTENSION citext;
      CREATE TYPE mood AS ENUM ('sad', 'so, so'); CREATE TYPE pair AS (a int, b text);
      CREATE DOMAIN price AS numeric(8, 3) CHECK (VALUE > 0)`)
    const own = {
      'database.dbname': 'shop',
      'topic.prefix': 'pg',
      'table.include.list': 'public.source',
      'include.unknown.datatypes': 'true',
    }
    records = await capture(database, postgresCdc, own, postgresColumns)
  })
  afterAll(() => database.stop())

  it.each(cases)('is copied unchanged with %s and %s sink', async (converter, _name, sink) => {
    await database.sql('DROP TABLE IF EXISTS copy; CREATE TABLE copy (LIKE source INCLUDING ALL)')
    await write(sink, database, 'copy', await throughConverter(converter, records))
    const differences = postgresColumns.map(([type], index) => {
      if (LEFT_OUT.includes(type))
        return `SELECT '${type}', id, 'left out', c${index}::text FROM copy WHERE c${index} <> '{}'`
      // Protobuf encodes a null array and an empty array in the same way.
      const isAmbiguous = converter === 'ProtobufConverter' && type.endsWith('[]')
      const [wanted, found] = ['s', 'c'].map((table) =>
        isAmbiguous ? `coalesce(${table}.c${index}, '{}')::text` : `${table}.c${index}::text`,
      )
      return `SELECT '${type.replaceAll("'", "''")}', id, ${wanted}, ${found} FROM source s FULL JOIN copy c USING (id)
        WHERE ${wanted} IS DISTINCT FROM ${found}`
    })
    expect(await database.sql(differences.join(' UNION ALL '))).toEqual([])
    expect(await database.sql('SELECT id FROM copy ORDER BY id')).toEqual(['1', '2', '3', '4'])
  })
})

describe.skipIf(isMissing('MariaDB'))('a MariaDB table with every type', () => {
  let database: TestDatabase
  let records: SourceRecord[]
  beforeAll(async () => {
    database = await openTestDatabase('MariaDB')
    const own = {
      'database.server.id': '7001',
      'topic.prefix': 'maria',
      'table.include.list': 'shop.source',
      'bigint.unsigned.handling.mode': 'precise',
      'schema.history.internal.kafka.topic': 'history',
      'schema.history.internal.kafka.bootstrap.servers': kafka.bootstrap,
    }
    records = await capture(database, mariadbCdc, own, mariadbColumns)
  })
  afterAll(() => database.stop())

  it.each(cases)('is copied unchanged with %s and %s sink', async (converter, _name, sink) => {
    await database.sql('DROP TABLE IF EXISTS copy; CREATE TABLE copy LIKE source')
    await write(sink, database, 'copy', await throughConverter(converter, records))
    const differences = mariadbColumns.map(([type], index) => {
      const [wanted, found] = ['s', 'c'].map((table) => `HEX(CAST(${table}.c${index} AS BINARY))`)
      return `SELECT '${type.replaceAll("'", "''")}', id, ${wanted}, ${found} FROM source s JOIN copy c USING (id)
        WHERE NOT ${wanted} <=> ${found}`
    })
    expect(await database.sql(differences.join(' UNION ALL '))).toEqual([])
    expect(await database.sql('SELECT id FROM copy ORDER BY id')).toEqual(['1', '2', '3', '4'])
  })
})
