import { dirname } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { type Client, connect, succeeded } from '@ottla/client'
import {
  BrokerProcess,
  ConnectProcess,
  type ConnectProgram,
  cpuSecondsOf,
  ICEBERG_VERSION,
  icebergJars,
  kafkaConnect,
  memoryOf,
  ottla,
  ottlaConnect,
  startJavaCatalog,
  ToolError,
} from '@ottla/rig'
import { type CommonOptions, inTurn } from '../options.ts'
import type { Column, Measures, Round } from '../report.ts'
import { orderEvent } from './order-events.ts'

export interface TablesOptions extends CommonOptions {
  readonly rows: number
  readonly intervalMs: number
  readonly only?: readonly string[]
}

export const tablesColumns: readonly Column[] = [
  { measure: 'rowsPerCpuSecond', title: 'rows/CPU s', digits: 0, better: 'more' },
  { measure: 'peakMb', title: 'peak MB', digits: 0, better: 'less' },
  { measure: 'readableMs', title: 'readable after ms', digits: 0, better: 'less' },
]

const PARTITION_BY = 'iceberg.tables.default-partition-by'

/** The settings of each measured table. Apache's sink has no upserts. */
export const tablesParts = {
  unpartitioned: {},
  '1000-partitions': { [PARTITION_BY]: 'shop' },
  upserts: { 'connector.class': 'IcebergSink', 'iceberg.tables.default-id-columns': 'id' },
}

interface Stage {
  readonly broker: BrokerProcess
  readonly client: Client
  readonly catalogUri: string
  readonly options: TablesOptions
}

const SHOPS = 1000
const ROWS_PER_WRITE = 10_000
const WARM_UP_ROWS = 100_000
/** Apache's sink needs about 30 CPU seconds to open and close 1,000 files, so it gets the time to do that only once. */
const PARTITIONED_INTERVAL_MS = 120_000
const TASK_RESTART_MS = 5000
const COPY_MS_MAX = 600_000
/** With Kafka's default heap of 2 GB, Apache's sink runs out of memory at 1,000 partitions. */
const JAVA_FLAGS = ['-Xms256M', '-Xmx8G']

/** Runs each sink with the same settings in a new worker, against one Ottla broker and Iceberg's own REST catalog. */
export async function benchTables(options: TablesOptions, onRound: (round: Round) => void): Promise<void> {
  if (options.bootstrap !== undefined || (options.peer ?? 'kafka') !== 'kafka')
    throw new ToolError('tables starts its own broker, and its only peer is kafka')
  const programs = [ottlaConnect()]
  if (options.peer !== undefined)
    programs.push({ ...(await kafkaConnect(options.kafkaVersion, JAVA_FLAGS)), name: `iceberg ${ICEBERG_VERSION}` })
  const broker = await BrokerProcess.launch(ottla(), { settings: { 'group.initial.rebalance.delay.ms': '0' } })
  await using _broker = { [Symbol.asyncDispose]: () => broker.dispose() }
  await using client = await connect({ bootstrapServers: broker.bootstrap })
  await using catalog = await startJavaCatalog(broker.folder)
  let runCount = 0
  for (let round = 0; round < options.rounds; round += 1) {
    for (const [row, part] of Object.entries(tablesParts)) {
      if (options.only?.includes(row) === false) continue
      for (const program of inTurn(programs, round)) {
        if (row === 'upserts' && program.name !== 'ottla') continue
        const measures = await measureSink(
          { broker, client, catalogUri: catalog.uri, options },
          program,
          `orders${runCount++}`,
          part,
        )
        onRound({ row, broker: program.name, measures })
      }
    }
  }
}

/** The CPU time leaves out the worker's start and a warm-up, and ends when the catalog has the last row. */
async function measureSink(
  stage: Stage,
  program: ConnectProgram,
  name: string,
  part: Readonly<Record<string, string>>,
): Promise<Measures> {
  const { broker, client, catalogUri, options } = stage
  const settings = {
    // An idle task of Apache's sink notices a commit only when its poll ends, which by default takes a minute.
    'offset.flush.interval.ms': '1000',
    ...(program.name !== 'ottla' && { 'plugin.path': dirname(await icebergJars()) }),
  }
  const worker = await ConnectProcess.prepare(program, {
    bootstrap: broker.bootstrap,
    folder: broker.folder,
    groupId: `workers-${name}`,
    settings,
  })
  await using _worker = { [Symbol.asyncDispose]: () => worker.end('SIGKILL') }
  succeeded(
    await client.admin.topics.create([name, `control-${name}`].map((topic) => ({ name: topic, partitions: 1 }))),
  )
  await worker.start()
  const config = {
    'connector.class': 'org.apache.iceberg.connect.IcebergSinkConnector',
    topics: name,
    'value.converter': 'org.apache.kafka.connect.json.JsonConverter',
    'value.converter.schemas.enable': 'false',
    'iceberg.catalog.type': 'rest',
    'iceberg.catalog.uri': catalogUri,
    'iceberg.tables': `bench.${name}`,
    'iceberg.tables.auto-create-enabled': 'true',
    'iceberg.tables.evolve-schema-enabled': 'true',
    'iceberg.control.topic': `control-${name}`,
    'iceberg.control.commit.interval-ms': String(options.intervalMs),
    'iceberg.control.commit.timeout-ms': '300000',
    ...part,
  }
  await worker.put(name, config)
  let total = 0
  const copy = async (count: number, shops: number) => {
    for (const end = total + count; total < end;) {
      const length = Math.min(ROWS_PER_WRITE, end - total)
      await client.produce(
        name,
        Array.from({ length }, () => ({ value: `{"shop":${total % shops},${orderEvent(total++).slice(1)}` })),
      )
    }
    await waitForRows(`${catalogUri}/v1/namespaces/bench/tables/${name}`, total, worker)
  }
  await copy(Math.min(WARM_UP_ROWS, options.rows), 10)
  const sinceMs = performance.now()
  // This row is written just after a commit, so it waits for a whole interval.
  await copy(1, 1)
  const readableMs = performance.now() - sinceMs
  if (PARTITION_BY in part) {
    await worker.put(name, { ...config, 'iceberg.control.commit.interval-ms': String(PARTITIONED_INTERVAL_MS) })
    await delay(TASK_RESTART_MS)
  }
  const sinceCpu = await cpuSecondsOf(worker.pid)
  await copy(options.rows, SHOPS)
  const cpuSeconds = (await cpuSecondsOf(worker.pid)) - sinceCpu
  return {
    rowsPerCpuSecond: options.rows / cpuSeconds,
    peakMb: (await memoryOf(worker.pid)).peakBytes / 1e6,
    readableMs,
  }
}

async function waitForRows(url: string, expected: number, worker: ConnectProcess): Promise<void> {
  let [rows, pollCount] = [0, 0]
  let failure: string | undefined
  await worker.until(
    `${expected} rows`,
    async () => {
      const { metadata } = (await (await fetch(url)).json()) as {
        metadata?: { snapshots: { summary: Record<string, string> }[] }
      }
      rows = Number(metadata?.snapshots.at(-1)?.summary['total-records'] ?? 0)
      // The worker is asked rarely, because a request costs it CPU time.
      if (++pollCount % 30 === 0) failure = (await worker.tasks()).find(({ state }) => state === 'FAILED')?.trace
      return rows >= expected || failure !== undefined || delay(200)
    },
    COPY_MS_MAX,
  )
  if (rows !== expected)
    throw new ToolError(`${worker.name} wrote ${rows} rows instead of ${expected}. ${failure ?? ''}`)
}
