import { until } from '@ottla/rig'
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
import {
  cellsOf,
  type Job,
  type JobEvent,
  withoutCalls,
  withoutClusterEvents,
  withoutQuery,
  withoutTimers,
} from '../job.ts'
import { describeDifference, type Status } from '../observer.ts'
import { createDatabase, enableTls, PASSWORD, startDatabaseServer } from '../site/databases.ts'
import { startBroker, startWorker } from '../site/servers.ts'
import { Shop } from '../site/shop.ts'
import type { Site } from '../site/site.ts'

const selectRows = (table: string) => `SELECT '${table} ' || id, to_jsonb(t)::text FROM ${table} t`
const ALL_ROWS = ['customers', 'orders', 'items'].map(selectRows).join(' UNION ALL ')
/** Both databases get dashboard.sql, so the source's own view and index are the right result. */
const DASHBOARD = `${ALL_ROWS}
  UNION ALL SELECT 'revenue ' || country, total::text FROM revenue
  UNION ALL SELECT 'index ' || indexname, tablename FROM pg_indexes WHERE indexname = 'items_by_order'`

export async function startReplica(site: Site, { hasHostedUrl = false } = {}) {
  const server = await startDatabaseServer(site)
  await enableTls(site, server)
  const source = await createDatabase(site, server, 'source', 'shop')
  const target = await createDatabase(site, server, 'target', 'reports')
  await server.sql('postgres', 'CREATE ROLE dashboard')
  await source.query(site.read('shop.sql') + site.read('dashboard.sql'))
  const shop = new Shop(source)
  await shop.fill(300)
  await startBroker(site)
  await startWorker(site)
  site.env.SOURCE_URL = source.url() + (hasHostedUrl ? '?sslmode=require' : '')
  site.env.TARGET_URL = target.url()
  await site.run('sh create.sh')
  const hasTables = async () =>
    (await target.query("SELECT FROM pg_tables WHERE tablename IN ('customers', 'orders', 'items')")).length === 3
  await until('the copy has its tables', hasTables, { withinMs: 180_000, intervalMs: 500 })
  await site.run('ottla sync verify shop')
  await target.query(site.read('dashboard.sql'))
  const dashboard = target.openSession('dashboard')
  return {
    source,
    target,
    shop,
    write: () => shop.step(),
    expected: () => source.query(DASHBOARD),
    readers: [{ name: 'the dashboard', needs: [], intervalMs: 1000, read: () => dashboard(DASHBOARD) }],
    status: () => readStatus(site),
  }
}

async function readStatus(site: Site): Promise<Status> {
  const { code, output } = await site.attempt('ottla sync status shop')
  // The first line always has both addresses, which must not count as naming a cause.
  const lines = output.replace(/, from .*/, '').split('\n')
  const problems = lines.filter(
    (line) => !/^(shop: running$|TABLE |public\.\w+ +streaming .* 0 +\S+$)/.test(line.trim()),
  )
  return { isClean: code === 0 && problems.length === 0, text: problems.join('\n') }
}

type ReplicaEvent = JobEvent<Awaited<ReturnType<typeof startReplica>>>

/** A second migration follows the first, because that one would queue behind a lock of the sync, and block the shop. */
function addColumns(clause: string): ReplicaEvent {
  return async ({ job, observer }) => {
    for (const column of ['discount', 'tax']) {
      await job.source.query(`ALTER TABLE items ADD ${column} numeric(10, 2) ${clause}`)
      await job.source.query(`UPDATE items SET ${column} = 2.25 WHERE id = 1`)
      await observer.watch(2000)
    }
  }
}

const writeBadValue: ReplicaEvent = async ({ site, job: { source, target }, observer }) => {
  await source.query("INSERT INTO items (id, order_id, amount) VALUES (99, 1, 'NaN')")
  await observer.expectStatus(/items/)
  await observer.watch(3000)
  const orders = selectRows('orders')
  await observer.withoutWrites(() =>
    observer.eventually(async () => {
      const difference = describeDifference(await source.query(orders), await target.query(orders))
      return difference && `another table has stopped too: ${difference}`
    }),
  )
  observer.allowAnyStatus()
  await source.query('UPDATE items SET amount = 1 WHERE id = 99')
  await site.run('ottla sync repair shop items')
}

const migrateShop =
  (steps: readonly string[]): ReplicaEvent =>
  (scene) =>
    migrate(scene, scene.job.source.query, steps)

/** The dashboard's view uses `amount`, so PostgreSQL would not let that column change. */
const WIDEN = [
  'ALTER TABLE items ADD weight int DEFAULT 1',
  'ALTER TABLE items ALTER weight TYPE bigint',
  'UPDATE items SET weight = 5000000000 WHERE id = 1',
]

const cell = cellsOf(startReplica)

export const replica: Job = {
  name: 'replica',
  size: { files: ['create.sh'], unit: 'commands', limit: 1 },
  year: {
    'set-up': cell(runQuietly, { hasHostedUrl: true }),
    restart: cell(restartAll),
    'broker-away': cell(takeAway('broker', /broker/)),
    'registry-away': 'It uses no registry.',
    'source-away': cell(takeAway('source', /source.*(database|PostgreSQL)/)),
    'target-away': cell(takeAway('target', /sink.*(database|PostgreSQL)/)),
    'store-away': 'It uses no object store.',
    'long-outage': cell(takeAway('target', /sink.*(database|PostgreSQL)/, LONG_OUTAGE_MS)),
    kill: cell(killEach),
    'rolling-deploy': cell(async (scene) => {
      await startWorker(scene.site, 'worker-2')
      await restartInTurn(scene, 'worker', 'worker-2')
    }),
    'wrong-password': cell(async (scene) => {
      await rejectPassword(scene, PASSWORD, scene.job.target.setPassword)
      await rejectPassword(scene, PASSWORD, scene.job.source.setPassword)
    }),
    'new-secret': cell(async ({ site, job, observer }) => {
      observer.allowAnyStatus()
      await job.source.setPassword('second-secret')
      site.env.SOURCE_URL = job.source.url('second-secret')
      await site.run('ottla sync update shop --from "$SOURCE_URL"')
      await job.target.setPassword('third-secret')
      site.env.TARGET_URL = job.target.url('third-secret')
      await site.run('ottla sync update shop --to "$TARGET_URL"')
    }),
    'new-field': cell(addColumns('')),
    'new-field-default': cell(addColumns('NOT NULL DEFAULT 1.50')),
    'required-column': cell(migrateShop(requireColumn('items'))),
    'wider-column': cell(migrateShop(WIDEN)),
    'replaced-column': cell(migrateShop(replaceColumn('customers', 'name', 'upper(name)'))),
    'more-partitions': 'Its input is a database, and the sync owns its topics.',
    'bad-record': cell(writeBadValue),
    backfill: cell(({ job, observer }) => job.shop.backfill().then(() => observer.watch(10_000))),
    ...withoutCalls,
    ...withoutQuery,
    ...withoutTimers,
    ...withoutClusterEvents,
  },
}
