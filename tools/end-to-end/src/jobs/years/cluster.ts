import { X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { connect } from 'node:tls'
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
} from '../events.ts'
import {
  type Cell,
  cellsOf,
  type Job,
  type JobEvent,
  type Scene,
  withoutCalls,
  withoutQuery,
  withoutTimers,
} from '../job.ts'
import { type Row, Violation } from '../observer.ts'
import { PASSWORD } from '../site/databases.ts'
import type { Site } from '../site/site.ts'
import { invoiceOf, NODES, type RunningCluster, readTieringStatus, startCluster } from './cluster-start.ts'

type ClusterEvent = JobEvent<RunningCluster>

const NODE_3 = /(broker|controller|node) 3\b/
/** The default of `replica.lag.time.max.ms`. */
const REPLICA_LAG_MS = 30_000

/** Watches a fault of one node. The other two must take over, so that no write waits longer than the limit. */
async function expectWrites({ job, observer }: Scene<RunningCluster>, stalledMsMax: number): Promise<void> {
  for (const endMs = performance.now() + stalledMsMax + 15_000; performance.now() < endMs; await observer.watch(500))
    if (job.feed.stalledMs > stalledMsMax) throw new Violation(`writes stalled for more than ${stalledMsMax / 1000} s`)
  await observer.expectResult()
}

function stopNode(durationMs: number): ClusterEvent {
  return async (scene) => {
    const { site, observer } = scene
    const node = site.disturb('node-3')
    await node.stop()
    await Promise.all([observer.expectStatus(NODE_3), expectWrites(scene, REPLICA_LAG_MS), observer.watch(durationMs)])
    observer.allowAnyStatus()
    await node.start()
    await node.ready?.()
  }
}

/** The node knows of its failed write at once, so the others must not wait until it has lagged for too long. */
const fillDisk: ClusterEvent = async (scene) => {
  const { site, job, observer } = scene
  const node = site.disturb('node-3')
  job.disk?.fill(0)
  await Promise.all([observer.expectStatus(NODE_3), expectWrites(scene, REPLICA_LAG_MS - 5000)])
  observer.allowAnyStatus()
  job.disk?.makeRoom()
  await node.ready?.()
}

/** The followers cannot reach node 3, which still reaches them and the controller. */
const cutOneWay: ClusterEvent = async (scene) => {
  const { site, job, observer } = scene
  observer.allowAnyStatus()
  site.excuse('node-3')
  job.route.silence()
  await expectWrites(scene, 2 * REPLICA_LAG_MS)
  await job.route.stop()
  await job.route.start()
}

async function loseDisks(site: Site, nodes: readonly string[]): Promise<void> {
  await Promise.all(nodes.map((node) => site.disturb(node).kill?.()))
  for (const node of nodes) {
    rmSync(join(site.folder, 'cluster', node, 'data'), { recursive: true })
  }
  for (const node of nodes) await site.part(node).start()
  for (const node of nodes) await site.part(node).ready?.()
}

const renewCertificates: ClusterEvent = async ({ site, job, observer }) => {
  await site.run('ottla cluster init --renew')
  for (const [index, port] of job.ports.entries()) {
    const { serialNumber } = new X509Certificate(site.read(`cluster/${NODES[index]}/node.pem`))
    await observer.eventually(async () => {
      const socket = connect({ host: '127.0.0.1', port, ca: site.read('cluster/ca.pem') })
      await once(socket, 'secureConnect')
      const served = socket.getPeerCertificate().serialNumber
      socket.destroy()
      return served === serialNumber ? undefined : `${NODES[index]} still serves its old certificate`
    }, 30_000)
  }
}

/** A node restarts while the password is wrong, because only new connections log in. */
const changePassword: ClusterEvent = (scene) =>
  rejectPassword(scene, PASSWORD, async (password) => {
    await scene.site.run(`ottla apply kafka.yaml --yes --rotate --var BILLING_PASSWORD=${password}`)
    if (password !== PASSWORD) await restartInTurn(scene, 'node-3')
  })

const sendBadOrder: ClusterEvent = async (scene) => {
  scene.job.feed.send('o-0', '<order/>')
  await expectDeadLetters(scene, 'orders-dead', 1)
  await scene.site.run('ottla dead-letters replay orders-dead --yes')
  await expectDeadLetters(scene, 'orders-dead', 2)
}

/**
 * All disks are lost while the store has newer orders than invoices. The restore may lose the last orders and repeat
 * invoices, so a second observer compares the invoices with the orders that came back.
 */
const restore: Cell = async (site) => {
  const job = await startCluster(site)
  const before = site.observe(job)
  await before.expectHealthy()
  await before.watch(15_000)
  await site.run('ottla topics alter invoices --config segment.ms=600000')
  const [oldest] = job.feed.acknowledged
  await before.watch(30_000)
  await before.stop()
  await job.feed.close()
  await site.part('billing').kill?.()
  await loseDisks(site, NODES)
  await site.run(
    'cd cluster/node-1 && ottla tiered restore-cluster --server-config server.properties --take-over --yes',
  )
  await site.part('billing').start()

  const [readOrders, readInvoices] = [job.openReader('orders'), job.openReader('invoices')]
  await site.run(`echo '{"cents": 1}' | ottla produce orders --key after-restore`)
  const expected = new Map((await readOrders()).map(([id, order]): Row => [id, invoiceOf(JSON.parse(order).cents)]))
  if (!expected.has(oldest![0])) throw new Violation('the oldest order did not come back')
  const read = async () => [...new Map(await readInvoices())]
  await site
    .observe({
      ...job,
      write: async () => {},
      expected: async () => [...expected],
      readers: [{ name: 'kcat', needs: [], intervalMs: 3000, read }],
    })
    .expectHealthy()
}

const cell = cellsOf(startCluster)
const NO_SCHEMA = 'Brokers do not read the fields of records.'

export const cluster: Job = {
  name: 'cluster',
  // One command for the cluster, and one that is run on each node.
  size: { files: ['init.sh', 'start.sh'], unit: 'commands', limit: 2 },
  year: {
    'set-up': cell(runQuietly),
    restart: cell(restartAll),
    'broker-away': cell(stopNode(40_000)),
    'registry-away': 'It uses no registry.',
    'source-away': 'Its source is a topic, which broker-away covers.',
    'target-away': 'Its target is a topic, which broker-away covers.',
    'store-away': cell(takeAway('store', /\bstore|s3|bucket/), { readStatus: readTieringStatus }),
    'long-outage': cell(stopNode(LONG_OUTAGE_MS)),
    kill: cell(killEach),
    'rolling-deploy': cell(async (scene) => {
      await scene.site.serve('billing-2', 'env INSTANCE=2 node dist/main.js')
      await restartInTurn(scene, 'billing', 'billing-2', ...NODES)
    }),
    'wrong-password': cell(changePassword),
    'new-secret': cell(renewCertificates),
    'new-field': NO_SCHEMA,
    'new-field-default': NO_SCHEMA,
    'required-column': NO_SCHEMA,
    'wider-column': NO_SCHEMA,
    'replaced-column': NO_SCHEMA,
    'more-partitions': cell(addPartitions('orders')),
    'bad-record': cell(sendBadOrder),
    backfill: cell(endBackfill, { ageMs: MONTH_MS }),
    'full-disk': cell(fillDisk, { hasSmallDisk: true }),
    'one-way-partition': cell(cutOneWay),
    'lost-disk': cell(({ site, observer }) => {
      observer.allowAnyStatus()
      return loseDisks(site, ['node-3'])
    }),
    restore,
    ...withoutCalls,
    ...withoutQuery,
    ...withoutTimers,
  },
}
