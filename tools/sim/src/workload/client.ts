import { SimulatedBroker } from '@ottla/broker/testing'
import { Client, succeeded } from '@ottla/client'
import { noteSituation } from '@ottla/platform'
import type { World } from '@ottla/platform/simulated'
import type { RunOptions, RunReport, Workload } from '../workload.ts'
import { type ClientPlan, drawClientPlan } from './client/client-plan.ts'
import { Writer } from './client/writer.ts'
import { WrittenRecords } from './client/written-records.ts'
import { createWorld } from './create-world.ts'

/**
 * Runs plain and transactional `@ottla/client` producers during broker restarts and network faults. Every acknowledged
 * record must end up in the log once and in order.
 */
export const clientWorkload: Workload = {
  name: 'client',
  description: 'producers of @ottla/client during broker restarts and network faults',
  run: runClient,
}

const TOPIC = 'orders'

async function runClient(seed: number, options: RunOptions = {}): Promise<RunReport> {
  const world = createWorld(`client ${seed}`, options.logLevel ?? 'info')
  const plan = drawClientPlan(world.random.fork('plan'))
  options.onPlan?.(plan)
  const broker = await SimulatedBroker.prepare(world, {
    settings: { 'offsets.topic.num.partitions': '1', 'transaction.state.log.num.partitions': '1' },
  })
  const written = new WrittenRecords()
  try {
    await world.run(() => play({ world, plan, broker, written }), { limitMs: 1_800_000 })
  } finally {
    options.onLog?.(world.log.lines())
  }
  const { traceHash, eventCount, nowMs } = world
  const counts = { acknowledged: written.acknowledgedCount }
  return { seed, traceHash, eventCount, virtualMs: Math.round(nowMs), counts }
}

interface Scene {
  readonly world: World
  readonly plan: ClientPlan
  readonly broker: SimulatedBroker
  readonly written: WrittenRecords
}

async function play({ world, plan, broker, written }: Scene): Promise<void> {
  const { network } = world
  if (plan.network === 'slow') network.setQuality({ latencyMs: [1, 25], bytesPerMs: 2_000 })
  if (plan.network === 'lossy') network.setQuality({ lossProbability: 0.01 })
  await broker.start()
  const bootstrapServers = `${broker.node.name}:${broker.port}`
  const clientOn = (machine: string) => new Client({ bootstrapServers, platform: world.node(machine).platform })
  const keeper = clientOn('keeper')
  await keeper.retrying(() =>
    keeper.admin.topics.create([{ name: TOPIC, partitions: plan.partitionCount }]).then(succeeded),
  )
  let isEnding = false
  const writers = plan.writers.map((own, index) => {
    const name = `writer-${index}`
    const client = clientOn(name)
    return new Writer({
      name,
      plan: own,
      topic: TOPIC,
      partitionCount: plan.partitionCount,
      random: world.random.fork(name),
      written,
      makeProducer: () => client.producer(own.settings),
      sleep: (delayMs) => world.sleep(delayMs),
      isEnding: () => isEnding,
    })
  })
  const work = Promise.all(writers.map((writer) => writer.run()))
  // Avoid an unhandled rejection. The run awaits `work` at its end.
  work.catch(() => undefined)
  const random = world.random.fork('troubles')
  for (const { lengthMs, ending, downMs } of plan.lives) {
    await world.sleep(lengthMs / 2)
    const machine = `writer-${random.integer(plan.writers.length)}`
    if (plan.network === 'reset') network.resetConnections(machine)
    if (plan.network === 'cut') network.cut(...(random.shuffled([machine, broker.node.name]) as [string, string]))
    await world.sleep(lengthMs / 2)
    if (ending === 'stop') await broker.stop()
    else broker.kill()
    await world.sleep(downMs)
    network.heal()
    await broker.start()
  }
  await world.sleep(200)
  isEnding = true
  await work
  const reader = clientOn('reader')
  // As in Kafka, the coordinator confirms a commit before it writes the markers that make the records readable.
  while ((await reader.admin.transactions.list({ states: ['PrepareCommit'] })).length > 0) {
    noteSituation('last-commit-awaits-its-markers')
    await world.sleep(100)
  }
  written.check(await readAll(reader, plan.partitionCount))
}

async function readAll(client: Client, partitionCount: number): Promise<{ offset: number; value: string }[][]> {
  const found: { offset: number; value: string }[][] = []
  for (let partition = 0; partition < partitionCount; partition += 1) {
    const records: { offset: number; value: string }[] = []
    const options = { from: 'earliest', until: 'end', isolation: 'read-committed' } as const
    for await (const { offset, value } of client.read({ topic: TOPIC, partition, ...options })) {
      records.push({ offset, value: new TextDecoder().decode(value!) })
    }
    found.push(records)
  }
  return found
}
