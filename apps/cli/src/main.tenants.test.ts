// @ts-nocheck

import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { expect, onTestFinished, test, vi } from 'vitest'
import { runOttla } from './testing/run-ottla.ts'
import { ALL_SERVICES, createSite, eventually, formatNode } from './testing/secured-platform.ts'
import { addTeams, connectorLoginOf } from './testing/team-grants.ts'
import { EXEMPT_ROUTES, listTenantRequests } from './testing/tenant-requests.ts'

/** Facts about the shop's topics that no request of the other team contains. */
const FACTS = /shop\.(ledger|totals)|surcharge|zebra|987654321|shop-secret/i

/** Makes every server of a process append its routes to a file, so that the test cannot miss a new one. */
const listRoutesInto = (file) => `
  import { subscribe } from 'node:diagnostics_channel'
  import { appendFileSync } from 'node:fs'
  subscribe('fastify.initialization', ({ fastify }) => {
    const routes = []
    fastify.addHook('onRoute', ({ method, url }) => void (typeof method === 'string' && routes.push([method, url])))
    fastify.server.once('listening', () =>
      appendFileSync(${JSON.stringify(file)}, JSON.stringify([fastify.server.address().port, routes]) + '\\n'))
  })`

const preview = (text: string, schemas: object[] = []) =>
  `PREVIEW '${JSON.stringify({ statements: [{ text }], topics: [], schemas }).replaceAll("'", "''")}'`
/** The client describes the tables of a live view, so it can name any topic. */
const liveView = (verb: string, name: string, sync: string, topic: string) => {
  const database = { version: 17, timeZone: 'UTC', sortsBytes: true, cases: 'ascii', searchPath: ['public'], enums: [] }
  const tables = [{ schema: 'public', name: 't', topic, key: ['n'], columns: [{ name: 'n', type: 'integer' }] }]
  const request = { name, sync, query: 'SELECT n FROM t', placeholder: '?', database, tables }
  return `${verb} VIEW ${name} '${JSON.stringify(request)}'`
}
const STATEMENTS = [
  liveView('PREVIEW', 'own', 'hr', 'hr.staff'),
  ...['PREVIEW', 'APPLY'].flatMap((verb) => [
    liveView(verb, 'spy', 'hr', 'shop.orders'),
    liveView(verb, 'spy', 'shop', 'hr.staff'),
    liveView(verb, 'orders', 'hr', 'hr.staff'),
  ]),
  preview("CREATE OR REPLACE STREAM orders (n INT) WITH (KAFKA_TOPIC='hr.staff', FORMAT='JSON');"),
  preview("CREATE OR REPLACE STREAM staff WITH (KAFKA_TOPIC='shop.orders', VALUE_FORMAT='AVRO');"),
  preview('CREATE OR REPLACE STREAM staff AS SELECT * FROM orders;'),
  preview('', [{ subject: 'hr.staff-value', schema: '', references: [{ subject: 'shop.orders-value' }] }]),
  ...['STREAMS', 'TABLES', 'QUERIES', 'TOPICS'].flatMap((what) => [`SHOW ${what}`, `SHOW ${what} EXTENDED`]),
  ...['SHOW CONNECTORS', 'SHOW TYPES', 'DESCRIBE STREAMS', 'DESCRIBE TABLES EXTENDED', 'DESCRIBE FUNCTION ABS'],
  ...['DESCRIBE orders', 'DESCRIBE totals EXTENDED', 'DESCRIBE ledgr', 'DESCRIBE CONNECTOR `shop.report`'],
  ...['EXPLAIN QUERY_ID', 'EXPLAIN CTAS_TOTALS_9', 'EXPLAIN SELECT * FROM totals EMIT CHANGES', 'SELECT * FROM totals'],
  ...['SELECT * FROM ledgr', "PRINT 'shop.orders' FROM BEGINNING", "ASSERT TOPIC 'shop.orders' WITH (PARTITIONS=9)"],
  ...["ASSERT SCHEMA SUBJECT 'shop.orders-value'", 'ASSERT SCHEMA ID 1', "INSERT INTO ledger VALUES ('a')"],
  "CREATE STREAM mine WITH (KAFKA_TOPIC='shop.orders', VALUE_FORMAT='AVRO')",
  "CREATE STREAM mine WITH (KAFKA_TOPIC='hr.copy') AS SELECT * FROM ledger",
  "CREATE OR REPLACE STREAM ledger (n INT) WITH (KAFKA_TOPIC='hr.staff', FORMAT='JSON')",
  "CREATE STREAM ledger (n INT) WITH (KAFKA_TOPIC='hr.staff', FORMAT='JSON')",
  "CREATE STREAM IF NOT EXISTS ledger (n INT) WITH (KAFKA_TOPIC='hr.staff', FORMAT='JSON')",
  ...[
    'INSERT INTO ledger SELECT * FROM staff',
    'ALTER STREAM ledger ADD COLUMN n INT',
    'ALTER STREAM staff SWAP WITH ledger',
    'REBUILD TABLE totals',
    'REBUILD PARTIAL TABLE totals AS SELECT * FROM staff',
    'REBUILD TABLE staff AS SELECT * FROM ledger',
  ],
  ...[
    'DROP STREAM orders',
    'DROP TABLE totals DELETE TOPIC',
    'DROP CONNECTOR `shop.report`',
    'TERMINATE QUERY_ID',
    'PAUSE ALL',
  ],
  ...["ALTER QUERY QUERY_ID SET 'commit.interval.ms'='1'", "CREATE SINK CONNECTOR `shop.report` WITH ('a'='b')"],
]
const FLINK_STATEMENTS = [
  ...[
    'SHOW VIEWS',
    'RESET',
    'SELECT * FROM ledger',
    'SELECT * FROM costs',
    'CREATE VIEW mine AS SELECT * FROM ledger',
    'DROP VIEW costs',
    'CREATE VIEW IF NOT EXISTS costs AS SELECT * FROM staff',
    'CREATE TABLE IF NOT EXISTS costs (n INT)',
  ],
  ...[
    'INSERT INTO staff SELECT 1 FROM ledger',
    "INSERT INTO ledger VALUES ('a')",
    'CREATE TABLE mine AS SELECT * FROM ledger',
  ],
]
const FLINK = "SET 'ksql.dialect'='flink'; "
/** The kinds of statement that name no topic, stream, table, query or connector. */
const HARMLESS = ['createType', 'dropType', 'set', 'unset', 'define', 'undefine', 'alterSystem', 'statementSet']

// The snapshot classifies each route and statement by its response to the other team. A new one fails until it is there.
test('two teams share all services with the permissions of the manual, and learn nothing of each other', {
  tags: 'slow',
  timeout: 400_000,
}, async () => {
  const site = createSite()
  const node = await formatNode(site, 'shared', 'store')
  await node.start(['schema-registry'])
  const admin = await node.logIn('admin')
  const settings = await addTeams(node, ['shop', 'hr'])
  await admin.admin.scramUsers.set([{ user: 'auditor', mechanism: 'SCRAM-SHA-512', password: 'auditor-secret' }])
  await node.ottla(
    'acls allow auditor --operation describe --operation describe-configs --cluster --topic shop.ledger --yes',
  )
  const [preload, routeFile] = ['list-routes.mjs', 'routes'].map((name) => join(site, name))
  writeFileSync(preload, listRoutesInto(routeFile))
  await node.start(ALL_SERVICES, node.writeLogin('services', settings), ['--import', pathToFileURL(preload).href])

  async function call(user, service, method, path, body, more = {}) {
    const headers = {
      authorization: `Basic ${btoa(`${user}:${user}-secret`)}`,
      ...(body && { 'content-type': 'application/json' }),
      ...more,
    }
    const response = await fetch(`http://${node.addressOf(service)}${path}`, {
      method,
      headers,
      redirect: 'manual',
      ...(body && { body: JSON.stringify(body) }),
    })
    // An endless stream of events is judged by its first one.
    if (response.headers.get('content-type')?.includes('event-stream')) {
      const reader = response.body.getReader()
      const { value } = await reader.read()
      await reader.cancel()
      return { status: response.status, text: Buffer.from(value ?? []).toString() }
    }
    return { status: response.status, text: await response.text(), headers: response.headers }
  }
  async function succeed(...args) {
    const { status, text } = await call(...args)
    expect(status, text).toBeLessThan(300)
    return text && JSON.parse(text)
  }
  const sql = (user, ksql) => [
    user,
    'sql',
    'POST',
    /(^|; )(SELECT|PRINT)/.test(ksql) ? '/query' : '/ksql',
    { ksql: `${ksql};`, streamsProperties: { 'auto.offset.reset': 'earliest' } },
  ]

  // The shop builds the tutorial's pipeline, and runs the first example of each service.
  const shop = await node.logIn('shop')
  await shop.admin.createTopic({ name: 'shop.orders', partitions: 1, configs: { 'retention.ms': '987654321' } })
  await shop.admin.createTopic({ name: 'shop.ledger', partitions: 1 })
  const schema = JSON.stringify({
    type: 'record',
    name: 'Order',
    fields: [
      { name: 'item', type: 'string' },
      { name: 'surcharge', type: 'int' },
    ],
  })
  const { id } = await succeed('shop', 'schema-registry', 'POST', '/subjects/shop.orders-value/versions', { schema })
  await succeed(
    'shop',
    'rest',
    'POST',
    '/topics/shop.orders',
    { value_schema_id: id, records: [{ value: { item: 'zebra', surcharge: 7 } }] },
    { 'content-type': 'application/vnd.kafka.avro.v2+json' },
  )
  await shop.produce('shop.ledger', [{ value: '{"item":"zebra"}' }])
  const created = await succeed(
    ...sql(
      'shop',
      `CREATE STREAM orders WITH (KAFKA_TOPIC='shop.orders', VALUE_FORMAT='AVRO');
    CREATE STREAM ledger (surcharge STRING) WITH (KAFKA_TOPIC='shop.ledger', VALUE_FORMAT='JSON');
    CREATE TABLE totals WITH (KAFKA_TOPIC='shop.totals') AS SELECT item, SUM(surcharge) surcharge FROM orders GROUP BY item`,
    ),
  )
  const { queryId } = created.at(-1).commandStatus
  await succeed(...sql('shop', `${FLINK}CREATE VIEW costs AS SELECT surcharge FROM ledger`))
  const report = {
    'connector.class': 'JdbcSinkConnector',
    'connection.url': `jdbc:sqlite:${join(site, 'report.db')}`,
    topics: 'shop.totals',
    'table.name.format': 'totals',
    'auto.create': true,
    'audit.url': 'http://127.0.0.1:1/hook?api_key=shop-secret',
    'errors.deadletterqueue.context.headers.enable': true,
    'audit.account.key': 'key-of-shop-secret',
    'key.converter': 'org.apache.kafka.connect.storage.StringConverter',
    'value.converter': 'io.confluent.connect.avro.AvroConverter',
    'value.converter.schema.registry.url': `http://${node.addressOf('schema-registry')}`,
  }
  const putReport = (user, name, config) => call(user, 'connect', 'PUT', `/connectors/${name}/config`, config)
  expect(await putReport('shop', 'shop.report', report)).toMatchObject({
    status: 403,
    text: expect.stringContaining('consumer.override.sasl.jaas.config'),
  })
  for (const setting of ['connection.password', 'connector.class']) {
    const borrowing = { ...report, ...connectorLoginOf('shop'), [setting]: `\${env:SECRET}` }
    expect((await putReport('shop', 'shop.report', borrowing)).text).toContain('uses a config provider')
  }
  await succeed('shop', 'connect', 'PUT', '/connectors/shop.report/config', { ...report, ...connectorLoginOf('shop') })
  await succeed('admin', 'tables', 'POST', '/tables', { topic: 'shop.ledger', name: 'sales' })
  await eventually(async () => {
    expect(await succeed('shop', 'connect', 'GET', '/connectors/shop.report/offsets')).toMatchObject({ offsets: [{}] })
    expect((await call(...sql('shop', 'SELECT * FROM totals'))).text).toContain('zebra')
    expect(await succeed('shop', 'tables', 'GET', '/tables/default.sales')).toMatchObject({ rows: 1 })
  })
  await succeed(...sql('hr', "CREATE STREAM staff (n INT) WITH (KAFKA_TOPIC='hr.staff', FORMAT='AVRO', PARTITIONS=1)"))

  // A connector's login limits its topics, and an auditor sees it without its secrets.
  await putReport('hr', 'hr.theft', { ...report, topics: 'shop.orders', ...connectorLoginOf('hr') })
  await eventually(async () =>
    expect((await call('hr', 'connect', 'GET', '/connectors/hr.theft/status')).text).toMatch(
      /FAILED.*KafkaError: topic shop.orders/,
    ),
  )
  await succeed('hr', 'connect', 'DELETE', '/connectors/hr.theft')
  for (const path of ['?expand=info', '/shop.report', '/shop.report/config', '/shop.report/tasks']) {
    const { text } = await call('auditor', 'connect', 'GET', `/connectors${path}`)
    expect.soft([text.includes('shop.totals'), text.includes('shop-secret')], text).toEqual([true, false])
    expect.soft(text).toContain('"auto.create":"true"')
  }
  expect((await call('auditor', 'connect', 'DELETE', '/connectors/shop.report')).status).toBe(403)

  expect.soft((await call(...sql('auditor', `${FLINK}CREATE VIEW seen AS SELECT * FROM ledger`))).status).toBe(403)
  const urls = ['connect', 'tables', 'sql'].map((one) => [
    `OTTLA_${one.toUpperCase()}_URL`,
    `http://${node.addressOf(one)}`,
  ])
  for (const [name, url] of urls) vi.stubEnv(name, url)
  onTestFinished(() => void vi.unstubAllEnvs())
  expect
    .soft((await runOttla('gaps', 'list', '--command-config', node.writeLogin('hr', {}))).err)
    .toMatch(/links was not checked: .*permission/)
  for (const command of ['gaps list', 'cluster health --services']) {
    const login = ['--command-config', node.writeLogin('hr', {}), '--user', 'hr:hr-secret']
    const { code, out, err } = await runOttla(...command.split(' '), ...login)
    expect.soft(code, out + err).toBe(0)
    expect.soft(out + err).not.toMatch(/shop/)
  }

  const outcomes = []
  const judge = (what, { status, text }) => {
    expect.soft(text, what).not.toMatch(FACTS)
    if (what.includes('costs')) expect.soft(text, `${what} names the source of the view`).not.toMatch(/ledger/i)
    outcomes.push(`${what} ${status}${status < 300 && /shop/.test(text) ? ' repeats a name of the request' : ''}`)
  }
  outcomes.push(`sql statements: ${listStatementKinds().join(' ')}`)
  for (const statement of STATEMENTS)
    judge(`sql ${statement}`, await call(...sql('hr', statement.replace('QUERY_ID', queryId))))
  for (const statement of FLINK_STATEMENTS) judge(`sql flink ${statement}`, await call(...sql('hr', FLINK + statement)))

  const { clusterId } = admin.metadata
  for (const line of readFileSync(routeFile, 'utf8').trim().split('\n')) {
    const [port, routes] = JSON.parse(line)
    const service = ALL_SERVICES.find((one) => node.addressOf(one).endsWith(`:${port}`))
    for (const [method, url] of routes) {
      if (['HEAD', 'OPTIONS'].includes(method) || /.\/$|^\/kafka\//.test(url)) continue
      const values = describeShop(service, url, { id, queryId, clusterId, schema })
      const path = url
        .replace(/::/g, '\0')
        .replace(/:(\w+)(\([^/]*\))?/g, (_, name) => values[name] ?? values.other)
        .replace('*', values.rest)
        .replace(/\0/g, ':')
      const query = service === 'console' ? `?${new URLSearchParams(values)}` : ''
      const body = ['GET', 'DELETE'].includes(method) ? undefined : values
      const headers = service === 'console' ? await signIn(call, 'hr') : {}
      judge(`${service} ${method} ${url}`, await call('hr', service, method, path + query, body, headers))
    }
  }
  const invalid = outcomes.flatMap((line) => /^(\S+ [A-Z]+ \/\S*) (400|415|422)$/.exec(line)?.[1] ?? [])

  // An invalid body is rejected before any permission is checked, so each such route also gets one that works.
  const ownSchema = JSON.stringify({ type: 'record', name: 'Order', fields: [{ name: 'item', type: 'string' }] })
  for (const name of ['hr.orders', 'hr.ledger']) await admin.admin.createTopic({ name, partitions: 1 })
  const avro = { 'content-type': 'application/vnd.kafka.avro.v2+json' }
  await succeed(
    'hr',
    'rest',
    'POST',
    '/topics/hr.orders',
    { value_schema: ownSchema, records: [{ value: { item: 'pen' } }] },
    avro,
  )
  const associations = [{ subject: 'shop.orders-value' }]
  await succeed('shop', 'schema-registry', 'POST', '/associations', {
    resourceName: 'shop.orders',
    resourceNamespace: clusterId,
    resourceId: 'zebra',
    associations,
  })
  for (const team of ['hr', 'shop']) {
    await admin.admin.groups.commit(`${team}.idle`, [{ topic: `${team}.orders`, partition: 0, offset: 1 }])
    await succeed(
      ...sql(team, `CREATE STREAM ${team}_in (item STRING) WITH (KAFKA_TOPIC='${team}.ledger', FORMAT='JSON')`),
    )
  }
  const { 'audit.url': _url, 'audit.account.key': _key, ...plain } = report
  const requests = listTenantRequests(clusterId, queryId, { ...plain, topics: 'hr.staff', ...connectorLoginOf('hr') })
  const covered = new Set([...requests.map(({ route }) => route), ...Object.keys(EXEMPT_ROUTES)])
  expect.soft(invalid.filter((route) => !covered.has(route.replace('/contexts/:context', '')))).toEqual([])
  const sessions = { hr: await signIn(call, 'hr'), admin: await signIn(call, 'admin') }
  for (const { route, content, owner } of requests) {
    const [service, method] = route.split(' ')
    const parts = JSON.stringify(content).split('TEAM')
    /** Sends the request with the shop's name in one place, and finds the errors inside a batch too. */
    const send = async (user, foreign) => {
      const sent = parts.reduce((text, part, index) => text + (index === foreign ? 'shop' : 'hr') + part)
      const { status, text } = await call(
        user,
        service,
        method,
        ...JSON.parse(sent),
        service === 'console'
          ? sessions[user]
          : route.startsWith('rest POST /topics')
            ? { 'content-type': 'application/vnd.kafka.binary.v2+json' }
            : {},
      )
      const inner = /"error_code":([45]\d\d)/.exec(text)?.[1]
      return {
        status: status < 300 ? Number(inner ?? status) : status,
        text: sent.includes('shop.ledger') ? text.replaceAll('shop.ledger', '') : text,
      }
    }
    for (let foreign = owner === 'admin' ? 0 : 1; foreign < parts.length; foreign++)
      judge(
        `${route}, valid, with ${foreign === 0 ? 'its own names' : `the other team's name ${foreign}`}:`,
        await send('hr', foreign),
      )
    // An earlier request may have started a rebalance, or changed metadata that has not spread yet.
    await eventually(async () => {
      const { status, text } = await send(owner, 0)
      expect(status, `${route}: ${text}`).toBeLessThan(300)
    })
  }
  // Two of these requests take a foreign name, which must then give no access and block nobody.
  await succeed('hr', 'schema-registry', 'PUT', '/config/hr.alias-value', { alias: 'shop.orders-value' })
  const alias = '/subjects/hr.alias-value/versions'
  judge('schema-registry read through an alias', await call('hr', 'schema-registry', 'GET', `${alias}/1`))
  judge(
    'schema-registry write through an alias',
    await call('hr', 'schema-registry', 'POST', alias, { schema: ownSchema }),
  )
  expect.soft((await call('shop', 'rest', 'POST', '/consumers/shop.offsets', { name: 'one' })).status).toBe(200)
  await expect(`${outcomes.sort().join('\n')}\n`).toMatchFileSnapshot('../testdata/tenant-outcomes.txt')
  expect((await call(...sql('shop', 'SELECT * FROM totals'))).text).toContain('zebra')
  expect(await succeed('shop', 'connect', 'GET', '/connectors/shop.report/status')).toMatchObject({
    connector: { state: 'RUNNING' },
  })
})

/** Returns a value for each parameter and field that a route may have, which names something of the shop's. */
function describeShop(service, url, { id, queryId, clusterId, schema }) {
  const [topic, subject, group] = ['shop.orders', 'shop.orders-value', 'connect-shop.report']
  const byWord = {
    connector: 'shop.report',
    table: service === 'sql' ? 'TOTALS' : 'default.sales',
    subject,
    schema: subject,
    group,
  }
  const name = Object.entries(byWord).find(([word]) => url.includes(word))?.[1] ?? topic
  return {
    name,
    topic,
    topic_name: topic,
    subject,
    schema,
    id: /group/.test(url) ? group : id,
    version: 1,
    other: 0,
    group,
    consumer_group_id: group,
    cluster_id: clusterId,
    broker_id: 1,
    partition: 0,
    offset: 0,
    task: 0,
    part: 'value',
    format: 'csv',
    query: queryId,
    queryId,
    namespace: 'default',
    table: service === 'sql' ? queryId : 'sales',
    user: 'shop',
    target: 'LEDGER',
    config: {},
    settings: {},
    plugin: 'JdbcSinkConnector',
    to: 'hr.staff',
    type: 'topic',
    setting: 'retention.ms',
    value: '1',
    count: 2,
    partitions: 2,
    purge: false,
    link: 'none',
    transactionalId: 'shop.tx',
    text: 'SELECT * FROM totals;',
    ksql: 'SELECT * FROM totals;',
    sql: 'SELECT * FROM totals;',
    rest: 'table/`TOTALS`/create',
  }
}

function listStatementKinds() {
  const read = (file) => readFileSync(new URL(`../../../packages/sql/src/syntax/${file}`, import.meta.url), 'utf8')
  const source = read('statement.ts') + read('flink/tree.ts').replace(/^.*type FlinkStatement/s, '')
  return [...source.matchAll(/kind: ('[^\n;]+')/g)]
    .flatMap(([, names]) => names.match(/\w+/g))
    .filter((kind) => !HARMLESS.includes(kind))
}

async function signIn(call, username) {
  const { headers } = await call(username, 'console', 'POST', '/api/sign-in', {
    username,
    password: `${username}-secret`,
  })
  const cookie = headers.get('set-cookie').split(';')[0]
  const { token } = JSON.parse((await call(username, 'console', 'GET', '/api/session', undefined, { cookie })).text)
  return { cookie, 'x-csrf-token': token }
}
