import type { SimulatedBroker } from '@ottla/broker/testing'
import { Client, succeeded } from '@ottla/client'
import type { World } from '@ottla/platform/simulated'
import { QueryError } from '@ottla/streams'
import { checkResults } from '../checkers/streams-results.ts'
import { demand } from '../checkers/violation.ts'
import type { RunOptions, RunReport, Workload } from '../workload.ts'
import { INPUT_TIMEOUT_MS, injectAll } from './actors/instance-faults.ts'
import { createWorld } from './create-world.ts'
import { runPlan } from './streams/run-plan.ts'
import { streamsInjections } from './streams/streams-faults.ts'
import { drawInput, writeInput } from './streams/streams-input.ts'
import { StreamsInspector } from './streams/streams-inspector.ts'
import { type InstanceParts, StreamsInstance } from './streams/streams-instance.ts'
import { drawStreamsPlan, hasReliableState } from './streams/streams-plan.ts'
import { inputTopics, outputTopics } from './streams/streams-program.ts'

/**
 * Runs Streams instances that crash, freeze, rebalance and lose their disks. Each input must appear in the output
 * exactly once or at least once, depending on the guarantee. Active, standby and restored stores must equal their
 * changelogs.
 */
export const streamsWorkload: Workload = {
  name: 'streams',
  description: 'Streams instances that crash, freeze, rebalance and lose their disks',
  run: runStreams,
}

/** The time within which the application must catch up after the last fault. */
const SETTLING_MS_MAX = 120_000

async function runStreams(seed: number, options: RunOptions = {}): Promise<RunReport> {
  const world = createWorld(`streams ${seed}`, options.logLevel ?? 'info')
  const plan = drawStreamsPlan(world.random.fork('plan'))
  return runPlan({ seed, world, plan }, options, play)
}

async function play(broker: SimulatedBroker, parts: InstanceParts): Promise<RunReport['counts']> {
  const { world, plan, bootstrapServers } = parts
  if (plan.isSlowNetwork) world.network.setQuality({ latencyMs: [1, 25], bytesPerMs: 2_000 })
  await broker.start()
  const client = new Client({
    bootstrapServers,
    platform: world.node('keeper').platform,
    retryTimeoutMs: INPUT_TIMEOUT_MS,
  })
  for (const name of [...inputTopics, ...outputTopics]) {
    await client.retrying(() => client.admin.topics.create([{ name, partitions: plan.partitionCount }]).then(succeeded))
  }
  const input = drawInput(world, plan, client.clock.now())
  await client.produce('regions', input.regions)
  const instances = Array.from({ length: plan.instanceCount }, (_, index) => new StreamsInstance(`app-${index}`, parts))
  for (const instance of instances) instance.start()
  const faultsMs = plan.faults.reduce((sum, { afterMs, lengthMs }) => sum + afterMs + lengthMs, 0)
  await Promise.all([
    writeInput(client, input, faultsMs),
    injectAll(plan.faults, streamsInjections, { world, broker, instances }),
  ])

  const inspector = new StreamsInspector(client, plan)
  await settle(world, inspector, instances)
  checkResults(plan, input, await inspector.results())
  if (!hasReliableState(plan)) return { acknowledged: input.events.length }
  const apps = instances.map(({ app }) => app)
  const checkStores = (): Promise<number> =>
    inspector.checkStores(apps).catch((error: unknown) => {
      // The query may be the first to read a block with a flipped bit.
      if (!(error instanceof QueryError && error.isRetriable)) throw error
      return settle(world, inspector, instances).then(checkStores)
    })
  const stores = await checkStores()

  await Promise.all(instances.map((instance) => instance.close()))
  const heir = new StreamsInstance('heir', parts)
  heir.start()
  await settle(world, inspector, [heir])
  const restored = await inspector.checkStores([heir.app])
  checkResults(plan, input, await inspector.results())
  return { acknowledged: input.events.length, stores, restored }
}

/**
 * Waits until two consecutive checks find that all tasks have caught up. One check is not enough, because a task may be
 * checked just before another task writes to its input topic.
 */
async function settle(world: World, inspector: StreamsInspector, instances: readonly StreamsInstance[]): Promise<void> {
  const deadlineMs = world.nowMs + SETTLING_MS_MAX
  const apps = instances.map(({ app }) => app)
  for (let streak = 0; streak < 2; streak = (await inspector.isSettled(apps)) ? streak + 1 : 0) {
    demand(world.nowMs < deadlineMs, () => {
      const threads = apps.flatMap((app) => app.metadataForLocalThreads())
      return `the application has not caught up after the last fault: ${JSON.stringify(threads)}`
    })
    await world.sleep(700)
  }
}
