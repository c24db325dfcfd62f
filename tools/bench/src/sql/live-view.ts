import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { cpuSecondsOf, memoryOf, ottlaFile, runProgram, SqlProcess, ToolError, until } from '@ottla/rig'
import { type Database, openDatabase, startDatabase, startWorker } from '../connect/sync-stage.ts'
import type { CommonOptions } from '../options.ts'
import type { Column, Measures, Round } from '../report.ts'
import { Latencies } from '../statistics.ts'

export interface LiveViewOptions extends CommonOptions {
  readonly rows: number
  readonly rate: number
  readonly seconds: number
}

export const liveViewColumns: readonly Column[] = [
  { measure: 'seconds', title: 'seconds', digits: 2, better: 'less' },
  { measure: 'growth', title: 'growth', digits: 1, better: 'less' },
  { measure: 'cpuSeconds', title: 'SQL CPU s', digits: 1, better: 'less' },
  { measure: 'cpuGrowth', title: 'CPU growth', digits: 1, better: 'less' },
  { measure: 'p50Ms', title: 'p50 ms', digits: 0, better: 'less' },
  { measure: 'p99Ms', title: 'p99 ms', digits: 0, better: 'less' },
  { measure: 'sqlMb', title: 'SQL MB', digits: 0, better: 'less' },
  { measure: 'workerMb', title: 'worker MB', digits: 0, better: 'less' },
  { measure: 'brokerMb', title: 'broker MB', digits: 0, better: 'less' },
]

const QUERY = `SELECT c.country, COUNT(*) AS items, SUM(i.amount) AS total
  FROM items i JOIN orders o ON o.id = i.order_id JOIN customers c ON c.id = o.customer_id GROUP BY c.country`
const PEER = 'materialized view'
const PROBE_EVERY_MS = 10
const PATIENCE_MS = 3_600_000

/** Computes a view of three tables at two sizes, and then changes the larger one. The peer is a materialized view. */
export async function benchLiveView(options: LiveViewOptions, onRound: (round: Round) => void): Promise<void> {
  for (let round = 0; round < options.rounds; round += 1) {
    let smaller: Measures | undefined
    for (const rows of [Math.ceil(options.rows / 10), options.rows]) {
      const size = `${rows.toLocaleString('en-US')} items`
      process.stderr.write(`measuring ${size} ...\n`)
      await using source = await startDatabase()
      await using target = await startDatabase()
      await using stage = await startServers()
      await fill(source, rows)

      const refreshMs = performance.now()
      await source.write('REFRESH MATERIALIZED VIEW revenue')
      const peerSeconds = (performance.now() - refreshMs) / 1000
      const computed = await stage.compute(source, target)
      const growth = smaller && {
        growth: computed.seconds / smaller.seconds!,
        cpuGrowth: computed.cpuSeconds / smaller.cpuSeconds!,
      }
      onRound({
        row: `compute ${size}`,
        broker: 'ottla',
        measures: { ...computed, ...growth, ...(await stage.peaks()) },
      })
      onRound({ row: `compute ${size}`, broker: PEER, measures: { seconds: peerSeconds } })
      if (smaller !== undefined) {
        const row = `${options.rate} changes a second`
        const live = await measureChanges(source, target, { ...options, rows })
        onRound({ row, broker: 'ottla', measures: { ...live, ...(await stage.peaks()) } })
        await requireEqual(source, target)
        await stage.stop()
        onRound({ row, broker: PEER, measures: await whileRefreshing(source, { ...options, rows }) })
      }
      smaller = computed
    }
  }
}

/** An order has four items, and a customer ten orders. */
async function fill(source: Database, rows: number): Promise<void> {
  const [orders, customers] = [Math.ceil(rows / 4), Math.ceil(rows / 40)]
  await source.sql(`CREATE TABLE customers (id int PRIMARY KEY, name text, country text);
    CREATE TABLE orders (id int PRIMARY KEY, customer_id int, placed timestamptz);
    CREATE TABLE items (id int PRIMARY KEY, order_id int, amount numeric(10, 2));
    INSERT INTO customers SELECT n, md5(n::text), 'country ' || n % 50 FROM generate_series(1, ${customers}) n;
    INSERT INTO orders SELECT n, 1 + n * 7919::bigint % ${customers}, now() FROM generate_series(1, ${orders}) n;
    INSERT INTO items SELECT n, (n + 3) / 4, n % 9999 / 7.0 FROM generate_series(1, ${rows}) n; ANALYZE;
    CREATE MATERIALIZED VIEW revenue AS ${QUERY} WITH NO DATA; CREATE UNIQUE INDEX ON revenue (country)`)
}

/** Starts a broker, a Connect worker and a SQL server, each in a process of its own and with its default heap. */
async function startServers() {
  const stage = await startWorker(ottlaFile(), undefined)
  const { broker, worker } = stage
  const connectUrl = `http://${worker.workerId}`
  const settings = { 'bootstrap.servers': broker.bootstrap, 'ksql.streams.state.dir': join(broker.folder, 'sql') }
  const sql = await SqlProcess.start(settings).catch(async (error) => {
    await stage[Symbol.asyncDispose]()
    throw error
  })
  let stopped: Promise<void> | undefined
  const stop = () => (stopped ??= sql.process.kill().then(stage[Symbol.asyncDispose]))
  const peakMbOf = async (pid: number) => (await memoryOf(pid)).peakBytes / 1e6
  return {
    /** Measures from the start of `ottla apply` until the target has every row. */
    async compute(source: Database, target: Database) {
      const file = join(broker.folder, 'kafka.json')
      writeFileSync(
        file,
        JSON.stringify({ syncs: { shop: { from: source.url } }, views: { revenue: { to: target.url, query: QUERY } } }),
      )
      const expected = await describeRows(source, `(${QUERY})`)
      const [startMs, cpuBefore] = [performance.now(), await cpuSecondsOf(sql.process.pid)]
      const flags = ['--yes', '-b', broker.bootstrap, '--connect-url', connectUrl, '--sql-url', sql.url]
      const applied = await runProgram(process.execPath, [ottlaFile(), 'apply', file, ...flags], {
        timeoutMs: PATIENCE_MS,
      })
      if (applied.code !== 0) throw new ToolError(`${applied.stdout}${applied.stderr}`)
      await until(
        'the rows of the view',
        async () =>
          Boolean(await target.select("SELECT to_regclass('revenue')")) &&
          (await describeRows(target, 'revenue')) === expected,
      )
      return {
        seconds: (performance.now() - startMs) / 1000,
        cpuSeconds: (await cpuSecondsOf(sql.process.pid)) - cpuBefore,
      }
    },
    peaks: async () => ({
      sqlMb: await peakMbOf(sql.process.pid),
      workerMb: await peakMbOf(worker.pid),
      brokerMb: await peakMbOf(broker.pid),
    }),
    stop,
    [Symbol.asyncDispose]: stop,
  }
}

function describeRows(database: Database, relation: string): Promise<unknown> {
  return database.select(
    `SELECT string_agg(concat_ws(' ', country, items, total), ', ' ORDER BY country) FROM ${relation} r`,
  )
}

async function requireEqual(source: Database, target: Database): Promise<void> {
  const [expected, actual] = [await describeRows(source, `(${QUERY})`), await describeRows(target, 'revenue')]
  if (actual !== expected) throw new ToolError(`the view has ${actual} instead of ${expected}`)
}

/** Each change is a transaction that adds 1 to an item, so the sum of the totals says how many have arrived. */
async function measureChanges(
  source: Database,
  reader: Pick<Database, 'select'>,
  { rows, rate, seconds }: LiveViewOptions,
): Promise<Measures> {
  const count = Math.ceil(rate * seconds)
  const readCents = async () => Number(await reader.select('SELECT (100 * sum(total))::bigint FROM revenue'))
  const [before, startMs, latencies] = [await readCents(), performance.now(), new Latencies()]
  const dueMsOf = (index: number) => startMs + (1000 * index) / rate
  const write = async () => {
    for (let index = 0; index < count; index += 1) {
      if (dueMsOf(index) > performance.now()) await delay(dueMsOf(index) - performance.now())
      await source.write(`UPDATE items SET amount = amount + 1 WHERE id = ${1 + ((index * 104_729) % rows)}`)
    }
  }
  const watch = async () => {
    for (let seen = 0; seen < count; await delay(PROBE_EVERY_MS)) {
      const arrived = ((await readCents()) - before) / 100
      if (performance.now() - dueMsOf(count) > 60_000)
        throw new ToolError(`only ${arrived} of ${count} changes have arrived`)
      for (; seen < arrived; seen += 1) latencies.add(performance.now() - dueMsOf(seen))
    }
  }
  await Promise.all([write(), watch()])
  return latencies.summary()
}

/** Measures the same changes while PostgreSQL refreshes its materialized view without a pause. */
async function whileRefreshing(source: Database, options: LiveViewOptions): Promise<Measures> {
  await using refresher = await openDatabase(source.url)
  await using reader = await openDatabase(source.url)
  const refresh = () => refresher.write('REFRESH MATERIALIZED VIEW CONCURRENTLY revenue')
  await refresh()
  let isDone = false
  const keepRefreshing = async () => {
    while (!isDone) await refresh()
  }
  const [measures] = await Promise.all([
    measureChanges(source, reader, options).finally(() => (isDone = true)),
    keepRefreshing(),
  ])
  return measures
}
