import type { Workload } from '../workload.ts'
import { drawClusterPlan } from './cluster/cluster-plan.ts'
import { runCluster } from './cluster.ts'
import { LOCK_MS } from './share/share-worker.ts'

/**
 * Runs share group workers that fail records, freeze and crash, under the faults of the `cluster` workload. A finished
 * record must not be redelivered, a leader must count every delivery and never give a record to two workers at once,
 * and each record must end up accepted or in the dead letter topic.
 */
export const shareWorkload: Workload = {
  name: 'share',
  description: 'share group workers that freeze and crash, under the faults of the cluster workload',
  run: (seed, options) =>
    runCluster(`share ${seed}`, seed, options, (random) => {
      const plan = drawClusterPlan(random, ['newest'])
      const settings = {
        ...plan.settings,
        'group.share.min.record.lock.duration.ms': String(LOCK_MS),
        'group.share.record.lock.duration.ms': String(LOCK_MS),
        'group.share.partition.max.record.locks': '100',
        'group.share.initialize.retry.interval.ms': '5000',
        'share.coordinator.state.topic.num.partitions': '2',
        'share.coordinator.state.topic.replication.factor': String(plan.replicationFactor),
        'share.coordinator.state.topic.min.isr': plan.settings['min.insync.replicas']!,
        'share.coordinator.snapshot.update.records.per.snapshot': String(random.pick([0, 5, 500])),
        'share.coordinator.state.topic.prune.interval.ms': '3000',
        'share.coordinator.cold.partition.snapshot.interval.ms': '5000',
      }
      // Run the cluster health check only before the faults. The health check after the faults needs transactions,
      // which this workload does not use.
      return { ...plan, work: 'share', settings, healthCheck: plan.healthCheck && 'before faults' }
    }),
}
