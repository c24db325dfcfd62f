import { ReplicaStage } from '@ottla/broker/testing'
import type { Workload } from '../workload.ts'
import { AgedStory, drawAgedPlan } from './aged/aged-story.ts'
import { createWorld } from './create-world.ts'

const SETTINGS = {
  'log.cleaner.backoff.ms': '500',
  'producer.id.expiration.ms': '10000',
  'producer.id.expiration.check.interval.ms': '2000',
}

/** Runs the events that a cluster meets only after a long time. Both replicas must end with the committed records. */
export const agedWorkload: Workload = {
  name: 'aged',
  description: 'counters near their maximum, long absences, damaged batch headers and clock steps',
  async run(seed, options = {}) {
    const world = createWorld(`aged ${seed}`, options.logLevel ?? 'warn')
    const plan = drawAgedPlan(world.random.fork('plan'))
    options.onPlan?.(plan)
    const counts = { acknowledged: 0 }
    const play = async (stage: ReplicaStage) => {
      counts.acknowledged = await new AgedStory(stage, plan).play()
    }
    try {
      await ReplicaStage.run(SETTINGS, play, world)
      const { traceHash, eventCount, nowMs } = world
      return { seed, traceHash, eventCount, virtualMs: Math.round(nowMs), counts }
    } finally {
      options.onLog?.(world.log.lines())
    }
  },
}
