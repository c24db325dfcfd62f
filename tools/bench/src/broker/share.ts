import { randomUUID } from 'node:crypto'
import { type Client, connect, type ShareBatch, type ShareRecord, succeeded } from '@ottla/client'
import { ToolError } from '@ottla/rig'
import { orderEvent, orderId } from '../connect/order-events.ts'
import { type Contestant, makeTopic, measured, withContestants } from '../contest.ts'
import { type CommonOptions, chooseRows, inTurn, settingsOf } from '../options.ts'
import { untilIdle } from '../production/cluster-use.ts'
import type { Column, Measures, Round } from '../report.ts'
import { KERNEL_TUNED_BUFFERS } from '../same-network.ts'

export interface ShareOptions extends CommonOptions {
  readonly records: number
  readonly workers: number
  readonly delayed: number
  readonly only?: readonly string[]
}

export const shareColumns: readonly Column[] = [
  { measure: 'recordsPerSecond', title: 'acknowledged/s', digits: 0, better: 'more' },
  { measure: 'brokerMicros', title: 'broker CPU µs/record', digits: 2, better: 'less' },
  { measure: 'clientMicros', title: 'client CPU µs/record', digits: 2, better: 'less' },
  { measure: 'residentMb', title: 'broker MB', digits: 0, better: 'less' },
  { measure: 'lateMs', title: 'late ms, at most', digits: 0, better: 'less' },
]

interface Row {
  readonly name: string
  readonly partitions: number
  /** How many records a worker acquires at a time. */
  readonly perFetch: number
  /** The fraction of `--records` that this benchmark uses. */
  readonly part: number
  /** If set, every tenth record is released once, which forces the broker to track state per offset. */
  readonly isReleasing?: true
}

const rows: readonly Row[] = [
  { name: 'one partition', partitions: 1, perFetch: 500, part: 1 },
  { name: 'ten partitions', partitions: 10, perFetch: 500, part: 1 },
  { name: 'one partition, every tenth released', partitions: 1, perFetch: 500, part: 0.25, isReleasing: true },
  { name: 'one partition, one record at a time', partitions: 1, perFetch: 1, part: 0.01 },
]

const DELAYED_ROW = 'delayed messages'
const HOUR_MS = 3_600_000
const PROBE_COUNT = 100
const DELAYED_VALUE = Buffer.alloc(100, 'x')
/** The number of different values in a backlog. It is prime, so that no two neighbouring batches are equal. */
const VALUE_COUNT = 4_093
/** Records per batch, which gives about the default batch size of 16 KB. */
const BATCH_RECORDS = 50
const STALL_MS = 60_000
/** A JVM needs several rounds to compile the code of share groups. The later rows run mostly the same code. */
const FIRST_ROW_WARM_UPS = 4
const SETTINGS = {
  ...KERNEL_TUNED_BUFFERS,
  'offsets.topic.num.partitions': '4',
  'share.coordinator.state.topic.num.partitions': '4',
}

/** Measures share group workers that drain a backlog of JSON events, with the same client for each broker. */
export async function benchShare(options: ShareOptions, onRound: (round: Round) => void): Promise<void> {
  const chosen = chooseRows([...rows, { name: DELAYED_ROW }], options)
  const isWanted = (name: string) => chosen.some((row) => row.name === name)
  const contest = async (contestants: readonly Contestant[]) => {
    const values = makeValues()
    const processes = contestants.flatMap(({ pid }) => (pid === undefined ? [] : [{ pid }]))
    for (const [index, row] of rows.filter(({ name }) => isWanted(name)).entries()) {
      const count = Math.ceil(options.records * row.part)
      const topics = new Map<Contestant, string>()
      for (const one of contestants) topics.set(one, await backlog(one, row.partitions, count, values))
      // Rounds with a negative number are not counted: they warm up the JVM and V8.
      for (let round = index === 0 ? -FIRST_ROW_WARM_UPS : -1; round < options.rounds; round += 1) {
        for (const one of inTurn(contestants, round)) {
          await untilIdle(processes)
          const measures = await workOff(one, topics.get(one)!, { ...row, count, values, workers: options.workers })
          if (round >= 0) onRound({ row: row.name, broker: one.name, measures })
        }
      }
      for (const [{ client }, topic] of topics) succeeded(await client.admin.topics.delete([topic]))
    }
  }
  if (rows.some(({ name }) => isWanted(name)))
    await withContestants(options, contest, { ...SETTINGS, ...settingsOf(options) })
  if (!isWanted(DELAYED_ROW)) return
  const { peer: _, ...alone } = options
  // Kafka has no delayed delivery, so only Ottla runs. Use a new broker per round to isolate its memory use.
  for (let round = 0; round < options.rounds; round += 1) {
    await withContestants(alone, async ([one]) =>
      onRound({ row: DELAYED_ROW, broker: one!.name, measures: await holdDelayed(one!, options.delayed) }),
    )
  }
}

/** Returns orders with random IDs, of about 300 bytes. */
function makeValues(): Buffer[] {
  return Array.from({ length: VALUE_COUNT }, (_, index) =>
    Buffer.from(orderEvent(index).replace(orderId(index), randomUUID())),
  )
}

async function backlog(
  contestant: Contestant,
  partitions: number,
  count: number,
  values: readonly Buffer[],
): Promise<string> {
  const topic = await makeTopic(contestant, partitions)
  await using producer = contestant.client.producer({ lingerMs: 0 })
  // Send one batch per partition at a time. A larger send would form one large batch, which a single worker would
  // acquire.
  for (let sent = 0; sent < count; sent += partitions * BATCH_RECORDS) {
    const records = Array.from({ length: Math.min(partitions * BATCH_RECORDS, count - sent) }, (_, index) => ({
      value: values[(sent / partitions + (index % BATCH_RECORDS)) % VALUE_COUNT]!,
      partition: Math.floor(index / BATCH_RECORDS),
    }))
    await producer.send(topic, records)
  }
  return topic
}

async function newGroup({ admin }: Client, settings: Readonly<Record<string, string>> = {}): Promise<string> {
  const name = `bench-${randomUUID()}`
  const all = Object.entries({ 'share.auto.offset.reset': 'earliest', ...settings })
  succeeded(
    await admin.configs.alter([
      {
        resource: { type: 'group', name },
        changes: all.map(([setting, value]) => ({ name: setting, value, operation: 'set' })),
      },
    ]),
  )
  return name
}

interface Load extends Row {
  readonly count: number
  readonly workers: number
  /** The value at each offset, in every partition. The list repeats. */
  readonly values: readonly Buffer[]
}

/** Measures the time from when all workers are assigned until the broker confirms the last acknowledgement. */
async function workOff(contestant: Contestant, topic: string, load: Load) {
  const groupId = await newGroup(contestant.client)
  await using client = await connect({ bootstrapServers: contestant.target.bootstrap })
  let confirmed = 0
  const isAccepted = Array.from({ length: load.partitions }, () => new Uint8Array(load.count))
  let settle: (error?: unknown) => void = () => undefined
  const done = new Promise<unknown>((resolve) => {
    settle = resolve
  })
  const stall = setTimeout(() => settle(new ToolError(`${confirmed} of ${load.count} records, then none`)), STALL_MS)
  const workers = Array.from({ length: load.workers }, () =>
    client.shareConsumer({
      groupId,
      topics: [topic],
      // Keep the fetch wait short, because an empty fetch response confirms the last acknowledgement.
      fetchMaxWaitMs: 100,
      maxPollRecords: load.perFetch,
      shareAcquireMode: load.perFetch < BATCH_RECORDS ? 'record_limit' : 'batch_optimized',
      onAcknowledged({ partition, ranges, error }) {
        stall.refresh()
        for (const { firstOffset, lastOffset } of ranges.filter(({ type }) => type === 'accept')) {
          const range = isAccepted[partition]!.subarray(firstOffset, lastOffset + 1)
          if (range.includes(1)) settle(new ToolError(`a record of partition ${partition} was accepted twice`))
          confirmed += range.fill(1).length
        }
        if (error !== undefined || confirmed >= load.count) settle(error)
      },
    }),
  )
  try {
    // Each worker holds its first batch until all workers are assigned, so that batch is acknowledged within the
    // measured time.
    while (workers.some(({ assigned }) => assigned.length === 0)) {
      await Promise.all(
        workers
          .filter(({ assigned }) => assigned.length === 0)
          .map(async (one) => {
            for (const record of await one.poll({ timeoutMs: 50 })) checkValue(record, load)
          }),
      )
    }
    const [left, sinceCpu, sinceMs] = [load.count - confirmed, process.cpuUsage(), performance.now()]
    const { use } = await measured(contestant, async () => {
      for (const worker of workers) worker.run({ eachBatch: (batch) => work(batch, load) }).catch(settle)
      const error = await done
      if (error !== undefined) throw error
    })
    const { user, system } = process.cpuUsage(sinceCpu)
    return {
      recordsPerSecond: (left * 1_000) / (performance.now() - sinceMs),
      brokerMicros: use.cpuSeconds === undefined ? undefined : (use.cpuSeconds * 1e6) / left,
      clientMicros: (user + system) / left,
      residentMb: use.residentMb,
    } satisfies Measures
  } finally {
    clearTimeout(stall)
  }
}

/**
 * Measures the worst case for delayed delivery, in which adjacent records are due at different times. A few extra
 * records measure how late delivery is.
 */
async function holdDelayed(contestant: Contestant, count: number): Promise<Measures> {
  const { client } = contestant
  const topic = await makeTopic(contestant, 1)
  const groupId = await newGroup(client, { 'share.delivery.delay.headers.enable': 'true' })
  await using producer = client.producer()
  await using worker = client.shareConsumer({ groupId, topics: [topic] })
  const next = async () => {
    const records = await worker.poll({ timeoutMs: STALL_MS })
    if (records.length === 0) throw new ToolError(`no record came within ${STALL_MS} ms`)
    return records
  }
  for (let sent = 0; sent < count; sent += 5_000) {
    const delayOf = (index: number) => String(HOUR_MS + (((sent + index) * 7_919) % HOUR_MS))
    const length = Math.min(5_000, count - sent)
    await producer.send(
      topic,
      Array.from({ length }, (_, index) => ({ value: DELAYED_VALUE, headers: { 'ottla.delay.ms': delayOf(index) } })),
    )
  }
  // When this final record is delivered, the leader has scanned all the delayed ones.
  await producer.send(topic, { value: DELAYED_VALUE })
  if ((await next())[0]!.offset !== count) throw new ToolError('a delayed record came an hour early')
  const { result: lateMs, use } = await measured(contestant, async () => {
    const times = Array.from({ length: PROBE_COUNT }, (_, index) => String(Date.now() + 1_000 + index * 37))
    await producer.send(
      topic,
      times.map((atMs) => ({ value: atMs, headers: { 'ottla.deliver.at.ms': atMs } })),
    )
    const late: number[] = []
    while (late.length < PROBE_COUNT) {
      for (const { value } of await next()) late.push(Date.now() - Number(Buffer.from(value!).toString()))
    }
    if (Math.min(...late) < 0) throw new ToolError('a delayed record came early')
    return Math.max(...late)
  })
  return { residentMb: use.residentMb, lateMs }
}

function work(batch: ShareBatch, load: Load): void {
  for (const record of batch) {
    checkValue(record, load)
    if (load.isReleasing && record.offset % 10 === 0 && record.deliveryCount === 1) record.release()
  }
}

function checkValue({ value, offset }: ShareRecord, { values }: Load): void {
  if (value === null || !values[offset % VALUE_COUNT]!.equals(value))
    throw new ToolError(`wrong value at offset ${offset}`)
}
