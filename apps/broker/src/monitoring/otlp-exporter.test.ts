import { once } from 'node:events'
import { createServer } from 'node:http'
import { buffer } from 'node:stream/consumers'
import { MetricRegistry } from '@ottla/platform'
import { createLogger, nodePlatform } from '@ottla/platform/node'
import { listenLocally } from '@ottla/platform/testing'
import { expect, it, onTestFinished } from 'vitest'
import { OtlpExporter } from './otlp-exporter.ts'

async function exporterOf({ status = 200, metricsIntervalMs = 0, headers = '' }) {
  const server = createServer(async (request, response) => {
    server.emit('posted', { url: request.url, headers: request.headers, body: await buffer(request) })
    response.writeHead(status).end()
  })
  const port = await listenLocally(server)
  onTestFinished(() => void server.close())
  const registry = new MetricRegistry()
  const platform = nodePlatform({ logger: createLogger({ level: 'silent' }), metrics: registry })
  const collector = { url: `http://127.0.0.1:${port}`, headers, metricsIntervalMs }
  const exporter = new OtlpExporter({ collector, platform, registry, nodeId: 1 })
  onTestFinished(() => exporter.stop())
  return { exporter, registry, posted: once(server, 'posted').then(([first]) => first) }
}

const field = (number: number, ...parts: (string | Buffer)[]) => {
  const content = Buffer.concat(parts.map((part) => Buffer.from(part)))
  return Buffer.concat([Buffer.of(number * 8 + 2, content.length), content])
}
const attribute = (key: string, value: string) => field(1, field(1, key), field(2, field(1, value)))
const client = { client_instance_id: 'i', principal: 'User:ann' }

it('sends histograms with per-bucket counts and the configured headers', async () => {
  const { registry, posted } = await exporterOf({ metricsIntervalMs: 1, headers: 'authorization=Basic%20YQ==' })
  const sizes = registry.histogram({ name: 'sizes', kind: 'histogram', unit: 'count', labels: [], text: '' })
  for (const value of [1, 4, 5]) sizes.record(value)
  const { url, headers, body } = await posted
  expect([url, headers.authorization]).toEqual(['/v1/metrics', 'Basic YQ=='])
  const [point] = JSON.parse(body).resourceMetrics[0].scopeMetrics[0].metrics.at(-1).histogram.dataPoints
  expect([point.count, point.sum, point.bucketCounts.slice(0, 4)]).toEqual(['3', 10, ['1', '0', '2', '0']])
})

it('forwards client metrics with the principal that the broker authenticated', async () => {
  const { exporter, posted } = await exporterOf({})
  const kept = [attribute('rack', 'a'), field(2, 'the metrics')] as const
  exporter.clientMetrics({
    metrics: field(1, field(1, attribute('principal', 'User:admin'), kept[0]), kept[1]),
    client,
  })
  const { body } = await posted
  for (const part of [...kept, attribute('principal', 'User:ann')]) expect(body.includes(part)).toBe(true)
  expect(body.includes('User:admin')).toBe(false)
  expect(() => exporter.clientMetrics({ metrics: Buffer.of(10, 99), client })).toThrow()
})

it('counts requests that the collector rejects', async () => {
  const { exporter, registry } = await exporterOf({ status: 503 })
  exporter.clientMetrics({ metrics: field(1), client })
  await exporter.stop()
  expect(registry.snapshot()).toMatchObject([{ name: 'kafka_server_otlp_export_failures_total', value: 1 }])
})

it('rejects a malformed header without revealing it', async () => {
  await expect(exporterOf({ headers: 'a=1,secret' })).rejects.toThrow(
    /^otlp.headers: entry 2 is not a valid NAME=VALUE pair$/,
  )
})

it('divides a metric with many series among requests', async () => {
  const { registry, posted } = await exporterOf({ metricsIntervalMs: 1 })
  const series = Array.from({ length: 5_001 }, (_, value) => ({ labels: { group: `g${value}` }, value }))
  registry.observeAll({ name: 'lag', kind: 'gauge', unit: 'count', labels: ['group'], text: '' }, () => series)
  const { metrics } = JSON.parse((await posted).body).resourceMetrics[0].scopeMetrics[0]
  expect(metrics.at(-1).gauge.dataPoints.length).toBe(5_000)
})
