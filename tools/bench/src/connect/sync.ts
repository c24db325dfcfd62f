import { setTimeout as delay } from 'node:timers/promises'
import { connect } from '@ottla/client'
import { memoryOf, ottlaFile, ToolError } from '@ottla/rig'
import { inTurn, programOf } from '../options.ts'
import type { Column, Measures, Round } from '../report.ts'
import type { CdcOptions } from './cdc.ts'
import { startDatabase, startWorker } from './sync-stage.ts'

export const syncColumns: readonly Column[] = [
  { measure: 'seconds', title: 'seconds', digits: 1, better: 'less' },
  { measure: 'growth', title: 'times as long as a tenth of the rows', digits: 1, better: 'less' },
  { measure: 'rowsRead', title: 'rows read', digits: 0, better: 'less' },
  { measure: 'lagMs', title: 'longest lag of another table, ms', digits: 0, better: 'less' },
  { measure: 'waitMs', title: "the source's longest wait, ms", digits: 0, better: 'less' },
  { measure: 'peakMb', title: 'peak MB of the worker', digits: 0, better: 'less' },
]

const PROBE_EVERY_MS = 100
const PATIENCE_MS = 3_600_000
const TOPIC = 'sync.shop.public.orders'

/** Benchmarks `ottla sync` between two PostgreSQL servers, also at a tenth of the rows. A peer makes only the first copy. */
export async function benchSync(options: CdcOptions, onRound: (round: Round) => void): Promise<void> {
  const { peer, database, bootstrap, only, schemas, debeziumVersion } = options
  if (peer === 'kafka' || database !== 'postgres' || (bootstrap ?? only ?? schemas ?? debeziumVersion) !== undefined)
    throw new ToolError('cdc --sync takes only --rows, --rounds, --heap-mb, and a build of Ottla as --peer')
  const builds = [{ name: 'ottla', file: ottlaFile() }, ...(peer ? [{ name: 'peer', file: programOf(peer) }] : [])]
  for (let round = 0; round < options.rounds; round += 1) {
    let smaller: Record<string, Measures> | undefined
    for (const rows of [Math.ceil(options.rows / 10), options.rows]) {
      const size = `${rows.toLocaleString('en-US')} rows`
      const results = new Map<string, Record<string, Measures>>()
      for (const { name, file } of inTurn(builds, round)) {
        process.stderr.write(`measuring ${name} with ${size} ...\n`)
        results.set(name, await measure(file, { ...options, rows }, name === 'peer'))
      }
      for (const { name } of builds)
        for (const [row, measures] of Object.entries(results.get(name)!)) {
          const growth = smaller && name !== 'peer' ? measures.seconds! / smaller[row]!.seconds! : undefined
          onRound({ row: `${size}: ${row}`, broker: name, measures: { ...measures, growth } })
        }
      smaller = results.get('ottla')
    }
  }
}

async function measure(
  file: string,
  { rows, heapMb, compact }: CdcOptions,
  isPeer: boolean,
): Promise<Record<string, Measures>> {
  await using source = await startDatabase()
  await using target = await startDatabase()
  await using stage = await startWorker(file, heapMb)
  const { worker } = stage
  await using client = await connect({ bootstrapServers: stage.broker.bootstrap })
  await source.sql(`CREATE TABLE clock (id int PRIMARY KEY, ms int); INSERT INTO clock VALUES (1, 0); CREATE SCHEMA hidden;
    CREATE TYPE stage AS ENUM ('new');
    CREATE TABLE hidden.orders (id bigint PRIMARY KEY, customer int, note text, total numeric(9, 2), placed timestamptz, stage stage);
    INSERT INTO hidden.orders SELECT n, n % 1000, md5(n::text), n % 9999 / 7.0, now(), 'new' FROM generate_series(1, ${rows}) n`)
  await stage.createSync(source, target, [
    ...(compact ? ['--defaults', 'safe-v2'] : []),
    '--exclude',
    'hidden.*',
    '--set-source',
    'copy.check.interval.ms=1000',
    // The time until the sink finds a new topic would blur the rates.
    '--set-sink',
    'consumer.override.metadata.max.age.ms=500',
  ])
  await worker.until('the first table', async () => (await target.sql('SELECT ms FROM clock')).length > 0)

  const { select } = target
  const countRecords = async () => (await client.admin.partitions.bounds({ topic: TOPIC, partition: 0 })).latest
  /** The last row arrives last, and the work tables of a read are dropped with its deletes. */
  const hasArrived = async (part: object) =>
    (await select(
      `SELECT to_regclass('orders') WHERE NOT EXISTS (SELECT FROM pg_tables WHERE tablename ~ '^_ottla')`,
    )) && select(`SELECT 1 FROM orders o WHERE id = ${rows} AND to_jsonb(o) @> '${JSON.stringify(part)}'`)
  let recordCount = 0

  async function watch(statement: string, expected: object, second?: string): Promise<Measures> {
    await source.sql(statement)
    const startMs = performance.now()
    let [lagMs, waitMs] = [0, 0]
    let migrating: Promise<unknown> | undefined
    for (let isDone = false; !isDone; await delay(PROBE_EVERY_MS)) {
      const nowMs = performance.now()
      if (nowMs - startMs > PATIENCE_MS) throw new ToolError(`the copy has not followed ${statement}`)
      // The second statement takes the lock of a write, but adds no record.
      await source.write(`UPDATE clock SET ms = ${Math.floor(nowMs)}; DELETE FROM orders WHERE id = 0`)
      waitMs = Math.max(waitMs, performance.now() - nowMs)
      lagMs = Math.max(lagMs, nowMs - Math.max(startMs, Number(await select('SELECT ms FROM clock'))))
      if (second && !migrating && (await countRecords()) > recordCount + 1) migrating = source.sql(second)
      isDone = Boolean(await hasArrived(expected))
    }
    await migrating
    const seconds = (performance.now() - startMs) / 1000
    const before = recordCount
    recordCount = await countRecords()
    // One record announces the read or the new column.
    return {
      seconds,
      rowsRead: compact ? undefined : recordCount - before - 1,
      lagMs,
      waitMs,
      peakMb: (await memoryOf(worker.pid)).peakBytes / 1e6,
    }
  }

  const first = { 'first copy': await watch('ALTER TABLE hidden.orders SET SCHEMA public', {}) }
  if (isPeer) return first
  return {
    ...first,
    'a column with a constant default': await watch('ALTER TABLE orders ADD paid boolean NOT NULL DEFAULT true', {
      paid: true,
    }),
    // Renaming a label changes every row, without a rewrite that would block the source by itself.
    'a read, with a second migration': await watch(
      `ALTER TYPE stage RENAME VALUE 'new' TO 'open'`,
      { stage: 'open', coupon: 1 },
      'ALTER TABLE orders ADD coupon int DEFAULT 1',
    ),
  }
}
