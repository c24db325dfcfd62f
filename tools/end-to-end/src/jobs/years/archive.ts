import { freePort, TableReader, type TableRow } from '@ottla/rig'
import avsc from 'avsc'
import {
  addPartitions,
  endBackfill,
  expectDeadLetters,
  killEach,
  LONG_OUTAGE_MS,
  MONTH_MS,
  rejectPassword,
  restartAll,
  restartInTurn,
  runQuietly,
  takeAway,
  takeRegistryAway,
} from '../events.ts'
import { cellsOf, type Job, type JobEvent, withoutCalls, withoutClusterEvents, withoutTimers } from '../job.ts'
import { type Row, Violation } from '../observer.ts'
import { Feed } from '../site/feed.ts'
import { readHealth, startBroker, startRegistry, startSqlServer, startStore, startWorker } from '../site/servers.ts'
import type { Site } from '../site/site.ts'

const APPLY = 'ottla apply kafka.yaml --yes'

async function start(site: Site, { ageMs = 0 } = {}) {
  const store = await startStore(site, 'lake')
  const bootstrapServers = await startBroker(site)
  await startRegistry(site)
  await startWorker(site)
  await startSqlServer(site)
  const uri = await startCatalog(site)
  await site.run(APPLY)
  const feed = await Feed.open(site, 'events', { bootstrapServers })
  feed.ageMs = ageMs
  const duckdb = await TableReader.start('duckdb')
  site.defer(() => duckdb.stop())
  const read = async () => {
    const { endpoint, accessKeyId, secretAccessKey } = store.current()
    const catalog = {
      uri,
      's3.endpoint': endpoint,
      's3.access-key-id': accessKeyId,
      's3.secret-access-key': secretAccessKey,
    }
    return (await duckdb.read({ catalog, table: 'default.purchases' })).map(toRow)
  }
  let encode = await loadEncoder(site)
  let channel: string | number | undefined
  let id = 0
  const send = (kind: string) => {
    id += 1
    const [cents, coupon, happened] = [id * 137, id % 3 === 0 ? null : `春-${id}`, Date.now() - feed.ageMs]
    const amount = Buffer.from(cents.toString(16).padStart(8, '0'), 'hex')
    const key = `visitor-${id}`
    const row: Row = [String(id), [key, kind, (cents / 100).toFixed(2), coupon, happened, channel].join()]
    feed.send(key, encode({ id, kind, amount, coupon, happened, channel }), kind === 'purchase' ? row : undefined)
  }
  return {
    feed,
    store,
    async deployProducer(newChannel: string | number) {
      encode = await loadEncoder(site)
      channel = newChannel
    },
    write: async () => ['view', 'purchase'].forEach(send),
    expected: async () => feed.expected(),
    // The catalog asks the brokers for the caller's permissions.
    readers: [{ name: 'DuckDB', needs: ['store', 'catalog', 'broker'], intervalMs: 4000, read }],
    status: () => readHealth(site),
  }
}

async function startCatalog(site: Site): Promise<string> {
  const address = `127.0.0.1:${await freePort()}`
  site.write(
    'tables.properties',
    `iceberg.catalog.warehouse=s3://lake/tables\niceberg.catalog.s3.endpoint=${site.env.S3_ENDPOINT}\n`,
  )
  site.env.OTTLA_TABLES_URL = `http://${address}`
  await site.serve(
    'catalog',
    `ottla tables start tables.properties --defaults safe-v2 --connect "$OTTLA_CONNECT_URL" --listen ${address}`,
    `http://${address}/v1/config`,
  )
  return site.env.OTTLA_TABLES_URL
}

/** Encodes with another project's Avro library and the latest schema, in the registry's wire format. */
async function loadEncoder(site: Site): Promise<(event: object) => Uint8Array> {
  const response = await fetch(`${site.env.OTTLA_REGISTRY}/subjects/events-value/versions/latest`)
  const { id, schema } = (await response.json()) as { id: number; schema: string }
  const type = avsc.Type.forSchema(JSON.parse(schema))
  const header = Buffer.alloc(5)
  header.writeInt32BE(id, 1)
  return (event) => Buffer.concat([header, type.toBuffer(event)])
}

function toRow({ ID, KIND, AMOUNT, COUPON, HAPPENED, CHANNEL, _kafka }: TableRow): Row {
  const key = Buffer.from((_kafka as { key: string | null }).key ?? '', 'hex').toString()
  const happened = Date.parse(`${String(HAPPENED).slice(0, 23)}Z`)
  // An event from before the new field may have null or the field's default.
  return [String(ID), [key, KIND, AMOUNT, COUPON, happened, CHANNEL === 'web' ? null : CHANNEL].join()]
}

type ArchiveEvent = JobEvent<Awaited<ReturnType<typeof start>>>

function addField(field: object, value: string | number = 'phone'): ArchiveEvent {
  return async ({ site, job, observer }) => {
    observer.allowAnyStatus()
    site.edit('event.avsc', '\n  ]', `,\n${JSON.stringify({ name: 'channel', ...field })}\n  ]`)
    await site.run(APPLY)
    await job.deployProducer(value)
  }
}

/** The registry would accept an int that becomes a double, but Iceberg cannot, so the plan has to reject it. A long is right. */
const promoteField: ArchiveEvent = async (scene) => {
  const { site, job, observer } = scene
  await addField({ type: ['null', 'int'], default: null }, 7)(scene)
  await observer.expectResult()
  site.edit('event.avsc', '["null","int"]', '["null","double"]')
  const { code, output } = await site.attempt(APPLY)
  if (code === 0 || !/add another field.*nothing was changed/s.test(output))
    throw new Violation(`apply did not reject the double: ${output}`)
  site.edit('event.avsc', '["null","double"]', '["null","long"]')
  await site.run(APPLY)
  await job.deployProducer(2 ** 40)
}

/** The record is still unreadable after its replay, so it must be set aside a second time. */
const sendBadEvent: ArchiveEvent = async (scene) => {
  scene.job.feed.send('visitor-0', '{"kind": "purchase"}')
  await expectDeadLetters(scene, 'events-dead', 1)
  await scene.site.run('ottla dead-letters replay events-dead --yes')
  await expectDeadLetters(scene, 'events-dead', 2)
}

/**
 * The query's topic gets a retention below the events' age, or they would stay whatever their timestamps. The table would
 * hide their loss for as long as the sink keeps up, so the topic itself is read.
 */
const checkBackfill: ArchiveEvent = async (scene) => {
  const count = scene.job.feed.acknowledged.length
  await scene.site.run('ottla topics alter purchases --config retention.ms=604800000')
  await endBackfill(scene)
  const output = await scene.site.run('kcat -C -e -q -b "$OTTLA_BOOTSTRAP_SERVER" -t purchases -f "%o\\n"')
  const offsets = output.split('\n').filter(Boolean)
  const kept = offsets.includes('0') ? offsets.length : 0
  if (kept < count) throw new Violation(`the query's topic kept ${kept} of ${count} old results`)
}

const cell = cellsOf(start)
const APPENDS = 'An archive only appends, so a changed query applies to later events.'
const STORE = /\bstore|s3|bucket/

export const archive: Job = {
  name: 'archive',
  size: { files: ['kafka.yaml'], unit: 'lines', limit: 30 },
  year: {
    'set-up': cell(runQuietly),
    restart: cell(restartAll),
    'broker-away': cell(takeAway('broker', /broker/)),
    'registry-away': cell(takeRegistryAway('worker', 'sql')),
    'source-away': 'Its source is a topic, which broker-away covers.',
    'target-away': 'Its target is the object store, which store-away covers.',
    'store-away': cell(takeAway('store', STORE)),
    'long-outage': cell(takeAway('store', STORE, LONG_OUTAGE_MS)),
    kill: cell(killEach),
    'rolling-deploy': cell(async (scene) => {
      scene.observer.allowAnyStatus()
      await startWorker(scene.site, 'worker-2')
      await startSqlServer(scene.site, 'sql-2')
      await restartInTurn(scene, 'worker', 'worker-2', 'sql', 'sql-2')
    }),
    'wrong-password': cell((scene) =>
      rejectPassword(scene, scene.job.store.current().secretAccessKey, scene.job.store.setSecret),
    ),
    'new-secret': cell(async (scene) => {
      scene.observer.allowAnyStatus()
      await scene.job.store.setSecret('second-secret')
      scene.site.env.AWS_SECRET_ACCESS_KEY = 'second-secret'
      await restartInTurn(scene, 'worker', 'catalog')
    }),
    'new-field': cell(addField({ type: ['null', 'string'], default: null })),
    'new-field-default': cell(addField({ type: 'string', default: 'web' })),
    'required-column': 'The registry rejects that as incompatible.',
    'wider-column': cell(promoteField),
    'replaced-column': 'An event cannot be filled in later.',
    'changed-filter': APPENDS,
    'new-aggregate': APPENDS,
    'new-join': APPENDS,
    'more-partitions': cell(addPartitions('events')),
    'bad-record': cell(sendBadEvent),
    backfill: cell(checkBackfill, { ageMs: MONTH_MS }),
    ...withoutCalls,
    ...withoutTimers,
    ...withoutClusterEvents,
  },
}
