// @module-tag packaging
// @module-tag long
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { adopt, freePort, freePorts, runProgram } from '@ottla/rig'
import { expect, onTestFinished, test, vi } from 'vitest'
import { npmInstall, packMember, RegistryUnreachable } from './published-package.ts'

const COMMANDS = ['ottla-broker', 'ottla-schema-registry', 'ottla-rest-proxy', 'ottla-connect', 'ottla-console']
const PATIENCE = { timeout: 120_000, interval: 100 }

/** An installed app that is configured by environment variables alone. */
class InstalledApp {
  output = ''
  readonly #program: string
  readonly #options: { cwd: string; env: NodeJS.ProcessEnv }
  readonly #child: ChildProcess
  readonly #probePort: number

  constructor(folder: string, command: string, probePort: number, variables: NodeJS.ProcessEnv) {
    const cwd = join(folder, command)
    this.#program = join(cwd, 'node_modules/.bin', command)
    this.#probePort = probePort
    this.#options = {
      cwd,
      env: { PATH: process.env.PATH, OTTLA_METRICS_LISTEN: `127.0.0.1:${probePort}`, ...variables },
    }
    this.#child = spawn(this.#program, this.#options)
    adopt(this.#child)
    onTestFinished(() => void this.#child.kill('SIGKILL'))
    for (const stream of [this.#child.stdout!, this.#child.stderr!])
      stream.on('data', (chunk) => (this.output += chunk))
  }

  async health(...args: string[]): Promise<number> {
    return (await runProgram(this.#program, ['health', ...args], this.#options)).code
  }

  async get(path: string): Promise<string> {
    return (await fetch(`http://127.0.0.1:${this.#probePort}${path}`)).text()
  }

  until(path: string, text: string): Promise<void> {
    return vi.waitFor(async () => expect(await this.get(path).catch(String), this.output).toContain(text), PATIENCE)
  }

  async stop(): Promise<unknown> {
    this.#child.kill('SIGTERM')
    return (await once(this.#child, 'exit'))[0]
  }
}

async function call(url: string, body?: object, type = 'application/json'): Promise<string> {
  const response = await fetch(
    url,
    body && { method: 'POST', headers: { 'content-type': type }, body: JSON.stringify(body) },
  )
  const text = await response.text()
  expect(response.ok, text).toBe(true)
  return text
}

test('installs each app from one tarball and passes a record through them, configured only by environment variables', {
  timeout: 900_000,
}, async ({ skip }) => {
  const folder = mkdtempSync(join(tmpdir(), 'ottla-apps-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  const install = async (command: string) => {
    const home = join(folder, command)
    mkdirSync(home)
    await npmInstall(home, [await packMember(command, home)])
    const files = readdirSync(join(home, 'node_modules', command), { recursive: true, encoding: 'utf8' })
    expect(files).toContain('dist/third-party-licenses.txt')
    expect(files.filter((name) => /\.(map|ts)$/.test(name))).toEqual([])
    expect(existsSync(join(home, 'node_modules/@ottla'))).toBe(false)
  }
  for (const outcome of await Promise.allSettled(COMMANDS.map(install))) {
    if (outcome.status === 'fulfilled') continue
    if (!(outcome.reason instanceof RegistryUnreachable)) throw outcome.reason
    process.stderr.write(`the packed apps were not tried: ${outcome.reason.message}\n`)
    skip(outcome.reason.message)
  }

  const [kafka, registry, rest, connect, page] = (await freePorts(5)).map((port) => `127.0.0.1:${port}`)
  const start = async (command: string, variables: NodeJS.ProcessEnv) =>
    new InstalledApp(folder, command, await freePort(), variables)
  const companions = [
    await start('ottla-schema-registry', {
      SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS: `PLAINTEXT://${kafka}`,
      SCHEMA_REGISTRY_LISTENERS: `http://${registry}`,
      SCHEMA_REGISTRY_PORT: 'tcp://10.0.0.1:8081',
    }),
    await start('ottla-rest-proxy', {
      KAFKA_REST_BOOTSTRAP_SERVERS: kafka,
      KAFKA_REST_LISTENERS: `http://${rest}`,
      KAFKA_REST_SCHEMA_REGISTRY_URL: `http://${registry}`,
    }),
    await start('ottla-connect', {
      CONNECT_BOOTSTRAP_SERVERS: kafka,
      CONNECT_LISTENERS: `http://${connect}`,
      CONNECT_KEY_CONVERTER: 'org.apache.kafka.connect.storage.StringConverter',
      CONNECT_VALUE_CONVERTER: 'io.confluent.connect.avro.AvroConverter',
      CONNECT_VALUE_CONVERTER_SCHEMA_REGISTRY_URL: `http://${registry}`,
      CONNECT_PLUGIN_PATH: join(folder, 'confluent-hub-components'),
    }),
    await start('ottla-console', { OTTLA_CONSOLE_BOOTSTRAP_SERVERS: kafka, OTTLA_CONSOLE_LISTEN: page }),
  ]
  await Promise.all(companions.map((app) => app.until('/health/ready', 'waiting for Kafka')))
  expect([await companions[0]!.health(), await companions[0]!.health('--ready')]).toEqual([0, 1])

  const broker = await start('ottla-broker', {
    CLUSTER_ID: 'MkU3OEVBNTcwNTJENDM2Qk',
    KAFKA_LISTENERS: `PLAINTEXT://${kafka}`,
    KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: '0',
    KAFKA_HEAP_OPTS: '-Xmx1G',
  })
  const apps = [...companions, broker]
  await Promise.all(apps.map((app) => app.until('/health/ready', '"status":"ready"')))
  expect(await broker.health('--ready')).toBe(0)

  const topics = `http://${rest}/v3/clusters/MkU3OEVBNTcwNTJENDM2Qk/topics`
  await call(topics, { topic_name: 'orders' })
  const avro = { value_schema: '"string"', records: [{ value: 'first order' }] }
  await call(`http://${rest}/topics/orders`, avro, 'application/vnd.kafka.avro.v2+json')
  expect(await call(`http://${registry}/subjects`)).toBe('["orders-value"]')
  const file = join(folder, 'orders.txt')
  const config = { 'connector.class': 'FileStreamSink', topics: 'orders', file, 'task.isolation': 'thread' }
  await call(`http://${connect}/connectors`, { name: 'to-file', config })
  await vi.waitFor(() => expect(readFileSync(file, 'utf8')).toBe('first order\n'), PATIENCE)
  expect(await call(`http://${page}/`)).toContain('<title>Ottla</title>')
  const { token } = JSON.parse(await call(`http://${page}/api/session`))
  const listed = () => fetch(`http://${page}/api/topics`, { headers: { 'x-csrf-token': token } })
  await vi.waitFor(async () => expect(await (await listed()).text()).toContain('orders'), PATIENCE)

  for (const app of companions) expect(await app.get('/metrics')).toContain('ottla_http_responses_total{status="20')
  for (const app of apps) expect(await app.stop(), app.output).toBe(0)
  expect(await broker.health()).toBe(1)
})
