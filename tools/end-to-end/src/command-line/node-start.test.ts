// @module-tag end-to-end
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type Client, connect } from '@ottla/client'
import { freePortRange, ottla } from '@ottla/rig'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { OttlaCommand } from './ottla-command.ts'

const LOGIN = 'org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" password="secret"'

let folder: string
let node: OttlaCommand
let client: Client
let port: number
beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'ottla-node-'))
  await ottla().prepare({ folder, ports: [], settings: {} })
  // Reserve ports for both brokers, the controller and the metrics endpoint.
  port = await freePortRange(103)
  node = start()
  await node.printed('restart with')
  client = await connect({
    bootstrapServers: `127.0.0.1:${port}`,
    'security.protocol': 'SASL_PLAINTEXT',
    'sasl.mechanism': 'PLAIN',
    'sasl.jaas.config': `${LOGIN};`,
  })
})
afterAll(async () => {
  await client?.close()
  // After a SIGKILL, the brokers would outlive the command and write to the folder during its removal.
  node?.signal('SIGTERM')
  await node?.exitCode()
  rmSync(folder, { recursive: true, force: true })
})

function start(metricsPort: number | null = port + 2): OttlaCommand {
  const settings = {
    listeners: `SASL_PLAINTEXT://127.0.0.1:${port}`,
    'inter.broker.listener.name': 'SASL_PLAINTEXT',
    'listener.security.protocol.map': 'SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
    'sasl.enabled.mechanisms': 'PLAIN',
    'sasl.mechanism.inter.broker.protocol': 'PLAIN',
    'listener.name.sasl_plaintext.plain.sasl.jaas.config': `${LOGIN} user_admin="secret";`,
    'log.dirs': join(folder, 'data'),
    ...(metricsPort !== null && { 'metrics.listen': `127.0.0.1:${metricsPort}` }),
    'broker.session.timeout.ms': '3000',
    'broker.heartbeat.interval.ms': '500',
  }
  const overrides = Object.entries(settings).flatMap(([name, value]) => ['--override', `${name}=${value}`])
  return new OttlaCommand('node', 'start', '--brokers', '2', ...overrides)
}

/** Returns each broker's process ID, from the combined metrics. */
async function processes(): Promise<Map<number, string>> {
  const text = await (await fetch(`http://127.0.0.1:${port + 2}/metrics`)).text()
  const started = [...text.matchAll(/^process_start_time_seconds\{broker="(\d+)"\} (\S+)$/gm)]
  return new Map(started.map(([, id, time]) => [Number(id), time!]))
}

async function inSync(): Promise<number[]> {
  const [topic] = await client.admin.describeTopics(['orders'])
  return [...topic!.partitions[0]!.isr].sort()
}

it('runs two brokers of one cluster with combined log output and metrics', async () => {
  expect(node.output).toContain(`2 brokers run: 1, 1001\nconnect to    127.0.0.1:${port},127.0.0.1:${port + 100}\n`)
  expect([...(await processes()).keys()]).toEqual([1, 1001])
  expect(node.errors).toMatch(/^\{.*"brokerId":1001,.*"msg":"started"\}$/m)
  await client.admin.createTopic({ name: 'orders', partitions: 1, replicationFactor: 2 })
  await client.produce('orders', [{ value: 'kept' }])
})

it('reports the health of both brokers, forwards Jolokia requests, and applies a per-broker log level', async () => {
  const ask = async (path: string) => (await fetch(`http://127.0.0.1:${port + 2}${path}`)).json()
  expect(await ask('/health/ready')).toEqual({ status: 'ready' })
  await expect.poll(() => ask('/health/in-sync'), { timeout: 60_000 }).toEqual({ status: 'in sync' })
  expect(await ask('/brokers/1001/jolokia/read/kafka.server:type=raft-metrics/current-state')).toMatchObject({
    value: 'observer',
  })
  const resource = { type: 'broker-logger', name: '1001' } as const
  await client.admin.alterConfigs(resource, [{ name: 'kafka.request.logger', operation: 'set', value: 'DEBUG' }])
  await client.admin.configs.describe([resource])
  await vi.waitFor(() => expect(node.errors).toMatch(/"brokerId":1001,"api":"DescribeConfigs"/), 60_000)
})

it('restarts the brokers one at a time on SIGUSR2, although clients must log in', async () => {
  const before = await processes()
  node.signal('SIGUSR2')
  await vi.waitFor(() => expect(node.errors).toContain('all brokers were restarted'), 240_000)
  const after = await processes()
  for (const id of [1, 1001]) expect(after.get(id)).not.toBe(before.get(id))
  expect(await inSync()).toEqual([1, 1001])
})

it('stops all brokers on SIGTERM, and keeps their data across a restart', async () => {
  node.signal('SIGTERM')
  expect(await node.exitCode()).toBe(0)
  expect(node.errors.match(/"msg":"stopped"\}$/gm)!.length).toBeGreaterThanOrEqual(2)
  node = start()
  await node.printed('restart with')
  // The broker that stopped first left the ISR, and rejoins it after catching up.
  await expect.poll(inSync, { timeout: 60_000 }).toEqual([1, 1001])
  const records = client.read({ topic: 'orders', partition: 0, from: 'earliest' })
  for await (const { value } of records) {
    expect(Buffer.from(value!).toString()).toBe('kept')
    break
  }
})

it('exits with the reason if a broker cannot start', async () => {
  const second = start(port + 3)
  expect(await second.exitCode()).toBe(1)
  expect(second.errors).toMatch(/^ottla: broker \d+ did not start: .*data.* is in use by process \d+/m)
})

it('finishes a rolling restart without metrics.listen', async () => {
  node.signal('SIGTERM')
  await node.exitCode()
  node = start(null)
  await node.printed('restart with')
  node.signal('SIGUSR2')
  await vi.waitFor(() => expect(node.errors).toContain('all brokers were restarted'), 240_000)
})
