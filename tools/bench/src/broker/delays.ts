import { succeeded } from '@ottla/client'
import { memoryOf } from '@ottla/rig'
import { type Contestant, makeTopic, measured, withContestants } from '../contest.ts'
import { type CommonOptions, chooseRows } from '../options.ts'
import type { Column, Round } from '../report.ts'
import { percentile } from '../statistics.ts'

export interface DelaysOptions extends CommonOptions {
  readonly records: number
  readonly leadSeconds: number
  readonly seconds: number
  readonly only?: readonly string[]
}

export const delaysColumns: readonly Column[] = [
  { measure: 'waitingMb', title: 'RSS MB, all waiting', digits: 0, better: 'less' },
  { measure: 'peakMb', title: 'RSS MB at most', digits: 0, better: 'less' },
  { measure: 'p50Ms', title: 'late ms p50', digits: 0, better: 'less' },
  { measure: 'p99Ms', title: 'late ms p99', digits: 0, better: 'less' },
  { measure: 'cpuSeconds', title: 'CPU s', digits: 1, better: 'less' },
]

const DELIVER_AT = 'ottla.deliver.at.ms'
const SEND_RECORDS = 5_000
const MB = 1024 * 1024

/** Maps a record's relative position in the log to its relative due time, both from 0 to 1. */
type Order = (place: number, index: number) => number

const ORDERS: readonly { readonly name: string; readonly order: Order }[] = [
  { name: 'due in the order of the log', order: (place) => place },
  // Golden-ratio steps give adjacent records very different due times.
  { name: 'due in scattered order', order: (_place, index) => (index * 0.618_033_988_75) % 1 },
]

/**
 * Measures delayed delivery of 100-byte records from one partition to one share consumer. Each order of due times is
 * measured on a new broker.
 */
export async function benchDelays(options: DelaysOptions, onRound: (round: Round) => void): Promise<void> {
  for (let round = 0; round < options.rounds; round++) {
    for (const { name: row, order } of chooseRows(ORDERS, options)) {
      await withContestants(options, async (contestants) => {
        for (const contestant of contestants) {
          const { result, use } = await measured(contestant, () => run(contestant, options, order))
          onRound({ row, broker: contestant.name, measures: { ...result, cpuSeconds: use.cpuSeconds } })
        }
      })
    }
  }
}

async function run(contestant: Contestant, options: DelaysOptions, order: Order) {
  const { client, pid } = contestant
  const topic = await makeTopic(contestant, 1)
  const settings = { 'share.auto.offset.reset': 'earliest', 'share.delivery.delay.headers.enable': 'true' }
  const changes = Object.entries(settings).map(([name, value]) => ({ name, value, operation: 'set' as const }))
  succeeded(await client.admin.configs.alter([{ resource: { type: 'group', name: topic }, changes }]))
  const firstMs = Date.now() + options.leadSeconds * 1_000
  const dueMsOf = (index: number) =>
    firstMs + Math.floor(order(index / options.records, index) * options.seconds * 1_000)
  await using producer = client.producer({ batchSize: 16_384 })
  const value = new Uint8Array(100)
  for (let from = 0; from < options.records; from += SEND_RECORDS) {
    const records = Array.from({ length: Math.min(SEND_RECORDS, options.records - from) }, (_, index) => ({
      value,
      headers: [{ key: DELIVER_AT, value: String(dueMsOf(from + index)) }],
    }))
    await producer.send(topic, records)
  }
  if (Date.now() > firstMs) throw new Error('writing the records took longer than --lead-seconds')
  const memory = () => (pid === undefined ? undefined : memoryOf(pid))
  const lateMs = new Float64Array(options.records)
  let waiting: ReturnType<typeof memory>
  let count = 0
  const worker = client.shareConsumer({ groupId: topic, topics: [topic] })
  for await (const batch of worker.batches()) {
    const nowMs = Date.now()
    waiting ??= memory()
    for (const { offset } of batch) lateMs[offset] = nowMs - dueMsOf(offset)
    count += batch.records.length
    if (count >= options.records) break
  }
  await worker.close()
  lateMs.sort()
  if (lateMs[0]! < 0) throw new Error(`a record came ${-lateMs[0]!} ms early`)
  const [waited, last] = [await waiting, await memory()]
  return {
    waitingMb: waited && waited.residentBytes / MB,
    peakMb: last && last.peakBytes / MB,
    p50Ms: percentile(lateMs, 0.5),
    p99Ms: percentile(lateMs, 0.99),
  }
}
