import { deepEqual } from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { json } from 'node:stream/consumers'
import { test } from 'node:test'
import { startPlatform } from '@ottla/testing'
import pg from 'pg'

test('sends an order from the outbox to the CRM, with its customer', { timeout: 120_000 }, async (context) => {
  const order = { id: randomUUID(), customerId: 7, coupon: null, tags: [] }
  const api = createServer(async (request, response) => {
    if (request.method === 'PUT') for (const one of (await json(request)) as { id: string }[]) api.emit(one.id, one)
    response.end('{"name":"Ann"}')
  })
  await once(api.listen(0, '127.0.0.1'), 'listening')
  context.after(() => api.close())
  const url = `http://127.0.0.1:${(api.address() as AddressInfo).port}`
  const source = new URL(process.env.TEST_DATABASE_URL!)
  await using _kafka = await startPlatform({
    connect: { settings: { defaults: 'safe-v2', 'plugin.path': 'src/plugins' } },
    apply: 'kafka.yaml',
    variables: {
      SOURCE_HOST: source.hostname,
      SOURCE_PORT: source.port || 5432,
      SOURCE_PASSWORD: decodeURIComponent(source.password),
      CUSTOMERS_URL: url,
      CRM_URL: url,
    },
    timeout: '60s',
  })

  const arrival = once(api, order.id, { signal: context.signal })
  const database = new pg.Pool({ connectionString: source.href })
  context.after(() => database.end())
  await database.query("INSERT INTO outbox VALUES (DEFAULT, 'order', $1, 'Placed', $2)", [order.id, order])

  deepEqual(await arrival, [{ ...order, customer: { name: 'Ann' } }])
})
