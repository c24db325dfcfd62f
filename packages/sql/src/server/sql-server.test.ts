import { once } from 'node:events'
import { connect as connectHttp2 } from 'node:http2'
import { text } from 'node:stream/consumers'
import type { DiskBroker } from '@ottla/broker/testing'
import { type Client, connect, succeeded } from '@ottla/client'
import { createLogger } from '@ottla/platform/node'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { WebSocket } from 'ws'
import { PATIENCE, startSqlBroker, TestServer } from '../testing/test-server.ts'

const EARLIEST = { 'auto.offset.reset': 'earliest' }
let broker: DiskBroker
let client: Client
let sql: TestServer

beforeAll(async () => {
  // A query fails on purpose.
  broker = await startSqlBroker({ logger: createLogger({ level: 'silent' }) })
  client = await connect({ bootstrapServers: broker.bootstrap })
  sql = await TestServer.start(broker, {
    'ksql.logging.processing.topic.auto.create': 'true',
    'ksql.logging.processing.stream.auto.create': 'true',
    'ksql.query.retry.backoff.initial.ms': '100',
    'ksql.query.retry.backoff.max.ms': '200',
    'ksql.server.request.max.bytes': '100000',
  })
  await sql.execute(`
    CREATE STREAM orders (id BIGINT KEY, country STRING, total DECIMAL(10, 2), placed TIMESTAMP)
      WITH (KAFKA_TOPIC='orders', VALUE_FORMAT='JSON', PARTITIONS=2);
    CREATE TABLE revenue AS SELECT country, SUM(total) AS total FROM orders GROUP BY country;
    INSERT INTO orders VALUES (9007199254740993, 'DE', 10.50, '2026-01-02T03:04:05');
    INSERT INTO orders VALUES (2, 'DE', 4.50, NULL);
    INSERT INTO orders VALUES (3, 'FR', 7.00, NULL);`)
}, 120_000)

afterAll(async () => {
  await sql?.stop()
  await client?.close()
  await broker?.stop()
})

async function leftoversOf(part: string): Promise<string[]> {
  const [topics, groups] = await Promise.all([client.admin.topics.list(), client.admin.groups.list()])
  return [...topics.map(({ name }) => name), ...groups.map(({ groupId }) => groupId)].filter((name) =>
    name.includes(part),
  )
}

describe('statements', () => {
  it('runs the classic example, and misses no record that is written right after it', { tags: 'slow' }, async () => {
    succeeded(await client.admin.topics.create([{ name: 'pageviews' }, { name: 'users' }]))
    const user = (userid: string, gender: string) => ({
      key: userid,
      timestampMs: 1,
      value: JSON.stringify({ registertime: 1, gender, regionid: 'R1', userid }),
    })
    await client.produce('users', [user('ann', 'FEMALE'), user('bob', 'MALE')])
    const results = await sql.execute(`
      CREATE STREAM pageviews (viewtime BIGINT, userid VARCHAR, pageid VARCHAR)
        WITH (KAFKA_TOPIC='pageviews', VALUE_FORMAT='JSON');
      CREATE TABLE users (registertime BIGINT, gender VARCHAR, regionid VARCHAR, userid VARCHAR)
        WITH (KAFKA_TOPIC='users', VALUE_FORMAT='JSON', KEY='userid');
      CREATE STREAM pageviews_female AS
        SELECT users.userid AS userid, pageid, regionid, gender
        FROM pageviews LEFT JOIN users ON pageviews.userid = users.userid
        WHERE gender = 'FEMALE';`)
    await client.produce(
      'pageviews',
      ['bob', 'ann'].map((userid) => ({ value: JSON.stringify({ viewtime: 2, userid, pageid: 'home' }) })),
    )
    expect(results[2]).toMatchObject({
      commandId: 'stream/`PAGEVIEWS_FEMALE`/create',
      commandStatus: { status: 'SUCCESS' },
    })
    expect(await sql.rows('SELECT * FROM pageviews_female EMIT CHANGES LIMIT 1;', EARLIEST)).toEqual([
      ['ann', 'home', 'R1', 'FEMALE'],
    ])
    expect(await sql.ask('/status/stream/`PAGEVIEWS_FEMALE`/create')).toEqual(results[2].commandStatus)
  })

  it.each<[string, object]>([
    [
      'SHOW TABLES;',
      {
        tables: expect.arrayContaining([
          {
            type: 'TABLE',
            name: 'REVENUE',
            topic: 'REVENUE',
            keyFormat: 'KAFKA',
            valueFormat: 'JSON',
            isWindowed: false,
          },
        ]),
      },
    ],
    [
      'SHOW TOPICS EXTENDED;',
      { topics: expect.arrayContaining([expect.objectContaining({ name: 'orders', replicaInfo: [1, 1] })]) },
    ],
    [
      'SHOW QUERIES;',
      {
        queries: expect.arrayContaining([expect.objectContaining({ sinks: ['REVENUE'], statusCount: { RUNNING: 1 } })]),
      },
    ],
    [
      'SHOW QUERIES EXTENDED;',
      {
        queryDescriptions: expect.arrayContaining([
          expect.objectContaining({ topology: expect.stringContaining('Sub-topology') }),
        ]),
      },
    ],
    [
      'DESCRIBE revenue EXTENDED;',
      {
        sourceDescription: {
          partitions: 2,
          fields: [{ name: 'COUNTRY', type: 'KEY' }, { schema: { parameters: { precision: 10, scale: 2 } } }],
        },
      },
    ],
    ['DESCRIBE FUNCTION len;', { name: 'LEN', type: 'SCALAR' }],
    [
      'EXPLAIN SELECT id FROM orders WHERE total > 1 EMIT CHANGES;',
      { queryDescription: { executionPlan: expect.stringContaining('FILTER') } },
    ],
    [`DEFINE t = 'orders'; ASSERT TOPIC '\${t}' WITH (PARTITIONS=2);`, { topicName: 'orders', exists: true }],
    ["DEFINE a = '1'; DEFINE b = '2'; UNDEFINE A; SHOW VARIABLES;", { variables: [{ value: '2' }] }],
    [
      "SET 'auto.offset.reset' = 'earliest'; SHOW PROPERTIES;",
      { overwrittenProperties: ['ksql.streams.auto.offset.reset'] },
    ],
    [
      "SET 'ksql.sink.partitions' = '3'; SHOW TYPES;",
      { warnings: [{ message: expect.stringContaining('has no effect') }] },
    ],
    [
      "CREATE STREAM IF NOT EXISTS orders (a INT) WITH (KAFKA_TOPIC='x', FORMAT='JSON');",
      { '@type': 'warning_entity' },
    ],
  ])('responds to %s', async (statement, expected) => {
    expect(await sql.execute(statement)).toMatchObject([expected])
  })

  it.each<[string, number, string]>([
    ['SELECT * FROM orders;', 40002, '/query'],
    ['DESCRIBE order;', 40001, 'Line 1'],
    ['ASSERT TOPIC missing TIMEOUT 1 MILLISECOND;', 41700, 'does not exist'],
    ["ASSERT SCHEMA SUBJECT 's';", 42801, 'registry'],
    ["SET 'bootstrap.servers' = '127.0.0.1:1';", 40001, 'Only the operator'],
    ["SET 'ksql.streams.state.dir' = 'elsewhere';", 40001, 'Only the operator'],
    ["SET 'ksql.streams.producer.sasl.jaas.config' = 'x';", 40001, 'setting'],
    ["SET 'auto.offset.rest' = 'earliest';", 40001, 'Did you mean'],
    [
      "CREATE STREAM c WITH (KAFKA_TOPIC='_confluent-ksql-default__command_topic') AS SELECT * FROM orders;",
      40001,
      'read-only',
    ],
    [
      "SET 'errors.dead.letter.queue.topic.name' = 'orders'; CREATE STREAM looping AS SELECT * FROM orders;",
      40001,
      'cannot be its dead-letter topic',
    ],
    [`-- ${'x'.repeat(100_000)}`, 41300, 'ksql.server.request.max.bytes'],
  ])('rejects statement %#', async (ksql, code, message) => {
    expect(await sql.ask('/ksql', { ksql })).toMatchObject({
      error_code: code,
      message: expect.stringContaining(message),
    })
  })

  it('runs no statement of a request if a later one is not valid', async () => {
    const ksql =
      "CREATE STREAM early (a INT) WITH (KAFKA_TOPIC='early', FORMAT='JSON', PARTITIONS=1); INSERT INTO early (b) VALUES (1);"
    expect(await sql.ask('/ksql', { ksql })).toMatchObject({
      '@type': 'statement_error',
      statementText: 'INSERT INTO early (b) VALUES (1);',
    })
    expect(await leftoversOf('early')).toEqual([])
  })
})

describe('queries', () => {
  const lookup = "SELECT * FROM revenue WHERE country = 'DE';"

  it.each([
    [
      '/query',
      '*/*',
      '[{"header":{"queryId":"ID","schema":"`COUNTRY` STRING KEY, `TOTAL` DECIMAL(10, 2)"}},\n{"row":{"columns":["DE",15.00]}}]',
    ],
    [
      '/query-stream',
      '*/*',
      '{"queryId":"ID","columnNames":["COUNTRY","TOTAL"],"columnTypes":["STRING","DECIMAL(10, 2)"]}\n["DE",15.00]\n',
    ],
    [
      '/query-stream',
      'application/json',
      '[{"queryId":"ID","columnNames":["COUNTRY","TOTAL"],"columnTypes":["STRING","DECIMAL(10, 2)"]},["DE",15.00]]',
    ],
    ['/query-stream', 'application/vnd.ksql.v1+protobuf', expect.stringContaining('"protobufBytes"')],
    ['/query-stream', 'text/html', expect.stringContaining('40600')],
  ])('responds to a lookup on %s as %s', async (path, accept, expected) => {
    await vi.waitFor(async () => expect(await sql.rows(lookup)).toEqual([['DE', 15]]), PATIENCE)
    const response = await sql.send(path, { ksql: lookup, sql: lookup }, { accept })
    expect((await response.text()).replace(/query_\d+/, 'ID')).toEqual(expected)
  })

  it('gives each key its own row when it reuses the plan of a lookup', async () => {
    await vi.waitFor(async () => expect(await sql.rows(lookup.replace('DE', 'FR'))).toEqual([['FR', 7]]), PATIENCE)
    expect(await sql.rows(lookup.replace('DE', 'IT'))).toEqual([])
    for (const [country, count] of [
      ['DE', 1],
      ['IT', 0],
      ['DE', 1],
    ] as const) {
      expect(await sql.rows(`SELECT COUNT(*) FROM revenue WHERE country = '${country}';`)).toEqual([[count]])
    }
  })

  it('runs a finite query over a stream, with exact numbers', async () => {
    expect(await sql.rows('SELECT country, COUNT(*) FROM orders GROUP BY country ORDER BY country DESC;')).toEqual([
      ['FR', 1],
      ['DE', 2],
    ])
    const response = await sql.send('/query', {
      ksql: 'SELECT id, placed FROM orders WHERE ROWOFFSET < 5 AND total > 10;',
    })
    expect(await response.text()).toContain(
      '[9007199254740993,"2026-01-02T03:04:05.000"]}},\n{"finalMessage":"Query Completed"}]',
    )
  })

  it('removes the topics and the group of a push query when its client leaves', async () => {
    const leave = new AbortController()
    const body = { sql: 'SELECT country, COUNT(*) FROM orders GROUP BY country EMIT CHANGES;', properties: EARLIEST }
    const reader = (await sql.send('/query-stream', body, {}, leave.signal))
      .body!.pipeThrough(new TextDecoderStream())
      .getReader()
    for (let received = ''; !received.includes('["DE",2]');) received += (await reader.read()).value
    expect(await leftoversOf('transient')).not.toEqual([])
    leave.abort()
    await vi.waitFor(async () => expect(await leftoversOf('transient')).toEqual([]), PATIENCE)
  })

  it('streams inserts in and rows out over HTTP/2, until the query is closed', async () => {
    await sql.execute(
      "CREATE STREAM clicks (page STRING KEY, `count` INT) WITH (KAFKA_TOPIC='clicks', VALUE_FORMAT='JSON', PARTITIONS=1);",
    )
    const session = connectHttp2(sql.url)
    onTestFinished(() => session.destroy())
    const post = (path: string) => session.request({ ':method': 'POST', ':path': path }).setEncoding('utf8')
    const query = post('/query-stream').end(JSON.stringify({ sql: 'SELECT * FROM clicks EMIT CHANGES;' }))
    const { queryId } = JSON.parse((await once(query, 'data'))[0])
    const [row, inserts] = [once(query, 'data'), post('/inserts-stream')]
    inserts.write('{"target":"clicks"}\n{"page":"home","count":1}\n')
    expect(await once(inserts, 'data')).toEqual(['{"status":"ok","seq":0}\n'])
    expect(JSON.parse(await text(inserts.end('{"pages":"home"}\n')))).toMatchObject({
      status: 'error',
      seq: 1,
      error_code: 40001,
    })
    expect(await row).toEqual(['["home",1]\n'])
    const ended = once(query, 'end')
    expect((await sql.send('/close-query', { queryId })).status).toBe(200)
    await ended
    expect((await sql.send('/close-query', { queryId })).status).toBe(400)
  })

  it.each([
    [
      'SELECT id FROM orders WHERE id = 3 EMIT CHANGES LIMIT 1;',
      1000,
      [[expect.objectContaining({ name: 'ID' })], { row: { columns: [3] } }, { error: 'done' }],
    ],
    ['SELECT id FROM nothing;', 1003, [{ error: expect.stringContaining('NOTHING') }]],
  ])('runs %s over a WebSocket', async (ksql, code, expected) => {
    const request = encodeURIComponent(JSON.stringify({ ksql, streamsProperties: EARLIEST }))
    const frames: unknown[] = []
    const socket = new WebSocket(`${sql.url.replace('http', 'ws')}/ws/query?request=${request}`).on('message', (data) =>
      frames.push(JSON.parse(String(data))),
    )
    expect([(await once(socket, 'close'))[0], frames]).toEqual([code, expected])
  })

  it('prints a topic', async () => {
    const response = await sql.send('/query', { ksql: 'PRINT REVENUE FROM BEGINNING LIMIT 1;' })
    expect(await response.text()).toMatch(
      /Value format: JSON.*\nrowtime: \d{4}\/\d\d\/\d\d [\d:.]+ Z, key: \w+, value: \{"TOTAL":[\d.]+\}, partition: \d\n$/,
    )
  })
})

describe('persistent queries', () => {
  it('pauses, replaces and drops a query, and cleans up after it', async () => {
    const select = 'AS SELECT country, COUNT(*) AS n FROM visits'
    const results = await sql.execute(`
      CREATE STREAM visits (country STRING) WITH (KAFKA_TOPIC='visits', VALUE_FORMAT='JSON', PARTITIONS=1);
      CREATE TABLE tally ${select} GROUP BY country;
      INSERT INTO visits VALUES ('DE');`)
    const { queryId } = results[1].commandStatus
    await vi.waitFor(async () => expect(await sql.rows('SELECT * FROM tally;')).toEqual([['DE', 1]]), PATIENCE)
    expect((await sql.execute(`PAUSE ${queryId}; EXPLAIN ${queryId};`))[1].queryDescription.state).toBe('PAUSED')
    await sql.execute(`
      INSERT INTO visits VALUES ('FR'); INSERT INTO visits VALUES ('DE');
      CREATE OR REPLACE TABLE tally ${select} WHERE country <> 'FR' GROUP BY country;
      RESUME ${queryId};`)
    await vi.waitFor(async () => expect(await sql.rows('SELECT * FROM tally;')).toEqual([['DE', 2]]), PATIENCE)
    await sql.execute('DROP TABLE tally DELETE TOPIC;')
    await vi.waitFor(async () => expect(await leftoversOf('TALLY')).toEqual([]), PATIENCE)
  })

  it('reports the watermark of a query, and diverts late rows and rows from the future', async () => {
    succeeded(await client.admin.topics.create([{ name: 'late', partitions: 1 }]))
    await sql.execute(`
      CREATE STREAM beats (device STRING, at BIGINT) WITH (KAFKA_TOPIC='beats', VALUE_FORMAT='JSON', PARTITIONS=2, TIMESTAMP='at');
      SET 'late.records.topic.name' = 'late'; SET 'commit.interval.ms' = '50'; SET 'watermark.idle.timeout.ms' = '600000';
      CREATE TABLE pulse AS SELECT device, COUNT(*) n FROM beats WINDOW TUMBLING (SIZE 1 SECOND, GRACE PERIOD 0 SECONDS) GROUP BY device;`)
    const beat = (partition: number, at: number) => ({ partition, value: JSON.stringify({ device: 'pump', at }) })
    const expectQuery = (expected: object) =>
      vi.waitFor(async () => {
        const [{ sourceDescription }] = await sql.execute('DESCRIBE pulse EXTENDED;')
        expect(sourceDescription.writeQueries[0]).toMatchObject(expected)
      }, PATIENCE)
    await client.produce('beats', [beat(0, 9000), beat(1, Date.now() + 7_200_000), beat(1, 5000)])
    const watermark = { timestamp: 5000, heldBy: { topic: 'beats', partition: 1 } }
    await expectQuery({ watermark, lateRecords: 0 })
    await client.produce('beats', [beat(1, 1000)])
    await expectQuery({ watermark, lateRecords: 1 })
    const printed = await (await sql.send('/query', { ksql: "PRINT 'late' FROM BEGINNING LIMIT 2;" })).text()
    expect(printed).toMatch(/"reason":"ahead".*\n.*"reason":"late","timestamp":1000,"key":\["pump"\]/)
    await sql.execute('DROP TABLE pulse DELETE TOPIC;')
  })

  it('logs a bad record and sends it to the dead-letter topic, or fails only the query that asks for that', async () => {
    succeeded(await client.admin.topics.create([{ name: 'dead' }]))
    const results = await sql.execute(`
      CREATE STREAM readings (n INT) WITH (KAFKA_TOPIC='readings', VALUE_FORMAT='JSON', PARTITIONS=1);
      SET 'errors.dead.letter.queue.topic.name' = 'dead';
      CREATE STREAM lenient AS SELECT * FROM readings;
      UNSET 'errors.dead.letter.queue.topic.name'; SET 'ksql.fail.on.deserialization.error' = 'true';
      CREATE STREAM strict AS SELECT * FROM readings;`)
    await client.produce('readings', [{ value: 'not JSON' }, { value: '{"n":1}' }])
    expect(await sql.rows('SELECT * FROM lenient EMIT CHANGES LIMIT 1;', EARLIEST)).toEqual([[1]])
    expect(await (await sql.send('/query', { ksql: "PRINT 'dead' FROM BEGINNING LIMIT 1;" })).text()).toContain(
      'not JSON',
    )
    const log =
      "SELECT message->deserializationError->`topic` FROM ksql_processing_log WHERE logger LIKE '%LENIENT%' EMIT CHANGES LIMIT 1;"
    expect(await sql.rows(log, EARLIEST)).toEqual([['readings']])
    const { queryId } = results[2].commandStatus
    await vi.waitFor(async () => {
      const [{ queryDescription }] = await sql.execute(`EXPLAIN ${queryId};`)
      expect(queryDescription.queryErrors[1]).toMatchObject({
        type: 'USER',
        errorMessage: expect.stringContaining('readings-0'),
      })
    }, PATIENCE)
    await sql.execute(`TERMINATE ${queryId};`)
  })
})

it('describes itself', async () => {
  expect(await sql.ask('/')).toMatchObject({ KsqlServerInfo: { ksqlServiceId: 'default_', serverStatus: 'RUNNING' } })
  expect(await sql.ask('/healthcheck')).toMatchObject({ isHealthy: true, serverState: 'READY' })
  expect((await sql.ask('/v1/metadata/id')).scope.clusters['kafka-cluster']).toBe(client.metadata.clusterId)
  expect(Object.values((await sql.ask('/clusterStatus')).clusterStatus)).toMatchObject([{ hostAlive: true }])
  expect(await sql.ask('/is_valid_property/auto.offset.reset')).toBe(true)
  expect(await sql.ask('/ksql', { ksql: 'SHOW STREAMS;' }, { origin: 'https://other.example' })).toMatchObject({
    error_code: 40300,
  })
})
