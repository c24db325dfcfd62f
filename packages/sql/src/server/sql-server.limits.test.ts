// @module-tag slow
import { once } from 'node:events'
import { request } from 'node:http'
import { connect as connectHttp2 } from 'node:http2'
import type { DiskBroker } from '@ottla/broker/testing'
import { type Client, connect, succeeded } from '@ottla/client'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { FunctionCatalog } from '../functions/catalog.ts'
import { defineScalarFunction } from '../functions/user/define.ts'
import { defineHasYielded } from '../testing/slow-function.ts'
import { PATIENCE, startSqlBroker, TestServer } from '../testing/test-server.ts'
import { toBase64 } from './http/peer-client.ts'

const EARLIEST = { 'auto.offset.reset': 'earliest' }
const ALL_TIMES = { min: 0, max: Number.MAX_SAFE_INTEGER }
const EVENT_COUNT = 1000
let broker: DiskBroker
let client: Client
let sql: TestServer
let wideCount = 0
let tableId: string

const functions = new FunctionCatalog([
  defineScalarFunction({
    name: 'WIDE',
    parameters: ['n INT'],
    returns: 'STRING',
    run() {
      wideCount++
      return 'x'.repeat(200_000)
    },
  }),
  defineHasYielded(),
])

beforeAll(async () => {
  broker = await startSqlBroker()
  client = await connect({ bootstrapServers: broker.bootstrap })
  const settings = {
    'ksql.max.push.queries': '2',
    'ksql.query.pull.max.memory.bytes.total': '50000',
    'ksql.query.persistent.max.bytes.buffering.total': '1000',
    'ksql.query.transient.max.bytes.buffering.total': '1000',
    'ksql.query.pull.table.scan.enabled': 'false',
    'ksql.query.pull.range.scan.enabled': 'false',
    'ksql.server.client.stall.timeout.ms': '500',
    'ksql.server.command.response.timeout.ms': '60000',
    'ksql.authorization.cache.expiry.time.secs': '600',
  }
  sql = await TestServer.start(broker, settings, { functions })
  const results = await sql.execute(`
    CREATE STREAM events (n INT) WITH (KAFKA_TOPIC='events', VALUE_FORMAT='JSON', PARTITIONS=1);
    CREATE STREAM sales (shop STRING, item INT) WITH (KAFKA_TOPIC='sales', FORMAT='JSON', PARTITIONS=2);
    CREATE TABLE shops AS SELECT shop, COUNT(*) AS n FROM sales GROUP BY shop;
    CREATE TABLE items AS SELECT shop, item, COUNT(*) AS n FROM sales GROUP BY shop, item;`)
  tableId = results[2].commandStatus.queryId
  const toRecord = (value: object) => ({ value: JSON.stringify(value) })
  await client.produce(
    'events',
    Array.from({ length: EVENT_COUNT }, (_, n) => toRecord({ n })),
  )
  await client.produce('sales', [{ shop: "Ann's", item: -1 }, ...Array(2).fill({ shop: 'b', item: 2 })].map(toRecord))
}, 120_000)

afterAll(async () => {
  await sql?.stop()
  await client?.close()
  await broker?.stop()
})

const listPushQueries = async () =>
  (await sql.execute('SHOW QUERIES;'))[0].queries.filter(({ queryType }: { queryType: string }) => queryType === 'PUSH')
const listGroups = async (part: string) =>
  (await client.admin.groups.list()).map(({ groupId }) => groupId).filter((id) => id.includes(part))

describe('key lookups', () => {
  const lookup = "SELECT n FROM shops WHERE shop = 'b';"

  beforeAll(async () => {
    await vi.waitFor(async () => {
      expect(await sql.rows("SELECT n FROM shops WHERE shop IN ('b', 'Ann''s');")).toContainEqual([1])
      expect(await sql.rows(lookup)).toEqual([[2]])
      expect(await sql.rows("SELECT n FROM items WHERE shop = 'b' AND item = 2;")).toEqual([[2]])
      expect(await sql.rows("SELECT n FROM items WHERE shop = 'Ann''s' AND item = -1;")).toEqual([[1]])
    }, PATIENCE)
  }, 120_000)

  it.each<[string, string, string, unknown[]]>([
    ['shops WHERE shop = ?;', "'b'", "'Ann''s'", [[1]]],
    ['shops WHERE shop = ?;', "'b'", "'b'' OR ''1'' = ''1'", []],
    ['shops s\nwhere s.`SHOP` IN (?) ;\n', "'x'", "'b', 'b', 'Ann''s'", [[1], [2]]],
    ['items WHERE item = ?;', "2 AND shop = 'b'", "-1 AND shop = 'Ann''s'", [[1]]],
  ])('reuses the plan of %j for other literals', async (text, first, second, expected) => {
    const { service } = sql.server
    const toText = (literals: string) => `SELECT n FROM ${text.replace('?', literals)}`
    await sql.rows(toText(first))
    expect(service.lookUpAtOnce({ text: toText(second) }, service.ownCaller)?.rows.toSorted()).toEqual(expected)
    expect((await sql.rows(toText(second))).sort()).toEqual(expected)
  })

  it.each([
    ["SELECT n FROM shops WHERE shop = 'b' AND n = 1;", []],
    ["SELECT n FROM shops /* WHERE shop = '*/ WHERE shop = 'b' --';\n;", [[2]]],
    ["SELECT COUNT(*) FROM shops WHERE shop = 'b';", [[1]]],
  ])('plans %j every time', async (text, expected) => {
    const { service } = sql.server
    expect(await sql.rows(text)).toEqual(expected)
    expect(service.lookUpAtOnce({ text }, service.ownCaller)).toBeUndefined()
  })

  it('keeps the WHERE clause if the store cannot be searched by key', async () => {
    await sql.execute(
      `
      CREATE TABLE hourly AS SELECT shop, COUNT(*) AS n FROM sales WINDOW TUMBLING (SIZE 36500 DAYS) GROUP BY shop;
      CREATE SOURCE TABLE copied (shop STRING PRIMARY KEY, n BIGINT)
        WITH (KAFKA_TOPIC='HOURLY', FORMAT='JSON', WINDOW_TYPE='TUMBLING', WINDOW_SIZE='36500 DAYS');`,
      EARLIEST,
    )
    const find = (shop: string) => sql.rows(`SELECT n FROM copied WHERE shop = '${shop}';`)
    await vi.waitFor(async () => expect([await find('b'), await find("Ann''s")]).toEqual([[[2]], [[1]]]), PATIENCE)
  })

  it('applies the checks of other requests to a lookup whose plan is known', async () => {
    const body = { ksql: lookup }
    expect(await sql.ask('/query', body, { origin: 'https://other.example' })).toMatchObject({ error_code: 40300 })
    expect(await sql.ask('/query', { ...body, streamsProperties: 1 })).toMatchObject({ error_code: 40000 })
    expect(await sql.ask('/query', { ...body, padding: 'x'.repeat(2 ** 20) })).toMatchObject({ error_code: 41300 })
    const sent = request(`${sql.url}/query`, { method: 'POST', headers: { host: 'rebound.example' }, agent: false })
    const [response] = await once(sent.end(JSON.stringify(body)), 'response')
    expect(response.resume().statusCode).toBe(403)
  })

  it('responds to each of many simultaneous requests, among them invalid and cancelled ones', async () => {
    const session = connectHttp2(sql.url)
    onTestFinished(() => session.destroy())
    const send = (text: string) =>
      session.request({ ':method': 'POST', ':path': '/query-stream' }).end(JSON.stringify({ sql: text }))
    const cases = [
      [lookup, '\n[2]\n'],
      ["SELECT n FROM shops WHERE shop = 'Ann''s';", '\n[1]\n'],
      ['SELECT;', '"error_code":400'],
    ] as const
    await Promise.all(
      Array.from({ length: 50 }, async (_, index) => {
        const [text, expected] = cases[index % cases.length]!
        const cancelled = send(lookup).on('finish', () => cancelled.destroy())
        expect((await send(text).toArray()).join('')).toContain(expected)
      }),
    )
  })

  it('sends the header and each row in an HTTP/2 frame of its own', async () => {
    const session = connectHttp2(sql.url)
    onTestFinished(() => session.destroy())
    const frames: unknown[] = []
    const stream = session.request({ ':method': 'POST', ':path': '/query-stream' }).end(JSON.stringify({ sql: lookup }))
    await once(
      stream.on('data', (frame) => frames.push(JSON.parse(String(frame)))),
      'end',
    )
    expect(frames).toMatchObject([{ columnNames: ['N'] }, [2]])
  })
})

describe('limits', () => {
  it('rejects a pull query that exceeds the memory of all pull queries, and then frees its share', async () => {
    const sort = (count: number) => sql.rows(`SELECT n FROM events WHERE n < ${count} ORDER BY n DESC;`)
    await expect(sort(EVENT_COUNT)).rejects.toThrow(/42900.*ksql.query.pull.max.memory.bytes.total/)
    for (const _ of [1, 2]) expect(await sort(200)).toHaveLength(200)
  })

  it('rejects a query whose record cache does not fit beside the others', async () => {
    const cache = { 'cache.max.bytes.buffering': 600 }
    const select = 'SELECT n, COUNT(*) FROM events GROUP BY n'
    await sql.execute(`CREATE TABLE cached AS ${select};`, cache)
    await expect(sql.execute(`CREATE TABLE second AS ${select};`, cache)).rejects.toThrow('persistent.max.bytes')
    const running = await sql.send('/query', { ksql: `${select} EMIT CHANGES;`, streamsProperties: cache })
    await expect(sql.rows(`${select} EMIT CHANGES;`, cache)).rejects.toThrow('transient.max.bytes')
    await running.body!.cancel()
    await vi.waitFor(async () => expect(await listPushQueries()).toEqual([]), PATIENCE)
  })

  it('applies the limits of pull queries to the requests of other servers', async () => {
    const read = { table: tableId, partitions: [0], windowStart: ALL_TIMES, windowEnd: ALL_TIMES }
    const keys = toBase64(Array.from({ length: 1000 }, (_, index) => [`shop ${index}`]))
    await sql.rows("SELECT n FROM shops WHERE shop = 'b';")
    expect(await sql.ask('/internal/v1/table-rows', read)).toMatchObject({ code: 'table-scan-disabled' })
    expect(await sql.ask('/internal/v1/table-rows', { ...read, keys })).toMatchObject({ error_code: 42900 })
  })

  it('counts a push query until its group is deleted', async () => {
    const waiting = await sql.send('/query', { ksql: 'SELECT n FROM events EMIT CHANGES;' })
    await sql.rows('SELECT shop, COUNT(*) FROM sales GROUP BY shop EMIT CHANGES LIMIT 1;', EARLIEST)
    const next = await sql.send('/query', { ksql: 'SELECT n FROM events EMIT CHANGES;' })
    expect([next.status, await listGroups('transient_SALES')]).toEqual([200, []])
    expect(await sql.ask('/query', { ksql: 'PRINT events;' })).toMatchObject({ error_code: 40003 })
    await Promise.all([waiting, next].map(({ body }) => body!.cancel()))
    await vi.waitFor(async () => expect(await listPushQueries()).toEqual([]), PATIENCE)
  })

  it('stops evaluating rows for a client that does not read, and serves other clients', async () => {
    const sent = request(`${sql.url}/query`, { method: 'POST', agent: false })
    onTestFinished(() => void sent.destroy())
    const body = { ksql: 'SELECT WIDE(n) FROM events EMIT CHANGES;', streamsProperties: EARLIEST }
    const [response] = await once(sent.end(JSON.stringify(body)), 'response')
    expect(await sql.rows('SELECT n FROM events EMIT CHANGES LIMIT 2;', EARLIEST)).toEqual([[0], [1]])
    await vi.waitFor(async () => expect(await listPushQueries()).toEqual([]), PATIENCE)
    // The rows add up to 200 MB, and the buffers of the two sockets hold a few MB.
    expect(wideCount).toBeGreaterThan(0)
    expect(wideCount).toBeLessThan(EVENT_COUNT / 4)
    await expect(once(response.resume(), 'end')).rejects.toThrow('aborted')
  })

  it('lets other work run between the slow rows of a persistent query', async () => {
    await sql.execute(`
      CREATE STREAM heavy (n INT) WITH (KAFKA_TOPIC='heavy', VALUE_FORMAT='JSON', PARTITIONS=3);
      CREATE STREAM judged AS SELECT HAS_YIELDED(n) AS has_yielded FROM heavy;`)
    await client.produce(
      'heavy',
      [0, 1, 2, 0].map((partition) => ({ partition, value: '{"n":1}' })),
    )
    expect(await sql.rows('SELECT * FROM judged EMIT CHANGES LIMIT 4;', EARLIEST)).toEqual(Array(4).fill([true]))
  })
})

it('deletes the group of a query whose command could not be written', async () => {
  const server = await TestServer.start(broker, { 'ksql.service.id': 'full_' })
  onTestFinished(() => server.stop())
  await server.execute("CREATE STREAM events (n INT) WITH (KAFKA_TOPIC='events', VALUE_FORMAT='JSON');")
  const topic = { type: 'topic', name: '_confluent-ksql-full__command_topic' } as const
  succeeded(
    await client.admin.configs.alter([
      { resource: topic, changes: [{ name: 'max.message.bytes', operation: 'set', value: '200' }] },
    ]),
  )
  await expect(server.execute('CREATE STREAM lost AS SELECT * FROM events;')).rejects.toThrow(/large/i)
  await vi.waitFor(async () => expect(await listGroups('LOST')).toEqual([]), PATIENCE)
})

it('makes a persistent query with state a static member, which still leaves its group when the server stops', async () => {
  const server = await TestServer.start(broker, { 'ksql.service.id': 'static_', 'session.timeout.ms': '280000' })
  onTestFinished(() => server.stop())
  await server.execute(`
    CREATE STREAM events (n INT) WITH (KAFKA_TOPIC='events', VALUE_FORMAT='JSON');
    CREATE TABLE kept AS SELECT n, COUNT(*) FROM events GROUP BY n;`)
  await server.rows('SELECT * FROM kept WHERE n = 1;')
  const [groupId] = await listGroups('KEPT')
  expect((await client.admin.groups.describe(groupId!)).members).toMatchObject([{ instanceId: expect.any(String) }])
  await server.stop()
  await vi.waitFor(async () => expect((await client.admin.groups.describe(groupId!)).members).toEqual([]), PATIENCE)
})
