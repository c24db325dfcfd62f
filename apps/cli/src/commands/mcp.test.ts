// @module-tag slow
import { createServer } from 'node:http'
import { Client } from '@modelcontextprotocol/sdk/client/index.js'
import { InMemoryTransport } from '@modelcontextprotocol/sdk/inMemory.js'
import { connect, type Client as KafkaClient } from '@ottla/client'
import { startMcpServer } from '@ottla/mcp'
import { listenLocally } from '@ottla/platform/testing'
import { startPlatform, type TestKafka } from '@ottla/testing'
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest'
import { buildMcpOptions, type McpFlags } from '../mcp/run-mcp.ts'
import { runOttla } from '../testing/run-ottla.ts'

let kafka: TestKafka
let client: KafkaClient

const PAYMENT = {
  type: 'record',
  name: 'Payment',
  fields: [
    { name: 'id', type: 'long' },
    { name: 'card_number', type: 'string' },
  ],
}

beforeAll(async () => {
  const topics = { orders: 3, payments: 1, large: 1, idle: 1 }
  kafka = await startPlatform({ registry: true, connect: true, sql: true, topics, timeout: '2m' })
  client = await connect({ bootstrapServers: kafka.bootstrapServers })
  const orders = Array.from({ length: 60 }, (_, id) => ({
    key: `c-${id % 4}`,
    value: JSON.stringify({ id, email: `user${id}@example.com`, note: 'n'.repeat(300) }),
    partition: id % 3,
  }))
  await client.produce('orders', orders)
  await client.produce('large', [{ value: 'é'.repeat(100_000) }])
  await client.admin.groups.commit('billing', [{ topic: 'orders', partition: 0, offset: 5 }])
  await fetch(`${kafka.registry.url}/subjects/payments-value/versions`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ schema: JSON.stringify(PAYMENT) }),
  })
  await kafka.sql.execute("CREATE STREAM orders (id BIGINT, email STRING) WITH (kafka_topic='orders', format='JSON');")
})

afterAll(async () => {
  await client.close()
  await kafka.close()
})

/** Starts a server for the current test. `call` returns a tool's result, or `{ error }`. */
async function openMcp(flags: Partial<McpFlags> = {}, env = {}) {
  const services = { registry: kafka.registry.url, connect: kafka.connect.url, sql: kafka.sql.url }
  const options = buildMcpOptions({ bootstrapServer: kafka.bootstrapServers, ...services, ...flags }, env)
  const audited: unknown[] = []
  const info = (fields: unknown) => void audited.push(fields)
  const logger = { ...options.platform.logger, withLevel: undefined, info, warn() {}, error: console.error } as never
  const [near, far] = InMemoryTransport.createLinkedPair()
  const server = await startMcpServer({ ...options, platform: { ...options.platform, logger } }, far)
  onTestFinished(() => server.stop())
  const mcp = new Client({ name: 'test', version: '1' })
  await mcp.connect(near)
  const callText = async (name: string, input: Record<string, unknown> = {}) => {
    const { content } = await mcp.callTool({ name, arguments: input })
    return (content as { text: string }[])[0]!.text
  }
  const call = async (name: string, input?: Record<string, unknown>) => JSON.parse(await callText(name, input))
  return { call, callText, audited, tools: (await mcp.listTools()).tools }
}

it('shows topics, lag and schemas', async () => {
  const { call } = await openMcp()
  expect(await call('describe_cluster')).toMatchObject({ brokers: [{ isUp: true }], offline: 0 })
  expect(await call('list_topics', { search: 'orders' })).toMatchObject({ rows: [{ name: 'orders', records: 60 }] })
  expect((await call('describe_topic', { topic: 'orders' })).partitionDetails).toHaveLength(3)
  expect((await call('describe_topic', { topic: 'none' })).error).toContain('There is no topic none')
  expect((await call('get_settings', { type: 'broker', name: '1', all: true })).notes[0]).toContain('Pass page=1')
  expect(await call('list_groups', { topic: 'orders' })).toMatchObject({ rows: [{ id: 'billing', lag: 15 }] })
  const { partitions } = await call('describe_group', { group: 'billing' })
  expect(partitions).toMatchObject([{ end: 20 }, { end: 20 }, { end: 20 }])
  expect(partitions.map(({ offset }: { offset?: number }) => offset)).toEqual([5, undefined, undefined])
  expect((await call('get_lag_history', { group: 'billing' })).rows[0][1]).toBe(15)
  expect(JSON.parse((await call('get_schema', { subject: 'payments-value' })).schema)).toEqual(PAYMENT)
})

it('returns every record once through cursors, within the size limit', async () => {
  const { callText } = await openMcp({ maxResultSize: 4_096 })
  const ids: number[] = []
  let text = await callText('read_records', { topic: 'orders', limit: 25 })
  for (;;) {
    expect(Buffer.byteLength(text)).toBeLessThanOrEqual(4_096)
    const { records, cursor, notes } = JSON.parse(text)
    ids.push(...records.map(({ value }: { value: string }) => JSON.parse(value).id))
    if (cursor === undefined) break
    expect(notes.join()).toContain('was cut')
    text = await callText('read_more_records', { cursor, limit: 25 })
  }
  expect(ids.sort((a, b) => a - b)).toEqual(Array.from({ length: 60 }, (_, id) => id))
  const large = await callText('get_record', { topic: 'large', partition: 0, offset: 0 })
  expect(Buffer.byteLength(large)).toBeLessThanOrEqual(4_096)
  expect(JSON.parse(large).notes[0]).toMatch(/value has \d+ of 100000 characters/)
})

it('changes nothing by default, and leaves no topics or groups', async () => {
  const { call, callText, tools } = await openMcp()
  const names = async () => ({
    topics: (await client.admin.topics.list()).map(({ name }) => name).sort(),
    // Connect's own groups come and go independently of this test.
    groups: (await client.admin.groups.list())
      .map(({ groupId }) => groupId)
      .filter((id) => !id.startsWith('connect'))
      .sort(),
  })
  const before = await names()
  expect(tools.filter(({ annotations }) => !annotations?.readOnlyHint)).toEqual([])
  expect(await callText('delete_topic', { topic: 'orders' })).toContain('not found')
  expect(await callText('read_records', { topic: 'orders', serach: 'a' })).toContain('serach')
  expect(await call('read_records', { topic: 'missing' })).toHaveProperty('error')
  expect((await call('get_settings', { type: 'topic', name: 'missing' })).error).toContain('missing')
  expect((await call('read_records', { topic: 'orders', from: 'earliest' })).records[0]).toMatchObject({ offset: 0 })
  for (const sql of [
    'DROP STREAM orders',
    'SHOW STREAMS; DROP STREAM orders;',
    'DROP STREAM orders; SELECT * FROM orders;',
  ]) {
    expect(await call('query_sql', { sql })).toHaveProperty('error')
  }
  const query = (sql: string, limit: number) => call('query_sql', { sql, limit, waitSeconds: 40 })
  expect(await query('SELECT id FROM orders WHERE id = 7', 1)).toEqual({
    columns: [{ name: 'ID', type: 'BIGINT' }],
    rows: [['7']],
  })
  const stateless = await query('SELECT id + 1 FROM orders WHERE id = 7 EMIT CHANGES; ', 1)
  expect(stateless).toMatchObject({ rows: [['8']] })
  const aggregate = 'SELECT email, COUNT(*) FROM orders GROUP BY email'
  expect(await query(aggregate, 2)).toMatchObject({ rows: [{}, {}] })
  for (const sql of [
    `${aggregate} EMIT CHANGES`,
    `/* a comment */ ${aggregate} emit/**/changes`,
    `WITH counts AS (${aggregate}) SELECT * FROM counts EMIT CHANGES`,
    'SELECT * FROM (SELECT id FROM orders) o EMIT CHANGES',
    'SELECT id FROM orders UNION ALL SELECT id FROM orders EMIT CHANGES',
  ]) {
    expect((await query(sql, 1)).error).toContain('Omit EMIT CHANGES')
  }
  expect((await query(`${aggregate} HAVING email <> ';' EMIT CHANGES`, 1)).error).toContain('no semicolon')
  expect(await names()).toEqual(before)

  const allowed = await openMcp({ allowChanges: true })
  const counts = await allowed.call('query_sql', { sql: `${aggregate} EMIT CHANGES`, limit: 2, waitSeconds: 40 })
  expect(counts).toMatchObject({ rows: [{}, {}], notes: [expect.stringContaining('cut at the limit of 2 rows')] })
  await vi.waitFor(async () => expect(await names()).toEqual(before), { timeout: 60_000, interval: 100 })
})

it('makes and audits changes if they are allowed', async () => {
  const { call, audited } = await openMcp({ allowChanges: true })
  expect(await call('create_topic', { topic: 'weekly', settings: { 'retention.ms': '7d' } })).toEqual({ isDone: true })
  const settings = await call('get_settings', { type: 'topic', name: 'weekly', search: 'retention.ms' })
  expect(settings.rows).toContainEqual(expect.objectContaining({ name: 'retention.ms', value: '604800000' }))
  await client.admin.groups.commit('replay', [{ topic: 'large', partition: 0, offset: 1 }])
  for (const execute of [false, true]) {
    await call('reset_offsets', { group: 'replay', to: 'earliest', execute })
    expect(await client.admin.groups.committed('replay')).toMatchObject([{ offset: execute ? 0 : 1 }])
  }
  expect(audited).toMatchObject([{ action: 'create-topic', address: 'mcp' }, { action: 'reset-offsets' }])

  const retention = { setting: 'retention.ms', value: 1 }
  expect(await call('change_topic_setting', { topic: 'weekly', ...retention })).toMatchObject({ isDone: true })
  const topic = '__consumer_offsets'
  expect((await call('change_topic_setting', { topic, ...retention })).error).toContain('internal topic')
  expect((await call('delete_topic', { topic })).error).toContain('internal topic')
})

it('hides masked fields from reads, searches and filters, and offers no SQL', async () => {
  const { call, callText, tools } = await openMcp({ mask: ['email', 'pay*:cardNumber'], allowChanges: true })
  const value = '{"id":9007199254740993,"card_number":"4111-1111"}'
  expect(await call('write_record', { topic: 'payments', value, valueFormat: 'schema' })).toMatchObject({ offset: 0 })
  const masked = { value: '{"id":9007199254740993,"card_number":"****"}', isMasked: true }
  expect(await call('get_record', { topic: 'payments', partition: 0, offset: 0 })).toMatchObject(masked)
  expect((await call('read_records', { topic: 'payments', text: '740993' })).records).toMatchObject([masked])
  expect((await call('read_records', { topic: 'payments', text: '4111' })).records).toEqual([])
  const filter = 'value.id == 3 || value.email.startsWith("user")'
  const filtered = await callText('read_records', { topic: 'orders', filter })
  expect([JSON.parse(filtered).records.length, filtered.includes('example.com')]).toEqual([1, false])
  expect(tools.filter(({ name }) => name.includes('sql'))).toEqual([])

  // `ottla copy` needs a registry too in order to filter such records, and this file has one running.
  const copy = ['copy', 'payments', 'cards', '-b', kafka.bootstrapServers, '--registry', kafka.registry.url]
  expect((await runOttla(...copy, '--filter', 'value.card_number == "4111-1111"')).err).toContain('1 record copied')
  expect(await call('get_record', { topic: 'cards', partition: 0, offset: 0 })).toMatchObject({ value })
  expect((await runOttla(...copy, '--filter', 'value.card_number == "4111-1111"')).err).toContain('resuming')
  expect((await runOttla(...copy)).err).toContain('resumes only if these flags are the same')
})

it("hides the passwords of connectors, also in Connect's config topic", async () => {
  const { call, callText } = await openMcp()
  const properties = { 'connector.class': 'FileStreamSink', topics: 'idle', 'db.password': 'hunter2' }
  await kafka.connect.putConnector('files', properties)
  await client.admin.createTopic({ name: 'worker-configs', partitions: 1 })
  await client.produce('worker-configs', [{ key: 'connector-files', value: JSON.stringify({ properties }) }])
  for (const text of [
    await callText('describe_connector', { connector: 'files' }),
    await callText('read_records', { topic: 'worker-configs' }),
    await callText('query_sql', { sql: "PRINT 'worker-configs' FROM BEGINNING LIMIT 1", waitSeconds: 40 }),
  ]) {
    expect([text.includes('(hidden)'), text.includes('hunter2')]).toEqual([true, false])
  }
  await kafka.sql.execute("CREATE STREAM raw (text STRING) WITH (kafka_topic='worker-configs', format='KAFKA');")
  onTestFinished(async () => void (await kafka.sql.execute('DROP STREAM raw;')))
  expect((await call('query_sql', { sql: 'SELECT UCASE(text) FROM raw' })).error).toContain('SQL is disabled while RAW')
})

it('protects the topics of services, and reads their secrets only if that is allowed', async () => {
  const { call } = await openMcp({ allowChanges: true })
  await client.admin.createTopic({ name: 'connect-configs', partitions: 1 })
  await client.admin.offsets('connect-configs', 0)
  const own = ['_schemas', 'connect-offsets', 'connect-configs', '_confluent-ksql-default__command_topic']
  for (const topic of own) expect((await call('delete_topic', { topic })).error).toContain('internal topic')
  const topic = 'connect-configs'
  expect((await call('read_records', { topic })).error).toContain('--allow-secret-topics')
  expect((await call('query_sql', { sql: `PRINT '${topic}'` })).error).toContain('ksql.secret.topics.readable')
  const sql = `CREATE STREAM leak (text STRING) WITH (kafka_topic='${topic}', format='KAFKA');`
  expect((await call('run_sql', { sql })).error).toContain('ksql.secret.topics.readable')
  expect(await (await openMcp({ allowSecretTopics: true })).call('read_records', { topic })).toHaveProperty('records')
  const { err } = await runOttla('topics', 'delete', '_schemas', '--dry-run', '-b', kafka.bootstrapServers)
  expect(err).toContain('warning: _schemas is an internal topic')
})

it('reports no rate for a topic that it has only just seen', async () => {
  const { call } = await openMcp()
  const topic = 'unmeasured'
  await client.admin.createTopic({ name: topic, partitions: 1 })
  await expect
    .poll(async () => (await client.admin.topics.list()).map(({ name }) => name), { timeout: 60_000 })
    .toContain(topic)
  const { name, rate } = await call('describe_topic', { topic })
  expect([name, rate]).toEqual([topic, undefined])
})

it('exports Avro decimals to CSV as numbers', async () => {
  const price = { type: 'bytes', logicalType: 'decimal', precision: 9, scale: 2 }
  const schema = JSON.stringify({ type: 'record', name: 'Price', fields: [{ name: 'price', type: price }] })
  const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify({ schema }) }
  const response = await fetch(`${kafka.registry.url}/subjects/prices-value/versions`, request)
  const { id } = (await response.json()) as { id: number }
  await client.admin.createTopic({ name: 'prices', partitions: 1 })
  await client.produce('prices', [{ value: Buffer.from([0, 0, 0, 0, id, 4, 0x07, 0xcf]) }])
  const access = ['-b', kafka.bootstrapServers, '--registry', kafka.registry.url]
  expect((await runOttla('export', 'prices', '-', '--format', 'csv', ...access)).out).toContain('19.99')
})

it('sends Connect and the SQL server each their own login', async () => {
  const logins: string[] = []
  const server = createServer(({ url, headers }, response) => {
    logins.push(`${url} ${headers.authorization}`)
    response.setHeader('content-type', 'application/json').end('[]')
  })
  const port = await listenLocally(server)
  onTestFinished(() => void server.close())
  const address = `127.0.0.1:${port}`
  const { call } = await openMcp({ connect: `http://a:b@${address}`, sql: address }, { OTTLA_SQL_TOKEN: 'token' })
  await call('list_connectors')
  await call('list_sql_sources')
  expect(logins).toEqual(['/connectors?expand=status&lag=true Basic YTpi', '/ksql Bearer token'])
})
