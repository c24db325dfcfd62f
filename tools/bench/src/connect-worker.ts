import { statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Client, connect, succeeded } from '@ottla/client'
import {
  BrokerProcess,
  ConnectProcess,
  type ConnectProgram,
  kafkaConnect,
  memoryOf,
  ottla,
  ottlaConnect,
  ToolError,
} from '@ottla/rig'
import type { CommonOptions } from './options.ts'
import type { Column, Measures, Round } from './report.ts'

export interface ConnectOptions extends CommonOptions {
  readonly lines: number
  readonly only?: readonly string[]
}

export const connectColumns: readonly Column[] = [
  { measure: 'linesPerSecond', title: 'lines/s', digits: 0, better: 'more' },
  { measure: 'readyMs', title: 'ready ms', digits: 0, better: 'less' },
  { measure: 'residentMb', title: 'resident MB', digits: 0, better: 'less' },
]

interface Stage {
  readonly client: Client
  readonly folder: string
  readonly lines: number
  /** Starts another worker of the cluster. */
  readonly addWorker: () => Promise<ConnectProcess>
  readonly report: (row: string, worker: ConnectProcess, measures: Measures) => Promise<void>
}

const LINE = `${'x'.repeat(99)}\n`
const parts = { files: moveLines, start: restartWorker, cluster: growCluster }

/** Benchmarks Ottla's and Kafka's distributed workers in turn, each against a new Ottla broker. */
export async function benchConnect(options: ConnectOptions, onRound: (round: Round) => void): Promise<void> {
  if (options.bootstrap !== undefined || (options.peer ?? 'kafka') !== 'kafka')
    throw new ToolError('connect starts its own broker, and its only peer is kafka')
  const programs = [ottlaConnect(), ...(options.peer === undefined ? [] : [await kafkaConnect(options.kafkaVersion)])]
  const chosen = Object.entries(parts).filter(([name]) => options.only?.includes(name) ?? true)
  for (let round = 0; round < options.rounds; round += 1) {
    for (const [, part] of chosen)
      for (const program of programs) await runPart(part, program, { lines: options.lines, onRound })
  }
}

async function runPart(
  part: (stage: Stage) => Promise<void>,
  program: ConnectProgram,
  { lines, onRound }: { readonly lines: number; readonly onRound: (round: Round) => void },
): Promise<void> {
  const broker = await BrokerProcess.launch(ottla(), { settings: { 'group.initial.rebalance.delay.ms': '0' } })
  const { bootstrap, folder } = broker
  const client = await connect({ bootstrapServers: bootstrap })
  const workers: ConnectProcess[] = []
  const addWorker = async () => {
    const worker = await ConnectProcess.prepare(program, { bootstrap, folder, groupId: 'bench' })
    workers.push(worker)
    await worker.start()
    return worker
  }
  const report: Stage['report'] = async (row, worker, measures) => {
    const residentMb = (await memoryOf(worker.pid)).residentBytes / 1e6
    onRound({ row, broker: program.name, measures: { ...measures, residentMb } })
  }
  try {
    succeeded(await client.admin.topics.create([{ name: 'lines', partitions: 1 }]))
    await part({ client, folder, lines, addWorker, report })
  } finally {
    await Promise.all(workers.map((worker) => worker.end('SIGKILL')))
    await client.close()
    await broker.dispose()
  }
}

/** Measures the throughput of 100-byte lines, starting when the first one arrives. */
async function moveLines({ client, folder, lines, addWorker, report }: Stage): Promise<void> {
  const [input, output] = [join(folder, 'in.txt'), join(folder, 'out.txt')]
  writeFileSync(input, Buffer.alloc(lines * LINE.length, LINE))
  const worker = await addWorker()
  const measure = async (row: string, arrived: () => Promise<number>) => {
    await worker.until('the first line', arrived)
    const first = await arrived()
    const sinceMs = performance.now()
    await worker.until('the last line', async () => (await arrived()) >= lines)
    await report(row, worker, { linesPerSecond: ((lines - first) * 1000) / (performance.now() - sinceMs) })
  }
  await worker.put('in', { 'connector.class': 'FileStreamSource', file: input, topic: 'lines' })
  await measure(
    'FileStream source',
    async () => (await client.admin.partitions.bounds({ topic: 'lines', partition: 0 })).latest,
  )
  await worker.put('out', { 'connector.class': 'FileStreamSink', file: output, topics: 'lines' })
  await measure('FileStream sink', async () => statSync(output).size / LINE.length)
}

async function restartWorker(stage: Stage): Promise<void> {
  const first = await stage.addWorker()
  await createPairs(stage, first, { pairs: 25, sinkTasks: 1 })
  await first.end('SIGTERM')
  const sinceMs = performance.now()
  const worker = await stage.addWorker()
  await worker.untilShared(50, [worker])
  await stage.report('start with 50 connectors', worker, { readyMs: performance.now() - sinceMs })
}

/** Measures the time from starting a third worker until each worker runs a third of the tasks. */
async function growCluster(stage: Stage): Promise<void> {
  const first = await stage.addWorker()
  await createPairs(stage, first, { pairs: 100, sinkTasks: 4 })
  const second = await stage.addWorker()
  await first.untilShared(500, [first, second])
  const sinceMs = performance.now()
  const third = await stage.addWorker()
  await first.untilShared(500, [first, second, third])
  await stage.report('third worker, 200 connectors, 500 tasks', third, { readyMs: performance.now() - sinceMs })
}

async function createPairs(
  { folder }: Stage,
  worker: ConnectProcess,
  { pairs, sinkTasks }: Record<'pairs' | 'sinkTasks', number>,
): Promise<void> {
  const file = join(folder, 'empty.txt')
  writeFileSync(file, '')
  for (let pair = 0; pair < pairs; pair += 1) {
    await worker.put(`${pair}-in`, { 'connector.class': 'FileStreamSource', file, topic: 'lines' })
    await worker.put(`${pair}-out`, {
      'connector.class': 'FileStreamSink',
      file: join(folder, 'out.txt'),
      topics: 'lines',
      'tasks.max': String(sinkTasks),
    })
  }
  await worker.untilShared(pairs * (1 + sinkTasks), [worker])
}
