import { pipeline } from 'node:stream/promises'
import { SimulatedBroker } from '@ottla/broker/testing'
import { Client, createWriteStream, succeeded, valueAsString } from '@ottla/client'
import { Mutex } from '@ottla/platform'
import { demand } from '../checkers/violation.ts'
import type { RunOptions, RunReport, Workload } from '../workload.ts'
import { BROKER } from './applications/application.ts'
import { drawApplicationsPlan, GROUP, SESSION_MS, TOPICS } from './applications/applications-plan.ts'
import { HandlingLedger } from './applications/handling-ledger.ts'
import { type ApplicationsScene, MemberProcess } from './applications/member-process.ts'
import { createWorld } from './create-world.ts'

/** Checks the promises of the client's README where its features meet. */
export const applicationsWorkload: Workload = {
  name: 'applications',
  description: 'every way to consume with @ottla/client, with transactions, retries, pauses, seeks and closes',
  run: runApplications,
}

const PATIENCE_MS = 3_000_000
/** How long a run may go without an event or a handler call. */
const STALL_MS = 240_000
const settings = {
  'offsets.topic.num.partitions': '1',
  'transaction.state.log.num.partitions': '1',
  'share.coordinator.state.topic.num.partitions': '1',
  'group.initial.rebalance.delay.ms': '50',
  'group.consumer.min.session.timeout.ms': String(SESSION_MS),
  'group.consumer.session.timeout.ms': String(SESSION_MS),
  'group.consumer.min.heartbeat.interval.ms': '700',
  'group.consumer.heartbeat.interval.ms': '700',
}

async function runApplications(seed: number, options: RunOptions = {}): Promise<RunReport> {
  const world = createWorld(`applications ${seed}`, options.logLevel ?? 'warn')
  const plan = drawApplicationsPlan(world.random.fork('plan'))
  options.onPlan?.(plan)
  const broker = await SimulatedBroker.prepare(world, { settings })
  const random = world.random.fork('events')
  const restarts = new Mutex()
  const restart = async () => {
    if (random.chance(0.5)) await broker.stop()
    else broker.kill()
    await world.sleep(random.pick([0, 500, 8_000, 70_000]))
    await broker.start()
    scene.lastEventMs = world.nowMs
  }
  let fail!: (error: unknown) => void
  const failure = new Promise<never>((_resolve, reject) => {
    fail = reject
  })
  const scene: ApplicationsScene = {
    world,
    plan,
    random,
    fail,
    ledger: new HandlingLedger(plan.hasFaults || plan.readsAhead),
    failuresLeft: new Map(),
    counts: {},
    lastEventMs: 0,
    eventsLeft: plan.eventCount,
    restartBroker: () => void restarts.runExclusive(restart).catch(fail),
  }
  try {
    await world.run(() => Promise.race([failure, broker.start().then(() => play(scene))]), { limitMs: PATIENCE_MS })
  } finally {
    options.onLog?.(world.log.lines())
  }
  const { traceHash, eventCount, nowMs } = world
  const counts = { acknowledged: scene.ledger.handledIds.size, ...scene.counts }
  return { seed, traceHash, eventCount, virtualMs: Math.round(nowMs), counts }
}

async function play(scene: ApplicationsScene): Promise<void> {
  const { world, plan, random } = scene
  if (plan.isNetworkSlow) world.network.setQuality({ latencyMs: [1, 25], bytesPerMs: 2_000 })
  const { platform } = world.node('shop')
  const client = new Client({ bootstrapServers: BROKER, platform, retryTimeoutMs: PATIENCE_MS })
  await prepareGroup(client, scene)
  let isEnding = false
  const processes: MemberProcess[] = []
  const members = plan.members.map(async (own, index) => {
    for (;;) {
      await world.sleep(random.between([0, 1_500]))
      if (isEnding) return
      processes[index] = new MemberProcess(scene, `member-${index}`, own)
      await processes[index].exited
    }
  })
  await writeOrders(client, scene)
  for (let missing = await findMissing(client, scene); missing.length > 0; missing = await findMissing(client, scene)) {
    demand(world.nowMs < scene.lastEventMs + STALL_MS, () => `records were skipped: ${missing}`)
    await world.sleep(1_000 + world.nowMs / 10)
  }
  isEnding = true
  scene.eventsLeft = 0
  for (const process of Object.values(processes)) process.apply('close')
  await Promise.all(members)
  await checkOutput(client, scene)
}

/** The group gets committed offsets, so that its members can keep the default `auto.offset.reset=latest`. */
async function prepareGroup(client: Client, { plan }: ApplicationsScene): Promise<void> {
  const { admin } = client
  const topics = [
    { name: TOPICS.input, partitions: plan.partitionCount },
    { name: TOPICS.output },
    { name: TOPICS.dead, configs: { 'errors.deadletterqueue.group.enable': 'true' } },
  ]
  await client.retrying(() => admin.topics.create(topics).then(succeeded))
  if (plan.family === 'share') {
    const changes = Object.entries({
      'share.auto.offset.reset': 'earliest',
      'errors.deadletterqueue.topic.name': TOPICS.dead,
      'errors.deadletterqueue.copy.record.enable': 'true',
    }).map(([name, value]) => ({ name, value, operation: 'set' as const }))
    succeeded(await admin.configs.alter([{ resource: { type: 'group', name: GROUP }, changes }]))
    return
  }
  const starts = Array.from({ length: plan.partitionCount }, (_, partition) => ({
    topic: TOPICS.input,
    partition,
    offset: 0,
  }))
  await admin.groups.commit(GROUP, starts)
}

async function writeOrders(client: Client, { plan, world, failuresLeft }: ApplicationsScene): Promise<void> {
  const random = world.random.fork('orders')
  const producer = client.producer({ deliveryTimeoutMs: PATIENCE_MS, maxBlockMs: PATIENCE_MS })
  const failureCounts =
    plan.family === 'onFailure' ? [1, 3, Number.POSITIVE_INFINITY] : plan.family === 'kafkajs' ? [1, 1, 1, 7] : [1]
  while (failuresLeft.size < plan.recordCount) {
    const records = Array.from({ length: plan.recordCount / 4 }, () => {
      const value = `order-${failuresLeft.size}`
      failuresLeft.set(value, random.chance(plan.failureProbability) ? random.pick(failureCounts) : 0)
      return { key: `customer-${random.integer(plan.keyCount)}`, value, partition: random.integer(plan.partitionCount) }
    })
    const write = (list: typeof records) =>
      plan.writesThroughStream
        ? pipeline(list, createWriteStream(producer, TOPICS.input, { highWaterMark: 3 }))
        : producer.send(TOPICS.input, list)
    // A failed send must leave the producer usable.
    const [invalid] = await Promise.allSettled([write([{ ...records[0]!, value: 7 as never }])])
    demand(invalid.status === 'rejected', () => 'a number was accepted as a value')
    await write(records)
    await world.sleep(random.between([0, 1_500]))
  }
}

/** Returns the ids that have been neither handled nor written to the dead letter topic. */
async function findMissing(client: Client, { plan, ledger, failuresLeft }: ApplicationsScene): Promise<string[]> {
  const handled = plan.isTransactional
    ? (await readValues(client, TOPICS.output)).map((bill) => bill.split(' ')[0])
    : ledger.handledIds
  const finished = new Set([...handled, ...(await readValues(client, TOPICS.dead))])
  return [...failuresLeft.keys()].filter((id) => !finished.has(id))
}

async function checkOutput(client: Client, { plan }: ApplicationsScene): Promise<void> {
  const demandUnique = (values: readonly string[], topic: string) => {
    const repeated = values.filter((value, index) => values.indexOf(value) !== index)
    demand(repeated.length === 0, () => `${topic} has duplicates: ${repeated}`)
  }
  const bills = await readValues(client, TOPICS.output)
  demand(!bills.includes('late'), () => 'a send of an aborted transaction was committed')
  if (plan.members.every(({ way }) => way !== 'run by key')) demandUnique(bills, TOPICS.output)
  if (plan.hasFaults || plan.events.includes('seek')) return
  if (!plan.isTransactional) demandUnique(await readValues(client, TOPICS.dead), TOPICS.dead)
}

async function readValues(client: Client, topic: string): Promise<string[]> {
  const values: string[] = []
  const options = { topic, partition: 0, from: 'earliest', until: 'end', isolation: 'read-committed' } as const
  for await (const record of client.read(options)) values.push(valueAsString(record)!)
  return values
}
