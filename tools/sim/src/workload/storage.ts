import type { SeededRandom } from '@ottla/platform/simulated'
import { compactionTasks } from '@ottla/storage'
import type { RunOptions, RunReport, Workload } from '../workload.ts'
import { createWorld } from './create-world.ts'
import { focuses } from './storage/focus.ts'
import { Operations } from './storage/operations.ts'
import { drawFocusedPlan, drawStoragePlan, type StoragePlan } from './storage/plan.ts'
import type { Stage } from './storage/stage.ts'
import { StorageLives } from './storage/storage-lives.ts'

/**
 * Runs random log operations without a broker, during kills, power losses, shutdowns and disk faults. Flushed records
 * must survive every fault, and written records must survive a kill. Logs must contain only records that were sent, and
 * indexes, producer state and leader epochs must match them.
 */
export const storageWorkload: Workload = {
  name: 'storage',
  description: 'random log operations without a broker, during kills, power losses and disk faults',
  run: (seed, options) => runStorage('storage', seed, (random) => drawStoragePlan(random, false), options),
}

/** The storage workload on a few logs with continuous compaction and transactions. */
export const compactionWorkload: Workload = {
  name: 'compaction',
  description: 'the storage workload with continuous compaction and transactions',
  run: (seed, options) => runStorage('compaction', seed, (random) => drawStoragePlan(random, true), options),
}

export const storageRacesWorkload: Workload = {
  name: 'storage-races',
  description: 'the storage workload with a few kinds of operations, which often overlap',
  run: (seed, options) =>
    runStorage('storage-races', seed, (random) => drawFocusedPlan(random, random.pick(focuses)), options),
}

async function runStorage(
  name: string,
  seed: number,
  drawPlan: (random: SeededRandom) => StoragePlan,
  options: RunOptions = {},
): Promise<RunReport> {
  const world = createWorld(`${name} ${seed}`, options.logLevel ?? 'warn')
  const plan = drawPlan(world.random.fork('plan'))
  options.onPlan?.(plan)
  let fail: (error: unknown) => void = () => undefined
  const failure = new Promise<never>((_, reject) => {
    fail = reject
  })
  const stage: Stage = {
    world,
    node: world.node('node', {
      disk: { writeBackMs: 5_000, fileSystem: plan.fileSystem },
      workers: { tasks: compactionTasks, taskMs: [0.1, 3] },
    }),
    plan,
    models: [],
    counts: { operations: 0, acknowledged: 0, refused: 0, read: 0, lives: 0, crashes: 0 },
    gone: new Set(),
    stray: new Set(),
    run: undefined,
    fail: (error) => fail(error),
  }
  try {
    await world.run(() => Promise.race([play(stage), failure]), { limitMs: 3_600_000 })
  } finally {
    options.onLog?.(world.log.lines())
  }
  const { traceHash, eventCount, nowMs } = world
  return { seed, traceHash, eventCount, virtualMs: Math.round(nowMs), counts: { ...stage.counts } }
}

async function play(stage: Stage): Promise<void> {
  const operations = new Operations(stage)
  const lives = new StorageLives(stage, operations)
  await lives.start()
  for (let left = stage.plan.logCount; left > 0; left -= 1) await operations.create(stage.run!)
  for (const life of stage.plan.lives) await lives.live(life)
  await lives.restartCleanly()
  await lives.demandNothingLeft()
}
