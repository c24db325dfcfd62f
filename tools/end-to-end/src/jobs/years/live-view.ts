import {
  killEach,
  LONG_OUTAGE_MS,
  migrate,
  rejectPassword,
  replaceColumn,
  requireColumn,
  restartAll,
  restartInTurn,
  runQuietly,
  takeAway,
} from '../events.ts'
import { cellsOf, type Job, type JobEvent, withoutCalls, withoutClusterEvents, withoutTimers } from '../job.ts'
import type { Row } from '../observer.ts'
import { createDatabase, PASSWORD, startDatabaseServer } from '../site/databases.ts'
import { readHealth, startBroker, startSqlServer, startWorker } from '../site/servers.ts'
import { COUNTRIES, Shop } from '../site/shop.ts'
import type { Site } from '../site/site.ts'

const APPLY = 'ottla apply kafka.yaml --yes'
/** These read the column `discount` through JSON, because only some cells add it. */
const REVENUE = `
  SELECT country, concat_ws(' ', count(*), sum(amount)::float8, sum((to_jsonb(items) ->> 'discount')::numeric)::float8)
  FROM items JOIN orders ON orders.id = order_id JOIN customers ON customers.id = customer_id
  GROUP BY country`
const REPORT = `SELECT country, concat_ws(' ', items, total::float8, (to_jsonb(revenue) ->> 'discount')::float8) FROM revenue`
const RARE_COUNTRY = 'ID'
const LOOKUP = `SELECT * FROM revenue WHERE country IN (${[...COUNTRIES, RARE_COUNTRY].map((name) => `'${name}'`)});`

async function start(site: Site) {
  const server = await startDatabaseServer(site)
  const source = await createDatabase(site, server, 'source', 'shop')
  const target = await createDatabase(site, server, 'target', 'reports')
  await source.query(site.read('shop.sql'))
  const shop = new Shop(source)
  await shop.fill(100)
  await startBroker(site)
  await startWorker(site)
  const sqlUrls = [await startSqlServer(site)]
  Object.assign(site.env, { SOURCE_URL: source.url(PASSWORD), TARGET_URL: target.url(PASSWORD) })
  await site.run(APPLY)
  /** The queries of the source's own answer, and of the report. */
  const queries = { expected: REVENUE, report: REPORT }
  return {
    queries,
    source,
    target,
    shop,
    sqlUrls,
    write: () => shop.step(),
    expected: () => source.query(queries.expected),
    readers: [
      { name: 'the report', needs: [], intervalMs: 1000, read: () => target.query(queries.report) },
      { name: 'the lookup', needs: ['sql', 'broker'], intervalMs: 1000, read: () => lookUp(sqlUrls) },
    ],
    status: () => readHealth(site),
  }
}

/** Tries the servers in turn, as a load balancer does. */
async function lookUp([url, ...others]: readonly string[]): Promise<Row[]> {
  try {
    const response = await fetch(`${url}/query-stream`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', accept: 'application/json' },
      body: JSON.stringify({ sql: LOOKUP }),
      signal: AbortSignal.timeout(60_000),
    })
    const text = await response.text()
    const rows: unknown[] = response.ok ? JSON.parse(text).slice(1) : []
    if (!response.ok || !rows.every(Array.isArray)) throw new Error(text)
    return rows.map(([country, ...values]) => [country, values.join(' ')])
  } catch (error) {
    if (others.length === 0) throw error
    return lookUp(others)
  }
}

type ViewEvent = JobEvent<Awaited<ReturnType<typeof start>>>

function addColumn(clause: string): ViewEvent {
  return async ({ site, job, observer }) => {
    observer.allowAnyStatus()
    await job.source.query(`ALTER TABLE items ADD discount numeric(10, 2) ${clause}`)
    await job.source.query('UPDATE items SET discount = 2.25 WHERE order_id < 120')
    await observer.watch(15_000)
    site.edit('kafka.yaml', 'AS total', 'AS total, SUM(discount) AS discount')
    await site.run(APPLY)
  }
}

/** A decimal has no NaN. The status must name the table. */
const writeBadValue: ViewEvent = async ({ site, job, observer }) => {
  await job.source.query("INSERT INTO items (id, order_id, amount) VALUES (99, 1, 'NaN')")
  await observer.expectStatus(/items/)
  observer.allowAnyStatus()
  await job.source.query('UPDATE items SET amount = 1 WHERE id = 99')
  await site.run('ottla sync repair shop items')
}

/** A total outgrows the type of its column, and then its country loses all rows. */
const fillAndEmptyGroup: ViewEvent = async ({ job, observer }) => {
  await job.source.query(`
    INSERT INTO customers VALUES (9, 'Sari', '${RARE_COUNTRY}');
    INSERT INTO orders VALUES (9, 9, now());
    INSERT INTO items VALUES (8, 9, 99999999.99), (9, 9, 99999999.99)`)
  await observer.expectResult()
  await job.source.query('DELETE FROM orders WHERE id = 9')
}

const migrateShop =
  (steps: readonly string[]): ViewEvent =>
  (scene) =>
    migrate(scene, scene.job.source.query, steps)

const WIDEN = [
  'ALTER TABLE items ALTER amount TYPE numeric(14, 2)',
  'UPDATE items SET amount = 12345678901.25 WHERE id = 1',
]

const changeFilter: ViewEvent = async ({ site, job, observer }) => {
  observer.allowAnyStatus()
  site.edit('kafka.yaml', 'GROUP BY', 'WHERE amount > 50 GROUP BY')
  await site.run(APPLY)
  job.queries.expected = REVENUE.replace('GROUP BY', 'WHERE amount > 50 GROUP BY')
}

const addAggregate: ViewEvent = async ({ site, job, observer }) => {
  observer.allowAnyStatus()
  site.edit('kafka.yaml', 'AS total', 'AS total, SUM(order_id) AS checksum')
  await site.run(APPLY)
  job.queries.expected = REVENUE.replace('sum(amount)::float8', '$&, sum(order_id)')
  job.queries.report = REPORT.replace('total::float8', "$&, to_jsonb(revenue) ->> 'checksum'")
}

/** The new table has rows before it is captured, and every item matches one of them. */
const joinTable: ViewEvent = async ({ site, job, observer }) => {
  observer.allowAnyStatus()
  await job.source.query(`
    CREATE TABLE shops (id bigint PRIMARY KEY); INSERT INTO shops VALUES (1);
    ALTER TABLE orders ADD shop_id bigint DEFAULT 1`)
  await observer.watch(10_000)
  site.edit('kafka.yaml', 'GROUP BY', 'JOIN shops s ON s.id = o.shop_id GROUP BY')
  await site.run(APPLY)
}

const cell = cellsOf(start)

export const liveView: Job = {
  name: 'live-view',
  size: { files: ['kafka.yaml'], unit: 'lines', limit: 13 },
  year: {
    'set-up': cell((scene) => runQuietly(scene).then(() => fillAndEmptyGroup(scene))),
    restart: cell(restartAll),
    'broker-away': cell(takeAway('broker', /broker/)),
    'registry-away': 'It uses no registry.',
    'source-away': cell(takeAway('source', /source.*(database|PostgreSQL)/)),
    'target-away': cell(takeAway('target', /view\.shop\.revenue-sink.*(database|PostgreSQL)/)),
    'store-away': 'It uses no object store.',
    'long-outage': cell(takeAway('broker', /broker/, LONG_OUTAGE_MS)),
    kill: cell(killEach),
    'rolling-deploy': cell(async (scene) => {
      scene.observer.allowAnyStatus()
      await startWorker(scene.site, 'worker-2')
      scene.job.sqlUrls.push(await startSqlServer(scene.site, 'sql-2'))
      await restartInTurn(scene, 'worker', 'worker-2', 'sql', 'sql-2')
    }),
    'wrong-password': cell(async (scene) => {
      await rejectPassword(scene, PASSWORD, scene.job.target.setPassword)
      await rejectPassword(scene, PASSWORD, scene.job.source.setPassword)
    }),
    'new-secret': cell(async ({ site, job, observer }) => {
      observer.allowAnyStatus()
      for (const database of [job.source, job.target]) await database.setPassword('second-secret')
      Object.assign(site.env, {
        SOURCE_URL: job.source.url('second-secret'),
        TARGET_URL: job.target.url('second-secret'),
      })
      await observer.watch(5000)
      await site.run(APPLY)
    }),
    'new-field': cell(addColumn('')),
    'new-field-default': cell(addColumn('NOT NULL DEFAULT 1.50')),
    'required-column': cell(migrateShop(requireColumn('items'))),
    'wider-column': cell(migrateShop(WIDEN)),
    'replaced-column': cell(migrateShop(replaceColumn('customers', 'country'))),
    'changed-filter': cell(changeFilter),
    'new-aggregate': cell(addAggregate),
    'new-join': cell(joinTable),
    'more-partitions': 'Its input is a database, and the sync owns its topics.',
    'bad-record': cell(writeBadValue),
    backfill: cell(({ job, observer }) => job.shop.backfill().then(() => observer.watch(10_000))),
    ...withoutCalls,
    ...withoutTimers,
    ...withoutClusterEvents,
  },
}
