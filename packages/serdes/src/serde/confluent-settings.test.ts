import { utimesSync, writeFileSync } from 'node:fs'
import { createServer, type Server } from 'node:http'
import { createServer as createSecureServer } from 'node:https'
import { join } from 'node:path'
import { listenLocally, TestAuthority, temporaryDirectory } from '@ottla/platform/testing'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { avro, serdeOptions } from './index.ts'

let server: Server
let url: string
const asked: string[] = []

/** Starts a fake registry that accepts every subject and records the requests. */
beforeAll(async () => {
  server = createServer(async (request, response) => {
    const body = Buffer.concat(await request.toArray()).toString()
    asked.push(`${request.method} ${request.url} ${request.headers.authorization ?? ''}`.trim())
    if (request.url === '/token') {
      asked.push(body)
      response.end('{"access_token":"fresh","expires_in":600}')
    } else {
      const guid = '89791762-2336-4186-9674-299b90a802e2'
      response.end(JSON.stringify({ id: 7, guid, schema: '"int"' }))
    }
  })
  url = `http://127.0.0.1:${await listenLocally(server)}`
})

afterAll(() => server.close())

async function write(settings: Record<string, unknown>, part: 'key' | 'value' = 'value') {
  asked.length = 0
  const options = serdeOptions({ 'schema.registry.url': url, 'latest.compatibility.strict': false, ...settings })
  const headers: { key: string; value: Uint8Array | null }[] = []
  const serde = avro<number>({ ...options, schema: { type: 'record', name: 'shop.Order', fields: [] } })
  // Only the requests matter here: the fake registry's schemas do not match the data.
  await Promise.allSettled([serde.serialize({} as never, { topic: 'orders', part }, headers)])
  options.registry.close()
  return { asked: asked.slice(), headers }
}

const topicName = { 'value.subject.name.strategy': 'io.confluent.kafka.serializers.subject.TopicNameStrategy' }
const basic = (login: string) => `Basic ${Buffer.from(login).toString('base64')}`
const associations = 'GET /associations/resources/-/orders?resourceType=topic&associationType=value'

it.each([
  [{}, [associations, 'POST /subjects/orders-value/versions']],
  [{ ...topicName, 'auto.register.schemas': 'false' }, ['POST /subjects/orders-value']],
  [{ ...topicName, 'normalize.schemas': true }, ['POST /subjects/orders-value/versions?normalize=true']],
  [{ ...topicName, 'use.latest.version': true }, ['POST /subjects/orders-value/versions']],
  [
    { ...topicName, 'use.latest.version': true, 'auto.register.schemas': false },
    ['GET /subjects/orders-value/versions/latest'],
  ],
  [
    { ...topicName, 'use.latest.with.metadata': 'major=2, region=west', 'auto.register.schemas': false },
    ['GET /subjects/orders-value/metadata?key=major&value=2&key=region&value=west'],
  ],
  [
    { ...topicName, 'use.schema.id': '9', 'id.compatibility.strict': 'false', 'auto.register.schemas': false },
    ['GET /schemas/ids/9?subject=orders-value'],
  ],
  [
    { ...topicName, 'use.schema.guid': 'ab-12', 'id.compatibility.strict': 'false', 'auto.register.schemas': false },
    ['GET /schemas/guids/ab-12', 'POST /subjects/orders-value'],
  ],
  [
    { 'value.subject.name.strategy': 'io.confluent.kafka.serializers.subject.RecordNameStrategy' },
    ['POST /subjects/shop.Order/versions'],
  ],
  [{ 'value.subject.name.strategy': 'TopicRecordNameStrategy' }, ['POST /subjects/orders-shop.Order/versions']],
  [
    { 'subject.name.strategy.fallback.type': 'RECORD', 'subject.name.strategy.kafka.cluster.id': 'lkc' },
    [associations.replace('-/', 'lkc/'), 'POST /subjects/shop.Order/versions'],
  ],
  [
    { ...topicName, 'basic.auth.credentials.source': 'USER_INFO', 'basic.auth.user.info': 'ann:a:b' },
    [`POST /subjects/orders-value/versions ${basic('ann:a:b')}`],
  ],
  [
    {
      ...topicName,
      'basic.auth.credentials.source': 'SASL_INHERIT',
      'sasl.jaas.config': 'org.apache.kafka.PlainLoginModule required username="ann" password="a\\"b";',
    },
    [`POST /subjects/orders-value/versions ${basic('ann:a"b')}`],
  ],
  [
    { ...topicName, 'bearer.auth.credentials.source': 'STATIC_TOKEN', 'bearer.auth.token': 'secret' },
    ['POST /subjects/orders-value/versions Bearer secret'],
  ],
])('applies the settings %j', async (settings, requests) => {
  expect((await write(settings)).asked).toEqual(requests)
})

it('gets a token from the identity provider', async () => {
  const settings = {
    ...topicName,
    'bearer.auth.credentials.source': 'OAUTHBEARER',
    'bearer.auth.issuer.endpoint.url': `${url}/token`,
    'bearer.auth.client.id': 'orders',
    'bearer.auth.client.secret': 'hush',
    'bearer.auth.scope': 'registry',
  }
  expect((await write(settings)).asked).toEqual([
    `POST /token ${basic('orders:hush')}`,
    'grant_type=client_credentials&scope=registry',
    'POST /subjects/orders-value/versions Bearer fresh',
  ])
})

it('trusts the CAs in schema.registry.ssl.* and presents its client certificate', async () => {
  const authority = new TestAuthority()
  const { certificate: cert, key } = authority.issue({ name: 'registry', hosts: ['127.0.0.1'] })
  const own = authority.issue({ name: 'orders' })
  const secure = createSecureServer(
    { cert, key, ca: authority.certificate, requestCert: true },
    (_request, response) => {
      response.end('{"id":7}')
    },
  )
  const port = await listenLocally(secure)
  const settings = {
    'schema.registry.url': `https://127.0.0.1:${port}`,
    'max.retries': 0,
  }
  const latest = async (more: Record<string, string>) => {
    const { registry } = serdeOptions({ ...settings, ...more })
    return registry.latest('orders-value').finally(() => registry.close())
  }
  await expect(latest({})).rejects.toThrow('certificate')
  const stores = {
    'schema.registry.ssl.truststore.certificates': authority.certificate,
    'schema.registry.ssl.keystore.certificate.chain': own.certificate,
    'schema.registry.ssl.keystore.key': own.key,
  }
  expect(await latest(stores)).toEqual({ id: 7 })
  secure.close()
})

it('keeps its valid certificate if the key store is replaced by one that has expired', async ({ onTestFinished }) => {
  const authority = new TestAuthority()
  const { certificate: cert, key } = authority.issue({ name: 'registry', hosts: ['127.0.0.1'] })
  const secure = createSecureServer({ cert, key, ca: authority.certificate, requestCert: true }, (_request, response) =>
    response.setHeader('connection', 'close').end('{"id":7}'),
  )
  const port = await listenLocally(secure)
  const folder = temporaryDirectory(onTestFinished)
  const path = join(folder, 'own.pem')
  const { registry } = serdeOptions({
    'schema.registry.url': `https://127.0.0.1:${port}`,
    'schema.registry.ssl.truststore.certificates': authority.certificate,
    'schema.registry.ssl.keystore.location': path,
    'max.retries': 0,
  })
  onTestFinished(() => {
    registry.close()
    secure.close()
  })
  for (const [index, validForMs] of [3_600_000, -60_000].entries()) {
    const own = authority.issue({ name: 'orders', notAfter: new Date(Date.now() + validForMs) })
    writeFileSync(path, own.key + own.certificate)
    utimesSync(path, index, index)
    expect(await registry.latest(`subject-${index}`)).toEqual({ id: 7 })
  }
})

it('puts the GUID into a header, as configured for keys and values', async () => {
  const settings = { 'value.schema.id.serializer': 'io.confluent.kafka.serializers.schema.id.HeaderSchemaIdSerializer' }
  const { headers } = await write(settings)
  const value = Buffer.from('018979176223364186' + '9674299b90a802e2', 'hex')
  expect(headers).toEqual([{ key: '__value_schema_id', value }])
  expect((await write(settings, 'key')).headers).toEqual([])
})

it.each([
  [{ 'schema.registry.url': undefined }, 'schema.registry.url is missing'],
  [{ 'auto.register.schemas': 'yes' }, 'auto.register.schemas is YES; expected one of TRUE, FALSE'],
  [{ 'max.retries': 'many' }, 'max.retries is many, not an integer'],
  [
    { 'value.subject.name.strategy': 'com.acme.MyStrategy' },
    'value.subject.name.strategy is MyStrategy; expected one of Topic',
  ],
  [{ 'basic.auth.credentials.source': 'USER_INFO' }, 'basic.auth.user.info is missing'],
  [{ 'use.latest.with.metadata': 'major' }, 'use.latest.with.metadata is major, not name=value'],
  [{ 'proxy.host': 'proxy' }, 'proxy.host: proxies are not supported'],
])('rejects %j', (settings, message) => {
  expect(() => serdeOptions({ 'schema.registry.url': 'http://127.0.0.1:1', ...settings })).toThrow(message)
})
