import { readFileSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { cpuSecondsOf, memoryOf, ottlaFile, ToolError } from '@ottla/rig'
import { inTurn } from '../options.ts'
import type { Column, Measures, Round } from '../report.ts'
import type { CdcOptions } from './cdc.ts'
import { type Database, startDatabase, startWorker } from './sync-stage.ts'

export const replicationColumns: readonly Column[] = [
  { measure: 'rowsPerSecond', title: 'rows/s', digits: 0, better: 'more' },
  { measure: 'cpuUs', title: 'CPU µs/row of all processes', digits: 1, better: 'less' },
  { measure: 'workerUs', title: 'of the worker', digits: 1, better: 'less' },
  { measure: 'peakMb', title: 'peak MB of the worker', digits: 0, better: 'less' },
]

const TABLES = ['customers', 'orders', 'items', 'events']
const SCHEMA = `CREATE TABLE customers (id bigint PRIMARY KEY, name text, email text, country text, joined date);
  CREATE TABLE orders (id bigint PRIMARY KEY, customer int, note text, total numeric(9, 2), placed timestamptz, paid boolean);
  CREATE TABLE items (id bigint PRIMARY KEY, order_id bigint, sku uuid, quantity int, price numeric(9, 2));
  CREATE TABLE events (id bigint PRIMARY KEY, kind text, at timestamptz, body jsonb);`
const SERVER = { fsync: 'on', autovacuum: 'off', wal_retrieve_retry_interval: '100' }
const CHANGES_PER_TRANSACTION = 5
const PROBE_EVERY_MS = 25
const PATIENCE_MS = 1_800_000

const fillTables = (count: number) => `
  INSERT INTO customers SELECT n, md5(n::text), n || '@example.com', 'c' || n % 50, date '2020-01-01' + n % 2000 FROM generate_series(1, ${count}) n;
  INSERT INTO orders SELECT n, n % 1000, md5(n::text), n % 9999 / 7.0, now(), n % 2 = 0 FROM generate_series(1, ${count}) n;
  INSERT INTO items SELECT n, n / 3, md5(n::text)::uuid, n % 9, n % 999 / 7.0 FROM generate_series(1, ${count}) n;
  INSERT INTO events SELECT n, 'click', now(), jsonb_build_object('page', md5(n::text), 'ms', n % 500) FROM generate_series(1, ${count}) n;
  VACUUM ANALYZE`

/** Updates and deletes alternate in `items`. The row 0 of each table marks the end. */
const writeBacklog = (count: number, transactions: number) => `SET synchronous_commit = off;
  DO $$ BEGIN FOR n IN 1..${transactions} LOOP
    INSERT INTO orders VALUES (${count} + n, n % 1000, md5(n::text), 9.5, now(), false);
    INSERT INTO events VALUES (${count} + n, 'order', now(), jsonb_build_object('n', n));
    UPDATE customers SET name = md5(name) WHERE id = 1 + n::bigint * 7919 % ${count};
    UPDATE items SET quantity = quantity + 1 WHERE id = ${count} - n % (${count} / 2);
    DELETE FROM items WHERE id = n;
    COMMIT;
  END LOOP; END $$;
  SET synchronous_commit = on; ${TABLES.map((table) => `INSERT INTO ${table} (id) VALUES (0);`).join(' ')}`

/** Keeps the target equal to the source. */
interface Copier extends AsyncDisposable {
  readonly pids?: { readonly broker: number; readonly worker: number }
  start(): Promise<unknown>
  pause(): Promise<unknown>
  resume(): Promise<unknown>
}

type OpenCopier = (source: Database, target: Database, options: CdcOptions) => Promise<Copier>

const openSync =
  (defaults: string): OpenCopier =>
  async (source, target, { heapMb }) => {
    const stage = await startWorker(ottlaFile(), heapMb)
    const { broker, worker } = stage
    return {
      pids: { broker: broker.pid, worker: worker.pid },
      start: () => stage.createSync(source, target, ['--defaults', defaults]),
      pause: async () => process.kill(worker.pid, 'SIGSTOP'),
      resume: async () => process.kill(worker.pid, 'SIGCONT'),
      [Symbol.asyncDispose]: stage[Symbol.asyncDispose],
    }
  }

const openSubscription: OpenCopier = async (source, target) => {
  await Promise.all([source.sql('CREATE PUBLICATION shop FOR ALL TABLES'), target.sql(SCHEMA)])
  return {
    start: () => target.sql(`CREATE SUBSCRIPTION shop CONNECTION '${source.url}' PUBLICATION shop`),
    async pause() {
      await until(target, `SELECT 1 WHERE NOT EXISTS (SELECT FROM pg_subscription_rel WHERE srsubstate <> 'r')`)
      await target.sql('ALTER SUBSCRIPTION shop DISABLE')
      await until(source, 'SELECT 1 WHERE NOT EXISTS (SELECT FROM pg_stat_replication)')
    },
    resume: () => target.sql('ALTER SUBSCRIPTION shop ENABLE'),
    [Symbol.asyncDispose]: async () => {},
  }
}

const COPIERS = [
  { name: 'ottla', open: openSync('safe-v2') },
  { name: 'ottla with events', open: openSync('compatible') },
  { name: 'postgresql', open: openSubscription },
]

/** Benchmarks `ottla sync` against PostgreSQL's logical replication, between two servers with four tables. */
export async function benchReplication(options: CdcOptions, onRound: (round: Round) => void): Promise<void> {
  const { peer, database, bootstrap, only, schemas, debeziumVersion, rows } = options
  if (database !== 'postgres' || (peer ?? bootstrap ?? only ?? schemas ?? debeziumVersion) !== undefined)
    throw new ToolError('cdc --replication takes only --rows, --rounds and --heap-mb')
  if (rows < 100) throw new ToolError('cdc --replication needs at least 100 --rows')
  for (let round = 0; round < options.rounds; round += 1) {
    const results = new Map<string, Record<string, Measures>>()
    for (const { name, open } of inTurn(COPIERS, round)) {
      process.stderr.write(`measuring ${name} ...\n`)
      results.set(name, await measure(open, options))
    }
    for (const { name } of COPIERS)
      for (const [row, measures] of Object.entries(results.get(name)!)) onRound({ row, broker: name, measures })
  }
}

async function measure(open: OpenCopier, options: CdcOptions): Promise<Record<string, Measures>> {
  const count = Math.ceil(options.rows / TABLES.length)
  const transactions = Math.ceil(count / CHANGES_PER_TRANSACTION)
  await using source = await startDatabase(SERVER)
  await using target = await startDatabase(SERVER)
  await source.sql(SCHEMA + fillTables(count))
  await using copier = await open(source, target, options)
  const { pids } = copier
  const readClocks = async () => {
    const [worker, broker] = pids ? [await cpuSecondsOf(pids.worker), await cpuSecondsOf(pids.broker)] : [0, 0]
    const all = worker + broker + (await readServerSeconds(source)) + (await readServerSeconds(target))
    return { atMs: performance.now(), worker, all }
  }
  /** A phase ends when each table of the target has the row with this ID, and the tables must then become equal. */
  const time = async (rowCount: number, lastId: number): Promise<Measures> => {
    const start = await readClocks()
    await until(target, `SELECT 1 WHERE ${TABLES.map((table) => `to_regclass('${table}') IS NOT NULL`).join(' AND ')}`)
    for (const table of TABLES) await until(target, `SELECT 1 FROM ${table} WHERE id = ${lastId}`)
    const end = await readClocks()
    for (const table of TABLES) {
      const checksum = `SELECT count(*) || ' ' || sum(hashtext(t::text)) FROM ${table} t`
      const [expected, copied] = [await source.select(checksum), await target.select(checksum)]
      if (copied !== expected) throw new ToolError(`the copy of ${table} has the checksum ${copied}, not ${expected}`)
    }
    const perRow = (seconds: number) => (Number.isNaN(seconds) ? undefined : (seconds * 1e6) / rowCount)
    return {
      rowsPerSecond: (rowCount * 1000) / (end.atMs - start.atMs),
      cpuUs: perRow(end.all - start.all),
      ...(pids && {
        workerUs: perRow(end.worker - start.worker),
        peakMb: (await memoryOf(pids.worker)).peakBytes / 1e6,
      }),
    }
  }
  await copier.start()
  const first = await time(count * TABLES.length, count)
  await copier.pause()
  await source.sql(writeBacklog(count, transactions))
  await copier.resume()
  return { 'first copy': first, 'a backlog of changes': await time(transactions * CHANGES_PER_TRANSACTION, 0) }
}

async function until(database: Database, query: string): Promise<void> {
  for (const endMs = performance.now() + PATIENCE_MS; !(await database.select(query)); await delay(PROBE_EVERY_MS))
    if (performance.now() > endMs) throw new ToolError(`gave up waiting for a row from ${query}`)
}

/** Returns the CPU seconds of a server's processes, including those that have ended. Only Linux shows these. */
async function readServerSeconds({ select }: Database): Promise<number> {
  if (process.platform !== 'linux') return Number.NaN
  const pid = await select(`SELECT split_part(pg_read_file('postmaster.pid'), E'\\n', 1)`)
  for (;;) {
    try {
      const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').match(/\d+/g) ?? []
      // The fields 14 to 17 are the ticks of a process and of its ended children.
      const ticks = [pid, ...children].flatMap((one) =>
        readFileSync(`/proc/${one}/stat`, 'utf8').split(') ')[1]!.split(' ').slice(11, 15),
      )
      return ticks.reduce((sum, one) => sum + Number(one), 0) / 100
    } catch (error) {
      // A child has just ended, and now counts in its parent.
      const { code, path = '' } = error as NodeJS.ErrnoException
      if ((code !== 'ENOENT' && code !== 'ESRCH') || path.startsWith(`/proc/${pid}/`)) throw error
    }
  }
}
