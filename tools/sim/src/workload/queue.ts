import type { Workload } from '../workload.ts'
import { drawClusterPlan } from './cluster/cluster-plan.ts'
import { runCluster } from './cluster.ts'

const LOCK_MS = '8000'

/**
 * Runs workers of `@ottla/client` with the safe defaults under the faults of the `cluster` workload, while their service
 * fails and they are deployed and killed. No job may be lost, and none may wait beside a free slot afterwards.
 */
export const queueWorkload: Workload = {
  name: 'queue',
  description: 'job workers through outages, deploys and crashes, under the faults of the cluster workload',
  run: (seed, options) =>
    runCluster(`queue ${seed}`, seed, options, (random) => {
      const plan = drawClusterPlan(random, ['newest'])
      const settings = {
        ...plan.settings,
        'group.share.min.record.lock.duration.ms': LOCK_MS,
        'group.share.record.lock.duration.ms': LOCK_MS,
        'group.share.partition.max.record.locks': '100',
        'group.share.initialize.retry.interval.ms': '5000',
        'share.coordinator.state.topic.num.partitions': '2',
        'share.coordinator.state.topic.replication.factor': String(plan.replicationFactor),
        'share.coordinator.state.topic.min.isr': plan.settings['min.insync.replicas']!,
      }
      return { ...plan, work: 'queue', settings, healthCheck: undefined }
    }),
}
