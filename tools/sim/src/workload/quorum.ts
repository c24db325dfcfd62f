import type { RunOptions, RunReport, Workload } from '../workload.ts'
import { createWorld } from './create-world.ts'
import { drawQuorumPlan } from './quorum/quorum-plan.ts'
import { QuorumStage } from './quorum/quorum-stage.ts'
import { QuorumStory } from './quorum/quorum-story.ts'

/**
 * Runs a Raft quorum without brokers. Voters and observers are killed, frozen and isolated, and lose unflushed data. No
 * committed record may be lost or changed, each epoch must have one leader, and all nodes must follow one leader after
 * the faults end.
 */
export const quorumWorkload: Workload = {
  name: 'quorum',
  description: 'Raft elections and log replication during crashes and network partitions',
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
