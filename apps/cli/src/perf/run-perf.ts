import { exitCode } from '@ottla/app-kit/exit-code'
import { untilStopped } from '@ottla/app-kit/stop-signal'
import type { Client } from '@ottla/client'
import { type ClusterAccess, withClient } from '../connection/cluster-access.ts'
import { chosenPartitions, planReads } from '../consume/read-plan.ts'
import { InputError } from '../errors/user-errors.ts'
import { bytesText, countText } from '../output/amounts.ts'
import { type OutputFormat, printData } from '../output/format.ts'
import { Progress } from '../output/progress.ts'
import { printNotice, withStatus } from '../output/status-line.ts'
import { RECORD_BYTES_MAX, type WriterOptions } from '../produce/record-writer.ts'
import { WrittenTopic } from '../produce/written-topic.ts'
import { consumeLoad } from './consume-load.ts'
import { Latencies, type LatencySummary } from './latencies.ts'
import { randomLetters } from './payloads.ts'
import { produceLoad } from './produce-load.ts'
import { measureRoundTrips } from './round-trips.ts'

export interface PerfOptions extends ClusterAccess, Pick<WriterOptions, 'acks' | 'compression'> {
  readonly records?: number
  readonly duration?: number
  readonly size: number
  readonly rate?: number
  readonly progress: boolean
  readonly output: OutputFormat
}

const PRODUCED_RECORDS = 1_000_000
const ROUND_TRIPS = 1_000
const IDLE_MS = 10_000

/** `ottla perf produce` */
export function perfProduce(topic: string, options: PerfOptions): Promise<void> {
  const { acks, compression: compressionType, size, rate } = options
  const payloads = randomLetters(size)
  return withClient(options, async (client) => {
    await new WrittenTopic(client, topic).metadata()
    const producer = client.producer({
      acks,
      compressionType,
      maxRequestSize: RECORD_BYTES_MAX,
      bufferMemory: RECORD_BYTES_MAX,
    })
    const records = recordsOf(options, PRODUCED_RECORDS)
    await measure(options, records, async (progress, stop) => {
      const latencies = new Latencies()
      await produceLoad(producer, {
        topic,
        records,
        payloads,
        rate,
        stop,
        onWritten: ({ count, bytes, latencyMs }) => {
          progress.records += count
          progress.bytes += bytes
          latencies.add(latencyMs, count)
        },
      })
      return { latencies }
    })
  })
}

/** Runs `ottla perf consume`, which reads a topic from the beginning without a group. */
export function perfConsume(topic: string, options: PerfOptions): Promise<void> {
  return withClient(options, async (client) => {
    const { consumer, available } = await consumerFromStart(client, topic)
    const records = Math.min(options.records ?? available, available)
    await measure(options, records, async (progress, stop) => {
      const endMs = await consumeLoad(consumer, { records, idleMs: IDLE_MS, progress, stop })
      if (progress.records < records && !stop.aborted) {
        // Reading fewer records than expected is only a notice: compaction and transactions leave fewer records than
        // offsets, and an unavailable broker also ends the read early.
        printNotice(
          `no more records came for ${IDLE_MS / 1_000} seconds, after ${progress.records} of at most ${records}`,
        )
        if (progress.records === 0) process.exitCode = exitCode.failed
      }
      return { endMs }
    })
  })
}

async function consumerFromStart(client: Client, topic: string) {
  const partitions = chosenPartitions([await client.topic(topic)])
  const plan = await planReads(client, partitions, { from: 'earliest' }, 'read-uncommitted')
  const available = plan.reduce((sum, { from, latest }) => sum + latest - from, 0)
  if (available === 0) throw new InputError(`${topic} has no records; ottla perf produce ${topic} writes some`)
  const consumer = client.consumer({ autoOffsetReset: 'earliest' })
  await consumer.assign(partitions)
  return { consumer, available }
}

/** `ottla perf e2e` */
export function perfEndToEnd(topic: string, options: PerfOptions): Promise<void> {
  const values = randomLetters(options.size)
  const records = recordsOf(options, ROUND_TRIPS)
  const producer = { acks: options.acks, lingerMs: 0, maxRequestSize: RECORD_BYTES_MAX, bufferMemory: RECORD_BYTES_MAX }
  return withClient(options, (client) =>
    measure(options, records, async (progress, stop) => {
      const onTrip = () => {
        progress.records += 1
        progress.bytes += options.size
      }
      const nextRecord = () => ({ value: values() })
      return { latencies: await measureRoundTrips(client, { topic, records, nextRecord, producer, stop, onTrip }) }
    }),
  )
}

function recordsOf({ records, duration }: PerfOptions, usual: number): number {
  return records ?? (duration === undefined ? usual : Number.POSITIVE_INFINITY)
}

type Work = (progress: Progress, stop: AbortSignal) => Promise<{ latencies?: Latencies; endMs?: number }>

/** Runs `work` until it finishes, the duration elapses or Ctrl-C is pressed, and prints the result. */
async function measure(
  { duration, output, progress: hasStatus }: PerfOptions,
  records: number,
  work: Work,
): Promise<void> {
  const progress = new Progress()
  const startMs = performance.now()
  const elapsed = () => (duration === undefined ? 0 : (performance.now() - startMs) / duration)
  const status = () => progress.text(Math.max(progress.records / records, elapsed()))
  const timeUp = new AbortController()
  const timer = duration === undefined ? undefined : setTimeout(() => timeUp.abort(), duration)
  const { latencies, endMs = performance.now() } = await untilStopped((stop) =>
    withStatus(hasStatus ? status : undefined, () => work(progress, AbortSignal.any([stop, timeUp.signal]))),
  ).finally(() => clearTimeout(timer))
  const seconds = Math.max(endMs - startMs, 0.001) / 1_000
  const rates = {
    recordsPerSecond: Math.round(progress.records / seconds),
    bytesPerSecond: Math.round(progress.bytes / seconds),
  }
  const latency = latencies?.summary() ?? null
  printData({ records: progress.records, bytes: progress.bytes, seconds, ...rates, latency }, output)
  if (output !== 'table') return
  const amount = `${countText(progress.records)} records, ${bytesText(progress.bytes)} in ${seconds.toFixed(2)} s`
  process.stdout.write(
    `${amount}: ${countText(rates.recordsPerSecond)} records/s, ${bytesText(rates.bytesPerSecond)}/s\n`,
  )
  if (latency !== null) process.stdout.write(`latency in ms: ${latencyText(latency)}\n`)
}

function latencyText({ averageMs, p50Ms, p95Ms, p99Ms, p999Ms, maxMs }: LatencySummary): string {
  const parts = { average: averageMs, p50: p50Ms, p95: p95Ms, p99: p99Ms, 'p99.9': p999Ms, max: maxMs }
  return Object.entries(parts)
    .map(([name, ms]) => `${name} ${ms.toFixed(2)}`)
    .join(', ')
}
