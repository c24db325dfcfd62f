// @module-tag end-to-end
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import {
  BrokerProcess,
  type BrokerProgram,
  ConnectProcess,
  FilePipe,
  freePort,
  ottla,
  ottlaConnect,
  ottlaFile,
  runProgram,
} from '@ottla/rig'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'

/** A source connector plugin whose `poll` misbehaves in the way selected by the connector's name. */
const UNRULY = `
const faults = {
  spins: () => { for (;;); },
  hoards: () => { for (const all = []; ; ) all.push(Array.from({ length: 1000 }, (_, id) => ({ id }))) },
  throws: () => setImmediate(() => { throw new Error('thrown aside') }),
  rejects: () => Promise.reject(new Error('rejected aside')),
}
export default {
  kind: 'source', className: 'Unruly', version: '1', config: {},
  taskConfigs: async (properties) => [properties],
  startTask: async ({ name }) => ({ poll: async () => { faults[name](); return [] } }),
}`

let broker: BrokerProcess
let worker: ConnectProcess | undefined
let besideAddress: string

beforeAll(async () => {
  besideAddress = `127.0.0.1:${await freePort()}`
  const plain = ottla()
  const command: BrokerProgram['command'] = (place) => {
    const { file, args } = plain.command(place)
    return { file, args: [...args, '--with', `connect=${besideAddress}`] }
  }
  broker = await BrokerProcess.launch({ ...plain, command }, { settings: { 'group.initial.rebalance.delay.ms': '0' } })
})

afterAll(async () => {
  await worker?.end('SIGKILL')
  await broker.dispose()
})

test('the CLI manages an embedded worker, whose connectors survive a restart', async () => {
  const healthy = () =>
    vi.waitFor(async () => expect((await fetch(`http://${besideAddress}/health`)).status).toBe(200), 120_000)
  const run = async (...args: string[]) => {
    const { stdout, stderr } = await runProgram(process.execPath, [
      ottlaFile(),
      'connect',
      ...args,
      '--url',
      besideAddress,
    ])
    return `${stdout}${stderr}`
  }
  const file = join(broker.folder, 'own.properties')
  writeFileSync(file, `name=own\nconnector.class=FileStreamSource\ntopic=own\nfile=${file}\n`)
  await healthy()
  expect(await run('create', file)).toBe('created own\n')
  await broker.stop()
  await broker.start()
  await healthy()
  await vi.waitFor(async () => expect(await run('list')).toMatch(/own +source +RUNNING +1 +1 +0/), 120_000)
  expect(await run('offsets', 'own', '--reset')).toContain('must be in the STOPPED state')
})

test('tasks that spin, exhaust their heap or throw asynchronously do not affect the worker or other tasks', async () => {
  const { bootstrap, folder } = broker
  const plugins = join(folder, 'plugins')
  mkdirSync(plugins)
  writeFileSync(join(plugins, 'unruly.mjs'), UNRULY)
  const settings = {
    'plugin.path': plugins,
    'task.isolation': 'thread',
    'task.blocked.warn.ms': '200',
    'task.shutdown.graceful.timeout.ms': '200',
    'session.timeout.ms': '60000',
    'exactly.once.source.support': 'enabled',
  }
  const running = await ConnectProcess.prepare(ottlaConnect(), { bootstrap, folder, groupId: 'unruly', settings })
  worker = running
  await running.start()
  const pipe = new FilePipe(folder, 'lines')
  await pipe.create(running)
  const cases = [
    ['throws', 'none', 'thrown aside'],
    ['rejects', 'none', 'rejected aside'],
    ['hoards', 'thread', 'task.thread.heap.mb'],
    ['spins', 'thread', 'has been in poll since'],
  ] as const
  for (const [name, isolation, words] of cases) {
    await running.put(name, { 'connector.class': 'Unruly', 'task.isolation': isolation, 'task.thread.heap.mb': '64' })
    await running.until(words, async () => (await running.tasks()).some(({ trace }) => trace?.includes(words)))
  }
  pipe.append(100)
  await running.until('the lines', () => pipe.isThrough)
  await running.request('PUT /connectors/spins/stop')
  const metrics = async () => (await fetch(`http://${running.workerId}/metrics`)).text()
  await running.until('the end of the thread', async () =>
    (await metrics()).includes('kafka_connect_worker_task_count 5'),
  )
  expect(await metrics()).toContain('source_record_write_total{connector="lines-source",task="0"} 100')
})
