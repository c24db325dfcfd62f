import { checkAssertions } from '../checkers/broker-log.ts'
import type { Workload } from '../workload.ts'
import { prepareStage } from './cluster.ts'
import { createWorld } from './create-world.ts'
import { drawLinksPlan } from './links/links-plan.ts'
import { LinksStory } from './links/links-story.ts'

const SOURCE_CLUSTER_ID = 'c2ltdWxhdGVkLXNvdXJjZQ'

/** Links two clusters that both have the faults of `cluster`, and moves to the target at a random time. */
export const linksWorkload: Workload = {
  name: 'links',
  description: 'a cluster link during faults in both clusters, with a promotion or a failover at a random time',
  async run(seed, options = {}) {
    const world = createWorld(`links ${seed}`, options.logLevel ?? 'warn')
    const plan = drawLinksPlan(world.random.fork('plan'))
    options.onPlan?.(plan)
    const source = await prepareStage(world, plan.source, { prefix: 'source', clusterId: SOURCE_CLUSTER_ID })
    const target = await prepareStage(world, plan.target, { prefix: 'target' })
    try {
      await world.run(() => new LinksStory(plan, source, target).play(), { limitMs: 1_800_000 })
      checkAssertions(world.log)
    } catch (error) {
      const faults = ['', 'faults of the source:', ...source.faults, 'faults of the target:', ...target.faults]
      if (error instanceof Error) error.message += faults.join('\n  ')
      throw error
    } finally {
      options.onLog?.(world.log.lines())
    }
    const { traceHash, eventCount, nowMs } = world
    const counts = { ...target.counts, faults: source.faults.length + target.faults.length }
    return { seed, traceHash, eventCount, virtualMs: Math.round(nowMs), counts }
  },
}
