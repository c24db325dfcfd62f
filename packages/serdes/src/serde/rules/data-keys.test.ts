import { createServer } from 'node:http'
import { isTransientFailure } from '@ottla/platform'
import { NodeClock, NodeRandom } from '@ottla/platform/node'
import { listenLocally } from '@ottla/platform/testing'
import { expect, it, onTestFinished } from 'vitest'
import { HIDDEN_SCHEMA, RegistryClient } from '../registry-client.ts'
import { DataKeys } from './data-keys.ts'

it.each([
  ['an erased key', { error_code: 40470, message: 'Key not found' }, false],
  ['a forbidden key', { error_code: 40401, message: `Subject 'orders-value' not found. ${HIDDEN_SCHEMA}` }, true],
  ['a proxy without a registry', { message: 'no route' }, true],
])('lets a reader skip a record only if its key is gone: %s', async (_, body, isTransient) => {
  const server = createServer(({ url }, response) => {
    if (url?.includes('/deks/')) response.writeHead(404).end(JSON.stringify(body))
    else response.end('{"name":"cards"}')
  })
  onTestFinished(() => server.close().closeAllConnections())
  const registry = new RegistryClient({ urls: [`http://127.0.0.1:${await listenLocally(server)}`] })
  onTestFinished(() => registry.close())
  const keys = new DataKeys({
    registry,
    random: new NodeRandom(),
    clock: new NodeClock(),
    services: {},
    subject: 'orders-value',
    algorithm: 'AES256_GCM',
    kekName: 'cards',
    kmsType: undefined,
    kmsKeyId: undefined,
    expiryDays: 0,
  })
  expect(await keys.fetch(1).catch(isTransientFailure)).toBe(isTransient)
})
