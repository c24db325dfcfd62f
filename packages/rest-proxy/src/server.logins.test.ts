// @module-tag slow
import { listenerSettings, plainSettings } from '@ottla/broker/testing'
import { type NewAcl, succeeded } from '@ottla/client'
import { SchemaRegistryServer } from '@ottla/schema-registry'
import { RegistryClient } from '@ottla/serdes'
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest'
import { EventReader } from './testing/event-reader.ts'
import { ofFormat, startKafka, type TestKafka, TestProxy } from './testing/test-proxy.ts'

const client = { 'security.protocol': 'SASL_PLAINTEXT' } as const
const PATIENCE = { timeout: 60_000, interval: 20 }

let kafka: TestKafka
let proxy: TestProxy

beforeAll(async () => {
  const settings = {
    ...listenerSettings({ SECURE: 'SASL_PLAINTEXT' }),
    ...plainSettings('SECURE', ['admin', 'reader', 'writer']),
    'listener.name.secure.scram-sha-256.sasl.jaas.config':
      'org.apache.kafka.common.security.scram.ScramLoginModule required;',
    'listener.name.secure.oauthbearer.sasl.jaas.config':
      'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;',
    'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,OAUTHBEARER',
    'sasl.mechanism.inter.broker.protocol': 'PLAIN',
    'connection.failed.authentication.delay.ms': '0',
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:admin;User:ANONYMOUS',
  }
  const verifyToken = ({ value }: { value: string }) => {
    if (value !== 'of.the.reader') throw new Error('not a valid token')
    return { user: 'reader', expiresAtMs: Date.now() + 3_600_000 }
  }
  const login = { ...client, sasl: { mechanism: 'PLAIN', username: 'admin', password: 'admin-secret' } } as const
  kafka = await startKafka({ settings, authentication: { verifyToken } }, login)
  for (const name of ['orders', 'secret']) await kafka.client.admin.createTopic({ name })
  await kafka.client.produce('orders', [{ value: 'first' }])
  await allow('reader', { operation: 'read' }, { operation: 'read', resourceType: 'group', resourceName: 'readers' })
  proxy = await TestProxy.start(kafka, { client })
})

afterAll(async () => {
  await proxy?.stop()
  await kafka?.stop()
})

async function allow(user: string, ...acls: Partial<NewAcl>[]): Promise<void> {
  const usual = {
    principal: `User:${user}`,
    permission: 'allow',
    resourceType: 'topic',
    resourceName: 'orders',
    operation: 'write',
  } as const
  succeeded(await kafka.client.admin.acls.create(acls.map((acl) => ({ ...usual, ...acl }))))
}

const as = (user: string, password = `${user}-secret`) => ({ authorization: `Basic ${btoa(`${user}:${password}`)}` })
const produceAs = (user: string) =>
  proxy.ask('POST /topics/orders', {
    body: { records: [{ value: 'x' }] },
    headers: { ...ofFormat('text'), ...as(user) },
  })

it('requires a login that the broker accepts on every route', async () => {
  const { paths } = (await proxy.ask('GET /openapi.json')).json
  for (const [path, operations] of Object.entries<object>(paths)) {
    for (const method of Object.keys(operations)) {
      const { status, headers } = await proxy.ask(`${method.toUpperCase()} ${path.replace(/\{\w+\}/g, '0')}`)
      expect([status, headers['www-authenticate']], `${method} ${path}`).toEqual([
        401,
        expect.stringContaining('Basic'),
      ])
    }
  }
  for (const headers of [as('reader', 'wrong'), { authorization: 'Bearer wrong' }, { authorization: 'Digest x' }]) {
    expect((await proxy.ask('GET /topics', { headers })).json.error_code).toBe(40101)
  }
})

it("applies the broker's ACLs to each caller", async () => {
  expect((await proxy.ask('GET /topics', { headers: as('admin') })).json).toEqual(['orders', 'secret'])
  expect((await proxy.ask('GET /topics', { headers: as('reader') })).json).toEqual(['orders'])
  expect((await produceAs('reader')).status).toBe(403)
  const topic = `/v3/clusters/${kafka.client.metadata.clusterId}/topics/orders`
  expect((await proxy.ask(`DELETE ${topic}`, { headers: as('reader') })).json.error_code).toBe(40301)
  await expect(EventReader.open(`${proxy.url}/topics/secret/stream`, as('reader'))).rejects.toThrow('40301')
  const stream = await EventReader.open(`${proxy.url}/topics/orders/stream?until=end&access_token=of.the.reader`)
  expect((await stream.recordsUntil('end'))[0]!.data.value).toBe('first')
})

it('applies an ACL that is granted after a rejection', async () => {
  await allow('writer', { operation: 'describe' })
  expect((await produceAs('writer')).status).toBe(403)
  await allow('writer', { operation: 'write' })
  await vi.waitFor(async () => expect((await produceAs('writer')).status).toBe(200), PATIENCE)
  await expect(EventReader.open(`${proxy.url}/topics/orders/stream`, as('writer'))).rejects.toThrow('may not read')
})

it("restricts a consumer instance to its creator and that user's permissions", async () => {
  const headers = as('reader')
  const readIn = async (group: string, topic: string) => {
    const body = { format: 'text', 'auto.offset.reset': 'earliest' }
    const { base_uri: uri } = (await proxy.ask(`POST /consumers/${group}`, { body, headers })).json
    const subscribed = await proxy.ask(`POST ${uri}/subscription`, { body: { topics: [topic] }, headers })
    if (subscribed.status !== 204) return subscribed.json
    expect((await proxy.ask(`GET ${uri}/records`, { headers: as('admin') })).json.error_code).toBe(40403)
    const { json } = await proxy.ask(`GET ${uri}/records?timeout=30000`, { headers })
    await proxy.ask(`DELETE ${uri}`, { headers })
    return json
  }
  expect((await readIn('readers', 'orders'))[0].value).toBe('first')
  expect(await readIn('others', 'orders')).toMatchObject({ error_code: 40301 })
  expect(await readIn('readers', 'secret')).toMatchObject({ error_code: 40301 })
})

it('registers schemas only for a topic that the caller may write, and hides those of other topics', async () => {
  const { clock, logger } = kafka.platform
  const listeners = [{ host: '127.0.0.1', port: 0 }]
  const server = await SchemaRegistryServer.start({ client: kafka.client, listeners, clock, logger })
  const registry = new RegistryClient({
    urls: `http://127.0.0.1:${server.listeners[0]!.port}`,
    timeoutMs: 60_000,
    username: 'proxy',
  })
  const typed = await TestProxy.start(kafka, { client, registry })
  onTestFinished(async () => {
    await typed.stop()
    registry.close()
    await server.stop()
  })
  const codeOf = async (user: string, subject: string) => {
    const body = { value: { type: 'AVRO', schema: '"int"', subject, data: 1 } }
    const path = `/v3/clusters/${kafka.client.metadata.clusterId}/topics/orders/records`
    return (await typed.ask(`POST ${path}`, { body, headers: as(user) })).json.error_code
  }
  expect(await codeOf('reader', 'orders-value')).toBe(40301)
  expect(await codeOf('admin', 'secret-value')).toBe(42205)
  expect(await registry.request('GET', '/subjects')).toEqual([])
  expect(await codeOf('admin', 'orders-value')).toBe(200)

  await kafka.client.admin.createTopic({ name: 'notes' })
  await allow('writer', { resourceName: 'notes' }, { resourceName: 'shop.Pay', operation: 'describe' })
  const schema = '{"type":"record","name":"shop.Pay","fields":[{"name":"salary","type":"int"}]}'
  const { id } = await registry.register('secret-value', { schema })
  const produce = async (value: object, user = 'writer') => {
    const path = `/v3/clusters/${kafka.client.metadata.clusterId}/topics/notes/records`
    return (await typed.ask(`POST ${path}`, { body: { value: { ...value, data: {} } }, headers: as(user) })).text
  }
  for (const value of [{ subject: 'secret-value' }, { schema_id: id }, { schema_id: id, subject: 'notes-value' }])
    expect(await produce(value)).toContain('may not read the value schema')
  await registry.register('shop.Pay', { schema })
  expect(await produce({ schema_id: id })).toContain('salary')
  const subject = ':.hr:pay-value'
  const inContext = await registry.register(subject, { schema })
  for (const value of [{ subject }, { subject, schema_id: inContext.id }]) {
    expect(await produce(value)).toContain('may not read the value schema')
    expect(await produce(value, 'admin')).toContain('salary')
  }
})

it('notices that a user was deleted, and keeps no more clients than its limit', async () => {
  const strict = await TestProxy.start(kafka, { client, limits: { loginValidMs: 0, callers: 1 } })
  onTestFinished(() => strict.stop())
  const statusOf = async (user: string) => (await strict.ask('GET /topics', { headers: as(user) })).status
  const { scramUsers } = kafka.client.admin
  const user = { user: 'guest', mechanism: 'SCRAM-SHA-256' } as const
  succeeded(await scramUsers.set([{ ...user, password: 'guest-secret' }]))
  await vi.waitFor(async () => expect(await statusOf('guest')).toBe(200), PATIENCE)
  succeeded(await scramUsers.delete([user]))
  await vi.waitFor(async () => expect(await statusOf('guest')).toBe(401), PATIENCE)
  expect((await strict.ask('POST /consumers/readers', { headers: as('reader') })).status).toBe(200)
  expect(await statusOf('admin')).toBe(429)
})

it('fails to start with an invalid client setting', async () => {
  await expect(TestProxy.start(kafka, { client, producer: { 'linger.ms': -1 } })).rejects.toThrow('linger.ms')
})

it('uses its own login only if the operator shares it', async () => {
  const jaas =
    'org.apache.kafka.common.security.plain.PlainLoginModule required username="reader" password="reader-secret";'
  const own = { ...client, 'sasl.mechanism': 'PLAIN', 'sasl.jaas.config': jaas }
  const [closed, open] = [
    await TestProxy.start(kafka, { client: own }),
    await TestProxy.start(kafka, { client: own, sharesLogin: true }),
  ]
  onTestFinished(async () => void (await Promise.all([closed.stop(), open.stop()])))
  expect((await closed.ask('GET /topics')).status).toBe(401)
  expect((await closed.ask('GET /topics', { headers: as('admin') })).json).toContain('secret')
  expect((await open.ask('GET /topics')).json).toEqual(['orders'])
  const withCertificate = { 'security.protocol': 'SSL', 'ssl.keystore.location': 'proxy.p12' } as const
  await expect(TestProxy.start(kafka, { client: withCertificate })).rejects.toThrow('--shared-login')
})
