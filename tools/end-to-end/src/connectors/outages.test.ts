// @module-tag end-to-end
import { connect, succeeded } from '@ottla/client'
import type { ListedConnector } from '@ottla/platform/internal/connect-api'
import { BrokerProcess, ConnectProcess, freePorts, ottla, ottlaConnect } from '@ottla/rig'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { Gates } from './gates.ts'
import { type OutageRow, PASSWORD, type RunningSystem, type Site, SYSTEMS, WITHOUT_SYSTEM } from './outage-table.ts'

const WITHIN = { timeout: 120_000, interval: 1000 }
const SCHEMA = {
  type: 'struct',
  fields: [
    { field: 'id', type: 'int32' },
    { field: 'note', type: 'string' },
  ],
}

const gates = new Gates()
const stops: (() => unknown)[] = [() => gates.close()]
const systems: RunningSystem[] = []
const rows = new Map<string, OutageRow>()
let site: Site
let worker: ConnectProcess
let rowCount = 0

beforeAll(async () => {
  const ports = await freePorts(2)
  const [plain, login] = ports.map((port) => `127.0.0.1:${port}`)
  const secured = `127.0.0.1:${await gates.add(ports[1]!)}`
  const broker = await BrokerProcess.launch(ottla(), {
    ports,
    settings: {
      listeners: `PLAINTEXT://${plain},SASL_PLAINTEXT://${login}`,
      'advertised.listeners': `PLAINTEXT://${plain},SASL_PLAINTEXT://${secured}`,
      'sasl.enabled.mechanisms': 'SCRAM-SHA-256',
      'group.initial.rebalance.delay.ms': '0',
      'offsets.topic.num.partitions': '1',
    },
  })
  stops.push(() => broker.dispose())
  const { bootstrap, folder } = broker
  const client = await connect({ bootstrapServers: bootstrap })
  site = { client, bootstrap, folder, secured, gates, onStop: (stop) => stops.push(stop) }
  site.onStop(() => client.close())
  const settings = { 'value.converter': 'JsonConverter', 'offset.flush.interval.ms': '1000' }
  worker = await ConnectProcess.prepare(ottlaConnect(), { bootstrap, folder, groupId: 'outages', settings })
  await worker.start()
}, 300_000)

afterAll(async () => {
  await worker?.end('SIGKILL')
  for (const stop of stops.reverse()) await stop()
}, 300_000)

const setPasswords = (password: string) => Promise.all(systems.map((system) => system.setPassword(password)))

async function writeRow(): Promise<void> {
  const id = ++rowCount
  const value = JSON.stringify({ schema: SCHEMA, payload: { id, note: `row-${id}` } })
  await site.client.produce('feed', [{ key: `row-${id}`, value }])
  await Promise.all(systems.map((system) => system.write?.(id)))
}

/** Waits until the check holds for every connector. A failure shows the statuses of the others. */
async function expectAll(
  what: string,
  holds: (status: ListedConnector['status'], row: OutageRow) => unknown,
): Promise<void> {
  const findOthers = async () => {
    const listed = await worker.request<Record<string, ListedConnector>>('GET /connectors?expand=status&health=true')
    const others: string[] = []
    for (const [name, row] of rows) {
      const status = listed[name]?.status
      if (!(status?.tasks.length && (await holds(status, row))))
        others.push(`${name}: ${JSON.stringify([status?.tasks[0]?.health, status?.connector.trace])}`)
    }
    return others
  }
  await expect.poll(findOthers, { ...WITHIN, message: what }).toEqual([])
}

function expectWaiting(cause: RegExp, fromMs: number): Promise<void> {
  return expectAll(`waiting for ${cause}`, ({ tasks }) =>
    tasks.every(({ health }) => health?.state === 'waiting' && health.sinceMs! >= fromMs && cause.test(health.reason)),
  )
}

function expectWorking(): Promise<void> {
  return expectAll(
    `working, with row ${rowCount}`,
    ({ connector, tasks }, { has }) =>
      [connector, ...tasks].every(
        ({ health, trace = '' }) => health?.state === 'working' && !/waiting|could not/.test(trace),
      ) && has(rowCount),
  )
}

test('the table of outages has every built-in connector', async () => {
  const plugins = await worker.request<{ class: string }[]>('GET /connector-plugins')
  const listed = [...WITHOUT_SYSTEM, ...Object.values(SYSTEMS).flatMap(({ classes }) => classes)]
  expect([...new Set(listed)].sort()).toEqual(plugins.map((plugin) => plugin.class).sort())
})

test('each connector waits and continues after an outage while it runs, one at its start, and a rejected login', {
  timeout: 900_000,
}, async () => {
  const starts = Object.entries(SYSTEMS).map(async ([name, { classes, isInstalled, start }]) => {
    if (!isInstalled) return void process.stderr.write(`${name} is not installed: its outages are skipped\n`)
    const system = await start(site)
    systems.push(system)
    for (const [index, className] of classes.entries()) {
      const { settings, has } = system.rows[index]!
      rows.set(`${name}-${index}`, { settings: { ...settings, 'connector.class': className }, has })
    }
  })
  await Promise.all(starts)
  succeeded(await site.client.admin.topics.create([{ name: 'feed', partitions: 1 }]))
  await setPasswords(PASSWORD)
  await writeRow()
  for (const [name, { settings }] of rows) await worker.request(`PUT /connectors/${name}/config`, settings)
  await expectWorking()

  for (const isAtStart of [false, true]) {
    if (isAtStart) await worker.end('SIGTERM')
    const fromMs = Date.now()
    gates.close()
    await writeRow()
    if (isAtStart) await worker.start()
    await expectWaiting(/ECONNREFUSED|cannot connect|selection timed out/i, fromMs)
    await gates.open()
    await expectWorking()
  }

  const fromMs = Date.now()
  await setPasswords('wrong')
  gates.disconnect()
  await writeRow()
  await expectWaiting(/authentication|denied|WRONGPASS|\b40[13]\b/i, fromMs)
  await setPasswords(PASSWORD)
  await expectWorking()
})
