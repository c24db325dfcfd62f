import { createServer, type Server } from 'node:http'
import type { SchemaPlace } from '@ottla/broker'
import type { Clock, LogFields, Logger } from '@ottla/platform'
import { listenLocally } from '@ottla/platform/testing'
import { RegistryClient } from '@ottla/serdes'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { RegistrySchemaIds } from './registry-schema-ids.ts'

const GUID = '01020304-0506-0708-090a-0b0c0d0e0f10'
const answers: Readonly<Record<string, unknown>> = {
  '/schemas/ids/7/subjects': ['orders-value', 'shop.Order', 'orders-shop.Order'],
  '/schemas/ids/7': { schema: '{"type":"record","name":"shop.Order","fields":[]}' },
  '/schemas/ids/8/subjects': ['others-value', 'shop.Order'],
  '/schemas/ids/8': { schema: '{"title":"shop.Other"}', schemaType: 'JSON' },
  [`/schemas/guids/${GUID}/ids`]: [
    { context: '.west', id: 1 },
    { context: '.', id: 7 },
  ],
}

let server: Server
let registry: RegistryClient
let asked: string[]
let isAway: boolean
let nowMs: number
let warnings: string[]
let ids: RegistrySchemaIds

beforeEach(async () => {
  ;[asked, isAway, nowMs, warnings] = [[], false, 0, []]
  server = createServer(({ url = '' }, response) => {
    asked.push(url)
    const answer = answers[url]
    if (isAway) response.writeHead(503).end('{}')
    else if (answer === undefined) response.writeHead(404).end('{"error_code":40403,"message":"not found"}')
    else response.end(JSON.stringify(answer))
  })
  const port = await listenLocally(server)
  const clock = { monotonicMs: () => nowMs } as Clock
  const logger = { warn: (_fields: LogFields, message: string) => warnings.push(message) } as unknown as Logger
  registry = new RegistryClient({ urls: `http://127.0.0.1:${port}`, retries: 0 })
  ids = new RegistrySchemaIds({ registry, clock, logger })
})
afterEach(() => {
  registry.close()
  server.close()
})

const place = (strategy: SchemaPlace['strategy'] = 'topic'): SchemaPlace => ({
  topic: 'orders',
  part: 'value',
  strategy,
})

it('queries the registry once for concurrent lookups, then returns the cached result synchronously', async () => {
  const orders = place()
  expect(await Promise.all([ids.belongs(7, orders), ids.belongs(7, orders)])).toEqual([true, true])
  nowMs = 1e9
  expect(ids.belongs(7, orders)).toBe(true)
  expect(asked).toEqual(['/schemas/ids/7/subjects'])
  expect(await ids.belongs(GUID, orders)).toBe(true)
})

it('caches a negative result only briefly', async () => {
  const orders = place()
  expect([await ids.belongs(8, orders), await ids.belongs(9, orders)]).toEqual([false, false])
  expect(ids.belongs(8, orders)).toBe(false)
  nowMs = 1_000
  expect(await ids.belongs(8, orders)).toBe(false)
  expect(asked).toEqual(['/schemas/ids/8/subjects', '/schemas/ids/9/subjects', '/schemas/ids/8/subjects'])
})

it('supports subjects that are named after the record', async () => {
  const both = (strategy: SchemaPlace['strategy']) => Promise.all([7, 8].map((id) => ids.belongs(id, place(strategy))))
  expect(await both('record')).toEqual([true, false])
  expect(await both('topic and record')).toEqual([true, false])
})

it('rejects while the registry is unavailable, warns once, and retries', async () => {
  const orders = place()
  isAway = true
  await expect(ids.belongs(7, orders)).rejects.toThrow('503')
  await expect(ids.belongs(7, orders)).rejects.toThrow('503')
  expect(warnings).toHaveLength(1)
  isAway = false
  expect(await ids.belongs(7, orders)).toBe(true)
})
