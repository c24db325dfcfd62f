import type { SeededRandom } from '@ottla/platform/simulated'
import type { Workload } from '../workload.ts'
import { type ClusterFault, type ClusterPlan, drawClusterPlan } from './cluster/cluster-plan.ts'
import { runCluster } from './cluster.ts'

/**
 * Runs the `cluster` workload with tiered topics. The store fails, is slow, loses replies and applies requests late, and
 * brokers are killed during uploads. Every acknowledged record must stay readable at its offset, and the store must be
 * empty after the topics are deleted.
 */
export const tieredWorkload: Workload = {
  name: 'tiered',
  description: 'tiered topics on a faulty object store, under the faults of the cluster workload',
  run: (seed, options) => runCluster(`tiered ${seed}`, seed, options, drawTieredPlan),
}

function drawTieredPlan(parent: SeededRandom): ClusterPlan {
  const plan = drawClusterPlan(parent, ['3.9', 'newest', 'newest'])
  const random = parent.fork('tiering')
  const turns = plan.turns.map((turn) => {
    const kinds: ClusterFault[] = turn.loss === undefined ? ['store', 'store', 'kill in upload'] : ['store']
    const added = Array.from({ length: 1 + random.integer(2) }, () => random.pick(kinds))
    return { ...turn, faults: random.shuffled([...turn.faults, ...added]) }
  })
  const isLocalLayout = random.chance(0.3)
  return {
    ...plan,
    turns,
    work: plan.work === 'compaction' ? 'topics' : plan.work,
    settings: {
      ...plan.settings,
      'remote.log.storage.url': 's3://bucket/cluster',
      ...(isLocalLayout && {
        'remote.log.storage.manager.class.name': 'org.apache.kafka.server.log.remote.storage.LocalTieredStorage',
      }),
      'rlmm.config.remote.log.metadata.topic.num.partitions': '2',
      'remote.log.manager.task.interval.ms': random.pick(['200', '1000']),
      'follower.fetch.last.tiered.offset.enable': String(random.chance(0.5)),
      'log.retention.check.interval.ms': random.pick(['100', '1000']),
      'log.initial.task.delay.ms': '100',
      'log.segment.delete.delay.ms': '1000',
    },
    tieredSettings: {
      'remote.storage.enable': 'true',
      'segment.index.bytes': random.pick(['72', '240']),
      'index.interval.bytes': random.pick(['500', '2000']),
      'local.retention.bytes': random.pick(['1', '1', '20000']),
    },
  }
}
