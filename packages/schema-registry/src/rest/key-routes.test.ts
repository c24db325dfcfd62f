import { type DiskBroker, startDiskBroker } from '@ottla/broker/testing'
import { type Client, connect } from '@ottla/client'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { SchemaRegistryServer } from '../server.ts'

let kafka: DiskBroker
let client: Client
let nodes: SchemaRegistryServer[]

const start = () =>
  SchemaRegistryServer.start({ ...kafka.platform, client, listeners: [{ host: '127.0.0.1', port: 0 }] })

beforeAll(async () => {
  // Disable the initial rebalance delay, or the new group would wait for more members.
  kafka = await startDiskBroker({ settings: { 'group.initial.rebalance.delay.ms': '0' } })
  client = await connect({ bootstrapServers: kafka.bootstrap })
  nodes = [await start(), await start()]
})

afterAll(async () => {
  await Promise.all((nodes ?? []).map((node) => node.stop()))
  await client?.close()
  await kafka?.stop()
})

async function ask(method: string, path: string, body?: unknown, node = nodes[0]!): Promise<[number, unknown]> {
  const response = await fetch(`http://127.0.0.1:${node.listeners[0]!.port}${path}`, {
    method,
    headers: { 'content-type': 'application/vnd.schemaregistry.v1+json' },
    ...(body !== undefined && { body: JSON.stringify(body) }),
  })
  const text = await response.text()
  return [response.status, text === '' ? undefined : JSON.parse(text)]
}

const keks = '/dek-registry/v1/keks'
const local = { kmsType: 'local-kms', kmsKeyId: 'any', kmsProps: { secret: 'of ours' } }
const given = { subject: 'orders-value', encryptedKeyMaterial: 'AAAA' }

it("stores clients' keys on every node and across a restart", async () => {
  const kek = { name: 'main', ...local, shared: false, ts: expect.any(Number) }
  expect(await ask('POST', keks, { name: 'main', ...local })).toEqual([200, kek])
  const dek = { ...given, kekName: 'main', algorithm: 'AES256_GCM', version: 1, ts: expect.any(Number) }
  expect(await ask('POST', `${keks}/main/deks`, given, nodes[1])).toEqual([200, dek])
  expect(await ask('POST', `${keks}/main/deks/orders-value`, { ...given, version: 2 })).toMatchObject([
    200,
    { version: 2 },
  ])
  await Promise.all(nodes.map((node) => node.stop()))
  nodes = [await start(), await start()]
  for (const node of nodes) {
    expect(await ask('GET', keks, undefined, node)).toEqual([200, ['main']])
    expect(await ask('GET', `${keks}/main/deks`, undefined, node)).toEqual([200, ['orders-value']])
    expect(await ask('GET', `${keks}/main/deks/orders-value`, undefined, node)).toEqual([200, dek])
  }
  expect(await ask('GET', `${keks}/main/deks/orders-value/versions`)).toEqual([200, [1, 2]])
  expect(await ask('DELETE', `${keks}/main/deks/orders-value/versions/latest`)).toEqual([204, undefined])
  expect(await ask('GET', `${keks}/main/deks/orders-value/versions/2`)).toMatchObject([404, { error_code: 40470 }])
  const hidden = await ask('GET', `${keks}/main/deks/orders-value/versions/2?deleted=true`)
  expect(hidden).toMatchObject([200, { deleted: true }])
  expect(await ask('POST', `${keks}/main/deks/orders-value/undelete`)).toEqual([204, undefined])
  expect(await ask('GET', `${keks}/main/deks/orders-value/versions`)).toEqual([200, [1, 2]])
})

it('generates DEKs under a shared KEK, and re-encrypts them on request', async () => {
  const shared = { name: 'shared', ...local, shared: true }
  expect(await ask('POST', `${keks}?testSharing=true`, shared)).toMatchObject([200, { shared: true }])
  const [, made] = await ask('POST', `${keks}/shared/deks`, { subject: 'a', algorithm: 'AES128_GCM' }, nodes[1])
  const { keyMaterial, encryptedKeyMaterial } = made as Readonly<Record<string, string>>
  // This is Tink's encoding of a 16-byte key.
  expect([...Buffer.from(keyMaterial!, 'base64')].slice(0, 2)).toEqual([0x1a, 16])
  const path = `${keks}/shared/deks/a?algorithm=AES128_GCM`
  expect(await ask('GET', path)).toEqual([200, made])
  const [, anew] = await ask('POST', `${path}&rewrap=true`, {})
  expect(anew).toMatchObject({ keyMaterial })
  expect((anew as typeof made & { encryptedKeyMaterial: string }).encryptedKeyMaterial).not.toBe(encryptedKeyMaterial)
})

it("finds a subject's keys under its alias, and keeps the keys of contexts separate", async () => {
  await ask('PUT', '/config/orders-copy', { aliasForDeks: 'orders-value' })
  expect(await ask('GET', `${keks}/main/deks/orders-copy`)).toMatchObject([200, { subject: 'orders-value' }])
  expect(await ask('GET', '/subjects/orders-copy/versions')).toMatchObject([404, { error_code: 40401 }])
  expect(await ask('POST', `/contexts/.west${keks}/main/deks`, given)).toMatchObject([
    200,
    { subject: ':.west:orders-value' },
  ])
  expect(await ask('GET', `${keks}?subjectPrefix=:.west:`)).toEqual([200, ['main']])
})

it.each([
  ['GET', '/none', undefined, 404, 40470],
  ['GET', '/main/deks/none', undefined, 404, 40470],
  ['GET', '/main/deks/orders-value/versions/first', undefined, 422, 42202],
  ['POST', '', { ...local, name: 'main' }, 409, 40971],
  ['POST', '', { ...local, name: '' }, 422, 42271],
  ['DELETE', '/main', undefined, 422, 42272],
  ['DELETE', '/main/deks/orders-value?permanent=true', undefined, 404, 40471],
  ['POST', '?testSharing=true', { name: 'far', kmsType: 'aws-kms', kmsKeyId: 'a', shared: true }, 500, 50070],
])('rejects %s %s %j with %i and %i', async (method, path, body, status, code) => {
  expect(await ask(method, `${keks}${path}`, body)).toMatchObject([status, { error_code: code }])
})
