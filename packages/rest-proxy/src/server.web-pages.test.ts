import { once } from 'node:events'
import { get } from 'node:http'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { WebSocket } from 'ws'
import { startKafka, type TestKafka, TestProxy } from './testing/test-proxy.ts'

let kafka: TestKafka
let proxy: TestProxy

beforeAll(async () => {
  kafka = await startKafka()
  proxy = await TestProxy.start(kafka, { allowedOrigins: ['https://app.example'], allowedHosts: ['kafka.example'] })
  await kafka.client.admin.createTopic({ name: 'orders' })
})

afterAll(async () => {
  await proxy?.stop()
  await kafka?.stop()
})

const statusWith = async (headers: Record<string, string>) => (await proxy.ask('GET /topics', { headers })).status

it('serves only the host names that it knows', async () => {
  for (const host of ['localhost:8082', '[::1]:8082', 'KAFKA.example']) expect(await statusWith({ host })).toBe(200)
  expect(await statusWith({ host: 'rebound.example:8082' })).toBe(403)
})

it('checks host names on a loopback listener however its address is written', async () => {
  const other = await TestProxy.start(kafka, { listener: { host: 'LOCALHOST', port: 0 } })
  try {
    const request = get(other.url.replace('127.0.0.1', 'localhost'), { headers: { host: 'rebound.example' } })
    expect((await once(request, 'response'))[0].resume().statusCode).toBe(403)
  } finally {
    await other.stop()
  }
})

it('rejects every kind of request from an origin that is not allowed', async () => {
  expect(await statusWith({ origin: 'https://other.example' })).toBe(403)
  expect(await statusWith({ origin: 'null' })).toBe(403)
  expect(await statusWith({ 'sec-fetch-site': 'cross-site' })).toBe(403)
  expect(await statusWith({ 'sec-fetch-site': 'none' })).toBe(200)
  const body = { name: 'forged' }
  expect((await proxy.ask('POST /consumers/g', { body, headers: { origin: 'http://localhost:3000' } })).status).toBe(
    403,
  )
  expect((await proxy.ask('POST /consumers/g', { body })).status).toBe(200)
  const socket = new WebSocket(`${proxy.url}/topics/orders/stream`, { origin: 'https://other.example' })
  expect((await once(socket, 'error'))[0].message).toContain('403')
})

it('accepts an allowed origin and its preflight request', async () => {
  const headers = { origin: 'https://app.example' }
  const preflight = await proxy.ask('OPTIONS /topics/orders', { headers })
  expect(preflight.status).toBe(204)
  expect(preflight.headers['access-control-allow-headers']).toContain('authorization')
  expect((await proxy.ask('GET /topics/missing', { headers })).headers['access-control-allow-origin']).toBe(
    headers.origin,
  )
})
