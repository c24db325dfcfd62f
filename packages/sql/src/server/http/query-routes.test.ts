import { once } from 'node:events'
import { createServer } from 'node:http'
import { connect } from 'node:http2'
import type { AddressInfo } from 'node:net'
import { Readable } from 'node:stream'
import { text as readText } from 'node:stream/consumers'
import type { DiskBroker } from '@ottla/broker/testing'
import { ClientError } from '@ottla/client'
import { KafkaError } from '@ottla/protocol'
import { QueryError, StreamsError } from '@ottla/streams'
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest'
import { WebSocket } from 'ws'
import { PATIENCE, startSqlBroker, TestServer } from '../../testing/test-server.ts'
import { SqlSettings } from '../index.ts'
import { createConnectClient } from './connect-client.ts'
import { toHttpError } from './error-body.ts'
import { PeerClient } from './peer-client.ts'
import { readLines } from './request-body.ts'
import { DELIMITED, KSQL_JSON } from './result-formats.ts'

const JSON_TYPE = 'application/json'
const PROTOBUF = 'application/vnd.ksql.v1+protobuf'
const LOOKUP = "SELECT * FROM t WHERE k = 'a';"
/** Returns a row, and then its deletion. */
const CHANGES = 'SELECT k FROM s STARTING AT OFFSET 0 GROUP BY k HAVING COUNT(*) = 1 EMIT CHANGES LIMIT 2;'
let broker: DiskBroker
let server: TestServer

beforeAll(async () => {
  broker = await startSqlBroker()
  server = await TestServer.start(broker, { 'ksql.server.request.max.bytes': '1024' })
  await server.execute(`CREATE STREAM s (k STRING KEY, n INT) WITH (KAFKA_TOPIC='s', VALUE_FORMAT='JSON', PARTITIONS=1);
    CREATE TABLE t AS SELECT k, SUM(n) n FROM s GROUP BY k;
    CREATE STREAM i (n INT, \`low\` INT) WITH (KAFKA_TOPIC='i', VALUE_FORMAT='JSON', PARTITIONS=1);
    INSERT INTO s VALUES ('a', 1); INSERT INTO s VALUES ('a', 2);`)
  await vi.waitFor(async () => expect(await server.rows(LOOKUP)).toEqual([['a', 3]]), PATIENCE)
})

afterAll(async () => {
  await server?.stop()
  await broker?.stop()
})

const post = (path: string, body: string, accept = '*/*') =>
  fetch(server.url + path, { method: 'POST', body, headers: { accept } })

async function parse(response: Response): Promise<unknown> {
  const body = await response.text()
  return JSON.parse(response.headers.get('content-type') === DELIMITED ? `[${body.trim().split('\n')}]` : body)
}

const plain = [
  { queryId: expect.stringMatching(/^query_/), columnNames: ['K', 'N'], columnTypes: ['STRING', 'INTEGER'] },
  ['a', 3],
]
const elements = [{ header: { schema: '`K` STRING KEY, `N` INTEGER' } }, { row: { columns: ['a', 3] } }]

// biome-ignore format: one case on each line
test.each([
  ['/query', '*/*', KSQL_JSON, LOOKUP, elements],
  ['/query', JSON_TYPE, JSON_TYPE, LOOKUP, elements],
  ['/query', `${JSON_TYPE};q=0.5, ${DELIMITED.toUpperCase()}`, DELIMITED, LOOKUP, plain],
  ['/query', PROTOBUF, PROTOBUF, LOOKUP, [{ header: { protoSchema: expect.stringContaining('int32 N = 2;') } }, { row: { protobufBytes: btoa('\x0a\x01a\x10\x03') } }]],
  ['/query-stream', 'text/html, application/*', DELIMITED, LOOKUP, plain],
  ['/query-stream/', JSON_TYPE, JSON_TYPE, LOOKUP, plain],
  ['/query-stream', KSQL_JSON, KSQL_JSON, LOOKUP, elements],
  ['/query', 'text/html, */*;q=0.1', KSQL_JSON, 'SELECT k FROM s WHERE n = 9;', [{ header: { schema: '`K` STRING' } }, { finalMessage: 'Query Completed' }]],
  ['/query', '', KSQL_JSON, CHANGES, [{ header: { schema: '`K` STRING' } }, { row: expect.not.objectContaining({ tombstone: true }) }, { row: { columns: ['a'], tombstone: true } }, { finalMessage: 'Limit Reached' }]],
  ['/query-stream', '', DELIMITED, CHANGES, [{}, ['a']]],
  ['/query-stream', JSON_TYPE, JSON_TYPE, CHANGES, [{}, ['a']]],
])('%s responds to "Accept: %s" with %s for %s', async (path, accept, type, text, expected) => {
  const response = await post(path, JSON.stringify({ [path === '/query' ? 'ksql' : 'sql']: text }), accept)
  expect(Object.fromEntries(response.headers)).toMatchObject({ 'content-type': type, 'x-content-type-options': 'nosniff' })
  expect([response.status, await parse(response)]).toMatchObject([200, expected])
})

test('an error after the header is the last element of the response', async () => {
  await server.execute("CREATE STREAM gone (n INT) WITH (KAFKA_TOPIC='i', VALUE_FORMAT='JSON');")
  const responses = await Promise.all(
    [DELIMITED, JSON_TYPE, KSQL_JSON].map((type) =>
      post('/query-stream', '{"sql":"SELECT n FROM gone EMIT CHANGES;"}', type),
    ),
  )
  await server.execute('DROP STREAM gone;')
  const error = {
    '@type': 'statement_error',
    error_code: 40001,
    statementText: expect.stringContaining('FROM gone'),
    entities: [],
  }
  expect(await Promise.all(responses.map(parse))).toMatchObject([
    [{}, error],
    [{}, error],
    [{}, { errorMessage: error }],
  ])
})

// biome-ignore format: one case on each line
test.each<[string, number, string, string, string?]>([
  ['/ksql', 40000, 'field "ksql"', ''],
  ['/query', 40000, 'not valid JSON', '{'],
  ['/query', 40000, 'a JSON object', '[]'],
  ['/query', 40000, 'a JSON object', 'null'],
  ['/query', 40000, 'a JSON object', '1'],
  ['/query', 40000, 'field "ksql"', '{}'.padEnd(1024)],
  ['/query', 41300, 'larger than', '{}'.padEnd(1025)],
  ['/ksql', 40000, 'an integer', '{"ksql":"","commandSequenceNumber":"1"}'],
  ['/ksql', 40000, 'must be an object', '{"ksql":"","streamsProperties":1}'],
  ['/query-stream', 40000, 'strings, numbers or booleans', '{"sql":"","properties":{"a":[]}}'],
  ['/ksql', 40001, 'table X1', `{"ksql":"DESCRIBE x\${a};","sessionVariables":{"a":1,"b":null},"commandSequenceNumber":null}`],
  ['/ksql', 40600, 'responds with', '{}', `${JSON_TYPE};q=0`],
  ...[JSON_TYPE, KSQL_JSON, PROTOBUF].map((type): [string, number, string, string, string] => ['/query-stream', 40600, 'PRINT responds', '{"sql":"PRINT s LIMIT 0;"}', type]),
  ['/close-query', 40000, 'no push query with the id x', '{"queryId":"x"}'],
  ['/ksql/terminate', 40000, 'array of strings', '{"deleteTopicList":[1]}'],
  ['/inserts-stream', 40000, 'must start with a line', '\n'],
  ['/inserts-stream', 40000, 'field "target"', '{}'],
  ['/inserts-stream', 40001, 'not a setting', '{"target":"i","properties":{"a":1}}'],
  ['/internal/v1/table-rows', 40000, 'wrong type', '{"table":"a","partitions":[0.5]}'],
  ['/internal/v1/table-rows', 40000, 'a range needs', '{"table":"a","partitions":[]}'],
  ['/info', 40500, '', ''],
])('%s responds with %i: %s', async (path, code, message, body, accept = '*/*') => {
  const response = await post(path, body, accept)
  expect([response.status, await response.json()]).toMatchObject([Math.floor(code / 100), { error_code: code, message: expect.stringContaining(message) }])
})

test.each([JSON_TYPE, DELIMITED])(
  '/inserts-stream acknowledges rows in %s up to the first invalid one',
  async (type) => {
    const insert = async (...rows: string[]) =>
      parse(await post('/inserts-stream', ['{"target":"`I`"}', ...rows].join('\n'), type))
    const ok = (seq: number) => ({ status: 'ok', seq })
    expect([await insert(), await insert('{"n":1}', ' ', '{"low":2}')]).toEqual([[], [ok(0), ok(1)]])
    for (const [row, problem] of [
      ['[]', /^The row .*not a JSON object/],
      ['{"z":1}', /^I has no column Z/],
      ['{"n":"x"}', /^The value for N/],
    ] as const) {
      const error = { status: 'error', error_code: 40001, message: expect.stringMatching(problem) }
      expect([await insert(row), await insert('{}', row, '{}')]).toEqual([
        [{ ...error, seq: 0 }],
        [ok(0), { ...error, seq: 1 }],
      ])
    }
  },
)

test.each([
  [
    CHANGES,
    1000,
    [
      [{ name: 'K' }],
      { row: expect.not.objectContaining({ tombstone: true }) },
      { row: { columns: ['a'], tombstone: true } },
      { error: 'done' },
    ],
  ],
  [
    'PRINT s FROM BEGINNING LIMIT 1;',
    1000,
    [...['Key', 'Value', 'rowtime'].map((word) => expect.stringContaining(word)), { error: 'done' }],
  ],
  ['SELECT z FROM s;', 1003, [{ error: expect.stringContaining('no column Z') }]],
  [undefined, 1003, [{ error: expect.stringContaining('parameter "request"') }]],
])('a WebSocket for %s closes with %i', async (ksql, code, expected) => {
  const socket = new WebSocket(
    `${server.url}/ws/query?${new URLSearchParams(ksql && { request: JSON.stringify({ ksql }) })}`,
  )
  const frames: unknown[] = []
  socket.on('message', (frame) => frames.push(JSON.parse(String(frame))))
  expect([(await once(socket, 'close')).join(), frames]).toMatchObject([
    `${code},${code === 1000 ? 'done' : ''}`,
    expected,
  ])
})

test("the server's metadata and command statuses have ksqlDB's shapes", async () => {
  const { KsqlServerInfo: info } = await server.ask('/')
  expect(info).toEqual({
    version: expect.any(String),
    kafkaClusterId: expect.any(String),
    ksqlServiceId: 'default_',
    serverStatus: 'RUNNING',
  })
  const clusterId = {
    id: '',
    scope: { path: [], clusters: { 'kafka-cluster': info.kafkaClusterId, 'ksql-cluster': 'default_' } },
  }
  for (const [path, expected] of Object.entries({
    '/v1/metadata': { version: info.version, clusterId },
    '/v1/metadata/id': clusterId,
    '/status': { commandStatuses: { 'stream/`S`/create': 'SUCCESS' } },
    '/status/table/`T`/create': { status: 'SUCCESS', queryId: 'CTAS_T_1' },
    '/status/stream/`S`/create': { queryId: null },
    '/status/none': { '@type': 'generic_error', error_code: 40400 },
    '/is_valid_property/auto.offset.reset': true,
    '/is_valid_property/none': { code: 'invalid-property' },
  }))
    expect([await server.ask(path)], path).toMatchObject([expected])
})

test('a server reads the rows of another, and can tell a missing copy from a bad request', async () => {
  const all = { min: 0, max: 1 }
  const read = async (changes: object) => {
    const request = {
      table: 'CTAS_T_1',
      partitions: [0, 0],
      keys: undefined,
      isStale: false,
      windowStart: all,
      windowEnd: all,
      ...changes,
    }
    const batches = new PeerClient('http').readTable(
      server.server.listeners[0]!,
      request,
      server.server.service.ownCaller,
      new AbortController().signal,
    )
    return (await Readable.from(batches).toArray()).flat().map((row) => row.slice(-2))
  }
  expect([await read({}), await read({ keys: [['b']] })]).toEqual([[['a', 3]], []])
  await expect(read({ table: 'none' })).rejects.toMatchObject({
    reason: 'migrated',
    message: expect.stringContaining('is not running'),
  })
  await expect(read({ table: 1 })).rejects.toMatchObject({ kind: 'badGateway' })
})

test("requests to Connect carry the user's login, and follow no redirect", async () => {
  const worker = createServer(async (request, response) => {
    const { method, url, headers } = request
    const echo = JSON.stringify([method, url, headers.authorization, headers['content-type'], await readText(request)])
    response
      .writeHead(Number(url!.slice(1)), {
        'content-type': url === '/500' ? 'text/html' : JSON_TYPE,
        location: '/200',
        connection: 'close',
      })
      .end(echo)
  })
  await once(worker.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void worker.close())
  const client = createConnectClient(
    SqlSettings.parse([['ksql.connect.url', `http://127.0.0.1:${(worker.address() as AddressInfo).port}/`]]),
  )!
  const caller = { ...server.server.service.ownCaller, authorization: 'login' }
  expect(await client.request('POST', '/201', caller, {})).toEqual({
    status: 201,
    body: ['POST', '/201', 'login', JSON_TYPE, '{}'],
  })
  for (const status of [204, 500]) expect(await client.request('GET', `/${status}`, caller)).toEqual({ status })
  await expect(client.request('GET', '/302', caller)).rejects.toMatchObject({
    kind: 'badGateway',
    message: expect.stringContaining('redirect'),
  })
})

test('lines may span chunks up to their limit', async () => {
  const read = (...chunks: string[]) =>
    Readable.from(readLines(Readable.from(chunks.map((one) => Buffer.from(one))), 4)).toArray()
  expect(await read('a', 'bc', 'd\ne\nf', 'ghi\n', '\n', 'j')).toEqual([['abcd', 'e'], ['fghi'], ['j']])
  for (const last of ['cde', 'cde\n']) await expect(read('\na', 'b', last)).rejects.toMatchObject({ kind: 'tooLarge' })
})

const denied = new KafkaError('TOPIC_AUTHORIZATION_FAILED')

test.each([
  [denied, 40301],
  [new KafkaError('NOT_ENOUGH_REPLICAS'), 50300],
  [new KafkaError('UNKNOWN_TOPIC_OR_PARTITION'), 40001],
  [new KafkaError('INVALID_CONFIG'), 40001],
  [new QueryError('migrated', 'moved'), 50300],
  [new StreamsError('state', 'alone'), 50000],
  [new StreamsError('state', 'denied', { cause: denied }), 40301],
  [new ClientError('record-too-large', 'large'), 41300],
  [new ClientError('fenced', 'alone'), 50000],
  [new ClientError('fenced', 'denied', { cause: denied }), 40301],
  [new TypeError('a bug'), undefined],
])('%s has the error code %s', (error, code) => {
  expect(toHttpError(error)?.errorCode).toBe(code)
})

test('a lookup over HTTP/2 has a frame for its header and for each row', async () => {
  const session = connect(server.url)
  onTestFinished(() => session.destroy())
  const request = session.request({ ':method': 'POST', ':path': '/query-stream' }).end(JSON.stringify({ sql: LOOKUP }))
  const frames: unknown[] = []
  request.on('data', (frame) => frames.push(JSON.parse(String(frame))))
  const [[headers]] = await Promise.all([once(request, 'response'), once(request, 'end')])
  expect([headers, frames]).toMatchObject([{ ':status': 200, 'content-type': DELIMITED }, plain])
})

test("a server does not follow a peer's redirect", async () => {
  const peer = createServer(({ url }, response) =>
    response.writeHead(url === '/moved' ? 200 : 307, { location: '/moved', connection: 'close' }).end('[]'),
  )
  onTestFinished(() => void peer.close())
  await once(peer.listen(0, '127.0.0.1'), 'listening')
  const host = { host: '127.0.0.1', port: (peer.address() as AddressInfo).port }
  await expect(new PeerClient('http').fetchStatus(host, {} as never)).rejects.toMatchObject({
    cause: { message: expect.stringContaining('redirect') },
  })
})
