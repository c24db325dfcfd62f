import { type Client, connect, succeeded } from '@ottla/client'
import {
  BrokerProcess,
  type ConnectProgram,
  cpuSecondsOf,
  kafkaMirror,
  MirrorProcess,
  memoryOf,
  ottla,
  ottlaMirror,
  ToolError,
} from '@ottla/rig'
import { settleDisk } from '../contest.ts'
import type { CommonOptions } from '../options.ts'
import type { Column, Measures, Round } from '../report.ts'
import { orderEvent, orderId } from './order-events.ts'

export interface MirrorOptions extends CommonOptions {
  readonly records: number
}

export const mirrorColumns: readonly Column[] = [
  { measure: 'recordsPerSecond', title: 'records/s', digits: 0, better: 'more' },
  { measure: 'cpuMicros', title: 'CPU µs/record', digits: 2, better: 'less' },
  { measure: 'residentMb', title: 'resident MB', digits: 0, better: 'less' },
]

export const PARTITIONS = 4
const BATCH_RECORDS = 2_000
const headers = [{ key: 'source', value: Buffer.from('checkout') }]

/** Benchmarks MirrorMaker. Each implementation copies the same backlog into a new Ottla broker. */
export async function benchMirror(options: MirrorOptions, onRound: (round: Round) => void): Promise<void> {
  if (options.bootstrap !== undefined || (options.peer ?? 'kafka') !== 'kafka')
    throw new ToolError('mirror starts its own brokers, and its only peer is kafka')
  const programs = [ottlaMirror(), ...(options.peer === undefined ? [] : [await kafkaMirror(options.kafkaVersion)])]
  await withBroker(async (source, client) => {
    succeeded(await client.admin.topics.create([{ name: 'backlog', partitions: PARTITIONS }]))
    let count = 0
    for (; count < options.records; count += BATCH_RECORDS) {
      const partition = (count / BATCH_RECORDS) % PARTITIONS
      const orders = Array.from({ length: BATCH_RECORDS }, (_, index) => ({
        key: Buffer.from(orderId(count + index)),
        value: Buffer.from(orderEvent(count + index)),
        headers,
        partition,
      }))
      await client.produce('backlog', orders)
    }
    await settleDisk()
    for (let round = 0; round < options.rounds; round += 1) {
      for (const program of programs)
        onRound({
          row: 'backlog of orders with keys and headers',
          broker: program.name,
          measures: await measureMirror(program, source, count),
        })
    }
  })
}

/** Measures replication throughput, starting when the first record arrives. */
export function measureMirror(program: ConnectProgram, source: BrokerProcess, count: number): Promise<Measures> {
  return withBroker(async (target, { admin }) => {
    succeeded(await admin.topics.create([{ name: 'a.backlog', partitions: PARTITIONS }]))
    const ends = Array.from({ length: PARTITIONS }, (_, partition) => ({
      topic: 'a.backlog',
      partition,
      at: 'latest' as const,
    }))
    const arrived = async () =>
      succeeded(await admin.partitions.offsets(ends)).reduce((sum, { offset }) => sum + offset, 0)
    const mirror = new MirrorProcess(program, [source, target])
    try {
      await mirror.until('the first record', arrived)
      const [left, sinceCpu, sinceMs] = [count - (await arrived()), await cpuSecondsOf(mirror.pid), performance.now()]
      await mirror.until('the last record', async () => (await arrived()) >= count)
      return {
        recordsPerSecond: (left * 1000) / (performance.now() - sinceMs),
        cpuMicros: (((await cpuSecondsOf(mirror.pid)) - sinceCpu) * 1e6) / left,
        residentMb: (await memoryOf(mirror.pid)).residentBytes / 1e6,
      }
    } finally {
      await mirror.end('SIGKILL')
    }
  })
}

export async function withBroker<T>(work: (broker: BrokerProcess, client: Client) => Promise<T>): Promise<T> {
  const broker = await BrokerProcess.launch(ottla(), { settings: { 'group.initial.rebalance.delay.ms': '0' } })
  const client = await connect({ bootstrapServers: broker.bootstrap })
  try {
    return await work(broker, client)
  } finally {
    await client.close()
    await broker.dispose()
  }
}
