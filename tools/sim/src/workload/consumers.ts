import { SimulatedBroker } from '@ottla/broker/testing'
import { Client, succeeded } from '@ottla/client'
import type { World } from '@ottla/platform/simulated'
import type { RunOptions, RunReport, Workload } from '../workload.ts'
import { type ConsumersPlan, drawConsumersPlan } from './consumers/consumers-plan.ts'
import { GroupReader } from './consumers/group-reader.ts'
import { ReadingBook } from './consumers/reading-book.ts'
import { createWorld } from './create-world.ts'

/**
 * Runs a group of `@ottla/client` consumers that join, leave and crash while the broker restarts. Each partition must
 * have one consumer, no commit may be premature, and every record must be processed.
 */
export const consumersWorkload: Workload = {
  name: 'consumers',
  description: 'a consumer group of @ottla/client whose members join, leave and crash during broker restarts',
  run: runConsumers,
}

const TOPIC = 'orders'

async function runConsumers(seed: number, options: RunOptions = {}): Promise<RunReport> {
  const world = createWorld(`consumers ${seed}`, options.logLevel ?? 'info')
  const plan = drawConsumersPlan(world.random.fork('plan'))
  options.onPlan?.(plan)
  const broker = await SimulatedBroker.prepare(world, {
    settings: { 'offsets.topic.num.partitions': '1', 'group.initial.rebalance.delay.ms': '50' },
  })
  const book = new ReadingBook(plan.partitionCount)
  try {
    await world.run(() => play({ world, plan, broker, book }), { limitMs: 1_800_000 })
  } finally {
    options.onLog?.(world.log.lines())
  }
  const { traceHash, eventCount, nowMs } = world
  return { seed, traceHash, eventCount, virtualMs: Math.round(nowMs), counts: { acknowledged: book.handledCount } }
}

interface Scene {
  readonly world: World
  readonly plan: ConsumersPlan
  readonly broker: SimulatedBroker
  readonly book: ReadingBook
}

async function play({ world, plan, broker, book }: Scene): Promise<void> {
  const { network } = world
  if (plan.network === 'slow') network.setQuality({ latencyMs: [1, 25], bytesPerMs: 2_000 })
  await broker.start()
  const bootstrapServers = `${broker.node.name}:${broker.port}`
  const keeper = new Client({ bootstrapServers, platform: world.node('keeper').platform })
  await keeper.retrying(() =>
    keeper.admin.topics.create([{ name: TOPIC, partitions: plan.partitionCount }]).then(succeeded),
  )
  let isEnding = false
  const readers = plan.readers.map((own, index) => {
    const options = { world, book, bootstrapServers, topic: TOPIC, plan: own }
    return new GroupReader({ ...options, name: `reader-${index}`, isEnding: () => isEnding })
  })
  const work = Promise.all(readers.map((reader) => reader.run()))
  // A failure of the background work ends the run at any stage.
  const failure = work.then(() => new Promise<never>(() => undefined))
  failure.catch(() => undefined)
  await Promise.race([failure, write(keeper, plan, world)])
  const random = world.random.fork('troubles')
  for (const { afterMs, ending, downMs } of plan.troubles) {
    await Promise.race([failure, world.sleep(afterMs)])
    const machine = `reader-${random.integer(plan.readers.length)}`
    if (plan.network === 'reset') network.resetConnections(machine)
    if (plan.network === 'cut') {
      // Cut the link for longer than the session timeout, so that others take over and the consumer must detect that by
      // itself.
      network.cut(...(random.shuffled([machine, broker.node.name]) as [string, string]))
      await Promise.race([failure, world.sleep(random.between([1_000, 15_000]))])
      network.heal()
    }
    if (ending === 'stop') await broker.stop()
    else broker.kill()
    await world.sleep(downMs)
    await broker.start()
  }
  while (book.handledCount < plan.recordCount) await Promise.race([failure, world.sleep(100)])
  isEnding = true
  await work
}

/** Produces in several bursts, so that some records arrive while consumers are waiting. */
async function write(client: Client, { recordCount }: ConsumersPlan, world: World): Promise<void> {
  const goes = 5
  for (let go = 0; go < goes; go += 1) {
    const records = Array.from({ length: recordCount / goes }, (_, index) => ({
      key: `${index % 17}`,
      value: `${index}`,
    }))
    await client.produce(TOPIC, records)
    await world.sleep(300)
  }
}
