import { setTimeout as delay } from 'node:timers/promises'
import { succeeded } from '@ottla/client'
import { fetchApi, produceApi } from '@ottla/protocol/messages'
import { batches } from '@ottla/protocol/record'
import { memoryOf } from '@ottla/rig'
import { type Contestant, measured, settleDisk } from '../contest.ts'
import { runConsumeLoad } from '../load/consume-load.ts'
import { framed, Pipeline, throwIfFailed } from '../load/pipeline.ts'
import { runProduceLoad } from '../load/produce-load.ts'
import { buildBatches } from '../load/workload.ts'
import type { Measures } from '../report.ts'
import { Latencies } from '../statistics.ts'
import { createTopic, listOffsets, waitUntil } from './tiered-topic.ts'

export interface TrafficOptions {
  readonly bytes: number
  readonly segmentBytes: number
  readonly seconds: number
  /** The bytes per second of the writes, and also of the cold reads, that run while the latency is measured. */
  readonly backgroundRate: number
}

const PARTITIONS = 4
const RECORD_BYTES = 1_000
const FETCH_BYTES = 1024 * 1024
const BATCH_BYTES = 250_000
const PROBES_PER_SECOND = 500
const PRODUCE_VERSION = 7
const FETCH_VERSION = 11
const workload = { name: '1 KB', recordBytes: RECORD_BYTES, compression: 'none' } as const
const tiering = { 'remote.storage.enable': 'true', 'local.retention.ms': '1' }

/** Measures copying, catch-up reads and the latency of producers on one broker. */
export async function measureTraffic(
  contestant: Contestant,
  options: TrafficOptions,
  report: (row: string, measures: Measures) => void,
): Promise<void> {
  const { client, target } = contestant
  const segments = { 'segment.bytes': String(options.segmentBytes) }
  const built = await buildBatches(workload, BATCH_BYTES, 8)
  const peak = async () => ({ peakMb: (await memoryOf(contestant.pid!)).peakBytes / 1024 / 1024 })
  const fill = async (topic: string, bytes: number) => {
    await createTopic(client, topic, PARTITIONS, segments)
    await runProduceLoad(target, {
      topic,
      partitions: PARTITIONS,
      batches: built,
      connections: 4,
      inFlight: 2,
      acks: -1,
      bytes,
      isIdempotent: false,
    })
    await settleDisk()
    return listOffsets(client, topic, PARTITIONS, 'latest')
  }
  const moveToStore = async (topic: string, ends: readonly number[]) => {
    const changes = Object.entries(tiering).map(([name, value]) => ({ name, operation: 'set' as const, value }))
    succeeded(await client.admin.configs.alter([{ resource: { type: 'topic', name: topic }, changes }]))
    const isRemote = async () =>
      (await listOffsets(client, topic, PARTITIONS, 'earliest-local')).every((offset, at) => offset === ends[at])
    await waitUntil(`${topic} is only in the store`, isRemote)
  }
  const catchUp = (topic: string, endOffsets: readonly number[]) =>
    runConsumeLoad(target, {
      topic,
      partitions: endOffsets.length,
      connections: endOffsets.length,
      endOffsets,
      recordBytes: RECORD_BYTES,
      partitionBytesMax: FETCH_BYTES,
    })

  // The first topic waits for the metadata topic, and warms up the JIT compilers.
  const warmEnds = await fill('warm', options.bytes / 4)
  await moveToStore('warm', warmEnds)
  await catchUp('warm', warmEnds)

  const ends = await fill('cold', options.bytes)
  const startedMs = performance.now()
  const copy = await measured(contestant, () => moveToStore('cold', ends))
  report('copy', {
    mbPerSecond: options.bytes / 1000 / (performance.now() - startedMs),
    ...copy.use,
    ...(await peak()),
  })
  await settleDisk()
  for (const count of [1, PARTITIONS]) {
    const { result, use } = await measured(contestant, () => catchUp('cold', ends.slice(0, count)))
    const row = `catch up, ${count} ${count === 1 ? 'consumer' : 'consumers'}`
    report(row, { mbPerSecond: result.valueBytes / 1e6 / result.seconds, ...use, ...(await peak()) })
  }

  const [probe] = await buildBatches(workload, 1, 1)
  await createTopic(client, 'probe', 1, {})
  await createTopic(client, 'local', 1, segments)
  await createTopic(client, 'tiered', 1, { ...segments, 'remote.storage.enable': 'true', 'local.retention.bytes': '1' })
  const write = (topic: string, records: Uint8Array, perSecond: number) =>
    writeSteadily(contestant, { topic, records, perSecond, seconds: options.seconds })
  const batchesPerSecond = options.backgroundRate / BATCH_BYTES
  await write('probe', probe!.bytes, PROBES_PER_SECOND * 4)
  for (const isTiered of [false, true]) {
    await settleDisk()
    const { result, use } = await measured(contestant, () =>
      Promise.all([
        write('probe', probe!.bytes, PROBES_PER_SECOND),
        write(isTiered ? 'tiered' : 'local', built[0]!.bytes, batchesPerSecond),
        isTiered && readSteadily(contestant, 'cold', ends[0]!, options),
      ]),
    )
    const row = isTiered ? 'produce, with copying and cold reads' : 'produce, without tiering'
    report(row, { ...result[0].summary(), ...use, ...(await peak()) })
  }
}

/** Sends a batch on schedule regardless of the responses, and returns the time until each acknowledgement. */
async function writeSteadily(
  { target }: Contestant,
  { topic, records, perSecond, seconds }: { topic: string; records: Uint8Array; perSecond: number; seconds: number },
): Promise<Latencies> {
  const pipeline = await Pipeline.open(target)
  const request = { acks: -1, timeoutMs: 30_000, topicData: [{ name: topic, partitionData: [{ index: 0, records }] }] }
  const frame = framed(produceApi, PRODUCE_VERSION, request)
  const latencies = new Latencies()
  const startedMs = performance.now()
  try {
    for (let sent = 0; sent < perSecond * seconds; await delay(1)) {
      for (; sent < ((performance.now() - startedMs) / 1000) * perSecond; sent += 1) {
        const sentMs = performance.now()
        pipeline.send(frame, () => latencies.add(performance.now() - sentMs))
      }
    }
    // Responses arrive in order, so this one follows all others.
    const { responses } = await pipeline.ask(produceApi, PRODUCE_VERSION, request)
    throwIfFailed(responses[0]!.partitionResponses[0]!.errorCode, topic)
    return latencies
  } finally {
    pipeline.close()
  }
}

/** Reads a partition's remote records at a limited rate, and starts again at their end. */
async function readSteadily(
  { target }: Contestant,
  topic: string,
  endOffset: number,
  { seconds, backgroundRate }: TrafficOptions,
): Promise<void> {
  const pipeline = await Pipeline.open(target)
  const startedMs = performance.now()
  try {
    for (let fetchOffset = 0, readBytes = 0; performance.now() - startedMs < seconds * 1000;) {
      const topics = [{ topic, partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: FETCH_BYTES }] }]
      const { responses } = await pipeline.ask(fetchApi, FETCH_VERSION, {
        maxWaitMs: 500,
        minBytes: 1,
        maxBytes: FETCH_BYTES,
        topics,
      })
      const { errorCode, records } = responses[0]!.partitions[0]!
      throwIfFailed(errorCode, topic)
      for (const { lastOffset, sizeBytes } of batches(records ?? new Uint8Array(0))) {
        fetchOffset = (lastOffset + 1) % endOffset
        readBytes += sizeBytes
      }
      await delay(Math.max(0, startedMs + (readBytes / backgroundRate) * 1000 - performance.now()))
    }
  } finally {
    pipeline.close()
  }
}
