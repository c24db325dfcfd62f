import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import {
  BrokerProcess,
  lastLines,
  makeTemporaryFolder,
  memoryOf,
  runProgram,
  ToolError,
  workspaceFolder,
} from '@ottla/rig'
import { brokersOf, type CommonOptions, programsOf } from './options.ts'
import type { Column, Measures, Round } from './report.ts'

export interface TestBrokerOptions extends CommonOptions {
  readonly brokers: number
  readonly files: number
}

export const testBrokerColumns: readonly Column[] = [
  { measure: 'ms', title: 'ms', digits: 1, better: 'less' },
  { measure: 'cpuMs', title: 'CPU ms', digits: 1, better: 'less' },
  { measure: 'megabytes', title: 'MB', digits: 1, better: 'less' },
]

/** A script that runs in a new process against the packed npm package and prints the measurements of each benchmark. */
const PROBE = `
// A V8 flag on the command line would invalidate the cached code, so gc is exposed only in a separate context.
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
setFlagsFromString('--expose-gc')
const gc = runInNewContext('gc')
setFlagsFromString('--no-expose-gc')
const measure = async (count, work) => {
  gc()
  const [rss, cpu, start] = [process.memoryUsage.rss(), process.cpuUsage(), performance.now()]
  for (let index = 0; index < count; index++) await work()
  const [ms, { user, system }] = [performance.now() - start, process.cpuUsage(cpu)]
  gc()
  const megabytes = (process.memoryUsage.rss() - rss) / 1e6
  return { ms: ms / count, cpuMs: (user + system) / 1000 / count, megabytes: megabytes / count }
}
let testing
const running = []
const rows = {
  'import': await measure(1, async () => { testing = await import('@ottla/testing') }),
  'the first broker': await measure(1, async () => running.push(await testing.startBroker())),
  'a further broker': await measure(Number(process.argv[2]), async () => running.push(await testing.startBroker())),
}
await Promise.all(running.splice(0).map(({ close }) => close()))
const timeOnly = ({ ms, cpuMs }) => ({ ms, cpuMs })
rows['start, write, read, close'] = timeOnly(await measure(20, async () => {
  const kafka = await testing.startBroker()
  await kafka.topic('orders').produce('a')
  await kafka.topic('orders').expectRecords(['a'])
  await kafka.close()
}))
rows['a cluster of three'] = timeOnly(await measure(5, async () => (await testing.startCluster()).close()))
console.log(JSON.stringify(rows))
`

const TEST_FILE = `
import { startBroker } from '@ottla/testing'
import { test } from 'vitest'
test('orders', async () => {
  const kafka = await startBroker({ timeout: '1m' })
  await kafka.topic('orders').produce('a')
  await kafka.topic('orders').expectRecords(['a'])
  await kafka.close()
}, 120_000)
`

/** The arguments of vitest for each row. The `empty` test files start no broker, so they measure vitest's own overhead. */
const suites: Readonly<Record<string, readonly string[]>> = {
  'a broker each, first run': ['orders'],
  'a broker each': ['orders'],
  'a broker each, --no-isolate': ['orders', '--no-isolate'],
  empty: ['empty'],
}

/** Benchmarks the in-process test broker. With `--peer`, compares it with starting a broker process. */
export async function benchTestBroker(options: TestBrokerOptions, onRound: (round: Round) => void): Promise<void> {
  const peers = programsOf(await brokersOf(options)).slice(1)
  const project = await installedProject(options.files)
  const report = (row: string, measures: Measures) => onRound({ row, broker: '@ottla/testing', measures })
  try {
    for (let round = 0; round < options.rounds; round++) {
      // The compiled code is cached in the temporary directory, so the first suite of a round runs as on a new CI machine.
      const env = { ...process.env, TMPDIR: mkdtempSync(join(project, 'tmp-')) }
      for (const [name, flags] of Object.entries(suites)) {
        const startMs = performance.now()
        await run(project, process.execPath, ['node_modules/vitest/vitest.mjs', 'run', '--maxWorkers=2', ...flags], env)
        report(`${options.files} vitest files: ${name}`, { ms: performance.now() - startMs })
      }
      const rows = await run(project, process.execPath, ['probe.mjs', String(options.brokers)], env)
      for (const [row, measures] of Object.entries<Measures>(JSON.parse(rows))) report(row, measures)
      for (const program of peers) {
        const peer = await BrokerProcess.launch(program, {})
        const megabytes = (await memoryOf(peer.pid)).residentBytes / 1e6
        await peer.dispose()
        onRound({ row: 'a further broker', broker: peer.name, measures: { ms: peer.readyMs, megabytes } })
      }
    }
  } finally {
    rmSync(project, { recursive: true, force: true })
  }
}

async function installedProject(files: number): Promise<string> {
  const project = makeTemporaryFolder('ottla-bench-testing-')
  const tarballs = join(project, 'tarballs')
  mkdirSync(tarballs)
  writeFileSync(join(project, 'package.json'), '{ "private": true }')
  writeFileSync(join(project, 'probe.mjs'), PROBE)
  for (let file = 0; file < files; file++) {
    writeFileSync(join(project, `orders-${file}.test.mjs`), TEST_FILE)
    writeFileSync(join(project, `empty-${file}.test.mjs`), "import { test } from 'vitest'\ntest('empty', () => {})\n")
  }
  await run(workspaceFolder(), 'pnpm', ['--filter-prod', '@ottla/testing...', 'pack', '--pack-destination', tarballs])
  const packed = readdirSync(tarballs).map((name) => join(tarballs, name))
  await run(project, 'npm', ['install', '--no-audit', '--no-fund', '--prefer-offline', 'vitest@5', ...packed])
  return project
}

async function run(cwd: string, program: string, args: string[], env = process.env): Promise<string> {
  const { code, stdout, stderr } = await runProgram(program, args, { cwd, env, timeoutMs: 600_000 })
  if (code !== 0) throw new ToolError(`${program} ${args[0]} failed: ${lastLines(`${stdout}${stderr}`, 10)}`)
  return stdout.toString()
}
