// @module-tag end-to-end
import { existsSync, mkdtempSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Client, connect, type Serde, succeeded, topic } from '@ottla/client'
import { TestAuthority } from '@ottla/platform/testing'
import {
  hasTableReaders,
  ottlaFile,
  runProgram,
  startJavaCatalog,
  startTablesProcess,
  type TableQuery,
  TableReader,
  type TableRow,
} from '@ottla/rig'
import { avro, jsonSchema, protobuf, RegistryClient } from '@ottla/serdes'
import { hasMinio, startMinio } from '@ottla/tiered-storage/testing'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { postJson } from '../console/broker-with-console.ts'
import { type AvroColumn, nestedColumns, primitiveColumns, record } from './avro-columns.ts'
import { type Lake, launchLake, manageTables } from './lake.ts'

const WITHIN = { timeout: 180_000, interval: 500 }

let lake: Lake
let client: Client
let registry: RegistryClient
let readers: TableReader[]

/** PyIceberg 0.12 reads a null list or map of structs as an empty one, whichever program wrote the file. */
function withEmptyForNull(row: object): object {
  const lost = Object.entries({ items: [], many: [], named: {} }).filter(
    ([column]) => (row as TableRow)[column] === null,
  )
  return lost.length === 0 ? row : { ...row, ...Object.fromEntries(lost) }
}

/** Compares the rows of each reader, without the metadata column and in the order of `id`. */
async function expectRows(name: string, expected: readonly object[], query: Partial<TableQuery> = {}, by = readers) {
  const byId = (one: TableRow, other: TableRow) => Number(one.id) - Number(other.id)
  const check = async (reader: TableReader) => {
    const reading = reader.read({ catalog: { uri: lake.uri }, table: `default.${name}`, ...query })
    const rows = await reading.then((all) => all.map(({ _kafka, ...row }) => row).sort(byId), String)
    expect
      .soft(rows, `${reader.name} reads ${name} where ${query.where?.join(' ')}`)
      .toEqual(reader.name === 'pyiceberg' ? expected.map(withEmptyForNull) : expected)
  }
  await Promise.all(by.map(check))
}

async function write(name: string, serde: Serde<unknown>, values: readonly unknown[]): Promise<void> {
  await using producer = client.producer()
  await Promise.all(values.map((value) => producer.send(topic(name, { value: serde }), { value })))
}

const writeAvro = (name: string, types: Record<string, unknown>, values: readonly unknown[]) =>
  write(name, avro({ registry, schema: record('Row', types), longs: 'bigint' }), values)
const writeJson = (name: string, ...values: object[]) =>
  client.produce(
    name,
    values.map((value) => ({ value: JSON.stringify(value) })),
  )

async function createTable(name: string, request: object = {}): Promise<void> {
  await lake.create({ topic: name, settings: { 'tables.time.type': 'time' }, ...request })
  await lake.catchUp(name)
}

/** Writes a row for each of the columns' three values and a row of nulls, and returns the rows to expect. */
async function fillTable(
  name: string,
  columns: Readonly<Record<string, AvroColumn>>,
  request?: object,
): Promise<TableRow[]> {
  const pick = (cell: (column: AvroColumn) => unknown) =>
    Object.fromEntries(Object.entries(columns).map(([field, column]) => [field, cell(column) ?? null]))
  const rowsOf = (side: 'written' | 'read') =>
    [0, 1, 2, 3].map((index) => ({ id: String(index), ...pick((column) => column[side][index]) }))
  await writeAvro(name, { id: 'string', ...pick(({ type }) => ['null', type]) }, rowsOf('written'))
  await createTable(name, request)
  return rowsOf('read')
}

/** A bound that is too narrow makes a reader skip the file for its smallest or its largest value. */
async function expectFilters(name: string, rows: readonly TableRow[], column: string): Promise<void> {
  for (const value of [rows[0]![column], rows[2]![column]]) {
    // DuckDB 1.5 looks for a time before 1970 in another partition than the specification and the other readers.
    const by = readers.filter(
      (reader) => !(reader.name === 'duckdb' && name === 'times' && /^1969.*T/.test(String(value))),
    )
    await expectRows(
      name,
      rows.filter((row) => row[column] === value),
      { where: [column, '=', value] },
      by,
    )
  }
  await expectRows(name, rows.slice(0, 1), { where: [column, '<', rows[1]![column]] })
  await expectRows(name, rows.slice(3), { where: [column, 'is null'] })
}

/** Changes, moves and deletes keys over many commits of two tasks, and calls `check` with the current rows. */
async function upsertInRounds(
  name: string,
  server: ReturnType<typeof manageTables>,
  rounds: number,
  check: (rows: TableRow[]) => Promise<void>,
) {
  succeeded(await client.admin.topics.create([{ name, partitions: 2, configs: { 'cleanup.policy': 'compact' } }]))
  // The snapshots of the table `current` stay, as the evidence of a merge.
  const settings = { 'tables.snapshot.count.max': name === 'current' ? '1000' : '8' }
  await server.create({ topic: name, tasks: 2, partitionBy: 'region', settings })
  const current = new Map<number, TableRow | null>()
  for (let round = 1; round <= rounds; round += 1) {
    const records = Array.from({ length: 12 }, (_, step) => {
      const id = (round * 5 + step * step) % 23
      const row =
        (round + step) % 5 === 0 ? null : { id: String(id), region: step % 3 ? 'eu' : 'us', note: `${round}.${step}` }
      current.set(id, row)
      return { key: String(id), value: row && JSON.stringify(row) }
    })
    await client.produce(name, records)
    await server.catchUp(name)
    if (round % 8 === 2)
      await check([...current].sort(([one], [other]) => one - other).flatMap(([, row]) => (row ? [row] : [])))
  }
}

function writeSettings(settings: Record<string, string>, prefix = ''): string {
  const file = join(mkdtempSync(join(lake.broker.folder, 'settings-')), 'tables.properties')
  writeFileSync(
    file,
    Object.entries(settings)
      .map(([name, value]) => `${prefix}${name}=${value}\n`)
      .join(''),
  )
  return file
}

const serveCatalog = (catalog: Record<string, string>) =>
  startTablesProcess(
    lake.broker.bootstrap,
    '--connect',
    lake.connectUrl,
    writeSettings(
      {
        'control.commit.interval-ms': '300',
        ...Object.fromEntries(Object.entries(catalog).map(([name, value]) => [`catalog.${name}`, value])),
      },
      'iceberg.',
    ),
  )

describe.skipIf(!hasTableReaders())('tables in PyIceberg, DuckDB and Java', { timeout: 900_000 }, () => {
  beforeAll(async () => {
    readers = await Promise.all(TableReader.NAMES.map((name) => TableReader.start(name)))
    lake = await launchLake()
    client = await connect({ bootstrapServers: lake.broker.bootstrap })
    registry = new RegistryClient({ urls: lake.registryUrl })
    await fetch(`${lake.registryUrl}/config`, {
      method: 'PUT',
      headers: { 'content-type': 'application/json' },
      body: '{"compatibility":"NONE"}',
    })
  }, 900_000)
  afterAll(async () => {
    for (const reader of readers ?? []) reader.stop()
    registry?.close()
    await client?.close()
    await lake?.broker.dispose()
  })

  test('every primitive and logical type of Avro is read back, with filters', { tags: 'long' }, async () => {
    const rows = await fillTable('primitives', primitiveColumns)
    await expectRows('primitives', rows)
    for (const column of Object.keys(primitiveColumns)) await expectFilters('primitives', rows, column)
  })

  test('nested types keep null and empty values apart', { tags: 'long' }, async () => {
    const rows = await fillTable('nested', {
      ...nestedColumns,
      odd: { type: 'double', written: [Number.NaN, -Infinity, 1], read: ['NaN', '-Infinity', 1] },
    })
    await expectRows('nested', rows)
    await expectRows('nested', [rows[2]!], { where: ['address.city', '=', 'Oslo'] })
    await expectRows('nested', [rows[2]!], { where: ['odd', '=', 1] })
  })

  test.for([
    ['identity', 'flag,small,large,words,price,born,updated'],
    ['times', 'year(born),month(created),day(updated),hour(arrives)'],
    [
      'buckets',
      'bucket(small,7),bucket(large,7),bucket(words,7),bucket(balance,7),bucket(born,7),bucket(updated,7),bucket(blob,7)',
    ],
    ['truncated', 'truncate(small,16),truncate(words,2),truncate(state,1)'],
  ] as const)('filters find the rows in partitions by %s', { tags: 'long' }, async ([name, partitionBy]) => {
    const columns = Object.entries(primitiveColumns).filter(([column]) => partitionBy.includes(column))
    const rows = await fillTable(name, Object.fromEntries(columns), { partitionBy })
    for (const [column] of columns) await expectFilters(name, rows, column)
  })

  test('old and new rows are right after each kind of schema change', { tags: 'long' }, async () => {
    const decimal = (precision: number) => ({ type: 'bytes', logicalType: 'decimal', precision, scale: 2 })
    const nested = (fields: Record<string, unknown>) => ({
      one: record('Part', fields),
      many: { type: 'array', items: 'Part' },
      named: { type: 'map', values: 'Part' },
    })
    const parts = (part: object) => ({ one: part, many: [part], named: { key: part } })
    await writeAvro(
      'changing',
      {
        id: 'int',
        ratio: 'float',
        price: decimal(5),
        dropped: 'string',
        relaxed: 'string',
        ...nested({ count: 'int' }),
      },
      [{ id: 1, ratio: 0.5, price: Buffer.of(0xff), dropped: 'd', relaxed: 'r', ...parts({ count: 1 }) }],
    )
    await createTable('changing')
    await writeAvro(
      'changing',
      {
        added: 'string',
        ...nested({ unit: 'string', count: 'long' }),
        relaxed: ['null', 'string'],
        price: decimal(30),
        ratio: 'double',
        id: 'long',
      },
      [
        {
          id: 2n ** 40n,
          ratio: 0.1,
          price: Buffer.from('010000000000000000', 'hex'),
          added: 'a',
          relaxed: null,
          ...parts({ count: 2n ** 40n, unit: 'kg' }),
        },
      ],
    )
    await writeAvro('changing', { id: 'int' }, [{ id: 2 }])
    await lake.catchUp('changing')
    const old = {
      id: '1',
      ratio: 0.5,
      price: '-0.01',
      dropped: 'd',
      relaxed: 'r',
      added: null,
      ...parts({ count: '1', unit: null }),
    }
    const bare = { ...Object.fromEntries(Object.keys(old).map((column) => [column, null])), id: '2' }
    const wide = {
      ...bare,
      id: '1099511627776',
      ratio: 0.1,
      price: '184467440737095516.16',
      added: 'a',
      ...parts({ count: '1099511627776', unit: 'kg' }),
    }
    await expectRows('changing', [old, bare, wide])
    for (const column of ['id', 'ratio', 'price'] as const) {
      for (const row of [old, wide]) await expectRows('changing', [row], { where: [column, '=', row[column]] })
    }
    await expectRows('changing', [old, bare], { where: ['added', 'is null'] })
    await expectRows('changing', [bare, wide], { where: ['relaxed', 'is null'] })
    await expectRows('changing', [wide], { where: ['one.unit', '=', 'kg'] })
  })

  test('an alias renames a column, and a type that a column cannot hold gets another column', {
    tags: 'long',
  }, async () => {
    await writeAvro('renamed', { id: 'string', before: 'string', code: 'long' }, [{ id: '1', before: 'a', code: 7n }])
    await createTable('renamed')
    const row = record('Row', { id: 'string', code: 'string', either: ['null', 'boolean', 'string'] })
    const schema = { ...row, fields: [...row.fields, { name: 'later', type: 'string', aliases: ['before'] }] }
    await write('renamed', avro({ registry, schema }), [{ id: '2', later: 'b', code: 'x7', either: 'e' }])
    await lake.catchUp('renamed')
    await expectRows('renamed', [{ id: '1', later: 'a', code: '7', code_string: null, either: null }], {
      where: ['later', '=', 'a'],
    })
    await expectRows(
      'renamed',
      [{ id: '2', later: 'b', code: null, code_string: 'x7', either: { boolean: null, string: 'e' } }],
      { where: ['code_string', '=', 'x7'] },
    )
  })

  test("a key stays the same when its schema changes, and a binary key is not taken for a schema's ID", async () => {
    for (const type of ['int', 'long']) {
      const serde = avro({ registry, schema: record('Key', { id: type }) })
      await client
        .producer()
        .send(topic('keyed', { key: serde }), { key: { id: 1 }, value: Buffer.from(`{"type":"${type}"}`) })
    }
    await createTable('keyed', { mode: 'upsert' })
    await expectRows('keyed', [{ type: 'long' }])
    await client.produce(
      'numbered',
      [1, 2, 2].map((id) => ({ key: Buffer.of(0, 0, 0, 0, 1, 0, 0, id), value: `{"id":${id}}` })),
    )
    await createTable('numbered', { mode: 'upsert' })
    await expectRows('numbered', [{ id: '1' }, { id: '2' }])
  })

  test('Protobuf and JSON Schema get their columns from the registry', { tags: 'long' }, async () => {
    const schema = `syntax = "proto3"; import "google/protobuf/timestamp.proto";
      message Order { int64 id = 1; uint32 count = 2; State state = 3; repeated Item items = 4; map<string, double> rates = 5;
        google.protobuf.Timestamp at = 6; optional string note = 7; bytes raw = 8; uint64 huge = 9; enum State { NEW = 0; PAID = 1; } message Item { string sku = 1; } }`
    const shared = { items: [{ sku: 'a' }], rates: { eur: 1.5 } }
    await write('proto', protobuf({ registry, schema }), [
      {
        ...shared,
        id: 2n ** 53n + 1n,
        count: 2 ** 32 - 1,
        state: 1,
        huge: 2n ** 64n - 1n,
        at: { seconds: 86_400n, nanos: 5_000_000 },
        raw: Uint8Array.of(255),
      },
    ])
    await createTable('proto')
    const order = {
      ...shared,
      id: '9007199254740993',
      count: '4294967295',
      state: 'PAID',
      huge: '18446744073709551615',
      at: '1970-01-02T00:00:00.005000+00:00',
      note: null,
      raw: 'ff',
    }
    await expectRows('proto', [order], { where: ['at', '=', order.at] })

    const properties = {
      id: { type: 'integer' },
      total: { type: 'number' },
      note: { type: ['string', 'null'] },
      tags: { type: 'array', items: { type: 'boolean' } },
    }
    await write('described', jsonSchema({ registry, schema: { type: 'object', properties } }), [
      { id: 1, total: 2 },
      { id: 2, total: 2.5, tags: [true] },
    ])
    await createTable('described')
    await expectRows('described', [{ id: '2', total: 2.5, note: null, tags: [true] }], { where: ['total', '>', 2] })
  })

  test('JSON without a schema adds columns as they appear, under any name', { tags: 'long' }, async () => {
    await client.produce('loose', [{ value: '{"id":9007199254740993,"later":null,"user":{"name":"Ann"}}' }])
    await createTable('loose')
    const added = { later: [1.5], 'unit price €': 0.5, user: { name: 'Bo', vip: true } }
    await writeJson('loose', { id: 2, ...added })
    await lake.catchUp('loose')
    const first = { id: '9007199254740993', later: null, 'unit price €': null, user: { name: 'Ann', vip: null } }
    await expectRows('loose', [{ id: '2', ...added }, first])
    await expectRows('loose', [{ id: '2', ...added }], { where: ['unit price €', '=', 0.5] })
  })

  test('plain bytes come with their offset, timestamp, key and headers', { tags: 'long' }, async () => {
    const timestamp = Date.now()
    await client.produce('raw', [
      { value: Buffer.of(0xff) },
      { key: 'k', value: Buffer.of(0xfe), timestampMs: timestamp, headers: [{ key: 'trace', value: '007' }] },
    ])
    await createTable('raw', { partitionBy: 'day(_kafka.timestamp)' })
    const time = new Date(timestamp).toISOString().replace('Z', '000+00:00')
    const _kafka = {
      topic: 'raw',
      partition: '0',
      offset: '1',
      timestamp: time,
      key: '6b',
      headers: [{ key: 'trace', value: '303037' }],
    }
    for (const reader of readers) {
      expect(
        await reader.read({ catalog: { uri: lake.uri }, table: 'default.raw', where: ['_kafka.offset', '>', '0'] }),
      ).toEqual([{ value: 'fe', _kafka }])
    }
  })

  test('a compacted topic has the current row of each key, before and after its files are merged', {
    tags: 'long',
  }, async () => {
    await upsertInRounds('current', lake, 18, async (rows) => {
      await expectRows('current', rows)
      await expectRows(
        'current',
        rows.filter(({ region }) => region === 'us'),
        { where: ['region', '=', 'us'] },
      )
      await expectRows('current', [rows[3]!], { where: ['id', '=', rows[3]!.id] })
      expect(await (await fetch(`${lake.uri}/tables/current`)).json()).toMatchObject({
        mode: 'upsert',
        rows: rows.length,
      })
    })
    await expect
      .poll(async () => (await fetch(`${lake.uri}/v1/namespaces/default/tables/current`)).text(), WITHIN)
      .toContain('"operation":"replace"')
  })

  test("Iceberg's own REST catalog takes upserts with OAuth2, and the settings of Apache's sink", {
    tags: 'long',
  }, async () => {
    await using server = await startJavaCatalog(mkdtempSync(join(lake.broker.folder, 'java-')))
    const catalog = { uri: server.uri }
    await using tables = await serveCatalog({ ...catalog, credential: 'sink:secret' })
    await upsertInRounds('foreign', manageTables(tables.uri), 10, (rows) => expectRows('foreign', rows, { catalog }))
    expect(await manageTables(tables.uri).run('delete', 'foreign', '--purge', '--yes')).toContain(
      'drop this one in its catalog',
    )

    const config = {
      'connector.class': 'org.apache.iceberg.connect.IcebergSinkConnector',
      topics: 'apache',
      'value.converter': 'org.apache.kafka.connect.json.JsonConverter',
      'value.converter.schemas.enable': 'false',
      'iceberg.tables': 'shop.apache',
      'iceberg.tables.auto-create-enabled': 'true',
      'iceberg.tables.evolve-schema-enabled': 'true',
      'iceberg.control.commit.interval-ms': '300',
      'iceberg.catalog.type': 'rest',
      'iceberg.catalog.uri': server.uri,
      'iceberg.catalog.token': 'token',
    }
    const query = { catalog, table: 'shop.apache' }
    await writeJson('apache', { user: { name: 'Ann' }, id: '1' })
    await postJson(`${lake.connectUrl}/connectors`, { name: 'apache', config })
    await expect.poll(() => readers[0]!.read(query), WITHIN).toHaveLength(1)
    const second = { id: '2', user: { name: 'Bo', tags: ['new'] } }
    await writeJson('apache', second)
    await expect.poll(() => readers[0]!.read(query), WITHIN).toHaveLength(2)
    await expectRows('apache', [{ id: '1', user: { name: 'Ann', tags: null } }, second], query)
  })

  test.skipIf(!hasMinio)(
    'the built-in catalog works in a bucket, and does not hand out its keys',
    { tags: 'long' },
    async () => {
      const minio = await startMinio()
      onTestFinished(() => minio.stop())
      await minio.createBucket('lake')
      const store = {
        's3.endpoint': minio.endpoint,
        's3.region': minio.region,
        's3.access-key-id': minio.accessKeyId,
        's3.secret-access-key': minio.secretAccessKey,
      }
      await using server = await serveCatalog({ warehouse: 's3://lake/tables', ...store })
      const tables = manageTables(server.uri)
      // Java's reader would need the AWS SDK.
      await upsertInRounds('bucket', tables, 2, (rows) =>
        expectRows('bucket', rows, { catalog: { uri: server.uri, ...store } }, readers.slice(0, 2)),
      )
      expect(await (await fetch(`${server.uri}/v1/config`)).text()).not.toContain(minio.accessKeyId)
      expect(await tables.run('delete', 'bucket', '--purge', '--yes')).toContain('deleted default.bucket')
    },
  )

  test('ottla tables reports a bad record, resumes with a dead-letter table, purges and starts over', {
    tags: 'long',
  }, async () => {
    await writeJson('shop.orders', { id: '1' })
    expect(await lake.run('create', 'shop.orders')).toBe(
      'created the table default.shop_orders from the topic shop.orders\n',
    )
    await lake.catchUp('shop.orders')
    await client.produce('shop.orders', [{ value: '{"id":' }, { value: '{"id":"2"}' }])
    await expect(lake.catchUp('shop_orders')).rejects.toThrow()
    const description = await lake.run('describe', 'shop_orders')
    expect(description).toMatch(/FAILED.*rows +1\nlag +2\n.*id +no +string.*Errors:.*offset 1.*ATTACH/s)
    await expect(lake.create({ topic: 'shop.orders' })).rejects.toThrow('exists')
    expect(await lake.run('delete', 'shop_orders')).toContain('no longer written')
    await expect(lake.create({ topic: 'shop-orders' })).rejects.toThrow('exists')
    expect(await lake.run('create', 'shop.orders', '--on-error', 'table')).toContain('resumed')
    await expect.poll(() => lake.run('list'), WITHIN).toMatch(/shop_orders +RUNNING +append +2 +0 +1 /)
    await expectRows('shop_orders', [{ id: '1' }, { id: '2' }])
    await expectRows('shop_orders_dlq', [expect.objectContaining({ value: Buffer.from('{"id":').toString('hex') })])

    expect(await lake.run('delete', 'shop_orders', '--purge')).toContain('add --yes')
    expect(await lake.run('delete', 'shop_orders', '--purge', '--yes')).toContain('deleted')
    expect(existsSync(/file:\/\/(.*)/.exec(description)![1]!)).toBe(false)
    expect(await lake.run('describe', 'shop_orders')).toContain('there is no table')
    await createTable('shop.orders', { format: 'string' })
    await expectRows(
      'shop_orders',
      ['{"id":"1"}', '{"id":', '{"id":"2"}'].map((value) => ({ value })),
    )
    await expect(lake.create({ topic: 'x', partitionBy: 'week(' })).rejects.toThrow('partition-by')
    await expect(lake.create({ topic: 'x', settings: { topics: 'y' } })).rejects.toThrow('topics cannot be set')
    await expect(startTablesProcess(lake.broker.bootstrap, writeSettings({ topics: 'x' }))).rejects.toThrow(
      'topics cannot be set for all tables',
    )
  })

  test('each user sees only the tables whose topics they may read, also over TLS', { tags: 'long' }, async () => {
    const module = 'org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" password="a"'
    const login = {
      'security.protocol': 'SASL_PLAINTEXT',
      'sasl.mechanism': 'PLAIN',
      'sasl.jaas.config': `${module};`,
    } as const
    const secured = await launchLake(
      ['--with-auth', '--with-config', writeSettings({ ...login, 'basic.auth.user.info': 'admin:a' })],
      {
        'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
        'inter.broker.listener.name': 'PLAINTEXT',
        'sasl.enabled.mechanisms': 'PLAIN',
        'sasl.mechanism.inter.broker.protocol': 'PLAIN',
        'listener.name.plaintext.plain.sasl.jaas.config': `${module} user_admin="a" user_ann="b";`,
        'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
        'super.users': 'User:admin;User:ANONYMOUS',
      },
    )
    onTestFinished(() => secured.broker.dispose())
    const { uri, broker } = secured
    const as = (user: string) => ({ authorization: `Basic ${btoa(user)}` })
    await using admin = await connect({ bootstrapServers: broker.bootstrap, ...login })
    const schemas = new RegistryClient({ urls: secured.registryUrl, headers: as('admin:a') })
    onTestFinished(() => schemas.close())
    for (const [name, table, operation] of [
      ['open', 'default.open', 'read'],
      ['pay', 'staff.pay', 'describe'],
    ] as const) {
      await admin
        .producer()
        .send(topic(name, { value: avro({ registry: schemas, schema: record('Row', { id: 'string' }) }) }), {
          value: { id: '1' },
        })
      succeeded(
        await admin.admin.acls.create([
          { principal: 'User:ann', resourceType: 'topic', resourceName: name, operation, permission: 'allow' },
        ]),
      )
      expect(await secured.run('create', name, '--name', table, '--user', 'admin:a')).toContain('created')
      await secured.catchUp(table, as('admin:a'))
    }
    const configs = await (
      await fetch(`${secured.connectUrl}/connectors?expand=info`, { headers: as('admin:a') })
    ).text()
    expect(configs).toContain('schema.registry.url')
    expect(configs).not.toContain('admin:a')
    await expectRows('open', [{ id: '1' }], { catalog: { uri, credential: 'ann:b' } })
    for (const reader of readers) {
      await expect(reader.read({ catalog: { uri, credential: 'ann:b' }, table: 'staff.pay' })).rejects.toThrow(
        /NoSuchTable|does not exist/,
      )
      await expect(reader.read({ catalog: { uri, credential: 'ann:wrong' }, table: 'default.open' })).rejects.toThrow(
        /401|invalid_client/,
      )
    }
    const send = (user: string, line: string) =>
      fetch(uri + line.split(' ')[1], { method: line.split(' ')[0]!, headers: user ? as(user) : {} })
    expect(await (await send('ann:b', 'GET /v1/namespaces')).json()).toEqual({ namespaces: [['default']] })
    expect(await secured.run('create', 'open', '--name', 'mine', '--user', 'ann:b')).toContain('AlterConfigs')
    succeeded(await admin.admin.topics.delete(['pay']))
    for (const [user, line, status] of [
      ['', 'GET /v1/config', 401],
      ['', 'GET /tables', 401],
      ['ann:b', 'GET /v1/namespaces/staff/tables', 404],
      ['ann:b', 'GET /tables/staff.pay', 404],
      ['ann:b', 'DELETE /tables/open', 403],
      ['admin:a', 'HEAD /v1/namespaces/staff/tables/pay', 204],
      ['admin:a', 'POST /v1/namespaces/default/tables/open', 403],
      ['admin:a', 'DELETE /v1/namespaces/default/tables/open', 403],
    ] as const) {
      expect((await send(user, line)).status, `${user} ${line}`).toBe(status)
    }

    const authority = new TestAuthority()
    const { certificate, key } = authority.issue({ name: 'tables', hosts: ['127.0.0.1'] })
    for (const [name, content] of Object.entries({
      'ca.crt': authority.certificate,
      'tls.crt': certificate,
      'tls.key': key,
    }))
      writeFileSync(join(broker.folder, name), content)
    const files = { '--tls-certificate': 'tls.crt', '--tls-key': 'tls.key', '--warehouse': 'data/tables' }
    const flags = Object.entries(files).flatMap(([flag, name]) => [flag, join(broker.folder, name)])
    await using encrypted = await startTablesProcess(
      broker.bootstrap,
      '--connect',
      secured.connectUrl,
      '--command-config',
      writeSettings(login),
      ...flags,
    )
    expect(encrypted.uri).toMatch(/^https:/)
    const env = { NODE_EXTRA_CA_CERTS: join(broker.folder, 'ca.crt'), OTTLA_TABLES_URL: encrypted.uri }
    const { stdout } = await runProgram(
      process.execPath,
      [ottlaFile(), 'tables', 'list', '-o', 'json', '--user', 'ann:b'],
      { env },
    )
    expect(JSON.parse(String(stdout))).toMatchObject([{ name: 'default.open', state: 'UNKNOWN', rows: 1 }])
  })
})
