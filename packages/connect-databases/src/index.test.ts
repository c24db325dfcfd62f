// @module-tag databases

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

describe.skipIf(isMissing('PostgreSQL'))('large PostgreSQL values that an update leaves unchanged', () => {
  const items: Readonly<Record<string, string>> = {
    int2: 'g',
    int8: 'g',
    float4: 'g / 8.0',
    float8: 'g / 7.0',
    'numeric(6,2)': 'g',
    numeric: 'g',
    bool: 'g % 3 = 0',
    date: "date '2024-01-01' + g",
    time: "time '01:00' + g * interval '1s'",
    timetz: "'01:00Z'",
    timestamp: 'to_timestamp(g)',
    timestamptz: 'to_timestamp(g)',
    uuid: 'md5(g::text)',
    inet: "inet '10.0.0.0' + g",
    jsonb: 'to_jsonb(g)',
    bytea: 'int4send(g)',
    hstore: "hstore('k', g::text)",
    mood: "'sad'",
  }
  const columns = [
    ...Object.entries(items).map(([type, item]) => [
      `${type}[]`,
      `array(SELECT (${item})::${type} FROM generate_series(1, 200) g)`,
    ]),
    ['numeric', "repeat('7', 300)"],
    ['numeric(400,2)', "repeat('7', 300)"],
    ['xml', "'<a>' || repeat('x', 300) || '</a>'"],
    ['varbit', "repeat('1', 900)"],
    ['hstore', "hstore('k', repeat('x', 300))"],
    ["text CHECK (c23 LIKE 'x%')", "repeat('x', 3000)"],
  ]
  const modes: Readonly<Record<string, Properties>> = {
    usual: {},
    // Protobuf has no arrays of maps, so the hstore[] is left out.
    other: {
      'time.precision.mode': 'connect',
      'hstore.handling.mode': 'map',
      'decimal.handling.mode': 'double',
      'column.exclude.list': '.*c16',
    },
  }
  const captured = new Map<string, SourceRecord[]>()
  let database: TestDatabase
  beforeAll(async () => {
    database = await openTestDatabase('PostgreSQL')
    await database.sql(`CREATE EXTENSION hstore; CREATE TYPE mood AS ENUM ('sad');
      CREATE TABLE source (id int PRIMARY KEY, n int, ${columns.map(([type], at) => `c${at} ${type} NOT NULL`)}) WITH (toast_tuple_target = 128);
      ALTER TABLE source ${columns.map((_, at) => `ALTER c${at} SET STORAGE EXTERNAL`)};
      INSERT INTO source VALUES (1, 0, ${columns.map(([type, value]) => `(${value})::${type!.split(' ')[0]}`)})`)
    const { port, user, password } = database.server!
    for (const [mode, own] of Object.entries(modes)) {
      const login = { 'database.port': String(port), 'database.user': user, 'database.password': password }
      const names = { 'topic.prefix': mode, 'slot.name': mode, 'table.include.list': 'public.source' }
      const properties = { 'database.hostname': '127.0.0.1', 'database.dbname': 'shop', ...login, ...names, ...own }
      const task = await postgresCdc.startTask(properties, sourceContext({ properties }))
      const records: SourceRecord[] = []
      try {
        await database.sql('UPDATE source SET n = n + 1')
        while (records.length < 2) records.push(...(await task.poll()).map(sourceRecord))
      } finally {
        await task.stop?.()
      }
      captured.set(mode, records.slice(1))
    }
    await database.sql('CREATE TABLE copy (LIKE source INCLUDING ALL); INSERT INTO copy SELECT * FROM source')
  })
  afterAll(() => database.stop())

  it.each(cases)('stay in the copy with %s and %s sink', async (converter, _name, sink) => {
    const digests = (table: string) =>
      database.sql(`SELECT ${columns.map((_, at) => `md5(c${at}::text)`)} FROM ${table}`)
    const expected = await digests('source')
    for (const [index, records] of [...captured.values()].entries()) {
      await write(sink, database, 'copy', await throughConverter(converter, records))
      expect(await database.sql('SELECT n FROM copy')).toEqual([String(index + 1)])
      expect(await digests('copy')).toEqual(expected)
    }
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
