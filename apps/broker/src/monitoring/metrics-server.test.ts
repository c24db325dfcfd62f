import { existsSync } from 'node:fs'
import { parseBrokerConfig, singleNodeSettings } from '@ottla/broker'
import { type DiskBroker, startDiskBroker } from '@ottla/broker/testing'
import type { MetricRegistry } from '@ottla/platform'
import { createLogger } from '@ottla/platform/node'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { BrokerMonitoring } from './broker-monitoring.ts'

let disk: DiskBroker
let monitoring: BrokerMonitoring
beforeAll(async () => {
  // A scrape fails on purpose.
  disk = await startDiskBroker({ logger: createLogger({ level: 'silent' }) })
  const { config } = parseBrokerConfig(new Map([...singleNodeSettings, ['metrics.listen', '127.0.0.1:0']]))
  monitoring = new BrokerMonitoring(config!, disk.platform, disk.platform.metrics as MetricRegistry)
  await monitoring.listen()
})
afterAll(() => Promise.all([monitoring.stop(), disk.stop()]))

const ask = (path: string, init?: RequestInit) =>
  fetch(`http://127.0.0.1:${monitoring.listeners[0]!.port}${path}`, init)

it("serves the broker's metrics with their JMX names, and the process metrics", async () => {
  const response = await ask('/metrics')
  expect(response.headers.get('content-type')).toBe('text/plain; version=0.0.4; charset=utf-8')
  const text = await response.text()
  expect(text).toContain(
    'JMX: kafka.controller:type=KafkaController,name=GlobalTopicCount\n# TYPE kafka_controller_topics gauge\n',
  )
  expect(text).toMatch(/^kafka_controller_active_brokers 1$/m)
  expect(text).toMatch(/^process_resident_memory_bytes \d+$/m)
})

it.runIf(existsSync('/proc/self/io'))('reports the I/O counters of the process (KAFKA-20223)', async () => {
  for (const type of ['KafkaServer', 'ControllerServer']) {
    for (const name of ['rchar', 'wchar', 'syscr', 'syscw', 'cancelled-write-bytes']) {
      const response = await ask(`/jolokia/read/kafka.server:type=${type},name=linux-disk-${name}/Value`)
      expect(await response.json()).toMatchObject({ status: 200, value: expect.any(Number) })
    }
  }
})

it('serves Jolokia by GET, and by POST with any content type', async () => {
  const mbean = 'kafka.controller:type=KafkaController,name=ActiveBrokerCount'
  expect(await (await ask(`/jolokia/read/${mbean}/Value`)).json()).toMatchObject({ status: 200, value: 1 })
  const posted = await ask('/brokers/1/jolokia/read', {
    method: 'POST',
    body: JSON.stringify([{ type: 'read', mbean }]),
  })
  expect(await posted.json()).toMatchObject([{ value: { Value: 1 } }])
  expect((await ask('/jolokia', { method: 'POST', body: '{' })).status).toBe(400)
  expect((await ask('/brokers/9/jolokia')).status).toBe(404)
})

it('is live throughout, and ready only between the start and the stop of the broker', async () => {
  const statuses = () =>
    Promise.all(
      ['/version', '/health/live', '/health/ready', '/health/in-sync'].map(async (path) => (await ask(path)).status),
    )
  expect(await statuses()).toEqual([200, 200, 503, 503])
  monitoring.broker = disk.broker
  expect(await statuses()).toEqual([200, 200, 200, 200])
  await disk.broker.stop()
  expect(await statuses()).toEqual([200, 200, 503, 503])
})

it("sends a large scrape in full, and survives one that exceeds V8's longest string", async () => {
  const line = 'kafka_consumergroup_lag{group="größe-📦"} 1\n'
  const metrics = vi.spyOn(monitoring, 'metrics')
  metrics.mockImplementationOnce(async () => line.repeat(2 ** 26))
  expect((await ask('/metrics')).status).toBe(500)
  metrics.mockImplementationOnce(async () => line.repeat(60_000))
  expect((await (await ask('/metrics')).text()) === line.repeat(60_000)).toBe(true)
})
