import { freePort, type Relay } from '@ottla/rig'
import {
  addPartitions,
  endBackfill,
  expectDeadLetters,
  interrupt,
  killEach,
  LONG_OUTAGE_MS,
  MONTH_MS,
  migrate,
  rejectPassword,
  replaceColumn,
  requireColumn,
  restartAll,
  restartInTurn,
  takeAway,
} from '../events.ts'
import { cellsOf, type Job, type JobEvent, withoutClusterEvents, withoutQuery, withoutTimers } from '../job.ts'
import type { Row } from '../observer.ts'
import { createDatabase, PASSWORD, startDatabaseServer } from '../site/databases.ts'
import { Feed } from '../site/feed.ts'
import { startBroker } from '../site/servers.ts'
import type { Site } from '../site/site.ts'
import { probe } from '../site/supervised.ts'

const ORDERS = `
  SELECT id, concat_ws(' ', customer, cents, (extract(epoch FROM placed) * 1000)::bigint, nullif(to_jsonb(orders) ->> 'channel', 'web'))
  FROM orders`

async function startInstance(site: Site, name: string): Promise<string> {
  const port = await freePort()
  await site.serve(name, `env PORT=${port} node dist/main.js`, `http://127.0.0.1:${port}/ready`)
  return `http://127.0.0.1:${port}`
}

/** Most cells hide the driver's errors, like a library that Ottla does not know. */
async function start(site: Site, { ageMs = 0, showsErrors = false } = {}) {
  if (!showsErrors) {
    const hide = ".catch(() => Promise.reject(new Error('the database call has failed')))"
    site.edit('src/main.ts', 'JSON.stringify(orders)])', `JSON.stringify(orders)])${hide}`)
    await site.run('tsc --noCheck')
  }
  const target = await createDatabase(site, await startDatabaseServer(site), 'target', 'shop')
  await target.query(site.read('orders.sql'))
  const bootstrapServers = await startBroker(site)
  await site.run('ottla apply kafka.yaml --yes')
  const feed = await Feed.open(site, 'orders', { bootstrapServers })
  feed.ageMs = ageMs
  let count = 0
  const createOrder = (fields: { cents?: number; channel?: string } = {}): [string, string, Row] => {
    count += 1
    const placed = new Date(Date.now() - feed.ageMs)
    const order = { id: `o-${count}`, customer: `Zoë O'Brien ${count % 7}`, cents: count * 137, placed, ...fields }
    const row = [order.customer, order.cents, placed.getTime(), order.channel].join(' ').trim()
    return [order.id, JSON.stringify(order), [order.id, row]]
  }
  const write = async () => {
    for (let index = 0; index < 3; index += 1) feed.send(...createOrder())
  }
  // These orders are older than the service's first start.
  await write()
  site.env.DATABASE_URL = target.url()
  const url = await startInstance(site, 'service')
  /** The orders that were set aside, and then replayed. */
  const replayed: Row[] = []
  return {
    feed,
    target,
    url,
    createOrder,
    replayed,
    write,
    expected: async () => [...feed.expected(), ...replayed],
    readers: [{ name: 'the report', needs: [], intervalMs: 1000, read: () => target.query(ORDERS) }],
    status: () => probe(`${url}/health`).then(({ isOk, text }) => ({ isClean: isOk, text })),
  }
}

type ServiceEvent = JobEvent<Awaited<ReturnType<typeof start>>>

/** Migrates the table and deploys once. Producers with and without the field then write side by side. */
function addField(column: string, schema: string): ServiceEvent {
  return async (scene) => {
    const { site, job } = scene
    await job.target.query(`ALTER TABLE orders ADD channel ${column}`)
    site.edit('src/schema.ts', '  placed:', `  channel: ${schema},\n  placed:`)
    site.edit('src/main.ts', 'placed)', 'placed, channel)')
    site.edit('src/main.ts', 'placed FROM', 'placed, channel FROM')
    await site.run('tsc --noCheck')
    await restartInTurn(scene, 'service')
    job.feed.send(...job.createOrder({ channel: 'phone' }))
  }
}

/** The database rejects one order, and the schema another. The first arrives after a fix and a replay. */
const sendBadOrders: ServiceEvent = async (scene) => {
  const { site, job, observer } = scene
  const [key, value, row] = job.createOrder({ cents: 250_000_000 })
  job.feed.send(key, value)
  job.feed.send('malformed', '{"id": 7}')
  await job.write()
  await observer.expectHealthy()
  await expectDeadLetters(scene, 'orders-dead', 2)
  await observer.eventually(async () => {
    const { text } = await probe(`${job.url}/metrics`)
    return /dead_letter_total\S* 2$/m.test(text) ? undefined : 'the metrics do not count two dead letters'
  }, 30_000)
  await job.target.query('ALTER TABLE orders DROP CONSTRAINT plausible_total')
  await site.run('ottla dead-letters replay orders-dead --yes')
  job.replayed.push(row)
}

const hangDatabase: ServiceEvent = (scene) => {
  const relay = scene.site.disturb('target') as Relay
  return interrupt(
    scene,
    /busy|database/,
    [() => relay.silence(), () => relay.stop().then(() => relay.start())],
    70_000,
  )
}

const limitConnections: ServiceEvent = (scene) => {
  const { limitConnections } = scene.job.target
  return interrupt(scene, /too many connections/, [() => limitConnections(0), () => limitConnections(-1)])
}

/** One order takes 25 seconds to save, and both instances are replaced meanwhile. */
const deployInLongCall: ServiceEvent = async (scene) => {
  const { site, job, observer } = scene
  await startInstance(site, 'service-2')
  await job.target.query(`
    CREATE FUNCTION dawdle() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(25); RETURN NEW; END';
    CREATE TRIGGER dawdle AFTER INSERT ON orders FOR EACH ROW WHEN (NEW.cents = 1) EXECUTE FUNCTION dawdle()`)
  observer.allowAnyStatus()
  job.feed.send(...job.createOrder({ cents: 1 }))
  await restartInTurn(scene, 'service', 'service-2')
}

const migrateOrders =
  (steps: readonly string[]): ServiceEvent =>
  (scene) =>
    migrate(scene, scene.job.target.query, steps)

const cell = cellsOf(start)
const AS_WRITTEN = { showsErrors: true }

export const service: Job = {
  name: 'service',
  size: { files: ['src/main.ts', 'src/service.ts', 'kafka.yaml'], unit: 'lines', limit: 50 },
  year: {
    'set-up': cell(({ site }) => site.run('node --test dist/service-test.js'), AS_WRITTEN),
    restart: cell(restartAll),
    'broker-away': cell(takeAway('broker', /broker|coordinator/)),
    'registry-away': 'It uses no registry.',
    'source-away': 'Its source is a topic, which broker-away covers.',
    'target-away': cell(takeAway('target', /database/), AS_WRITTEN),
    'store-away': 'It uses no object store.',
    'long-outage': cell(takeAway('target', /database/, LONG_OUTAGE_MS)),
    'service-hangs': cell(hangDatabase),
    'service-throttles': cell(limitConnections, AS_WRITTEN),
    'unknown-error': cell(takeAway('target', /database/)),
    kill: cell(killEach),
    'rolling-deploy': cell(async (scene) => {
      await startInstance(scene.site, 'service-2')
      await restartInTurn(scene, 'service', 'service-2')
    }),
    'deploy-in-long-call': cell(deployInLongCall),
    'wrong-password': cell((scene) => rejectPassword(scene, PASSWORD, scene.job.target.setPassword)),
    'new-secret': cell(async (scene) => {
      await scene.job.target.setPassword('second-secret')
      scene.site.env.DATABASE_URL = scene.job.target.url('second-secret')
      await restartInTurn(scene, 'service')
    }),
    'new-field': cell(addField('text', 'z.string().optional()')),
    'new-field-default': cell(addField("text NOT NULL DEFAULT 'web'", "z.string().default('web')")),
    'required-column': cell(migrateOrders(requireColumn('orders'))),
    'wider-column': cell(migrateOrders(['ALTER TABLE orders ALTER cents TYPE numeric(30)'])),
    'replaced-column': cell(migrateOrders(replaceColumn('orders', 'customer'))),
    'more-partitions': cell(addPartitions('orders')),
    'bad-record': cell(sendBadOrders),
    backfill: cell(endBackfill, { ageMs: MONTH_MS }),
    ...withoutQuery,
    ...withoutTimers,
    ...withoutClusterEvents,
  },
}
