import { rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { DiskBroker } from '@ottla/broker/testing'
import { type Client, connect } from '@ottla/client'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { MemoryCluster } from '../testing/memory-cluster.ts'
import { PATIENCE, startSqlBroker, TestServer } from '../testing/test-server.ts'
import { SqlService, SqlSettings } from './index.ts'

const SLOW = { tags: 'slow', timeout: 120_000 }
const SKIP = "'ksql.fail.on.production.error'='false'"
const WRAPPED_STREAM = "CREATE STREAM wrapped WITH (KAFKA_TOPIC='wrapped', VALUE_FORMAT='PROTOBUF', PARTITIONS=1);"
const WRAPPED_SCHEMA = {
  schemaType: 'PROTOBUF',
  schema: `syntax = "proto3"; import "google/protobuf/wrappers.proto";
    message Order { google.protobuf.Int64Value coupon = 1; }`,
} as const
let broker: DiskBroker
let client: Client
let server: TestServer

beforeAll(async () => {
  broker = await startSqlBroker()
  client = await connect({ bootstrapServers: broker.bootstrap })
  server = await TestServer.start(broker, {
    'ksql.streams.producer.max.request.size': '3000',
    'ksql.streams.processing.guarantee': 'exactly_once_v2',
    'ksql.logging.processing.topic.auto.create': 'true',
    'ksql.logging.processing.stream.auto.create': 'true',
    'ksql.properties.overrides.denylist': 'ksql.streams.num.stream.threads',
  })
}, 120_000)

afterAll(async () => {
  await server?.stop()
  await client?.close()
  await broker?.stop()
})

const declare = (name: string, type = 'STREAM') =>
  `CREATE ${type} ${name} (id STRING ${type === 'TABLE' ? 'PRIMARY' : ''} KEY, shop STRING, n INT, at BIGINT)
    WITH (KAFKA_TOPIC='${name}', VALUE_FORMAT='JSON', PARTITIONS=1);`
const startQuery = async (ksql: string): Promise<string> => (await server.execute(ksql)).at(-1).commandStatus.queryId
const explain = async (id: string) => (await server.execute(`EXPLAIN ${id};`))[0].queryDescription
const expectRows = (select: string, rows: unknown[]) =>
  vi.waitFor(async () => expect((await server.rows(select)).sort()).toEqual(rows), PATIENCE)
const expectFailure = (id: string, problem: RegExp) =>
  vi.waitFor(async () => expect((await explain(id)).queryErrors[0]?.errorMessage).toMatch(problem), PATIENCE)
const expectLog = (id: string, problems: RegExp[]) =>
  expectRows(
    `SELECT message->recordProcessingError->errorMessage FROM ksql_processing_log WHERE logger = 'processing.${id}' AND message->type = 1;`,
    problems.map((problem) => [expect.stringMatching(problem)]),
  )
const write = (topic: string, ...rows: [id: string, row: object | null, timestampMs?: number][]) =>
  client.produce(
    topic,
    rows.map(([key, row, timestampMs = Date.now()]) => ({ key, value: row && JSON.stringify(row), timestampMs })),
  )

describe('ALTER QUERY', SLOW, () => {
  it('lets a failed INSERT INTO continue at its offsets', async () => {
    const id = await startQuery(`${declare('web')} ${declare('merged')}
      INSERT INTO merged SELECT id, LPAD(id, n, 'x') shop, n, at FROM web;`)
    await write('web', ['a', { n: 1 }], ['b', { n: 5000 }], ['c', { n: 1 }])
    await expectFailure(id, /max.request.size/)
    await server.execute(`ALTER QUERY ${id} SET ${SKIP};`)
    await expectRows('SELECT id FROM merged;', [['a'], ['c']])
  })

  it('changes only the named settings of a join whose sources have changed', async () => {
    const id = await startQuery(`${declare('sales')} ${declare('shops', 'TABLE')} ${declare('shops_2', 'TABLE')}
      SET ${SKIP}; CREATE STREAM joined AS SELECT * FROM sales JOIN shops ON sales.shop = shops.id;`)
    await server.execute(`ALTER STREAM sales ADD COLUMN note STRING; ALTER TABLE shops SWAP WITH shops_2; PAUSE ${id};
      SET 'num.standby.replicas'='1';
      ALTER QUERY ${id} SET 'commit.interval.ms'='50', 'max.task.idle.ms'='5';
      ALTER QUERY ${id} UNSET 'max.task.idle.ms';`)
    const { overriddenProperties, state } = await explain(id)
    expect(state).toBe('PAUSED')
    expect(overriddenProperties).toEqual({
      'ksql.fail.on.production.error': 'false',
      'ksql.streams.commit.interval.ms': '50',
    })
    for (const [change, problem] of [
      ["SET 'auto.offset.reset'='earliest'", 'cannot be changed in a running query'],
      ["SET 'ksql.persistence.default.format.key'='JSON'", 'cannot be changed in a running query'],
      ["SET 'topology.optimization'='all'", 'has no effect'],
      ["SET 'commit.interval.ms'='soon'", 'an integer'],
      ["SET 'state.dir'='elsewhere'", 'state.dir'],
      ["UNSET 'num.stream.threads'", 'num.stream.threads'],
      ["SET 'late.records.topic.name'='missing'", 'does not exist'],
    ])
      await expect(server.execute(`ALTER QUERY ${id} ${change};`), change).rejects.toThrow(problem)
  })
})

describe('a key whose state outgrows a record', SLOW, () => {
  const select = "SELECT shop, COUNT(*) n, ARRAY_LENGTH(COLLECT_LIST(LPAD(id, n, 'x'))) size"
  const large = { shop: 'large', n: 2000 }

  it('fails the query, or loses only its largest aggregate, also in later updates', async () => {
    const id = await startQuery(
      `${declare('carts', 'TABLE')} CREATE TABLE sizes AS ${select} FROM carts GROUP BY shop;`,
    )
    await write('carts', ['a', large], ['b', large], ['c', { shop: 'small', n: 1 }])
    await expectFailure(id, /changelog.*State cannot be skipped/)
    await server.execute(`ALTER QUERY ${id} SET ${SKIP};`)
    await expectRows('SELECT * FROM sizes;', [
      ['large', 2, null],
      ['small', 1, 1],
    ])
    await expectLog(id, [/^COLLECT_LIST is null/])
    await server.execute(`ALTER QUERY ${id} UNSET 'ksql.fail.on.production.error';`)
    await write('carts', ['a', null], ['d', large], ['e', large])
    await expectRows('SELECT * FROM sizes;', [
      ['large', 3, null],
      ['small', 1, 1],
    ])
  })

  it('is null after two sessions have merged', async () => {
    await server.execute(`${declare('clicks')} SET ${SKIP};
      CREATE TABLE visits AS ${select} FROM clicks WINDOW SESSION (10 SECONDS) GROUP BY shop;`)
    const startMs = Date.now() - 60_000
    const tiny = { ...large, n: 1 }
    await write(
      'clicks',
      ['a', large, startMs],
      ['b', large, startMs + 16_000],
      ['c', tiny, startMs + 8000],
      ['d', tiny, startMs],
    )
    await expectRows('SELECT n, size FROM visits;', [[4, null]])
  })
})

it('logs each integer sum that wraps around', SLOW, async () => {
  const id = await startQuery(
    `${declare('calls')} CREATE TABLE usage AS SELECT id, SUM(n) n, AVG(at) FROM calls GROUP BY id;`,
  )
  const call = { n: 2e9, at: 5e18 }
  await write('calls', ['b', call], ['b', { n: -5, at: 1 }], ['a', call], ['a', call])
  await expectRows('SELECT id, n FROM usage;', [
    ['a', -294_967_296],
    ['b', 1_999_999_995],
  ])
  await expectLog(id, [/^AVG.*BIGINT.*wrapped around/, /^SUM.*INTEGER.*wrapped around/])
})

it('says how to rebuild a query whose keys have moved to new partitions', SLOW, async () => {
  const create = 'CREATE OR REPLACE TABLE counts AS SELECT id, COUNT(*) FROM grown GROUP BY id;'
  const id = await startQuery(declare('grown') + create)
  await expectRows('SELECT * FROM counts;', [])
  await client.admin.topics.createPartitions([{ topic: 'grown', count: 2 }])
  await server.execute(create)
  await expectFailure(id, /has 1 partitions.*REBUILD TABLE COUNTS;/)
})

it('continues a replaced join with its stored rows', SLOW, async () => {
  const create = (type: string, name: string, from: string, more = '', where = '') =>
    `CREATE OR REPLACE ${type} ${name} AS SELECT o.id id, b.n b${more} FROM ${from} o JOIN buyers b ON o.id = b.id ${where};`
  await server.execute(declare('bought') + declare('baskets', 'TABLE') + declare('buyers', 'TABLE'))
  await server.execute(create('STREAM', 'sold', 'bought') + create('TABLE', 'open_baskets', 'baskets'))
  await write('buyers', ['a', { n: 1 }], ['b', { n: 2 }])
  await write('baskets', ['a', { n: 5 }], ['b', { n: 6 }])
  await expectRows('SELECT id, b FROM open_baskets;', [
    ['a', 1],
    ['b', 2],
  ])
  const filter = 'WHERE b.n > 1'
  await server.execute(
    create('STREAM', 'sold', 'bought', ', o.shop shop', filter) +
      create('TABLE', 'open_baskets', 'baskets', '', filter),
  )
  await write('bought', ['a', { shop: 'north' }], ['b', { shop: 'south' }])
  await write('baskets', ['a', { n: 7 }])
  await expectRows('SELECT id, b, shop FROM sold;', [['b', 2, 'south']])
  await expectRows('SELECT id, b FROM open_baskets;', [['b', 2]])
})

describe('a headless file from an earlier release', SLOW, () => {
  async function run(statements: string, given: Record<string, string> = {}) {
    const { registry } = new MemoryCluster()
    await registry.register('wrapped-value', WRAPPED_SCHEMA)
    const settings = SqlSettings.parse(
      Object.entries({ 'ksql.service.id': 'headless_', 'state.dir': stateDir, ...given }),
    )
    const { logger } = broker.platform
    const warn = vi.spyOn(logger, 'warn')
    onTestFinished(() => warn.mockRestore())
    await (await SqlService.start({ client, settings, registry, logger }, { statements })).stop()
    return JSON.stringify(warn.mock.calls)
  }
  const stateDir = join(tmpdir(), `ottla-sql-headless-${process.pid}`)
  afterAll(() => rmSync(stateDir, { recursive: true, force: true }))

  it("has Protobuf's wrappers as structs, unless the operator turns that off", async () => {
    const file = `${WRAPPED_STREAM}
      CREATE STREAM coupons (coupon STRUCT<value BIGINT>) WITH (KAFKA_TOPIC='coupons', VALUE_FORMAT='JSON', PARTITIONS=1);
      INSERT INTO coupons SELECT * FROM wrapped;`
    await run(file)
    await expect(run(file, { 'ksql.protobuf.wrappers.as.structs': 'false' })).rejects.toThrow(
      'produces `COUPON` BIGINT',
    )
  })

  it('keeps a FULL JOIN on an optional side, with a warning', async () => {
    const file = `${['a', 'b', 'c'].map((name) => declare(name, 'TABLE')).join('')}
      CREATE TABLE abc AS SELECT * FROM a LEFT JOIN b ON a.id = b.id FULL JOIN c ON b.id = c.id;`
    expect(await run(file)).toMatch(/optional side.*can have wrong results/)
  })
})
