import { deepEqual } from 'node:assert/strict'
import { test } from 'node:test'
import { connect } from '@ottla/client'
import { startPlatform } from '@ottla/testing'
import { type Order, orders } from './schema.ts'
import { saveOrders } from './service.ts'

test('saves an order that follows a malformed one', async () => {
  await using kafka = await startPlatform({ apply: 'kafka.yaml', timeout: '60s' })
  await using client = await connect({ bootstrapServers: kafka.bootstrapServers, defaults: 'safe-v2' })
  const order = { id: 'o-1', customer: 'Ann', cents: 1990, placed: '2026-03-01T09:30:00.123456Z' }
  const producer = client.producer()
  await producer.send('orders', { key: 'ann', value: '{"id": 7}' })
  await producer.send(orders, { key: 'ann', value: order })

  const saved: Order[] = []
  const running = saveOrders(client, async (batch) => saved.push(...batch))
  await kafka.group('order-store').expectCaughtUp()
  await client.close()
  await running

  deepEqual(saved, [order])
})
