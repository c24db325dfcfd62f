// @module-tag slow
import { type DiskBroker, listenerSettings, plainSettings } from '@ottla/broker/testing'
import { type Client, connect, type NewAcl, Producer, succeeded } from '@ottla/client'
import { KafkaError } from '@ottla/protocol'
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest'
import { FunctionCatalog } from '../functions/catalog.ts'
import { defineHasYielded } from '../testing/slow-function.ts'
import { PATIENCE, startSqlBroker, TestServer } from '../testing/test-server.ts'
import { Permissions } from './cluster/caller.ts'
import { connectService, SqlService, SqlSettings } from './index.ts'

const LOGIN = {
  'security.protocol': 'SASL_PLAINTEXT',
  'sasl.mechanism': 'PLAIN',
  'sasl.jaas.config':
    'org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" password="admin-secret";',
}
const STREAM = "(id STRING KEY, n INT) WITH (VALUE_FORMAT='JSON', PARTITIONS=4, KAFKA_TOPIC="
let broker: DiskBroker
let client: Client

beforeAll(async () => {
  const settings = {
    ...listenerSettings({ SECURE: 'SASL_PLAINTEXT' }),
    ...plainSettings('SECURE', ['admin', 'ann']),
    'sasl.enabled.mechanisms': 'PLAIN',
    'sasl.mechanism.inter.broker.protocol': 'PLAIN',
    'connection.failed.authentication.delay.ms': '0',
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:admin;User:ANONYMOUS',
  }
  broker = await startSqlBroker({ settings })
  client = await connect({ bootstrapServers: broker.bootstrap, ...LOGIN })
}, 120_000)

afterAll(async () => {
  await client?.close()
  await broker?.stop()
})

async function start(
  serviceId: string,
  settings: Record<string, string> = {},
  sharesLogin = true,
): Promise<TestServer> {
  const server = await TestServer.start(
    broker,
    { ...LOGIN, 'ksql.service.id': serviceId, ...settings },
    { sharesLogin },
  )
  onTestFinished(() => server.stop())
  return server
}

const as = (user: string, password = `${user}-secret`) => ({ authorization: `Basic ${btoa(`${user}:${password}`)}` })
const topicNames = async (part: string) =>
  (await client.admin.topics.list()).map(({ name }) => name).filter((name) => name.includes(part))
/** A response is an array only if the statement has succeeded. */
const outcomeOf = (result: { code?: string; message?: string }) =>
  Array.isArray(result) ? 'created' : (result.code ?? result.message)

/** Runs `around` in place of a method of `admin.topics`, in every client. */
function interceptTopics(
  method: 'describe' | 'create' | 'delete',
  around: (call: () => Promise<unknown>, argumentsJson: string) => Promise<unknown>,
): void {
  const prototype = Object.getPrototypeOf(client.admin.topics)
  const original = prototype[method]
  const spy = vi.spyOn(prototype, method).mockImplementation(function (this: unknown, ...given: unknown[]) {
    return around(() => original.apply(this, given), JSON.stringify(given))
  })
  onTestFinished(() => spy.mockRestore())
}

it('shares queries between two servers, routes lookups to the owner, and survives the loss of one', {
  timeout: 120_000,
}, async () => {
  const [a, b] = await Promise.all([start('pair_'), start('pair_')])
  const create = (server: TestServer) => server.ask('/ksql', { ksql: `CREATE STREAM events ${STREAM}'events');` })
  const results = await Promise.all([create(a), create(b)])
  expect(results.map(outcomeOf).sort()).toEqual(['already-exists', 'created'])
  await b.execute('CREATE TABLE sums AS SELECT id, SUM(n) AS n FROM events GROUP BY id;', {
    'processing.guarantee': 'exactly_once_v2',
  })
  const ids = [...'abcdefgh']
  await client.produce(
    'events',
    ids.map((key) => ({ key, value: '{"n":1}' })),
  )
  await vi.waitFor(async () => {
    const servers = Object.values<{ activeStandbyPerQuery: object }>((await a.ask('/clusterStatus')).clusterStatus)
    expect(
      servers.map(({ activeStandbyPerQuery }) => Object.values(activeStandbyPerQuery)[0]?.activePartitions.length),
    ).toEqual([2, 2])
    expect((await a.rows('SELECT * FROM sums;')).sort()).toEqual(ids.map((id) => [id, 1]))
  }, PATIENCE)
  for (const id of ids) expect(await b.rows(`SELECT n FROM sums WHERE id = '${id}';`)).toEqual([[1]])
  await a.stop()
  expect(await b.rows('SELECT COUNT(*) FROM sums;')).toEqual([[8]])
  const replayed = await start('pair_')
  expect((await replayed.execute('SHOW TABLES;'))[0].tables).toMatchObject([{ name: 'SUMS' }])
  expect(await b.ask('/ksql/terminate', { deleteTopicList: ['SUM.*'] })).toMatchObject([
    { commandStatus: { status: 'SUCCESS' } },
  ])
  // A server whose query was still starting removes what it has created after the response.
  await vi.waitFor(
    async () => expect([...(await topicNames('pair_')), ...(await topicNames('SUMS'))]).toEqual([]),
    PATIENCE,
  )
})

it('rejects a CREATE as a duplicate if another server overtakes it after any request about its topic', {
  timeout: 120_000,
}, async () => {
  const [a, b] = await Promise.all([start('overtaken_'), start('overtaken_')])
  let overtake: { topic: string; requestsLeft: number; run: () => Promise<unknown> } | undefined
  for (const method of ['describe', 'create'] as const) {
    interceptTopics(method, async (call, given) => {
      const result = await call()
      if (overtake !== undefined && given.includes(overtake.topic) && --overtake.requestsLeft === 0)
        await overtake.run()
      return result
    })
  }
  for (let requestCount = 1; ; requestCount++) {
    const topic = `overtaken${requestCount}`
    const ksql = `CREATE STREAM ${topic} ${STREAM}'${topic}');`
    overtake = { topic, requestsLeft: requestCount, run: () => b.execute(ksql) }
    const outcome = outcomeOf(await a.ask('/ksql', { ksql }))
    expect(outcome, `after request ${requestCount}`).toBe(overtake.requestsLeft > 0 ? 'created' : 'already-exists')
    if (outcome === 'created') return expect(requestCount).toBeGreaterThan(4)
  }
})

it('makes a CREATE wait until the DROP of another server has deleted the same topic', async () => {
  const settings = { 'ksql.server.command.response.timeout.ms': '60000' }
  const [a, b] = await Promise.all([start('dropped_', settings), start('dropped_', settings)])
  await a.execute(`CREATE STREAM doomed ${STREAM}'reused');`)
  let creating: Promise<unknown> | undefined
  let describedCount = 0
  interceptTopics('describe', (call, given) => {
    if (creating !== undefined && given.includes('reused')) describedCount++
    return call()
  })
  interceptTopics('delete', async (call) => {
    creating ??= b.execute(`CREATE STREAM heir ${STREAM}'reused');`)
    // A CREATE that did not wait would have finished long before it had asked this often.
    await Promise.race([creating, vi.waitUntil(() => describedCount > 5, PATIENCE)])
    return call()
  })
  await a.execute('DROP STREAM doomed DELETE TOPIC;')
  await creating
  expect(await topicNames('reused')).toEqual(['reused'])
}, 120_000)

it('counts all of a backlog in a window without grace, and describes the query without its variables', {
  timeout: 120_000,
}, async () => {
  const server = await start('backlog_')
  const count = 400
  await server.execute(`CREATE STREAM late ${STREAM}'late');`)
  await client.produce(
    'late',
    Array.from({ length: count }, (_, n) => ({
      partition: n % 4,
      value: `{"n":${n % 3}}`,
      timestampMs: Date.now() + (n - count) * 10_000,
    })),
  )
  const query = (size: string) =>
    `CREATE TABLE counted AS SELECT n, COUNT(*) c FROM late WINDOW TUMBLING (SIZE ${size} MINUTES, RETENTION 1 DAY, GRACE PERIOD 0 SECONDS) GROUP BY n;`
  await server.execute(`DEFINE size='5'; ${query(`\${size}`)}`, { 'auto.offset.reset': 'earliest' })
  await vi.waitFor(async () => expect(await server.rows('SELECT SUM(c) FROM counted;')).toEqual([[count]]), PATIENCE)
  expect((await server.execute('DESCRIBE counted EXTENDED;'))[0].sourceDescription.statement).toBe(query('5'))
})

it('names the remedies if a query fails at a result that is too large', async () => {
  const server = await start('large_', { 'ksql.streams.producer.max.request.size': '1000' })
  const [, { commandStatus }] = await server.execute(
    `CREATE STREAM small ${STREAM}'small'); CREATE STREAM padded AS SELECT id, LPAD(id, 2000, 'x') FROM small;`,
  )
  await client.produce('small', [{ key: 'a', value: '{"n":1}' }])
  await vi.waitFor(
    async () =>
      expect(JSON.stringify(await server.execute(`EXPLAIN ${commandStatus.queryId};`))).toMatch(
        /over max.request.size.*ksql.fail.on.production.error=false/,
      ),
    PATIENCE,
  )
}, 120_000)

it.each([
  ['newer_', '{"version":99,"commandId":"x"}', 'from a newer release'],
  ['corrupt_', '{"version":1,', 'is corrupt'],
])(
  'stops at a command that it cannot apply in the service %s, until the operator skips it',
  async (serviceId, value, problem) => {
    const server = await start(serviceId)
    await server.execute('CREATE TYPE known AS INT;')
    const [written] = await client.produce(`_confluent-ksql-${serviceId}_command_topic`, [{ value }])
    await expect(server.execute('CREATE TYPE later AS INT;')).rejects.toThrow(problem)
    expect(Object.keys((await server.execute('SHOW TYPES;'))[0].types)).toEqual(['KNOWN'])
    expect(await server.ask('/healthcheck')).toMatchObject({ isHealthy: false })
    const skipping = await start(serviceId, { 'ksql.commands.skip.offsets': String(written!.offset) })
    expect(await skipping.execute('CREATE TYPE later AS INT;')).toMatchObject([
      { commandStatus: { status: 'SUCCESS' } },
    ])
  },
)

it('does not start a query at the offsets of an earlier statement that could not be written', async () => {
  const server = await start('retried_')
  await server.execute(`CREATE STREAM early ${STREAM}'early');`)
  await client.produce('early', [{ key: 'a', value: '{"n":1}' }])
  const commit = vi.spyOn(Producer.prototype, 'commit').mockRejectedValueOnce(new KafkaError('UNKNOWN_SERVER_ERROR'))
  onTestFinished(() => commit.mockRestore())
  const create = 'CREATE STREAM early_copy AS SELECT * FROM early;'
  await expect(server.execute(create)).rejects.toThrow('UNKNOWN_SERVER_ERROR')
  await server.execute(create, { 'auto.offset.reset': 'earliest' })
  await vi.waitFor(async () => expect(await server.rows('SELECT * FROM early_copy;')).toEqual([['a', 1]]), PATIENCE)
})

it('removes what the push query of a crashed server has left behind', async () => {
  const old = '_confluent-ksql-swept_transient_ORDERS_1700000000000123456'
  const young = `_confluent-ksql-swept_transient_ORDERS_${Date.now() + 600_000}123456`
  const scalable = old.replace('transient', 'SCALABLE_PUSH_QUERY')
  succeeded(
    await client.admin.topics.create([old, scalable, young].map((id) => ({ name: `${id}-Aggregate-changelog` }))),
  )
  await start('swept_')
  await vi.waitFor(
    async () =>
      expect((await topicNames('swept_')).filter((name) => name.includes('ORDERS'))).toEqual([
        `${young}-Aggregate-changelog`,
      ]),
    PATIENCE,
  )
})

it('lets other work run between rows that take long to evaluate', async () => {
  const options = { sharesLogin: true, functions: new FunctionCatalog([defineHasYielded()]) }
  const server = await TestServer.start(broker, { ...LOGIN, 'ksql.service.id': 'slow_' }, options)
  onTestFinished(() => server.stop())
  await server.execute(`CREATE STREAM heavy ${STREAM}'heavy');`)
  await client.produce('heavy', Array(3).fill({ key: 'a', value: '{"n":1}' }))
  for (const clause of ['', 'EMIT CHANGES LIMIT 3']) {
    const rows = await server.rows(`SELECT HAS_YIELDED(n) FROM heavy ${clause};`, { 'auto.offset.reset': 'earliest' })
    expect(rows).toEqual([[true], [true], [true]])
  }
})

it("ends a push query when its user's login is no longer valid", async () => {
  const server = await start('expired_', { 'ksql.authorization.cache.expiry.time.secs': '1' })
  await server.execute(`CREATE STREAM watched ${STREAM}'watched');`)
  const running = await server.send('/query', { ksql: 'SELECT * FROM watched EMIT CHANGES;' })
  const check = vi.spyOn(Permissions.prototype, 'allows')
  onTestFinished(() => check.mockRestore())
  check.mockRejectedValue(new KafkaError('SASL_AUTHENTICATION_FAILED', 'the token has expired'))
  expect(await running.text()).toContain('SASL_AUTHENTICATION_FAILED')
})

it('runs a file without a command topic in headless mode', async () => {
  const settings = SqlSettings.parse(
    Object.entries({ ...LOGIN, 'bootstrap.servers': broker.bootstrap, 'ksql.service.id': 'headless_' }),
  )
  const options = { client: await connectService(settings, broker.platform), settings, logger: broker.platform.logger }
  onTestFinished(() => options.client.close())
  await expect(SqlService.start(options, { statements: 'SHOW STREAMS;' })).rejects.toThrow(
    'A headless server runs only',
  )
  const statements = `CREATE STREAM raw ${STREAM}'raw'); CREATE STREAM doubled WITH (PARTITIONS=1) AS SELECT id, n * 2 AS n FROM raw;`
  const service = await SqlService.start(options, { statements })
  await client.produce('raw', [{ key: 'a', value: '{"n":21}' }])
  for await (const { value } of client.read({ topic: 'DOUBLED', partition: 0, from: 'earliest' })) {
    expect(String(Buffer.from(value!))).toBe('{"N":42}')
    break
  }
  await service.stop()
  expect(await topicNames('headless_')).toEqual(['_confluent-ksql-headless__plans'])
})

it("lets a user read and write through SQL only what the broker's ACLs allow", {
  timeout: 120_000,
}, async () => {
  const server = await start('secured_', { 'ksql.authorization.cache.expiry.time.secs': '1' }, false)
  const run = (user: string, ksql: string) =>
    server.ask(/^(SELECT|PRINT)/.test(ksql) ? '/query' : '/ksql', { ksql }, as(user))
  const created = await run(
    'admin',
    `CREATE STREAM open ${STREAM}'open'); CREATE STREAM secret ${STREAM}'secret'); CREATE TABLE totals AS SELECT id, SUM(n) FROM secret GROUP BY id;`,
  )
  const acl = (resourceName: string, operation: NewAcl['operation'], more = {}): NewAcl => ({
    principal: 'User:ann',
    permission: 'allow',
    resourceType: 'topic',
    resourceName,
    operation,
    ...more,
  })
  succeeded(
    await client.admin.acls.create([
      acl('open', 'read'),
      acl('secret', 'describe'),
      acl('TOTALS', 'describe'),
      acl('ANN', 'all'),
    ]),
  )
  await vi.waitFor(async () => expect(await run('ann', 'SELECT * FROM open;')).toHaveLength(2), PATIENCE)
  for (const headers of [{}, as('ann', 'wrong')])
    expect((await server.send('/info', undefined, headers)).status).toBe(401)
  const { queryId } = created[2].commandStatus
  for (const denied of [
    'SELECT * FROM secret;',
    'SELECT * FROM secret EMIT CHANGES;',
    'SELECT id, COUNT(*) FROM secret GROUP BY id EMIT CHANGES;',
    'SELECT * FROM open JOIN totals ON open.id = totals.id EMIT CHANGES;',
    "SELECT * FROM totals WHERE id = 'a';",
    "SELECT * FROM totals WHERE id = 'b';",
    'PRINT secret FROM BEGINNING;',
    "INSERT INTO open VALUES ('a', 1);",
    'INSERT INTO secret SELECT * FROM open;',
    'CREATE STREAM ann AS SELECT * FROM secret;',
    'CREATE STREAM other AS SELECT * FROM open;',
    `CREATE STREAM copy ${STREAM}'secret');`,
    "SET 'errors.dead.letter.queue.topic.name' = 'secret'; CREATE STREAM ann AS SELECT * FROM open;",
    'DROP TABLE totals;',
    'DROP STREAM open DELETE TOPIC;',
    `TERMINATE ${queryId};`,
    `ALTER QUERY ${queryId} SET 'commit.interval.ms' = '1';`,
  ]) {
    expect(await run('ann', denied), denied).toMatchObject({ error_code: 40301 })
  }
  const range = { min: 0, max: 0 }
  const read = { table: queryId, partitions: [0], windowStart: range, windowEnd: range }
  expect(await server.ask('/internal/v1/table-rows', read, as('ann'))).toMatchObject({ error_code: 40301 })
  expect(await server.ask('/ksql/terminate', {}, as('ann'))).toMatchObject({ error_code: 40301 })
  expect(JSON.stringify(await run('admin', 'SHOW PROPERTIES;'))).not.toContain('admin-secret')
  expect(await run('ann', 'CREATE STREAM ann AS SELECT * FROM open;')).toMatchObject([
    { commandStatus: { status: 'SUCCESS' } },
  ])
  const running = await server.send(
    '/query',
    { ksql: 'SELECT id, COUNT(*) FROM open GROUP BY id EMIT CHANGES;' },
    as('ann'),
  )
  await client.admin.acls.delete([acl('open', 'read')])
  expect(await running.text()).toContain('"error_code":40301')
})

it("applies the brokers' ACLs to the columns and the streams of other users", async () => {
  const server = await start('columns_', {}, false)
  const ask = async (user: string, ksql: string) =>
    JSON.stringify(await server.ask(/^(SELECT|WITH)/.test(ksql) ? '/query' : '/ksql', { ksql }, as(user)))
  const grant = (operation: 'read' | 'write') =>
    client.admin.acls.create([
      { principal: 'User:ann', permission: 'allow', resourceType: 'topic', resourceName: 'pay', operation },
    ])
  const declare = (name: string) =>
    `CREATE STREAM ${name} (bonus INT) WITH (KAFKA_TOPIC='pay', FORMAT='JSON', PARTITIONS=1);`
  await ask('admin', `${declare('pay')} ${declare('spare')} CREATE STREAM pay2 AS SELECT * FROM pay;`)
  // Only the catalog has the name in upper case, as it would have an inferred one.
  for (const text of [
    'DESCRIBE pay;',
    'DESCRIBE pay2 EXTENDED;',
    'SHOW STREAMS EXTENDED;',
    'SHOW QUERIES EXTENDED;',
    'EXPLAIN SELECT * FROM pay;',
    'SELECT bonu FROM pay;',
    'WITH pay AS (SELECT bonu FROM pay) SELECT * FROM pay EMIT CHANGES;',
    'SHOW TYPES; INSERT INTO pay (bonu) VALUES (1);',
    'CREATE STREAM x AS SELECT bonu FROM (SELECT * FROM pay);',
    'ALTER STREAM pay ADD COLUMN bonus INT;',
    "CREATE OR REPLACE STREAM pay (n INT) WITH (KAFKA_TOPIC='pay', FORMAT='JSON');",
  ]) {
    expect(await ask('admin', text)).toContain('BONUS')
    expect(await ask('ann', text), text).not.toContain('BONUS')
  }
  await grant('read')
  await vi.waitFor(async () => expect(await ask('ann', 'DESCRIBE pay;')).toContain('BONUS'), PATIENCE)
  for (const text of ['DROP STREAM spare;', 'ALTER STREAM spare ADD COLUMN m INT;'])
    expect(await ask('ann', text)).toContain('needs Write')
  for (const text of [declare('own'), 'DROP STREAM own;']) expect(await ask('ann', text)).toContain('SUCCESS')
  await grant('write')
  await vi.waitFor(async () => expect(await ask('ann', 'DROP STREAM spare;')).toContain('SUCCESS'), PATIENCE)
})
