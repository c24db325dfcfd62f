import type { RunOptions, RunReport, Workload } from '../workload.ts'
import { createWorld } from './create-world.ts'
import { MetadataLives } from './metadata/metadata-lives.ts'
import { drawMetadataPlan } from './metadata/plan.ts'

/**
 * Runs a controller without a broker. It changes settings, writes snapshots and trims its log, while being killed,
 * stopped or losing power at any step. Loading a snapshot and the rest of the log must give the same image as replaying
 * the full history.
 */
export const metadataWorkload: Workload = {
  name: 'metadata',
  description: 'a controller that writes snapshots and trims its log during kills and power losses',
  run: runMetadata,
}

async function runMetadata(seed: number, options: RunOptions = {}): Promise<RunReport> {
  const world = createWorld(`metadata ${seed}`, options.logLevel ?? 'warn')
  const plan = drawMetadataPlan(world.random.fork('plan'))
  options.onPlan?.(plan)
  const lives = new MetadataLives(world, plan)
  try {
    await world.run(() => lives.run(), { limitMs: 3_600_000_000 })
  } finally {
    options.onLog?.(world.log.lines())
  }
  const { traceHash, eventCount, nowMs } = world
  return { seed, traceHash, eventCount, virtualMs: Math.round(nowMs), counts: { ...lives.counts } }
}
