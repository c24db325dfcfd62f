import { SimulatedBroker } from '@ottla/broker/testing'
import { checkLog } from '../checkers/broker-log.ts'
import { SentBatches } from '../checkers/sent-batch.ts'
import { TopicChecker } from '../checkers/topic-checker.ts'
import type { RunOptions, RunReport, Workload } from '../workload.ts'
import { setConditions } from './actors/disturbance.ts'
import { Executioner } from './actors/executioner.ts'
import { Inspector } from './actors/inspector.ts'
import { Producer } from './actors/producer.ts'
import { Reader } from './actors/reader.ts'
import { TopicKeeper } from './actors/topic-keeper.ts'
import { createWorld } from './create-world.ts'
import { drawPlan, hasDiskFaults } from './produce/produce-plan.ts'
import { Gate, type Scene } from './produce/scene.ts'

/**
 * Runs producers, consumers and admin clients while the broker is killed, stopped or loses power, also during startup.
 * Acknowledged records must survive a kill. After a power loss, each log must be a prefix that includes all flushed
 * records.
 */
export const produceWorkload: Workload = {
  name: 'produce',
  description: 'producers, consumers and admin clients of one broker during kills, power losses and shutdowns',
  run: runProduce,
}

async function runProduce(seed: number, options: RunOptions = {}): Promise<RunReport> {
  const world = createWorld(`produce ${seed}`, options.logLevel ?? 'info')
  const plan = drawPlan(world.random.fork('plan'))
  options.onPlan?.(plan)
  const broker = await SimulatedBroker.prepare(world, { settings: plan.settings })
  const sent = new SentBatches()
  let fail: (error: unknown) => void = () => undefined
  const failure = new Promise<never>((_, reject) => {
    fail = reject
  })
  const scene: Scene = {
    world,
    plan,
    broker,
    gate: new Gate(),
    sent,
    topics: new TopicChecker(sent),
    lives: { process: 0, machine: 0, isStopping: false },
    isEnding: false,
    counts: { sent: 0, acknowledged: 0, read: 0, created: 0, deleted: 0, refused: 0 },
    fail,
  }
  try {
    await world.run(() => Promise.race([play(scene), failure]), { limitMs: 600_000 })
    checkLog(world.log, { hasDiskFaults: hasDiskFaults(plan) })
  } finally {
    options.onLog?.(world.log.lines())
  }
  const { traceHash, eventCount, nowMs } = world
  return { seed, traceHash, eventCount, virtualMs: Math.round(nowMs), counts: { ...scene.counts } }
}

async function play(scene: Scene): Promise<void> {
  const { plan } = scene
  setConditions(scene)
  const producerIds = new Set<number>()
  const clients = [
    ...plan.producers.map((own, index) => new Producer(scene, `producer-${index}`, { plan: own, producerIds })),
    ...numbered(plan.readerCount, (number) => new Reader(scene, `reader-${number}`)),
    ...numbered(plan.keeperCount, (number) => new TopicKeeper(scene, `keeper-${number}`)),
  ]
  const inspector = new Inspector(scene)
  const names = clients.map(({ name }) => name)
  const executioner = new Executioner(scene, inspector, names)
  await executioner.start()
  const work = clients.map((client) => client.run())
  for (const working of work) working.catch((error: unknown) => scene.fail(error))
  for (const life of plan.lives) await executioner.live(life)
  do await scene.world.sleep(plan.lastLifeMs)
  while (scene.counts.acknowledged === 0)
  scene.isEnding = true
  await Promise.all(work)
  await inspector.compareEverything({ timesPerPartition: 2 })
  await executioner.restartCleanly()
  await inspector.compareEverything({ timesPerPartition: 2 })
}

function numbered<Item>(count: number, make: (number: number) => Item): Item[] {
  return Array.from({ length: count }, (_, number) => make(number))
}
