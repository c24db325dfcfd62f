import { setTimeout as sleep } from 'node:timers/promises'
import type { Client } from '@ottla/client'

/** Records per second for each topic. */
const rates = { clicks: 420, orders: 90, payments: 70, 'stock-levels': 35, shipments: 20, emails: 8, refunds: 2 }
const readers = {
  analytics: 'clicks',
  billing: 'orders',
  'fraud-check': 'payments',
  warehouse: 'orders',
  mailer: 'emails',
}
const PARTITIONS = 6
const STEP_MS = 500

/** Simulates a shop until `stop`. The `billing` consumer hangs on one partition, and `analytics` lags for a while. */
export async function runShop(client: Client, seconds: number, stop: AbortSignal): Promise<void> {
  const settings = { 'retention.ms': '259200000', 'max.message.bytes': '4000000' }
  await client.admin.topics.create(
    Object.keys(rates).map((name) => ({ name, partitions: PARTITIONS, configs: settings })),
  )
  const startMs = performance.now()
  const progress = () => (performance.now() - startMs) / 1000 / seconds
  const consumers = Object.entries(readers).map(async ([groupId, topic]) => {
    const consumer = client.consumer({ groupId, topics: [topic], enableAutoCommit: false, autoOffsetReset: 'earliest' })
    stop.addEventListener('abort', () => void consumer.close())
    for await (const batch of consumer.batches()) {
      const { partition, offset } = [...batch].at(-1)!
      const isHanging = groupId === 'billing' && partition === 4 && progress() > 0.35
      const isSlow = groupId === 'analytics' && progress() > 0.2 && progress() < 0.3 + partition * 0.06
      if (!isHanging && !isSlow && !stop.aborted) await consumer.commit([{ topic, partition, offset: offset + 1 }])
    }
  })
  const producer = client.producer()
  for (let [step, id] = [0, 48_000]; !stop.aborted; step += 1) {
    const wave = (phase: number) => 1 + 0.35 * Math.sin(step / 37 + phase) + 0.12 * Math.sin(step / 9 + phase * 2)
    for (const [index, [topic, rate]] of Object.entries(rates).entries()) {
      const length = Math.ceil((rate * wave(index) * STEP_MS) / 1000)
      await producer.send(
        topic,
        Array.from({ length }, () => orderOf(id++)),
      )
    }
    await sleep(Math.max(0, startMs + (step + 1) * STEP_MS - performance.now()))
  }
  await Promise.all(consumers)
}

function orderOf(id: number) {
  const customer = `customer-${(id * 7919) % 4001}`
  const items = [{ sku: `K-${(id * 31) % 900}`, count: 1 + (id % 3) }]
  const order = {
    id,
    status: ['placed', 'paid', 'packed'][id % 3],
    total: ((id * 7907) % 24_000) / 100,
    customer,
    items,
  }
  return { key: customer, value: JSON.stringify(order), headers: { source: id % 4 === 0 ? 'app' : 'web' } }
}
