// @module-tag release
import { appendFileSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { type Client, string, succeeded, topic } from '@ottla/client'
import { KafkaStreams, resetApplication, StreamsBuilder } from '@ottla/streams'
import { expect, it } from 'vitest'
import { createSite, eventually, formatNode, type SecuredNode } from './testing/secured-platform.ts'

const KEK = '/dek-registry/v1/keks/cards'
const range = (from: number, to: number) => Array.from({ length: to - from }, (_, index) => from + index)
const orderOf = (id: number) => ({ key: id % 2 === 0 ? 'ann' : 'bo', value: JSON.stringify({ id }) })

async function readAll(client: Client, name: string): Promise<[string, string][]> {
  const records: [string, string][] = []
  for await (const { key, value } of client.read({
    topic: name,
    partition: 0,
    from: 'earliest',
    until: 'end',
    isolation: 'read-committed',
  }))
    records.push([Buffer.from(key ?? []).toString(), Buffer.from(value ?? []).toString()])
  return records
}

async function setUp(site: string, node: SecuredNode): Promise<void> {
  const { admin } = await node.logIn('admin')
  const configs = { 'remote.storage.enable': 'true', 'local.retention.ms': '1000' }
  for (const name of ['orders', 'lines']) await admin.createTopic({ name, partitions: 1, configs })
  await admin.createTopic({ name: 'bills', partitions: 1 })
  await addPacker(node)
  await node.ottla('acls allow packer --operation read --topic orders --group packers')
  succeeded(await admin.groups.share.setOffsets('packers', [{ topic: 'orders', partition: 0, startOffset: 0 }]))
  const registry = node.request.bind(node, 'schema-registry')
  await registry('POST', '/subjects/cards-value/versions', { schema: '"string"' })
  await registry('PUT', '/config', { compatibility: 'FULL' })
  await registry('POST', '/dek-registry/v1/keks', { name: 'cards', kmsType: 'local-kms', kmsKeyId: 'one' })
  await registry('POST', `${KEK}/deks/cards-value`, { encryptedKeyMaterial: 'c2VhbGVk' })
  await node.ask(
    'sql',
    '-e',
    `CREATE STREAM orders (customer STRING KEY, id INT) WITH (KAFKA_TOPIC='orders', VALUE_FORMAT='JSON');
    CREATE TABLE totals AS SELECT customer, COUNT(*) AS c FROM orders GROUP BY customer;`,
  )
  const common = { 'key.converter': 'StringConverter', 'value.converter': 'StringConverter' }
  await node.request('connect', 'PUT', '/connectors/export/config', {
    ...common,
    'connector.class': 'FileStreamSink',
    topics: 'orders',
    file: join(site, 'export'),
  })
  await node.request('connect', 'PUT', '/connectors/import/config', {
    ...common,
    'connector.class': 'FileStreamSource',
    topic: 'lines',
    file: join(site, 'import'),
  })
}

async function addPacker(node: SecuredNode): Promise<void> {
  const { admin } = await node.logIn('admin')
  succeeded(await admin.scramUsers.set([{ user: 'packer', mechanism: 'SCRAM-SHA-512', password: 'packer-secret' }]))
}

async function addOrders(site: string, client: Client, total: number): Promise<void> {
  const ids = range(total - 100, total)
  await client.produce('orders', ids.map(orderOf))
  appendFileSync(join(site, 'import'), `${ids.join('\n')}\n`)
}

/** Compares the results of every service with the orders 0 to `total`. The queue always keeps the last 60 waiting. */
async function compareResults(site: string, node: SecuredNode, total: number): Promise<void> {
  const client = await node.logIn('admin')
  const values = range(0, total).map((id) => orderOf(id).value)
  const expectLatest = (name: string, value: string) =>
    eventually(async () => expect(Object.fromEntries(await readAll(client, name))).toEqual({ ann: value, bo: value }))
  const formats = { key: string(), value: string() }
  const builder = new StreamsBuilder()
  builder
    .stream(topic('orders', formats))
    .groupByKey()
    .count()
    .toStream()
    .mapValues((count) => `${count}`)
    .to(topic('bills', formats))
  const app = new KafkaStreams(builder.build(), {
    applicationId: 'billing',
    client,
    processingGuarantee: 'exactly_once_v2',
    stateDir: join(site, `state-${total}`),
  })
  await app.start()
  await expectLatest('bills', `${total / 2}`).finally(() => app.close())
  await expectLatest('TOTALS', `{"C":${total / 2}}`)
  expect((await readAll(client, 'orders')).map(([, value]) => value)).toEqual(values)
  await eventually(() => expect(readFileSync(join(site, 'export'), 'utf8').trim().split('\n')).toEqual(values))
  await eventually(async () =>
    expect((await readAll(client, 'lines')).map(([, line]) => Number(line))).toEqual(range(0, total)),
  )
  await eventually(async () =>
    expect(await node.ask('tables', 'describe', 'orders')).toMatch(new RegExp(`^rows +${total}\\b`, 'm')),
  )

  const packer = await node.logIn('packer')
  await expect(readAll(packer, 'bills')).rejects.toMatchObject({ errorName: 'TOPIC_AUTHORIZATION_FAILED' })
  const waiting = values.slice(Math.max(0, total - 160), total - 60)
  const worker = packer.shareConsumer({ groupId: 'packers', topics: [topic('orders', formats)] })
  for await (const job of worker) {
    expect(job.value).toBe(waiting.shift())
    job.accept()
    if (waiting.length === 0) break
  }
  await worker.close()
  const paths = ['/schemas/ids/1', '/config', `${KEK}/deks/cards-value`]
  expect(await Promise.all(paths.map((path) => node.request('schema-registry', 'GET', path)))).toMatchObject([
    { schema: '"string"' },
    { compatibilityLevel: 'FULL' },
    { encryptedKeyMaterial: 'c2VhbGVk' },
  ])
}

it('moves a secured platform by a link and then by a restore, with the right result in every service', {
  timeout: 900_000,
}, async () => {
  const site = createSite()
  const first = await formatNode(site, 'first', 'first-store')
  await first.start()
  await setUp(site, first)
  await addOrders(site, await first.logIn('admin'), 100)
  await first.ask('tables', 'create', 'orders', '--interval', '1s')
  await compareResults(site, first, 100)

  const second = await formatNode(site, 'second', 'store')
  await second.start(['schema-registry'])
  await addPacker(second)
  await second.ottla(`links create first --source ${first.bootstrap} --topic-pattern .* --acls --schemas`)
  await second.start(['schema-registry', 'connect', 'tables'])
  await first.start(['schema-registry'])
  expect(await second.ottla('links promote first')).not.toMatch(/stay behind|problem/)
  await first.stop()
  await second.start()
  const moved = await second.logIn('admin')
  await addOrders(site, moved, 200)
  await compareResults(site, second, 200)

  // The services commit when they stop. The cluster is lost once that and all records are in the store.
  await second.start(['schema-registry'])
  for (const name of ['orders', 'lines']) {
    const changes = Object.entries({ 'remote.storage.enable': 'true', 'local.retention.ms': '1000' })
    await moved.admin.alterConfigs(
      { type: 'topic', name },
      changes.map(([setting, value]) => ({ name: setting, value, operation: 'set' })),
    )
  }
  for (const name of ['orders', 'lines']) {
    const restore = `tiered restore ${name} --server-config ${second.serverFile} --dry-run`
    await eventually(async () => expect(await second.ottla(restore)).toMatch(/ 0 +0 +201 /))
  }
  // A query that is newer than the saved offsets has none.
  const query = (await moved.admin.groups.list()).find(({ groupId }) => groupId.includes('CTAS_TOTALS'))!
  await eventually(() => moved.admin.groups.delete(query.groupId))
  const snapshots = join(site, 'store/ottla-clusters')
  const readSavedMs = () => statSync(join(snapshots, readdirSync(snapshots)[0]!, 'metadata')).mtimeMs
  for (const _ of [1, 2]) {
    const before = readSavedMs()
    await eventually(() => expect(readSavedMs()).not.toBe(before))
  }
  await second.stop('SIGKILL')

  const third = await formatNode(site, 'third', 'store')
  await third.start()
  const restore = `tiered restore-cluster --server-config ${third.serverFile}`
  expect(await third.ottla(restore)).toContain(
    'the Streams application billing gets its offsets but not its changelogs',
  )
  const restored = await third.logIn('admin')
  await resetApplication(restored, { applicationId: 'billing', inputTopics: ['orders'] })
  await addOrders(site, restored, 300)
  await eventually(async () => {
    const connectors = Object.values((await third.request('connect', 'GET', '/connectors?expand=status')) as object)
    expect(connectors).toMatchObject(Array(3).fill({ status: { connector: { state: 'PAUSED' }, tasks: [] } }))
  })
  expect(readFileSync(join(site, 'export'), 'utf8').trim().split('\n')).toHaveLength(200)
  await third.ottla(`${restore} --take-over`)
  await compareResults(site, third, 300)
})
