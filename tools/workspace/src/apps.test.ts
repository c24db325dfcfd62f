import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { AppProcess, freePorts, ottla, ottlaFile, runProgram, workspaceFolder } from '@ottla/rig'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'

/** A smoke test of each app's own bundle, as a process. The second tier tests them in depth. */
const WITHIN_MS = 240_000
const directory = mkdtempSync(join(tmpdir(), 'ottla-smoke-'))
let broker: AppProcess
let bootstrap: string

async function start(folder: string, command: string, settings: Record<string, string>): Promise<AppProcess> {
  const app = join(workspaceFolder(), 'apps', folder)
  const built = await runProgram(process.execPath, [join(app, 'build.mjs')], { timeoutMs: WITHIN_MS })
  expect(built.code, built.stderr).toBe(0)
  const overrides = Object.entries(settings).flatMap(([name, value]) => ['--override', `${name}=${value}`])
  return new AppProcess(command, process.execPath, [join(app, 'bin', `${command}.js`), ...overrides])
}

beforeAll(async () => {
  bootstrap = `127.0.0.1:${(await freePorts(1))[0]}`
  const settings = { 'log.dirs': join(directory, 'data'), 'group.initial.rebalance.delay.ms': '0' }
  broker = await start('broker', 'ottla-broker', { listeners: `PLAINTEXT://${bootstrap}`, ...settings })
  await broker.printed(/"msg":"started"/, WITHIN_MS)
})

afterAll(async () => {
  await broker?.stop()
  rmSync(directory, { recursive: true })
})

test('the CLI creates a topic on ottla-broker, and lists it', async () => {
  await ottla().prepare({ folder: '', ports: [], settings: {} })
  const run = (...args: string[]) =>
    runProgram(process.execPath, [ottlaFile(), 'topics', ...args, '--bootstrap-server', bootstrap], {
      timeoutMs: WITHIN_MS,
    })
  expect(await run('create', 'orders')).toMatchObject({ code: 0 })
  expect((await run('list')).stdout.toString()).toContain('orders')
})

test.for([
  { command: 'ottla-schema-registry', folder: 'schema-registry', path: '/config', text: 'BACKWARD' },
  { command: 'ottla-rest-proxy', folder: 'rest-proxy', path: '/brokers', text: '"brokers":[1]' },
  { command: 'ottla-connect', folder: 'connect-worker', path: '/connector-plugins', text: 'FileStreamSource' },
  { command: 'ottla-sql', folder: 'sql-server', path: '/info', text: 'kafkaClusterId' },
  { command: 'ottla-console', folder: 'console', path: '/', text: '<title>' },
])('$command starts, serves $path and stops cleanly', async ({ command, folder, path, text }) => {
  const url = `http://127.0.0.1:${(await freePorts(1))[0]}`
  const app = await start(folder, command, {
    ...(folder === 'console' ? { listen: new URL(url).host } : { listeners: url }),
    [folder === 'schema-registry' ? 'kafkastore.bootstrap.servers' : 'bootstrap.servers']: bootstrap,
    ...(folder === 'sql-server' && { 'ksql.streams.state.dir': join(directory, 'sql'), 'ksql.connect.url': '' }),
  })
  onTestFinished(() => app.kill())
  await app.printed(new RegExp(` on ${url}`), WITHIN_MS)
  expect(await (await fetch(url + path)).text()).toContain(text)
  await app.stop()
})
