import { freePort } from '@ottla/rig'
import {
  addPartitions,
  expectDeadLetters,
  interrupt,
  killEach,
  LONG_OUTAGE_MS,
  migrate,
  rejectPassword,
  replaceColumn,
  requireColumn,
  restartAll,
  restartInTurn,
  takeAway,
} from '../events.ts'
import { cellsOf, type Job, type JobEvent, withoutClusterEvents, withoutQuery, withoutTimers } from '../job.ts'
import { type Row, Violation } from '../observer.ts'
import { createDatabase, PASSWORD, startDatabaseServer } from '../site/databases.ts'
import { JsonService } from '../site/json-service.ts'
import { readHealth, startBroker } from '../site/servers.ts'
import type { Site } from '../site/site.ts'

const APPLY = 'ottla apply kafka.yaml --yes'
const CUSTOMER_COUNT = 7
/** The CRM rejects an order above this total. */
const CENTS_MAX = 100_000_000

interface Order {
  readonly id: string
  readonly customerId: number
  readonly cents: number
}

async function startWorker(site: Site, name: string): Promise<void> {
  const address = `127.0.0.1:${await freePort()}`
  site.env.OTTLA_CONNECT_URL ??= `http://${address}`
  await site.serve(name, `ottla connect start worker.properties --listen ${address}`, `http://${address}/ready`)
}

/** Returns JSON with sorted properties, because `jsonb` has an order of its own. */
function toRow(order: Order): Row {
  const sort = (_name: string, part: unknown) =>
    part?.constructor === Object
      ? Object.fromEntries(Object.entries(part).sort(([one], [other]) => one.localeCompare(other)))
      : part
  return [order.id, JSON.stringify(order, sort)]
}

async function start(site: Site, { oldCount = 3 } = {}) {
  const source = await createDatabase(site, await startDatabaseServer(site), 'source', 'shop')
  await source.query(site.read('outbox.sql'))
  Object.assign(site.env, { SOURCE_HOST: '127.0.0.1', SOURCE_PORT: String(source.port), SOURCE_PASSWORD: PASSWORD })
  const customerOf = (id: number) => ({ name: `Zoë O'Brien ${id}`, phone: id % 2 === 0 ? null : `+49 ${id}` })
  /** The bad records of the services, and the fields that new payloads have. */
  const rules = { isStrict: true, fields: {} }
  const customers = await JsonService.open(site, 'customers', (path) => {
    const id = Number(path.split('/').at(-1))
    return rules.isStrict && id >= CUSTOMER_COUNT ? [404, 'no such customer'] : [200, customerOf(id)]
  })
  const received = new Map<string, string>()
  const crm = await JsonService.open(site, 'crm', (_path, body) => {
    const orders: Order[] = JSON.parse(body)
    if (rules.isStrict && orders.some(({ cents }) => cents > CENTS_MAX)) return [422, 'the total is implausible']
    for (const order of orders) received.set(...toRow(order))
    return [200, {}]
  })
  let count = 0
  /** Each order has two events. The CRM keeps the last that it gets, so a wrong order gives a wrong result. */
  const createEvents = (fields: Partial<Order> = {}, states = ['placed', 'paid']) => {
    count += 1
    const lines = [
      { sku: 'a', price: 9.9 },
      { sku: '春', gift: true },
    ].slice(0, count % 3)
    const order = { id: `o-${count}`, customerId: count % CUSTOMER_COUNT, cents: count * 137, coupon: null, lines }
    const payloads = states.map((state) => JSON.stringify({ ...order, ...rules.fields, ...fields, state }))
    return payloads.map((payload) => `('order', '${order.id}', 'Changed', '${payload}')`)
  }
  const insert = async (events: readonly string[]) =>
    void (await source.queryAsApplication(
      `INSERT INTO outbox (aggregatetype, aggregateid, type, payload) VALUES ${events}`,
    ))
  // These events are older than the job's first start.
  await insert(Array.from({ length: oldCount }, () => createEvents({}, ['paid'])).flat())
  await startBroker(site)
  await startWorker(site, 'worker')
  await site.run(APPLY)
  const isGood = ({ customerId, cents }: Order) =>
    !rules.isStrict || (customerId < CUSTOMER_COUNT && cents <= CENTS_MAX)
  return {
    source,
    services: { customers, crm },
    rules,
    createEvents,
    insert,
    write: () => insert(createEvents()),
    async expected() {
      const rows = await source.query("SELECT id, payload::text FROM outbox WHERE payload ->> 'state' = 'paid'")
      const orders = rows.map(([, payload]): Order => JSON.parse(payload)).filter(isGood)
      return orders.map((order) => toRow(Object.assign(order, { customer: customerOf(order.customerId) })))
    },
    readers: [{ name: 'the CRM', needs: [], intervalMs: 500, read: async () => [...received] }],
    status: () => readHealth(site),
  }
}

type IntegrationEvent = JobEvent<Awaited<ReturnType<typeof start>>>

const runTest: IntegrationEvent = async ({ site }) => {
  const server = await startDatabaseServer(site)
  await server.sql(
    'postgres',
    `CREATE ROLE shop LOGIN REPLICATION PASSWORD '${PASSWORD}'; CREATE DATABASE shop OWNER shop;`,
  )
  await server.sql('shop', `SET ROLE shop; ${site.read('outbox.sql')}`)
  await site.run(
    `TEST_DATABASE_URL=postgresql://shop:${PASSWORD}@127.0.0.1:${server.port}/shop node --test dist/crm-test.js`,
  )
}

/** Breaks the transform's service, and then the sink's. */
function breakServices(fault: number | 'hang', cause: RegExp, durationMs?: number): IntegrationEvent {
  return async (scene) => {
    for (const service of Object.values(scene.job.services)) {
      const set = (value: typeof service.fault) => () => Object.assign(service, { fault: value })
      await interrupt(scene, cause, [set(fault), set(undefined)], durationMs)
      await scene.observer.expectHealthy()
    }
  }
}

const deploy: IntegrationEvent = async (scene) => {
  scene.observer.allowAnyStatus()
  await startWorker(scene.site, 'worker-2')
  await restartInTurn(scene, 'worker', 'worker-2')
}

/** One order takes 25 seconds to save, and both workers are replaced meanwhile. */
const deployInLongCall: IntegrationEvent = async (scene) => {
  const { job, observer } = scene
  observer.allowAnyStatus()
  job.services.crm.delayMsOf = (body) => (body.includes('"cents":1,') ? 25_000 : 0)
  await job.insert(job.createEvents({ cents: 1 }))
  await deploy(scene)
}

/** The transform rejects one order and the sink another, and a third row cannot be routed. */
const sendBadEvents: IntegrationEvent = async (scene) => {
  const { site, job, observer } = scene
  const bad = [{ customerId: 99 }, { cents: 250_000_000 }].flatMap((fields) => job.createEvents(fields, ['paid']))
  await job.insert([...job.createEvents(), ...bad, ...job.createEvents()])
  await observer.expectHealthy()
  await expectDeadLetters(scene, 'crm-dead', 2)
  job.rules.isStrict = false
  await site.run('ottla dead-letters replay crm-dead --yes')
  observer.allowAnyStatus()
  await job.insert(["('gift card', 'g-1', 'Sold', '{}')"])
  await observer.expectResult()
  const kept = await site.run('kcat -C -e -q -b "$OTTLA_BOOTSTRAP_SERVER" -t shop.public.outbox')
  if (!kept.includes('gift card')) throw new Violation('the row that cannot be routed was not kept')
  const [gap] = JSON.parse(await site.run('ottla gaps -o json'))
  await site.run(`ottla gaps acknowledge ${gap.id} --service connect --of outbox`)
}

const migrateOutbox =
  (steps: readonly string[]): IntegrationEvent =>
  (scene) =>
    migrate(scene, scene.job.source.query, steps)

const cell = cellsOf(start)

export const integration: Job = {
  name: 'integration',
  size: { files: ['src/plugins/crm.ts', 'kafka.yaml'], unit: 'lines', limit: 75 },
  year: {
    'set-up': cell(runTest),
    restart: cell(restartAll),
    'broker-away': cell(takeAway('broker', /broker|coordinator/)),
    'registry-away': 'It uses no registry.',
    'source-away': cell(takeAway('source', /database|postgres/)),
    'target-away': cell(takeAway('crm', /crm\/0.*fetch failed/)),
    'store-away': 'It uses no object store.',
    'long-outage': cell(takeAway('customers', /transform customer/, LONG_OUTAGE_MS)),
    'service-hangs': cell(breakServices('hang', /has not returned|timeout/, 70_000)),
    'service-throttles': cell(breakServices(429, /429/)),
    'unknown-error': cell(breakServices(500, /500/)),
    kill: cell(killEach),
    'rolling-deploy': cell(deploy),
    'deploy-in-long-call': cell(deployInLongCall),
    'wrong-password': cell((scene) => rejectPassword(scene, PASSWORD, scene.job.source.setPassword)),
    'new-secret': cell(async ({ site, job, observer }) => {
      observer.allowAnyStatus()
      await job.source.setPassword('second-secret')
      site.env.SOURCE_PASSWORD = 'second-secret'
      await site.run(APPLY)
    }),
    'new-field': cell(async ({ job }) => Object.assign(job.rules.fields, { channel: 'phone', tags: [1, 'a'] })),
    'new-field-default': cell(migrateOutbox(["ALTER TABLE outbox ADD channel text NOT NULL DEFAULT 'web'"])),
    'required-column': cell(migrateOutbox(requireColumn('outbox'))),
    'wider-column': cell(
      migrateOutbox(['ALTER TABLE outbox ADD attempt int', 'ALTER TABLE outbox ALTER attempt TYPE bigint']),
    ),
    'replaced-column': cell(migrateOutbox(replaceColumn('outbox', 'type'))),
    'more-partitions': cell(addPartitions('outbox.event.order')),
    'bad-record': cell(sendBadEvents),
    // An event gets the time of its capture, so retention cannot take an old one.
    backfill: cell(({ observer }) => observer.watch(15_000), { oldCount: 3_000 }),
    ...withoutQuery,
    ...withoutTimers,
    ...withoutClusterEvents,
  },
}
