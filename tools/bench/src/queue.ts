import { type ChildProcess, fork, spawnSync } from 'node:child_process'
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import {
  AppProcess,
  adopt,
  cpuSecondsOf,
  freePort,
  makeTemporaryFolder,
  memoryOf,
  ToolError,
  workspaceFolder,
} from '@ottla/rig'
import { installPackage } from './client-peers.ts'
import { withContestants } from './contest.ts'
import { type CommonOptions, chooseRows, inTurn, settingsOf } from './options.ts'
import type { Column, Measures, Round } from './report.ts'
import { percentile } from './statistics.ts'

export interface QueueOptions extends CommonOptions {
  readonly jobs: number
  readonly concurrency: number
  readonly rate: number
  readonly seconds: number
  readonly only?: readonly string[]
}

export const queueColumns: readonly Column[] = [
  { measure: 'jobsPerSecond', title: 'jobs/s', digits: 0, better: 'more' },
  { measure: 'perCpuSecond', title: 'jobs per CPU s', digits: 0, better: 'more' },
  { measure: 'serverMicros', title: 'server CPU µs/job', digits: 1, better: 'less' },
  { measure: 'p50Ms', title: 'start p50 ms', digits: 2, better: 'less' },
  { measure: 'p99Ms', title: 'start p99 ms', digits: 2, better: 'less' },
  { measure: 'serverMb', title: 'server MB', digits: 0, better: 'less' },
]

const BULLMQ = { packageName: 'bullmq', version: '6.9.14', peers: ['ioredis@6.2.0'] }
/** With these, Redis too has written a job to the operating system before it confirms it, and so survives `kill -9`. */
const REDIS_FLAGS = ['--bind', '127.0.0.1', '--appendonly', 'yes', '--appendfsync', 'everysec', '--save', '']

/** A server, and a process with a producer and a worker. */
interface Side {
  readonly name: string
  readonly serverPid: number
  readonly driver: ChildProcess
}

const rows = [
  { name: 'a backlog', run: drainBacklog },
  { name: 'a steady flow', run: runFlow },
]

/** Measures a worker with empty jobs on Ottla, and one of BullMQ on Redis, in alternating rounds. */
export async function benchQueue(options: QueueOptions, onRound: (round: Round) => void): Promise<void> {
  const chosen = chooseRows(rows, options)
  if (spawnSync('redis-server', ['--version']).status !== 0)
    throw new ToolError('BullMQ needs redis-server, which is not installed')
  const project = await installPackage('bullmq', BULLMQ)
  const [folder, port] = [makeTemporaryFolder('ottla-bench-redis-'), await freePort()]
  const redis = new AppProcess('redis', 'redis-server', [...REDIS_FLAGS, '--port', String(port), '--dir', folder])
  const sides: Side[] = []
  const addSide = (name: string, kind: string, address: string, serverPid: number) => {
    const program = join(workspaceFolder(), 'tools/bench/drivers/queue.mjs')
    const driver = fork(program, [kind, address, String(options.concurrency)], { cwd: project })
    adopt(driver)
    sides.push({ name, serverPid, driver })
  }
  const settings = { 'offsets.topic.num.partitions': '4', 'share.coordinator.state.topic.num.partitions': '4' }
  try {
    await redis.printed(/Ready to accept connections/, 30_000)
    await withContestants(
      options,
      async ([broker]) => {
        addSide(broker!.name, 'ottla', broker!.target.bootstrap, broker!.pid!)
        addSide(`BullMQ ${BULLMQ.version}`, 'bullmq', `127.0.0.1:${port}`, redis.pid)
        for (const { name, run } of chosen) {
          // The first round is not counted, because it warms up V8.
          for (let round = -1; round < options.rounds; round += 1) {
            for (const side of inTurn(sides, round)) {
              const measures = await run(side, options)
              if (round >= 0) onRound({ row: name, broker: side.name, measures })
            }
          }
        }
      },
      { ...settings, ...settingsOf(options) },
    )
  } finally {
    for (const { driver } of sides) driver.kill()
    await redis.kill()
    rmSync(folder, { recursive: true, force: true })
  }
}

/** The CPU time is that of the worker and the server. */
async function drainBacklog(side: Side, { jobs }: QueueOptions): Promise<Measures> {
  await ask(side, 'open')
  await ask(side, 'fill', jobs)
  const { result: tookMs, cost } = await measure(side, jobs, () => ask<number>(side, 'drain', jobs))
  return { jobsPerSecond: (jobs * 1000) / tookMs, ...cost }
}

/** The CPU time includes that of the producer, which adds one job in each call. */
async function runFlow(side: Side, { rate, seconds }: QueueOptions): Promise<Measures> {
  const count = Math.ceil(rate * seconds)
  await ask(side, 'open')
  await ask(side, 'startWorker')
  const { result, cost } = await measure(side, count, () => ask<number[]>(side, 'flow', count, rate))
  const waits = Float64Array.from(result).sort()
  return { ...cost, p50Ms: percentile(waits, 0.5), p99Ms: percentile(waits, 0.99) }
}

async function measure<Result>({ serverPid, driver }: Side, jobCount: number, work: () => Promise<Result>) {
  const read = () => Promise.all([cpuSecondsOf(serverPid), cpuSecondsOf(driver.pid!)])
  const before = await read()
  const result = await work()
  const [server, client] = (await read()).map((seconds, index) => seconds - before[index]!) as [number, number]
  const serverMb = (await memoryOf(serverPid)).residentBytes / 1024 / 1024
  return {
    result,
    cost: { perCpuSecond: jobCount / (server + client), serverMicros: (server * 1e6) / jobCount, serverMb },
  }
}

function ask<Result>({ name, driver }: Side, ...message: readonly (string | number)[]): Promise<Result> {
  return new Promise((resolve, reject) => {
    const fail = () => reject(new ToolError(`the driver of ${name} has exited in the step ${message[0]}`))
    driver.once('exit', fail)
    driver.once('message', (response) => {
      driver.off('exit', fail)
      resolve((response as { result: Result }).result)
    })
    driver.send(message)
  })
}
