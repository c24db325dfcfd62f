import { setTimeout as delay } from 'node:timers/promises'
import { type Client, succeeded } from '@ottla/client'
import { produceApi } from '@ottla/protocol/messages'
import { type BrokerProcess, cpuSecondsOf, kafkaMirror, memoryOf, ToolError } from '@ottla/rig'
import { orderBatch } from './broker/partitions.ts'
import { measureMirror, mirrorColumns, PARTITIONS, withBroker } from './connect/mirror-maker.ts'
import { settleDisk, warmMemory } from './contest.ts'
import { Meter } from './growth/meter.ts'
import { untilLed, writePartitions } from './growth/subjects.ts'
import { throwIfFailed } from './load/pipeline.ts'
import { runProduceLoad } from './load/produce-load.ts'
import type { CommonOptions } from './options.ts'
import type { Column, Measures, Round } from './report.ts'
import { Latencies } from './statistics.ts'

export const linksParts = ['backlog', 'lag', 'partitions'] as const

export interface LinksOptions extends CommonOptions {
  readonly records: number
  readonly partitions: number
  readonly only: readonly (typeof linksParts)[number][]
}

export const linksColumns: readonly Column[] = [
  ...mirrorColumns,
  { measure: 'mbPerSecond', title: 'MB/s', digits: 1, better: 'more' },
  { measure: 'p50Ms', title: 'lag p50 ms', digits: 1, better: 'less' },
  { measure: 'p99Ms', title: 'lag p99 ms', digits: 1, better: 'less' },
  { measure: 'tookMs', title: 'took ms', digits: 0, better: 'less' },
  { measure: 'cpuMs', title: 'CPU ms', digits: 0, better: 'less' },
]

type OnRound = (round: Round) => void

const LINK = 'bench'
const TOPIC = 'backlog'
const THROTTLE_BYTES_PER_SECOND = 10e6
const MEASURE_MS = 8_000
const WAIT_MS_MAX = 120_000
const POLL_MS = 2
const IN_FLIGHT_MAX = 1_000
const batch = orderBatch(0)
const bytesPerRecord = batch.bytes.length / batch.recordCount

/** Benchmarks a link between two brokers. The CPU time is that of the whole target broker. */
export async function benchLinks(options: LinksOptions, onRound: OnRound): Promise<void> {
  const { bootstrap, peer = 'kafka', folder, override } = options
  if (bootstrap !== undefined || peer !== 'kafka' || folder !== undefined || override.length > 0) {
    throw new ToolError('links takes no --bootstrap, --folder or --override, and its only peer is kafka')
  }
  const parts = { backlog: benchBacklog, lag: benchLag, partitions: benchManyPartitions }
  for (let round = 0; round < options.rounds; round += 1) {
    for (const part of options.only) await withBroker((source, client) => parts[part](source, client, options, onRound))
  }
}

async function benchBacklog(source: BrokerProcess, client: Client, options: LinksOptions, onRound: OnRound) {
  await createTopic(source, client)
  const count = await fill(source, options.records)
  const row = 'backlog of orders'
  await withBroker(async (target, targetClient) => {
    await prepareFor(count)
    const measures = await measureCopy(target, count, async () => {
      await targetClient.admin.links.create({ name: LINK, source: source.bootstrap, topics: [TOPIC] })
      await untilCopied(targetClient, count)
    })
    onRound({ row, broker: target.name, measures })
  })
  await withBroker(async (target, targetClient) => {
    const link = { name: LINK, source: source.bootstrap, topics: [TOPIC] }
    await targetClient.admin.links.create({ ...link, throttleBytesPerSecond: THROTTLE_BYTES_PER_SECOND })
    await untilCopied(targetClient, 1)
    await delay(MEASURE_MS / 8)
    const before = await countCopied(targetClient)
    await delay(MEASURE_MS)
    const mbPerSecond = (((await countCopied(targetClient)) - before) * bytesPerRecord) / MEASURE_MS / 1000
    onRound({ row: 'throttled to 10 MB/s', broker: target.name, measures: { mbPerSecond } })
  })
  if (options.peer === undefined) return
  const program = await kafkaMirror(options.kafkaVersion)
  await prepareFor(count)
  onRound({ row, broker: program.name, measures: await measureMirror(program, source, count) })
}

/** Finds the highest rate at which records are both produced and copied, and measures the lag at half of it. */
async function benchLag(source: BrokerProcess, client: Client, { records }: LinksOptions, onRound: OnRound) {
  await createTopic(source, client)
  await withBroker(async (target, targetClient) => {
    await targetClient.admin.links.create({ name: LINK, source: source.bootstrap, topics: [TOPIC] })
    const warmCount = await fill(source, records / 10)
    await untilCopied(targetClient, warmCount)
    await prepareFor(records)
    const full = await measureCopy(target, records / 2, async () =>
      untilCopied(targetClient, warmCount + (await fill(source, records / 2))),
    )
    onRound({ row: 'full load', broker: target.name, measures: full })
    await prepareFor(records)
    const measures = await measureLag(client, targetClient, full.recordsPerSecond / 2, records / 2)
    onRound({ row: 'half load', broker: target.name, measures })
  })
}

/** Measures the time from the source's acknowledgement of each batch until the target's high watermark has passed it. */
async function measureLag(source: Client, target: Client, recordsPerSecond: number, count: number): Promise<Measures> {
  const connection = await source.cluster.connection('any', 'produce')
  const waiting = Array.from({ length: PARTITIONS }, () => [] as { offset: number; atMs: number }[])
  const inFlight = new Set<Promise<void>>()
  const send = async (index: number) => {
    const topicData = [{ name: TOPIC, partitionData: [{ index, records: batch.bytes }] }]
    const { responses } = await connection.send(
      produceApi,
      { acks: -1, timeoutMs: 30_000, topicData },
      { versionMax: 7 },
    )
    const { errorCode, baseOffset } = responses[0]!.partitionResponses[0]!
    throwIfFailed(errorCode, TOPIC)
    waiting[index]!.push({ offset: baseOffset, atMs: performance.now() })
  }
  const startedMs = performance.now()
  let tookMs: number | undefined
  const produce = async () => {
    for (let sent = 0; sent * batch.recordCount < count; sent += 1) {
      while (sent * batch.recordCount > ((performance.now() - startedMs) / 1000) * recordsPerSecond) await delay(1)
      if (inFlight.size >= IN_FLIGHT_MAX) await inFlight.values().next().value
      const sending: Promise<void> = send(sent % PARTITIONS).then(() => void inFlight.delete(sending))
      inFlight.add(sending)
    }
    await Promise.all(inFlight)
    tookMs = performance.now() - startedMs
  }
  const lags = new Latencies()
  const watching = until('the last record', POLL_MS, async () => {
    for (const [partition, endOffset] of (await endOffsets(target)).entries()) {
      const queue = waiting[partition]!
      while (queue.length > 0 && queue[0]!.offset < endOffset) lags.add(performance.now() - queue.shift()!.atMs)
    }
    return tookMs !== undefined && waiting.every(({ length }) => length === 0)
  })
  await Promise.all([produce(), watching])
  return { ...ratesOf(count, tookMs!), ...lags.summary() }
}

async function benchManyPartitions(source: BrokerProcess, _client: Client, options: LinksOptions, onRound: OnRound) {
  const topics = await writePartitions(new Meter(source, '', () => {}), options.partitions)
  await withBroker(async (target, { admin }) => {
    const subject = `${options.partitions.toLocaleString('en')} partitions`
    const meter = new Meter(target, subject, onRound)
    await meter.step('link and copy', async () => {
      await admin.links.create({ name: LINK, source: source.bootstrap, topics })
      await until('a record in each partition', 1_000, async () => {
        const partitions = (await admin.links.describe(LINK)).topics.flatMap((topic) => topic.partitions)
        return partitions.filter(({ copiedOffset }) => copiedOffset > 0).length >= options.partitions
      })
    })
    await settleDisk()
    await Promise.all([meter.idle(), new Meter(source, `${subject}, on the source`, onRound).idle()])
    await meter.step('promote 1,000', () => admin.links.promote(LINK, { topics: topics.slice(0, 1) }))
  })
}

async function createTopic(source: BrokerProcess, { admin }: Client): Promise<void> {
  succeeded(await admin.topics.create([{ name: TOPIC, partitions: PARTITIONS }]))
  await untilLed(source, [TOPIC], PARTITIONS)
}

/** Writes at least `count` orders as fast as possible, in batches of 16 KB, and returns their number. */
async function fill(source: BrokerProcess, count: number): Promise<number> {
  const bytes = (count / batch.recordCount) * batch.valueBytes
  const load = { topic: TOPIC, partitions: PARTITIONS, batches: [batch], connections: 4, inFlight: 5, acks: -1 }
  return (await runProduceLoad(source, { ...load, bytes, isIdempotent: false })).records
}

async function prepareFor(count: number): Promise<void> {
  await settleDisk()
  warmMemory(count * bytesPerRecord)
}

async function measureCopy({ pid }: BrokerProcess, count: number, copy: () => Promise<void>) {
  const [sinceCpu, sinceMs] = [await cpuSecondsOf(pid), performance.now()]
  await copy()
  return {
    ...ratesOf(count, performance.now() - sinceMs),
    cpuMicros: (((await cpuSecondsOf(pid)) - sinceCpu) * 1e6) / count,
    residentMb: (await memoryOf(pid)).residentBytes / 1e6,
  }
}

function ratesOf(count: number, tookMs: number) {
  return { recordsPerSecond: (count * 1000) / tookMs, mbPerSecond: (count * bytesPerRecord) / tookMs / 1000 }
}

async function endOffsets({ admin }: Client): Promise<number[]> {
  const ends = Array.from({ length: PARTITIONS }, (_, partition) => ({
    topic: TOPIC,
    partition,
    at: 'latest' as const,
  }))
  return succeeded(await admin.partitions.offsets(ends)).map(({ offset }) => offset)
}

async function countCopied(client: Client): Promise<number> {
  return (await endOffsets(client)).reduce((sum, offset) => sum + offset)
}

async function untilCopied(client: Client, count: number): Promise<void> {
  await client.cluster.topic(TOPIC, { timeoutMs: WAIT_MS_MAX })
  await until(`${count} records`, 20, async () => (await countCopied(client)) >= count)
}

async function until(what: string, pollMs: number, holds: () => Promise<boolean>): Promise<void> {
  const endMs = performance.now() + WAIT_MS_MAX
  while (!(await holds())) {
    if (performance.now() > endMs) throw new ToolError(`the link has not copied ${what} within ${WAIT_MS_MAX} ms`)
    await delay(pollMs)
  }
}
