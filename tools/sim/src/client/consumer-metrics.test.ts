// @module-tag sim
import { Registry } from 'prom-client'
import { expect, it } from 'vitest'
import { play } from './stage.ts'

const inGroup = { groupId: 'billing', topics: ['a'], autoOffsetReset: 'earliest' } as const
const LAG = 'kafka_consumer_fetch_manager_metrics_records_lag'

it.each(['is paused', 'has a full buffer'])('reports the lag of a consumer that %s, and none in an outage', (state) =>
  play(async (stage, writer) => {
    const client = stage.client()
    client.metrics()
    const consumer = client.consumer(inGroup)
    await consumer.poll({ timeoutMs: 3_000 })
    if (state === 'is paused') consumer.pause()
    for (let count = 0; count < 8; count++) {
      await stage.world.sleep(1_000)
      await writer.produce('a', [{ value: 'order' }])
    }
    await stage.world.sleep(1_100)
    expect(await consumer.lag()).toBe(8)
    await stage.world.sleep(6_000)
    expect(client.prometheusMetrics()).toContain(`${LAG} gauge\n${LAG}{group="billing",topic="a",partition="0"} 8\n`)
    expect(client.prometheusMetrics()).toContain(`${LAG}_max{} 8\n`)
    await stage.broker.stop()
    await stage.world.sleep(20_000)
    expect(client.prometheusMetrics()).not.toContain(LAG)
  }),
)

it.each([Registry.PROMETHEUS_CONTENT_TYPE, Registry.OPENMETRICS_CONTENT_TYPE])('joins a registry of %s', (type) =>
  play(async (stage) => {
    const registry = new Registry<typeof type>()
    registry.setContentType(type)
    const [shop, mailer] = [stage.client({ clientId: 'shop' }), stage.client({ clientId: 'mailer' })]
    for (const client of [shop, mailer]) {
      client.registerMetrics(registry)
      await client.produce('a', [{ value: 'order' }])
    }
    expect(() => stage.client({ clientId: 'shop' }).registerMetrics(registry)).toThrow('its own clientId')
    for (const groupId of ['billing', undefined, undefined]) await shop.consumer({ ...inGroup, groupId }).poll()
    await stage.world.sleep(6_000)
    expect(await registry.metrics()).toContain('topic_metrics_record_send_total{client_id="mailer",topic="a"} 1\n')
    await mailer.close()
    registry.resetMetrics()
    const text = await registry.metrics()
    const series = (lines: string) => lines.match(/^kafka\S+/gm)!.map((one) => one.replace(/client_id="shop",?/, ''))
    expect([...new Set(series(text))].sort()).toEqual(series(shop.prometheusMetrics()).sort())
    expect(text).toMatch(/# TYPE kafka_producer_metrics_record_send(_total)? counter/)
    expect(text).toContain('records_consumed_total{client_id="shop",group="billing",topic="a",partition="0"} 2\n')
  }),
)
