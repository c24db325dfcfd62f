// biome-ignore-all lint/suspicious/noTemplateCurlyInString: The files have variables in this syntax.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { startPlatform, type TestKafka } from '@ottla/testing'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { runOttla } from '../testing/run-ottla.ts'

const folder = mkdtempSync(join(tmpdir(), 'ottla-apply-'))
const settings = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
}
const record = (name: string, fields: object[]) => JSON.stringify({ type: 'record', name, fields })
const ORDER = [
  { name: 'id', type: 'long' },
  { name: 'total', type: 'Money' },
]

const SHOP = `
prefixes: [shop]
topics:
  shop.orders: { partitions: 2, config: { retention.ms: 7d, cleanup.policy: 'delete', min.cleanable.dirty.ratio: 0.50 } }
schemas:
  shop.orders-value: { file: order.avsc, compatibility: FULL, references: [{ name: Money, subject: shop.money }] }
  shop.money: { file: money.avsc }
users:
  shop-api: { password: '\${SHOP_API_PASSWORD}' }
acls:
  - { principal: shop-api, role: consumer, topic: shop., group: shop, pattern: prefixed }
quotas:
  - { user: shop-api, config: { producer_byte_rate: 1MiB } }
connectors:
  shop-file:
    state: stopped
    config: { connector.class: FileStreamSink, topics: shop.orders, file: '${join(folder, 'out')}', api.token: '\${SHOP_FILE_API_TOKEN}' }
sql:
  - |
    CREATE STREAM shop_orders WITH (KAFKA_TOPIC='shop.orders', VALUE_FORMAT='AVRO'); -- it's declared
    CREATE STREAM shop_big WITH (KAFKA_TOPIC='shop.big') AS SELECT id FROM shop_orders WHERE id > 10;
`
const variables = { SHOP_API_PASSWORD: 'pw-4711', SHOP_FILE_API_TOKEN: 'token-4711' }

function file(name: string, content: string): string {
  writeFileSync(join(folder, name), content)
  return join(folder, name)
}

function ottla(target: TestKafka, ...args: string[]) {
  const urls = ['--registry', target.registry.url, '--connect-url', target.connect.url, '--sql-url', target.sql.url]
  const values = Object.entries(variables).flatMap(([name, value]) => ['--var', `${name}=${value}`])
  return runOttla(args[0]!, '-b', target.bootstrapServers, ...urls, ...values, ...args.slice(1))
}

let kafka: TestKafka
const run = (command: string, content: string, ...flags: string[]) =>
  ottla(kafka, command, file('next.yaml', content), ...flags)
const UNCHANGED = { out: 'no changes\n', code: 0 }

beforeAll(async () => {
  file('money.avsc', record('Money', [{ name: 'cents', type: 'long' }]))
  file('order.avsc', record('Order', ORDER))
  kafka = await startPlatform({ settings, apply: file('shop.yaml', SHOP), variables })
}, 60_000)

afterAll(async () => {
  await kafka?.close()
  rmSync(folder, { recursive: true })
})

test('a file that startPlatform has applied needs no changes', async () => {
  expect(await run('plan', SHOP, '--check', '--prune')).toMatchObject(UNCHANGED)
})

test("the worker of startPlatform does not warn of the registry's URL", () => {
  expect(kafka.logs.map(({ message }) => message)).not.toContain("a worker's setting needs attention")
})

test('the output of --current rebuilds the resources on an empty cluster, and has no secrets', async () => {
  const current = await ottla(kafka, 'plan', '--current')
  expect(current.out).toContain('api.token: ${SHOP_FILE_API_TOKEN}')
  expect(current.out).not.toContain('4711')
  expect(await run('plan', current.out)).toMatchObject(UNCHANGED)
  await using empty = await startPlatform({ settings, registry: true, connect: true, sql: true })
  const applied = await ottla(empty, 'apply', file('current.yaml', current.out), '--yes')
  expect(applied).toMatchObject({ code: 0 })
  expect(applied.out + applied.err).not.toContain('4711')
  expect((await ottla(empty, 'plan', '--current')).out).toBe(current.out)
}, 60_000)

test.each([
  ['an incompatible schema', 'order.avsc', 'bad.avsc', /next.yaml:7: .*shop.orders-value/],
  [
    'an invalid new schema',
    'schemas:',
    'schemas:\n  x: { type: AVRO, schema: \'{"type": "lng"}\' }',
    /next.yaml:7: .*lng/,
  ],
  [
    'an unknown setting',
    'retention.ms',
    'retension.ms',
    /next.yaml:5: .*retension.ms \(nearest known: retention.ms\)\n/,
  ],
  ['fewer partitions', 'partitions: 2', 'partitions: 1', /cannot shrink/],
  ['an unknown connector', 'FileStreamSink', 'Nothing', /connector shop-file: .*Nothing/],
  ['an unknown column', 'id > 10', 'nope > 10', /sql SHOP_BIG: .*NOPE/],
])('%s stops everything before the first change', async (_name, from, to, message) => {
  file('bad.avsc', record('Order', [...ORDER, { name: 'note', type: 'string' }]))
  const { code, err } = await run('apply', SHOP.replace(from, to).replace('topics:', 'topics:\n  early:'), '--yes')
  expect(err).toMatch(message)
  expect(code).toBe(1)
  expect((await ottla(kafka, 'plan', '--current')).out).not.toContain('early')
})

test('a plan changes nothing, and prints a secret as its variable', async () => {
  const edited = SHOP.replace('id > 10', 'id > 20')
  const plan = () => run('plan', edited, '--check', '--rotate', '--var', 'SHOP_FILE_API_TOKEN=other-4711')
  const first = await plan()
  expect(first.out).toMatch(
    /SCRAM-SHA-512: \$\{SHOP_API_PASSWORD\}.*~ sql SHOP_BIG.*api.token: \(hidden\) -> \$\{SHOP_FILE_API_TOKEN\}/s,
  )
  expect(first.out).not.toContain('4711')
  expect(first.code).toBe(1)
  expect(await plan()).toEqual(first)
})

test('each risk needs its own flag, and a second apply changes nothing', async () => {
  const sized = (partitions: number, retention: string) =>
    `topics:\n  risky: { partitions: ${partitions}, config: { retention.ms: ${retention} } }`
  expect((await run('apply', sized(1, '-1'))).err).toContain('add --yes')
  expect(await run('apply', sized(1, '-1'), '--yes')).toMatchObject({ code: 0 })
  expect((await run('apply', sized(2, '30d'), '--yes')).err).toContain('--allow-key-moves and --allow-data-loss')
  expect(await run('apply', sized(2, '30d'), '--yes', '--allow-key-moves')).toMatchObject({ code: 1 })
  expect(await run('apply', sized(2, '30d'), '--yes', '--allow-key-moves', '--allow-data-loss')).toMatchObject({
    code: 0,
  })
  expect(await run('apply', sized(2, '30d'), '--yes')).toMatchObject(UNCHANGED)
  expect((await run('plan', sized(2, 'null'))).out).toContain('! can lose data')
})

test('a failed apply can be repeated', async () => {
  // An ASSERT is checked only when it is applied.
  const stream = (topic: string) =>
    `topics: { late: }\nsql:\n  - CREATE STREAM late (a INT) WITH (KAFKA_TOPIC='late', VALUE_FORMAT='JSON')\n  - ASSERT TOPIC '${topic}' TIMEOUT 1 MILLISECOND; CREATE STREAM later AS SELECT a FROM late`
  expect((await run('apply', stream('absent'), '--yes')).err).toMatch(
    /next.yaml:4: cannot create sql LATER.*2 of 3 changes were applied/s,
  )
  expect(await run('apply', stream('late'), '--yes')).toMatchObject({
    code: 0,
    out: '+ sql LATER\n1 to create, 0 to update, 0 to delete\n',
  })
})

test.each([
  [
    'a changed SET',
    SHOP.replace('CREATE STREAM shop_big', "SET 'cache.max.bytes.buffering'='0'; $&"),
    /next.yaml:\d+: the query CSAS_SHOP_BIG_\d+ keeps .*statestore.cache.max.bytes at its default, not 0/,
    0,
  ],
  [
    'a misspelt SET',
    SHOP.replace('CREATE STREAM shop_big', "SET 'auto.ofset.reset'='earliest'; $&"),
    /next.yaml:\d+: .*auto.ofset.reset is not a setting/,
    1,
  ],
  [
    'a removed ACL',
    SHOP.replace('group: shop, ', ''),
    /warning: .*User:shop-api keeps 1 undeclared ACL: allow User:shop-api to read group prefix shop/,
    0,
  ],
])('%s is reported, although nothing changes', async (_name, content, message, code) => {
  const result = await run('plan', content)
  expect(result.err).toMatch(message)
  expect(result).toMatchObject({ code, out: code === 0 ? 'no changes\n' : '' })
})

test('a plan that deletes a user names the ACLs that it keeps outside the prefixes', async () => {
  const { out, err } = await run('plan', 'prefixes: [shop-api]', '--prune')
  expect(out).toContain('- user shop-api')
  expect(err).toMatch(/User:shop-api keeps \d undeclared ACLs/)
})

test('a table that was rebuilt and swapped matches the file under its new name', async () => {
  const source =
    "CREATE STREAM swap_in (k STRING KEY, n INT) WITH (KAFKA_TOPIC='swap.in', FORMAT='JSON', PARTITIONS=1);"
  const table = (name: string, aggregate: string) =>
    `SET 'auto.offset.reset'='EARLIEST'; CREATE TABLE ${name} AS SELECT k, ${aggregate}(n) AS n FROM swap_in GROUP BY k;`
  await kafka.sql.execute(`${source} ${table('swap_out', 'SUM')} ${table('swap_out_2', 'MAX')}`)
  await kafka.sql.execute('ALTER TABLE swap_out SWAP WITH swap_out_2; DROP TABLE swap_out_2;')
  const result = await run('plan', JSON.stringify({ sql: [source, table('swap_out', 'MAX')] }))
  expect(result).toMatchObject(UNCHANGED)
  expect(result.err).not.toContain('keeps')
  expect((await ottla(kafka, 'plan', '--current')).out).toContain('CREATE TABLE `SWAP_OUT` AS SELECT k, MAX(n)')
}, 60_000)

test("--prune keeps Flink's dialect unless the files use it, and --current prints it", async () => {
  await kafka.sql.execute(`SET 'ksql.dialect'='flink';
    CREATE TABLE flink_a (id STRING) WITH ('connector'='kafka', 'topic'='flink.a', 'format'='json');
    CREATE TABLE flink_b WITH ('connector'='kafka', 'topic'='flink.b', 'format'='json') AS SELECT id FROM flink_a;
    INSERT INTO flink_b SELECT id FROM flink_a;`)
  expect(await run('plan', 'prefixes: [flink]', '--prune')).toMatchObject(UNCHANGED)
  const { out } = await ottla(kafka, 'plan', '--current')
  expect(out).toContain('INSERT INTO flink_b')
  expect(await run('plan', out)).toMatchObject(UNCHANGED)
}, 60_000)

test('--prune keeps the dead letter topic of a query', async () => {
  await kafka.topic('side.dead').create()
  await kafka.sql.execute(`CREATE STREAM dead_in (n INT) WITH (KAFKA_TOPIC='dead.in', FORMAT='JSON', PARTITIONS=1);
    SET 'errors.dead.letter.queue.topic.name'='side.dead'; CREATE STREAM dead_out AS SELECT n FROM dead_in;`)
  expect(await run('plan', 'prefixes: [side.]', '--prune')).toMatchObject(UNCHANGED)
  expect((await run('plan', 'prefixes: [side., dead_]', '--prune')).out).toContain('- topic side.dead')
}, 60_000)

test('--prune deletes only within the prefixes, and keeps internal topics and those in use', async () => {
  for (const name of ['shop.old', 'other', 'connect-configs', 'shop-app-counts-changelog'])
    await kafka.topic(name).create()
  expect((await run('apply', 'topics: {}', '--prune')).err).toContain('only within declared prefixes')
  expect((await run('plan', SHOP, '--undeclared')).out).toContain('? topic shop.old')
  expect((await run('plan', SHOP, '--prune')).out).toMatch(
    /^- topic shop.old\n.*\n0 to create, 0 to update, 1 to delete/,
  )
  const nothing = 'prefixes: [shop, _, connect]'
  expect(await run('apply', nothing, '--prune', '--yes')).toMatchObject({ code: 1 })
  const pruned = await run('apply', nothing, '--prune', '--yes', '--allow-data-loss')
  expect(pruned.code, pruned.out + pruned.err).toBe(0)
  expect(await run('plan', nothing, '--prune')).toMatchObject(UNCHANGED)
  expect((await ottla(kafka, 'plan', '--current')).out.match(/shop.*/g)).toEqual(['shop-app-counts-changelog:'])
  const { out } = await runOttla('topics', 'list', '-b', kafka.bootstrapServers)
  for (const name of ['other', 'shop-app-counts-changelog', 'connect-configs', '_schemas']) expect(out).toContain(name)
}, 60_000)

test('an explicit broker is never mixed with the default servers', async () => {
  const { err } = await runOttla(
    'plan',
    file('a.yaml', 'schemas: { a: { compatibility: NONE } }'),
    '-b',
    kafka.bootstrapServers,
  )
  expect(err).toContain('give its URL with --registry')
})

test('topics create and alter can be repeated', async () => {
  const topics = (...args: string[]) => runOttla('topics', ...args, '-b', kafka.bootstrapServers)
  await topics('create', 'again', '-p', '2')
  expect(await topics('alter', 'again', '-p', '2', '-c', 'retention.ms=1d')).toMatchObject({ code: 0 })
  expect(await topics('alter', 'again', '-p', '1', '-c', 'retention.ms=2d')).toMatchObject({ code: 1 })
  const { err, code } = await topics('create', 'again', '--if-not-exists', '-p', '3', '-c', 'retention.ms=2d')
  expect(err).toMatch(/partitions=2, not 3.*\n.*retention.ms=86400000, not 172800000/)
  expect(code).toBe(0)
})

test('says what the defaults of a file do to running resources, and which settings weaken them', async () => {
  const resources = `
topics: { audit: {} }
connectors:
  audit:
    state: stopped
    config: { connector.class: FileStreamSink, topics: audit, file: '${join(folder, 'audit')}', errors.tolerance: all }
sql:
  - |
    SET 'processing.guarantee'='at_least_once';
    CREATE STREAM audit (n INT) WITH (KAFKA_TOPIC='audit', VALUE_FORMAT='JSON');
    CREATE STREAM audit_copy AS SELECT * FROM audit;
`
  expect(await run('apply', resources, '--yes')).toMatchObject({ code: 0, err: expect.not.stringContaining('weakens') })
  const { code, err } = await run('apply', `defaults: safe-v1${resources}`, '--yes')
  expect(code).not.toBe(0)
  expect(err).toContain('--allow-key-moves')
  expect(err).toContain('errors.tolerance=all weakens safe-v1')
  expect(err).toContain('processing.guarantee=at_least_once weakens safe-v1')
  expect(err).toMatch(/CSAS_AUDIT_COPY_\d+ keeps ksql.defaults/)
  expect((await run('apply', `defaults: safe-v1${resources}`, '--yes', '--allow-key-moves')).code).toBe(0)
  expect(await run('plan', resources)).toMatchObject(UNCHANGED)
})
