import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { adopt, cpuSecondsOf, memoryOf, type SqlProcess, workspaceFolder } from '@ottla/rig'
import { runHttpLoad } from '../load/http-load.ts'
import { runHttp2Load } from '../load/http2-load.ts'
import type { Measures } from '../report.ts'
import { declareQuery, declareSource, startServer } from './engines.ts'
import { BIDS_PER_SLICE, listPartitions } from './input.ts'
import { createPerson, PERSON_COUNT } from './nexmark.ts'
import { queries } from './queries.ts'
import { createRunName, removeRun, type Stage } from './throughput.ts'

/** A row that measures the SQL server alone. */
export interface ServerRow {
  readonly name: string
  measure(stage: Stage, name: string, seconds: number): Promise<Measures>
}

export const serverRows: readonly ServerRow[] = [
  { name: 'lookups, HTTP/1.1', measure: (stage, name, seconds) => measureLookups(stage, name, seconds, loadHttp1) },
  { name: 'lookups, HTTP/2', measure: (stage, name, seconds) => measureLookups(stage, name, seconds, loadHttp2) },
  { name: 'empty server, HTTP/1.1', measure: (_stage, _name, seconds) => measureEmpty('http', seconds, loadHttp1) },
  { name: 'empty server, HTTP/2', measure: (_stage, _name, seconds) => measureEmpty('http2', seconds, loadHttp2) },
  { name: 'ready', measure: measureReady },
  { name: '100 idle queries', measure: measureIdle },
]

const LOOKUPS_IN_FLIGHT = 32
const HTTP2_CONNECTION_COUNT = 4
const IDLE_QUERY_COUNT = 100
/** The time in which the idle queries make their last commits and checkpoints. A checkpoint can be ten seconds late. */
const SETTLE_MS = 15_000
/** The idle measurement covers at least two of the longest periods in which idle queries fetch, commit or send heartbeats. */
const IDLE_SECONDS_MIN = 10
const OUTPUT_MS_MAX = 120_000

interface Lookup {
  readonly body: string
  /** A part of the expected row that no other row has. */
  readonly expected: string
}

type Load = (
  port: number,
  seconds: number,
  lookups: readonly Lookup[],
) => Promise<{ readonly count: number; readonly seconds: number }>

async function measureLookups(stage: Stage, name: string, seconds: number, load: Load): Promise<Measures> {
  const run = createRunName()
  await stage.input.createTopics([`${run}-persons`])
  await stage.input.writePersons(`${run}-persons`)
  const server = await startServer(stage, run, name)
  await server.execute(`${declareSource('persons', run)}
    CREATE TABLE people WITH (KAFKA_TOPIC='${run}-out') AS SELECT * FROM persons;`)
  await waitForOutput(stage, server, `${run}-out`, PERSON_COUNT)
  const lookups = Array.from({ length: PERSON_COUNT }, (_, index) => {
    // A prime step visits the keys out of order.
    const { id, email } = createPerson((index * 7919) % PERSON_COUNT)
    return { body: JSON.stringify({ sql: `SELECT * FROM people WHERE id = ${id};` }), expected: `"${email}"` }
  })
  const port = Number(new URL(server.url).port)
  const measures = await measureWarm(server.process.pid, () => load(port, seconds, lookups))
  await server.process.stop()
  await removeRun(stage, run)
  return measures
}

/** Measures a Node server that does no work, which is the upper limit for lookups. */
async function measureEmpty(protocol: string, seconds: number, load: Load): Promise<Measures> {
  const server = spawn(process.execPath, [
    join(workspaceFolder(), 'tools/bench/drivers/sql/empty-server.mjs'),
    protocol,
  ])
  adopt(server)
  try {
    const port = Number(await once(server.stdout, 'data'))
    const lookups = [{ body: '{"sql":"SELECT * FROM people WHERE id = 1000;"}', expected: 'row' }]
    return await measureWarm(server.pid!, () => load(port, seconds, lookups))
  } finally {
    server.kill()
  }
}

async function measureWarm(pid: number, run: () => ReturnType<Load>): Promise<Measures> {
  await run()
  const cpuBefore = await cpuSecondsOf(pid)
  const result = await run()
  const cpuSeconds = (await cpuSecondsOf(pid)) - cpuBefore
  const peakMb = (await memoryOf(pid)).peakBytes / 1e6
  const { count } = result
  return {
    perSecond: count / result.seconds,
    perCpuSecond: count / cpuSeconds,
    cpuMicros: (1e6 * cpuSeconds) / count,
    peakMb,
  }
}

function loadHttp1(port: number, seconds: number, lookups: readonly Lookup[]): ReturnType<Load> {
  const head = `POST /query-stream HTTP/1.1\r\nhost: 127.0.0.1:${port}\r\ncontent-type: application/json\r\n`
  const requests = lookups.map(({ body }) => Buffer.from(`${head}content-length: ${body.length}\r\n\r\n${body}`))
  return runHttpLoad({
    port,
    seconds,
    connections: LOOKUPS_IN_FLIGHT,
    request: (count) => requests[count % requests.length]!,
    isExpected: (response, count) => response.includes(lookups[count % lookups.length]!.expected),
  })
}

function loadHttp2(port: number, seconds: number, lookups: readonly Lookup[]): ReturnType<Load> {
  return runHttp2Load({
    port,
    seconds,
    path: '/query-stream',
    connections: HTTP2_CONNECTION_COUNT,
    streams: LOOKUPS_IN_FLIGHT / HTTP2_CONNECTION_COUNT,
    body: (count) => lookups[count % lookups.length]!.body,
    isExpected: (response, count) => response.includes(lookups[count % lookups.length]!.expected),
  })
}

/**
 * Measures the time from the start of a new SQL service to its first completed statement, including the creation of the
 * command topic.
 */
async function measureReady(stage: Stage, name: string): Promise<Measures> {
  // The first call of `fetch` loads Node's HTTP client, which must not count.
  await fetch('data:,')
  const run = createRunName()
  const startMs = performance.now()
  const server = await startServer(stage, run, name)
  await server.execute('SHOW STREAMS;')
  const readyMs = performance.now() - startMs
  const residentMb = (await memoryOf(server.process.pid)).residentBytes / 1e6
  await server.process.stop()
  await removeRun(stage, run)
  return { readyMs, residentMb }
}

/** Measures filters and grouped counts in equal numbers, which have each processed some records. */
async function measureIdle(stage: Stage, name: string, seconds: number): Promise<Measures> {
  const run = createRunName()
  await stage.input.createTopics([`${run}-bids`])
  await stage.input.write([run], ['bids'], 0, BIDS_PER_SLICE / 5)
  const server = await startServer(stage, run, name)
  const kinds = queries.filter((query) => query.name === 'filter' || query.name === 'grouped count')
  const topics = Array.from({ length: IDLE_QUERY_COUNT }, (_, index) => `${run}-out-${index}`)
  const statements = topics.map((topic, index) => declareQuery(kinds[index % kinds.length]!, `results_${index}`, topic))
  await server.execute([declareSource('bids', run), ...statements].join('\n'))
  for (const topic of topics) await waitForOutput(stage, server, topic, 1)
  await delay(SETTLE_MS)
  const { pid } = server.process
  const [startMs, cpuBefore] = [performance.now(), await cpuSecondsOf(pid)]
  await delay(Math.max(seconds, IDLE_SECONDS_MIN) * 1000)
  const cpuPercent = (1e5 * ((await cpuSecondsOf(pid)) - cpuBefore)) / (performance.now() - startMs)
  const { residentBytes, peakBytes } = await memoryOf(pid)
  const [listing] = await server.execute<{ queries: { state: string }[] }>('SHOW QUERIES;')
  const runningCount = listing?.queries.filter(({ state }) => state === 'RUNNING').length
  if (runningCount !== IDLE_QUERY_COUNT) throw new Error(`only ${runningCount} of ${IDLE_QUERY_COUNT} queries run`)
  await server.process.stop()
  await removeRun(stage, run)
  return { cpuPercent, residentMb: residentBytes / 1e6, peakMb: peakBytes / 1e6 }
}

async function waitForOutput({ client }: Stage, server: SqlProcess, topic: string, count: number): Promise<void> {
  for (const startMs = performance.now(); performance.now() - startMs < OUTPUT_MS_MAX; await delay(100)) {
    server.process.requireAlive()
    const ends = await client.admin.partitions.offsetsAt(listPartitions(topic), 'latest')
    if (ends.reduce((total, end) => total + end) >= count) return
  }
  throw new Error(`${topic} has fewer than ${count} records after ${OUTPUT_MS_MAX} ms`)
}
