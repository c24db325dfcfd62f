import { randomUUID } from 'node:crypto'
import { succeeded } from '@ottla/client'
import { RecordBatchBuilder } from '@ottla/protocol/record'
import { BrokerProcess } from '@ottla/rig'
import { orderEvent, orderId } from '../connect/order-events.ts'
import { type Contestant, measured, removeTopic, settleDisk, warmMemory, withContestants } from '../contest.ts'
import { Meter } from '../growth/meter.ts'
import { untilLed, writePartitions } from '../growth/subjects.ts'
import { runProduceLoad } from '../load/produce-load.ts'
import type { BuiltBatch } from '../load/workload.ts'
import { brokersOf, type CommonOptions, inTurn, parentFolderOf, programsOf, settingsOf } from '../options.ts'
import type { Column, Measures, Round } from '../report.ts'
import { Latencies } from '../statistics.ts'

export const partitionsParts = ['many', 'topics', 'rolls'] as const

export interface PartitionsOptions extends CommonOptions {
  readonly partitions: number
  readonly topics: number
  readonly bytes: number
  readonly only: readonly (typeof partitionsParts)[number][]
}

export const partitionsColumns: readonly Column[] = [
  { measure: 'tookMs', title: 'took ms', digits: 0, better: 'less' },
  { measure: 'mbPerSecond', title: 'MB/s', digits: 0, better: 'more' },
  { measure: 'p50Ms', title: 'p50 ms', digits: 2, better: 'less' },
  { measure: 'p99Ms', title: 'p99 ms', digits: 2, better: 'less' },
  { measure: 'cpuMs', title: 'CPU ms', digits: 0, better: 'less' },
  { measure: 'residentMb', title: 'RSS MB', digits: 0, better: 'less' },
]

interface Row {
  readonly name: string
  run(contestant: Contestant): Promise<Measures>
}

const MIB = 1024 * 1024
const STOP_WITHIN_MS = 600_000
/** This many orders fill a batch of about 16 KB, the default `batch.size` of Java's producer. */
const ORDERS_PER_BATCH = 52

/** Measures the work of a broker that depends on creating and syncing files. */
export async function benchPartitions(options: PartitionsOptions, onRound: (round: Round) => void): Promise<void> {
  const rows = [
    ...(options.only.includes('topics') ? [topicsRow(options)] : []),
    ...(options.only.includes('rolls') ? rollRows(options) : []),
  ]
  if (rows.length > 0) await withContestants(options, (contestants) => runRows(contestants, rows, options, onRound))
  if (options.only.includes('many')) await manyPartitions(options, onRound)
}

async function runRows(
  contestants: readonly Contestant[],
  rows: readonly Row[],
  { rounds }: PartitionsOptions,
  onRound: (round: Round) => void,
): Promise<void> {
  // Round -1 warms the brokers up.
  for (let round = -1; round < rounds; round++) {
    for (const { name, run } of rows) {
      for (const contestant of inTurn(contestants, round)) {
        await settleDisk()
        const measures = await run(contestant)
        if (round >= 0) onRound({ row: name, broker: contestant.name, measures })
      }
    }
  }
}

async function manyPartitions(options: PartitionsOptions, onRound: (round: Round) => void): Promise<void> {
  const programs = programsOf(await brokersOf(options))
  const launch = { settings: settingsOf(options), readyWithinMs: STOP_WITHIN_MS, ...parentFolderOf(options) }
  const brokers: BrokerProcess[] = []
  try {
    for (let round = 0; round < options.rounds; round++) {
      for (const program of inTurn(programs, round)) {
        const broker = await BrokerProcess.launch(program, launch)
        brokers.push(broker)
        await settleDisk()
        const meter = new Meter(broker, `${options.partitions.toLocaleString('en')} partitions`, onRound)
        await writePartitions(meter, options.partitions)
        await meter.stop()
      }
    }
  } finally {
    // The files of all rounds are removed at the end, because ext4 can be slow to create files after many deletions.
    for (const broker of brokers) await broker.dispose()
  }
}

/** The latencies are those of CreateTopics. The total time also waits until the log of the last topic exists. */
function topicsRow({ topics }: PartitionsOptions): Row {
  const run = async (contestant: Contestant) => {
    const names = Array.from({ length: topics }, () => randomUUID())
    const latencies = new Latencies()
    const { result: tookMs, use } = await measured(contestant, async () => {
      const startedAt = performance.now()
      for (const name of names) {
        const askedAt = performance.now()
        succeeded(await contestant.client.admin.topics.create([{ name, partitions: 1 }]))
        latencies.add(performance.now() - askedAt)
      }
      await untilLed(contestant.target, names.slice(-1), 1)
      return performance.now() - startedAt
    })
    return { tookMs, ...latencies.summary(), cpuMs: use.cpuSeconds && 1000 * use.cpuSeconds }
  }
  return { name: `${topics} topics one by one`, run }
}

/** The row with `cleanup.policy=delete` shows the same rolls without the sync that a compacted log waits for. */
function rollRows({ bytes }: PartitionsOptions): Row[] {
  const batches = Array.from({ length: 16 }, (_, index) => orderBatch(index * ORDERS_PER_BATCH))
  const row = (policy: 'compact' | 'delete', segmentMib: number): Row => ({
    name: `${policy}, segments of ${segmentMib} MiB`,
    async run(contestant) {
      const topic = randomUUID()
      const configs = {
        'cleanup.policy': policy,
        'segment.bytes': String(segmentMib * MIB),
        'min.compaction.lag.ms': '3600000',
        'file.delete.delay.ms': '0',
      }
      succeeded(await contestant.client.admin.topics.create([{ name: topic, partitions: 1, configs }]))
      await untilLed(contestant.target, [topic], 1)
      warmMemory(bytes)
      const load = { topic, partitions: 1, batches, connections: 1, inFlight: 5, acks: -1, bytes, isIdempotent: true }
      const { result, use } = await measured(contestant, () => runProduceLoad(contestant.target, load))
      await removeTopic(contestant, topic)
      const mbPerSecond = result.valueBytes / 1e6 / result.seconds
      return { mbPerSecond, ...result.latencies.summary(), cpuMs: use.cpuSeconds && 1000 * use.cpuSeconds }
    },
  })
  return [row('compact', 1), row('compact', 16), row('delete', 1)]
}

export function orderBatch(firstOrder: number): BuiltBatch {
  const builder = new RecordBatchBuilder({ compression: 'none' })
  let valueBytes = 0
  for (let order = firstOrder; order < firstOrder + ORDERS_PER_BATCH; order++) {
    const value = Buffer.from(orderEvent(order))
    builder.append(Date.now(), Buffer.from(orderId(order)), value)
    valueBytes += value.length
  }
  return { bytes: builder.buildSync(), recordCount: ORDERS_PER_BATCH, valueBytes }
}
