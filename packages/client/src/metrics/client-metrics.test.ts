import { World } from '@ottla/platform/simulated'
import { joinGroupApi, produceApi, syncGroupApi } from '@ottla/protocol/messages'
import { expect, it } from 'vitest'
import { Client } from '../client.ts'
import { ModelBroker } from '../testing/model-broker.ts'
import { ClientMetrics } from './client-metrics.ts'

it('measures sends from the first call on, and counts failures and retries separately', async () => {
  const world = new World(1)
  const broker = new ModelBroker({ topic: 'orders' })
  await world.run(async () => {
    const bootstrapServers = await broker.listen(world.node('broker').platform.network, 'broker')
    const client = new Client({ bootstrapServers, platform: world.node('client').platform })
    const value = (wanted: string) => client.metrics().find(({ group, name }) => `${group} ${name}` === wanted)?.value
    await client.produce('orders', [{ value: 'before' }])
    expect(value('producer-metrics record-send-total')).toBeUndefined()
    await client.produce('orders', [{ value: 'a' }, { value: 'b' }])
    const faults = ['NOT_ENOUGH_REPLICAS', undefined, 'INVALID_RECORD'] as const
    let index = 0
    broker.fault = () => faults[index++]
    await client.produce('orders', [{ value: 'c' }])
    await expect(client.produce('orders', [{ value: 'd' }])).rejects.toThrow()
    expect(value('producer-metrics record-send-total')).toBe(5)
    expect(value('producer-metrics record-retry-total')).toBe(1)
    expect(value('producer-metrics record-error-total')).toBe(1)
    expect(value('producer-node-metrics request-total')).toBe(4)
    expect(value('producer-metrics request-latency-avg')).toBeGreaterThan(0)
    await client.close()
  })
})

it('measures a rebalance from join to assignment, and reports the labels that all consumers share', () => {
  const { clock } = new World(1).node('client').platform
  let nowMs = 0
  const metrics = new ClientMetrics({
    clock: { ...clock, monotonicMs: () => nowMs },
    connectedCount: () => 3,
    nodeIdOf: () => undefined,
  })
  metrics.begin()
  const exchange = { version: 0, correlationId: 1, host: 'a', port: 1, clientId: 'c' }
  nowMs = 100
  metrics.onAnswered({ ...exchange, api: joinGroupApi, sentMs: 20, request: {} }, { errorCode: 0, memberId: 'm' }, 1)
  nowMs = 150
  metrics.onAnswered({ ...exchange, api: syncGroupApi, sentMs: 110, request: { memberId: 'm' } }, { errorCode: 0 }, 1)
  const found = metrics.read().filter(({ name }) => /^(rebalance-latency-max|sync-time-max)$/.test(name))
  expect(found.map(({ value }) => value)).toEqual([40, 130])
  // A request without a response has no latency.
  metrics.onAnswered({ ...exchange, api: produceApi, sentMs: 0, request: {} }, undefined, 0)
  expect(metrics.read().filter(({ group }) => group.startsWith('producer'))).toEqual([])

  const counts = { assignedCount: 1, idleMs: 0, recordCount: 5, byteCount: 50, lagMax: undefined }
  const stop = metrics.addConsumer({ ...counts, labels: { group_id: 'billing', client_rack: 'a' } })
  metrics.addConsumer({ ...counts, labels: { group_id: 'billing', client_rack: 'b' } })
  expect(metrics.labelsOf('consumer')).toEqual({ group_id: 'billing' })
  stop()
  expect(metrics.read().find(({ name }) => name === 'records-consumed-total')?.value).toBe(10)
})
