// @module-tag slow
import { generateKeyPairSync } from 'node:crypto'
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { startDiskBroker } from '@ottla/broker/testing'
import { type Client, connect, succeeded } from '@ottla/client'
import { findServiceTopic } from '@ottla/client/service-topics'
import { once } from '@ottla/platform'
import { SchemaRegistryServer } from '@ottla/schema-registry'
import { expect, it, onTestFinished, vi } from 'vitest'
import { runOttla } from '../testing/run-ottla.ts'

const SETTINGS = {
  listeners: 'MAIN://127.0.0.1:0,USERS://127.0.0.1:0,CONTROLLER://127.0.0.1:0',
  'listener.security.protocol.map': 'MAIN:PLAINTEXT,USERS:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
  'inter.broker.listener.name': 'MAIN',
  'sasl.enabled.mechanisms': 'SCRAM-SHA-512',
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
  'offsets.topic.num.partitions': '2',
  'transaction.state.log.num.partitions': '1',
  'share.coordinator.state.topic.num.partitions': '1',
  'group.initial.rebalance.delay.ms': '0',
  'rlmm.config.remote.log.metadata.topic.num.partitions': '1',
  'remote.log.manager.task.interval.ms': '100',
  'remote.log.snapshot.interval.ms': '200',
}
const ANN = { mechanism: 'SCRAM-SHA-512', password: 'correct horse' } as const
const SCHEMAS = ['{"type":"long","logicalType":"timestamp-millis"}', '"string"']
const eventually = <T>(check: () => Promise<T>) => vi.waitFor(check, { timeout: 120_000, interval: 200 })

function makeStore(protection: 'encrypted' | 'unencrypted' | 'none') {
  const folder = mkdtempSync(join(tmpdir(), 'ottla-restore-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const settings: Record<string, string> = {
    'remote.log.storage.url': join(folder, 'cold'),
    'remote.log.snapshot.unencrypted.secrets.enable': `${protection === 'unencrypted'}`,
  }
  if (protection === 'encrypted') {
    for (const key of Object.values(generateKeyPairSync('rsa', { modulusLength: 2048 }))) {
      writeFileSync(join(folder, key.type), key.export({ type: 'pkcs1', format: 'pem' }))
      settings[`rsm.config.encryption.key.pairs.a.${key.type}.key.file`] = join(folder, key.type)
    }
    settings['rsm.config.encryption.enabled'] = 'true'
    for (const name of ['pair.id', 'pairs']) settings[`rsm.config.encryption.key.${name}`] = 'a'
  }
  return settings
}

/** Starts a broker with a registry. All clusters have the same id, as when a deployment is recreated. */
async function startCluster(store: Record<string, string>, format: { release?: string; clusterId?: string } = {}) {
  const disk = await startDiskBroker({
    settings: { ...SETTINGS, ...store },
    clusterId: 'dGhyZWUtbm9kZXMtb2YtMQ',
    ...format,
  })
  const client = await connect({ bootstrapServers: disk.bootstrap })
  const listeners = [{ host: '127.0.0.1', port: 0 }]
  const registry = await SchemaRegistryServer.start({ ...disk.platform, client, listeners })
  const stop = once(async () => {
    await registry.stop()
    await client.close()
    await disk.stop()
  })
  onTestFinished(stop)
  const { id = '' } = await eventually(() => client.topic('__remote_log_metadata', { allowAutoTopicCreation: false }))
  const snapshot = join(store['remote.log.storage.url']!, 'ottla-clusters', id)
  /** A round writes the metadata last, so this throws until the first round has ended. */
  const readParts = () =>
    ['metadata', ...readdirSync(snapshot).filter((name) => /^(offsets|records)-[^.]+$/.test(name))].map((name) =>
      readFileSync(join(snapshot, name), 'latin1'),
    )
  const overrides = Object.entries(store).flatMap((entry) => ['--override', entry.join('=')])
  const ottla = (...args: string[]) => runOttla(...args, '-b', disk.bootstrap)
  return {
    id,
    bootstrap: disk.bootstrap,
    client,
    admin: client.admin,
    snapshot,
    stop,
    ottla,
    readParts,
    restore: (...args: string[]) => ottla('tiered', 'restore-cluster', ...overrides, ...args),
    async askRegistry(path: string, body?: object) {
      const post = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) }
      return (await fetch(`http://127.0.0.1:${registry.listeners[0]!.port}${path}`, body && post)).json()
    },
    async logIn(password: string) {
      const bootstrapServers = `127.0.0.1:${disk.broker.listeners[1]!.port}`
      const sasl = { ...ANN, username: 'ann', password }
      await (await connect({ bootstrapServers, securityProtocol: 'SASL_PLAINTEXT', sasl })).close()
    },
    /** Waits for a snapshot that began after the call. */
    async untilSaved() {
      for (const _ of [1, 2]) {
        const before = await eventually(async () => readParts())
        await eventually(async () => expect(readParts().filter((part) => before.includes(part))).toEqual([]))
      }
    },
  }
}

async function describeState({ admin }: Client) {
  const resources = [
    { type: 'broker', name: '' },
    { type: 'topic', name: 'accounts' },
    { type: 'group', name: 'billing' },
  ] as const
  return {
    topics: (await admin.topics.list())
      .filter(({ name }) => !name.startsWith('__'))
      .map(({ name, partitions }) => `${name} ${partitions.length}`)
      .sort(),
    settings: await Promise.all(resources.map((resource) => admin.describeConfigs(resource))),
    acls: new Set(await admin.acls.list()),
    quotas: await admin.quotas.list(),
  }
}

/** Fills a cluster and destroys it. Four of the five records in `orders-0` reach the store. */
async function loseCluster(store: Record<string, string>) {
  const old = await startCluster(store)
  const { admin, client } = old
  const configs = { 'remote.storage.enable': 'true', 'internal.segment.bytes': '1000' }
  await admin.createTopic({ name: 'orders', partitions: 2, configs })
  await admin.createTopic({ name: 'accounts', partitions: 3, configs: { 'cleanup.policy': 'compact' } })
  for (let id = 0; id < 5; id++) await client.produce('orders', [{ partition: 0, value: `${id}`.repeat(600) }])
  await admin.groups.commit('behind', [{ topic: 'orders', partition: 0, offset: 2 }])
  await admin.groups.commit(
    'billing',
    ['orders', 'accounts'].map((topic) => ({ topic, partition: 0, offset: 5 })),
  )
  const set = (name: string, value: string) => [{ name, value, operation: 'set' as const }]
  await admin.alterConfigs({ type: 'broker', name: '' }, set('message.max.bytes', '2000000'))
  await admin.alterConfigs({ type: 'broker', name: '1' }, set('log.cleaner.threads', '2'))
  await admin.alterConfigs({ type: 'group', name: 'billing' }, set('consumer.session.timeout.ms', '50000'))
  const acl = { resourceType: 'topic', resourceName: 'ord', patternType: 'prefixed', operation: 'read' } as const
  succeeded(
    await admin.acls.create([
      { ...acl, principal: 'User:*', permission: 'allow' },
      { ...acl, principal: 'User:bo', permission: 'deny' },
    ]),
  )
  succeeded(
    await admin.quotas.alter([{ entity: { user: 'ann', 'client-id': null }, values: { request_percentage: 12.5 } }]),
  )
  succeeded(await admin.scramUsers.set([{ user: 'ann', ...ANN }]))
  for (const [index, schema] of SCHEMAS.entries()) await old.askRegistry(`/subjects/s${index}/versions`, { schema })
  await eventually(async () => {
    expect(JSON.parse((await old.ottla('tiered', 'status', '-o', 'json')).out)).toMatchObject([{ remoteSegments: 4 }])
  })
  await old.untilSaved()
  expect((await old.restore()).err).toContain('has no snapshot of another cluster')
  const state = await describeState(client)
  await old.stop()
  return { ...old, state }
}

it.each(['encrypted', 'unencrypted', 'none'] as const)(
  'restores a lost cluster; saved secrets: %s',
  async (secrets) => {
    const store = makeStore(secrets)
    const old = await loseCluster(store)
    expect(old.readParts().join().includes('storedKey')).toBe(secrets === 'unencrypted')
    expect(old.readParts().join().includes('billing')).toBe(secrets !== 'encrypted')
    const next = await startCluster(store)
    await next.untilSaved()
    expect((await next.restore('--dry-run')).out).toMatch(/orders +2 +segments +4/)
    expect(await next.admin.acls.list()).toEqual([])

    // The broker already has a block of the ids that the lost cluster's producers use.
    const newProducerId = async (name: string) => succeeded(await next.admin.transactions.fence([name]))[0]!.producerId
    expect(await newProducerId('before')).toBeLessThan(1_000)
    const { code, err } = await next.restore('--keep-offsets', '*')
    expect(code, err).toBe(0)
    expect(await newProducerId('after')).toBeGreaterThan(2 ** 46)
    expect(err).toContain('not in the snapshot: the setting log.cleaner.threads of broker 1')
    expect(await describeState(next.client)).toEqual(old.state)
    expect(await next.admin.offsets('orders', 0)).toEqual({ earliest: 0, latest: 4 })
    const offsetsOf = async (groupId: string) =>
      Object.fromEntries((await next.admin.groups.committed(groupId)).map(({ topic, offset }) => [topic, offset]))
    expect(await offsetsOf('behind')).toEqual({ orders: 2 })
    expect(await offsetsOf('billing')).toEqual({ orders: 4, accounts: 0 })
    await eventually(async () => expect(await next.askRegistry('/schemas/ids/2')).toMatchObject({ schema: SCHEMAS[1] }))
    // The old registry may have assigned id 3 after the snapshot.
    for (const subject of ['new', ':.eu:new'])
      expect(await next.askRegistry(`/subjects/${subject}/versions`, { schema: '"int"' })).toMatchObject({ id: 20_001 })
    if (secrets === 'none') expect(err).toContain('not in the snapshot: the password of the user ann')
    else await next.logIn(ANN.password)
    await expect(next.logIn('new')).rejects.toThrow(/authentication/i)

    await next.admin.groups.commit('behind', [{ topic: 'orders', partition: 0, offset: 3 }])
    succeeded(await next.admin.scramUsers.set([{ user: 'ann', ...ANN, password: 'new' }]))
    expect(await next.restore('--take-over')).toMatchObject({ code: 0 })
    expect(await offsetsOf('behind')).toEqual({ orders: 3 })
    await next.logIn('new')
  },
)

it('moves groups back to before the results that were lost, unless they are exempt or have state', async () => {
  const store = makeStore('none')
  const old = await startCluster(store)
  const configs = { 'remote.storage.enable': 'true', 'segment.ms': '200' }
  for (const name of ['orders', 'invoices']) await old.admin.createTopic({ name, partitions: 1, configs })
  await old.admin.createTopic({ name: 'totals-sums-changelog', partitions: 1 })
  const write = (topic: string, ids: string) =>
    old.client.produce(
      topic,
      [...ids].map((value) => ({ value })),
    )
  const commit = async (offset: number, groupIds: string[]) => {
    for (const id of groupIds) await old.admin.groups.commit(id, [{ topic: 'orders', partition: 0, offset }])
    await old.untilSaved()
  }
  await write('orders', 'abcde')
  await write('invoices', 'ab')
  await commit(2, ['billing', 'mail', 'totals'])
  await eventually(async () => {
    const status = JSON.parse((await old.ottla('tiered', 'status', '-o', 'json')).out)
    expect(status).toMatchObject([{ remoteSegments: 1 }, { remoteSegments: 1 }])
  })
  // A topic with the default segment.ms stays on the broker.
  await old.admin.createTopic({ name: 'refunds', partitions: 1, configs: { 'remote.storage.enable': 'true' } })
  await old.untilSaved()
  await write('refunds', 'cde')
  const groupIds = ['billing', 'late', 'mail', 'totals']
  await commit(5, groupIds)
  await old.stop()

  const next = await startCluster(store)
  expect((await next.restore('--keep-offsets', 'mial')).err).toContain('has no such group')
  const { err } = await next.restore('--keep-offsets', 'mail', '--dry-run')
  expect(err).toContain('The oldest possible loss is in refunds-0')
  expect(err).toContain('their state cannot go back with them: totals.')
  expect(await next.restore('--keep-offsets', 'mail')).toMatchObject({ code: 0 })
  const [billing, ...others] = await Promise.all(
    groupIds.map(async (id) => (await next.admin.groups.committed(id))[0]!.offset),
  )
  expect(others).toEqual([0, 5, 5])
  // On a slow machine, the history may have been thinned out.
  expect([0, 2]).toContain(billing)
  expect(err).toMatch(new RegExp(`billing goes back to .* repeats up to ${5 - billing!} more records`))

  // In a cluster that is only minutes old, even the first point is newer than the loss.
  const points = readdirSync(join(old.snapshot, 'points'))
    .filter((name) => !name.includes('.'))
    .map((name) => join(old.snapshot, 'points', name))
    .sort((a, b) => statSync(b).mtimeMs - statSync(a).mtimeMs)
  for (const path of points.slice(1)) rmSync(path)
  expect((await next.restore('--snapshot', old.id, '--dry-run')).err).toMatch(/billing goes back to .* up to 5 more/)
})

it('reports an ambiguous, damaged or incomplete snapshot, and a cluster that is not empty', async () => {
  const store = makeStore('none')
  const old = await loseCluster(store)
  await (await startCluster(store)).untilSaved()
  const next = await startCluster(store)
  expect((await next.restore()).err).toContain('choose a snapshot with --snapshot')
  const expectFailure = async (message: string, ...args: string[]) =>
    expect(await next.restore('--snapshot', old.id, ...args)).toMatchObject({
      code: 1,
      err: expect.stringContaining(message),
    })
  await expectFailure('needs 3 brokers', '--replication-factor', '3')
  await next.admin.createTopic({ name: 'live', partitions: 1 })
  await expectFailure('it has the topic live')
  await next.admin.deleteTopics(['live'])
  writeFileSync(join(old.snapshot, 'offsets-1'), ' ', { flag: 'a' })
  await expectFailure('its checksum does not match')
  rmSync(join(old.snapshot, 'offsets-1'))
  await expectFailure('lacks the groups of __consumer_offsets-1')
  expect(await next.admin.acls.list()).toEqual([])

  await next.askRegistry('/subjects/early/versions', { schema: '"int"' })
  await expectFailure('cannot restore the topic _schemas: it has other records', '--allow-gaps')
  expect(await describeState(next.client)).toEqual(old.state)
})

it('restores no ACL until the new cluster enforces address ranges', async () => {
  const store = makeStore('none')
  const run = (cluster: typeof old, line: string) => cluster.ottla(...line.split(' '))
  const old = await startCluster(store)
  await run(old, 'acls allow ann --operation read --topic orders')
  await run(old, 'acls deny ann --operation read --topic orders --host 10.0.0.0/8')
  await old.untilSaved()
  await old.stop()
  const next = await startCluster(store, { release: '4.3' })
  expect(await next.restore()).toMatchObject({ code: 1, err: expect.stringContaining('ottla features upgrade') })
  expect(await next.admin.acls.list()).toEqual([])
  await run(next, 'features upgrade --release-version 4.4')
  expect(await next.restore()).toMatchObject({ code: 0 })
  const { out } = await run(next, 'acls why ann --operation read --topic orders --host 10.1.2.3 --host 11.1.2.3')
  expect(out).toMatch(/10\.1\.2\.3 +read +denied.*\n.*11\.1\.2\.3 +read +allowed/)
})

async function readAll(client: Client, topic: string) {
  const values = []
  for await (const { value } of client.read({ topic, partition: 0, from: 'earliest', until: 'end' }))
    values.push(String(Buffer.from(value!)).trim())
  return values
}

it("does not take over a drill's records in place of newer real ones, and its advice works", async () => {
  const store = makeStore('none')
  const [live, drill] = [await startCluster(store), await startCluster(store)]
  const configs = { 'remote.storage.enable': 'true', 'internal.segment.bytes': '1000' }
  await live.admin.createTopic({ name: 'orders', partitions: 1, configs })
  const storeUpTo = async (remoteSegments: number, ids: readonly number[]) => {
    for (const id of ids) await live.client.produce('orders', [{ value: `real ${id}`.padEnd(600) }])
    await eventually(async () => {
      expect(JSON.parse((await live.ottla('tiered', 'status', '-o', 'json')).out)).toMatchObject([{ remoteSegments }])
    })
  }
  await storeUpTo(1, [0, 1])
  await live.untilSaved()
  expect(await drill.restore()).toMatchObject({ code: 0 })
  await drill.client.produce('orders', [{ value: 'test' }, { value: 'test' }])
  expect(await drill.restore()).toMatchObject({ code: 0 })
  await storeUpTo(2, [2])
  await live.stop()
  expect(await drill.restore('--take-over')).toMatchObject({
    code: 1,
    err: expect.stringContaining('delete the topic'),
  })
  await drill.admin.deleteTopics(['orders'])
  const { code, err } = await drill.restore('--take-over')
  expect(code, err).toBe(0)
  expect(await readAll(drill.client, 'orders')).toEqual(['real 0', 'real 1'])
})

it("restores neither the marker of a promotion nor SQL's offsets", async () => {
  const store = { ...makeStore('none'), 'remote.log.snapshot.topics': 'prices' }
  const source = await startCluster(makeStore('none'), { clusterId: 'c291cmNlLW9mLWEtbGluaw' })
  await source.client.produce('prices', [{ key: 'tea', value: '3.50' }])
  const old = await startCluster(store)
  await old.admin.links.create({ name: 'first', source: source.bootstrap, topics: ['prices'] })
  await old.admin.links.promote('first', { stillMs: 0 })
  const query = '_confluent-ksql-default_query_CTAS_TOTALS_1'
  await old.admin.createTopic({ name: `${query}-Aggregate-changelog`, partitions: 1 })
  await old.admin.groups.commit(query, [{ topic: 'prices', partition: 0, offset: 1 }])
  await old.untilSaved()
  await old.stop()
  const next = await startCluster(store)
  const { err } = await next.restore()
  expect(await readAll(next.client, 'prices')).toEqual(['3.50'])
  expect([err, await next.admin.groups.committed(query)]).toEqual([expect.stringContaining('SQL queries'), []])
})

it('restores queues, statements, connectors and links despite newer rules, and starts none of the last two in a drill', async () => {
  const store = { ...makeStore('encrypted'), 'remote.log.snapshot.topics': 'shop-workers' }
  const source = await startCluster(makeStore('none'), { clusterId: 'c291cmNlLW9mLWEtbGluaw' })
  for (const topic of ['rates', 'rates.old']) await source.client.produce(topic, [{ value: '1.08' }])
  const old = await startCluster(store)
  await old.admin.links.create({ name: 'bank', source: source.bootstrap, topicPattern: 'rates.*' })
  await old.admin.links.promote('bank', { topics: ['rates.old'], stillMs: 0 })
  const configs = { 'remote.storage.enable': 'true', 'internal.segment.bytes': '1000' }
  await old.admin.createTopic({ name: 'orders', partitions: 1, configs })
  for (const id of '012') await old.client.produce('orders', [{ value: id.repeat(600) }])
  await old.admin.groups.commit('pricing', [{ topic: 'rates', partition: 0, offset: 1 }])
  const place = { topic: 'orders', partition: 0 }
  succeeded(await old.admin.groups.share.setOffsets('packers', [{ ...place, startOffset: 1 }]))
  const writeTo = (topic: string) =>
    JSON.stringify({ change: { query: { plan: { writesTopic: true, target: { topic } } } } })
  const producer = old.client.producer({ transactionalId: 'sql' })
  for (const [service, output, end] of [
    ['a', 'X', 'commit'],
    ['a', 'Y', 'abort'],
    ['a', 'X', 'commit'],
    ['b', 'orders', 'commit'],
  ] as const) {
    await producer.begin()
    await producer.send(`_confluent-ksql-${service}_command_topic`, { key: 'create', value: writeTo(output) })
    await producer[end]()
    await old.admin.groups.commit(`_confluent-ksql-${service}query_CTAS_X_1`, [{ ...place, offset: 2 }])
  }
  const settings = '{"properties":{"password":"hunter2"}}'
  await old.client.produce(
    'shop-workers',
    ['connector-copy', 'task-copy-0'].map((key) => ({ key, value: settings })),
  )
  const rules = Object.entries({ 'topic.policy.names': 'shop.*', 'topic.policy.min.replication.factor': '3' })
  await old.admin.alterConfigs(
    { type: 'broker', name: '' },
    rules.map(([name, value]) => ({ name, value, operation: 'set' })),
  )
  await eventually(async () => {
    expect(JSON.parse((await old.ottla('tiered', 'status', '-o', 'json')).out)).toMatchObject([{ remoteSegments: 2 }])
  })
  await old.untilSaved()
  await old.stop()

  const next = await startCluster(store)
  const restore = async (...args: string[]) => {
    const { code, err } = await next.restore('--keep-offsets', 'packers', ...args)
    expect(code, err).toBe(0)
    return (await readAll(next.client, 'shop-workers')).map((value) => JSON.parse(value).state ?? value)
  }
  expect((await next.restore('--dry-run')).err).toMatch(/SQL queries stay behind.*stay paused.*the link bank starts/s)
  expect([await restore(), await next.admin.links.list()]).toEqual([['PAUSED', settings], []])
  for (const args of [['--take-over'], []]) expect(await restore(...args)).toEqual(['PAUSED', settings, 'STARTED'])
  expect(await next.admin.links.list()).toMatchObject([{ topics: [{ name: 'rates', state: 'copying' }] }])
  expect(await next.admin.groups.share.offsets([{ groupId: 'packers' }])).toMatchObject([
    { offsets: [{ startOffset: 1 }] },
  ])
  expect(await next.admin.groups.committed('pricing')).toMatchObject([{ topic: 'rates', offset: 0 }])
  const describeSql = async (service: string) => [
    await readAll(next.client, `_confluent-ksql-${service}_command_topic`),
    await next.admin.groups.committed(`_confluent-ksql-${service}query_CTAS_X_1`),
  ]
  expect(await describeSql('a')).toMatchObject([[writeTo('X'), writeTo('X')], [{ offset: 0 }]])
  expect(await describeSql('b')).toEqual([[], []])
})

it("keeps a connector's password out of an unencrypted snapshot, whatever its topic is called", async () => {
  const store = { ...makeStore('none'), 'remote.log.snapshot.topics': 'shop-workers' }
  const old = await startCluster(store)
  const value = '{"properties":{"password":"hunter2"}}'
  for (const topic of ['connect-configs', 'shop-workers'])
    await old.client.produce(topic, [{ key: 'connector-copy', value }])
  await old.untilSaved()
  await old.stop()
  expect(old.readParts().join()).not.toContain(btoa(value))
  const { err } = await (await startCluster(store)).restore('--dry-run')
  expect(err).toMatch(/the secrets in connect-configs.*the secrets in shop-workers/s)
})

it('starts SQL queries without saved offsets at the beginning, and not twice after a drill', async () => {
  const store = makeStore('unencrypted')
  const old = await startCluster(store)
  const groupOf = (name: string) => `_confluent-ksql-default_query_CSAS_${name}_1`
  const written = ['COPY', `${groupOf('COUNTS')}-Aggregate-changelog`]
  for (const name of ['orders', ...written]) await old.admin.createTopic({ name, partitions: 2 })
  const step = { kind: 'project', input: { kind: 'source', source: { topic: 'orders' } } }
  const names = ['COPY', 'COUNTS', 'DROPPED', 'ENDED']
  const changes = [
    ...names.map((sink) => ({
      kind: 'putSource',
      query: { id: `CSAS_${sink}_1`, sink, plan: { step, writesTopic: true, target: { topic: sink } } },
    })),
    { kind: 'swapSources', names: ['COPY', 'DROPPED'] },
    { kind: 'dropSource', name: 'COPY' },
    { kind: 'controlQueries', action: 'TERMINATE', ids: ['CSAS_ENDED_1'] },
  ]
  const commands = changes.map((change) => ({ key: 'command', value: JSON.stringify({ change }) }))
  await old.client.produce('_confluent-ksql-default__command_topic', commands)
  await old.admin.groups.commit(groupOf('COUNTS'), [{ topic: 'orders', partition: 0, offset: 0 }])
  await old.untilSaved()
  await old.stop()
  const next = await startCluster(store)
  const readOffsets = () =>
    Promise.all(
      names.map(async (name) => (await next.admin.groups.committed(groupOf(name))).map(({ offset }) => offset)),
    )
  expect(await next.restore()).toMatchObject({ code: 0 })
  expect(await readOffsets()).toEqual([[0, 0], [0, 0], [], []])

  for (const topic of written) await next.client.produce(topic, [{ key: 'tea', value: '1' }])
  expect(await next.restore()).toMatchObject({ code: 0 })
  await next.admin.deleteTopics(['orders'])
  await eventually(async () => expect((await readOffsets()).flat()).toEqual([]))
  const { code, err } = await next.restore('--take-over')
  expect(code).toBe(1)
  for (const name of ['COPY', 'COUNTS']) expect(err).toContain(`${groupOf(name)}: its SQL query has run`)
})

it("restores a listed MySQL schema history, and reports another one and a drill's leftovers", async () => {
  const store = { ...makeStore('none'), 'remote.log.snapshot.topics': 'shop-history' }
  const old = await startCluster(store)
  const history = ['DROP TABLE IF EXISTS t', 'CREATE TABLE t (id INT)', 'DROP TABLE IF EXISTS t'].map((ddl) =>
    JSON.stringify({ source: { server: 'shop' }, position: { file: 'binlog.000001', pos: 157 }, ddl }),
  )
  for (const name of ['shop-history', 'crm-history']) {
    await old.admin.createTopic({ name, partitions: 1, configs: { 'retention.ms': '9223372036854775807' } })
    await old.client.produce(
      name,
      history.map((value) => ({ value })),
    )
  }
  const place = { topic: 'shop-history', partition: 0 }
  await old.admin.groups.commit('audit', [{ ...place, offset: 0 }])
  await old.ottla(...'acls allow ann --operation read --topic orders'.split(' '))
  await old.untilSaved()
  await old.stop()
  const next = await startCluster(store)
  const { err } = await next.restore()
  expect(await readAll(next.client, 'shop-history')).toEqual(history)
  expect.soft(err).toContain('never expire: crm-history\n')
  expect(err).not.toContain('drill')

  await next.admin.groups.commit('audit', [{ ...place, offset: 2 }])
  await next.ottla(...'acls allow bo --operation read --topic orders'.split(' '))
  expect((await next.restore('--take-over')).err).toMatch(/audit keeps its offsets.*lacks 1 of this cluster's ACLs/s)
  await next.admin.groups.delete('audit')
  await next.restore('--take-over')
  expect(await next.admin.groups.committed('audit')).toMatchObject([{ offset: 0 }])
  expect(await readAll(next.client, 'shop-history')).toEqual(history)
})

it('finds a MySQL schema history by itself, and follows it and a changed password after a drill', async () => {
  const store = makeStore('unencrypted')
  const [old, next] = [await startCluster(store), await startCluster(store)]
  const history = ['CREATE TABLE t (id INT)', 'ALTER TABLE t ADD n INT'].map((ddl, pos) =>
    JSON.stringify({ source: { server: 'shop' }, position: { file: 'binlog.000001', pos }, ddl }),
  )
  for (const name of ['shop-ddl', 'ledger'])
    await old.admin.createTopic({ name, partitions: 1, configs: { 'retention.ms': '9223372036854775807' } })
  await old.client.produce('ledger', [{ value: 'paid' }])
  const restoreAfter = async (value: string, password: string, ...args: string[]) => {
    await old.client.produce('shop-ddl', [{ value }])
    succeeded(await old.admin.scramUsers.set([{ user: 'ann', ...ANN, password }]))
    await old.untilSaved()
    return (await next.restore(...args)).err
  }
  expect.soft(await restoreAfter(history[0]!, 'leaked')).toContain('never expire: ledger\n')
  succeeded(await old.admin.scramUsers.set([{ user: 'ann', mechanism: 'SCRAM-SHA-256', password: 'rotated' }]))
  const notices = await restoreAfter(history[1]!, 'rotated', '--take-over')
  expect.soft(notices).toContain('passwords in this cluster: ann.')
  expect.soft(notices).toContain('ottla users delete ann --mechanism SCRAM-SHA-256')
  expect.soft(await findServiceTopic(old.client, 'shop-ddl')).toMatchObject({ part: 'schema-history' })
  expect(await next.ottla('users', 'delete', 'ann', '--yes')).toMatchObject({ code: 0 })
  expect(await next.restore('--take-over')).toMatchObject({ code: 0 })
  await next.logIn('rotated')
  expect(await readAll(next.client, 'shop-ddl')).toEqual(history)
})
