import type { RunOptions, RunReport, Workload } from '../workload.ts'
import { createWorld } from './create-world.ts'
import { drawQuorumPlan } from './quorum/quorum-plan.ts'
import { QuorumStage } from './quorum/quorum-stage.ts'
import { QuorumStory } from './quorum/quorum-story.ts'

/**
 * The nodes that agree on the metadata log, without anything around them: voters and observers are killed, frozen and cut off,
 * and lose what they have not synced. No committed record is lost or changed, an epoch has one leader, and when all is quiet
 * there is a leader whom all follow.
 */
export const quorumWorkload: Workload = {
  name: 'quorum',
  description: 'nodes that elect a leader and copy its log, while they crash and are cut off from each other',
  run: runQuorum,
}

async function runQuorum(seed: number, options: RunOptions = {}): Promise<RunReport> {
  const world = createWorld(`quorum ${seed}`, options.logLevel ?? 'warn')
  const plan = drawQuorumPlan(world.random.fork('plan'))
  options.onPlan?.(plan)
  const story = new QuorumStory(new QuorumStage(world, plan))
  try {
    await world.run(() => story.play(), { limitMs: 3_600_000 })
  } finally {
    options.onLog?.(world.log.lines())
  }
  const { traceHash, eventCount, nowMs } = world
  return { seed, traceHash, eventCount, virtualMs: Math.round(nowMs), counts: story.counts }
}
