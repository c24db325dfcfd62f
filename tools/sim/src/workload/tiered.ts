import type { Workload } from '../workload.ts'
import { ClusterStory } from './cluster/cluster-story.ts'
import { runCluster } from './cluster.ts'
import { drawTieredPlan } from './tiered/tiered-plan.ts'
import { TieredStory } from './tiered/tiered-story.ts'

/**
 * Runs a cluster with tiered topics. The store fails, is slow, loses replies and applies requests late, and brokers are
 * killed during uploads. Every acknowledged record must stay readable at its offset, and the store must be empty after
 * the topics are deleted. Most runs are short and dense. A few are runs of the `cluster` workload with its applications.
 */
export const tieredWorkload: Workload = {
  name: 'tiered',
  description: 'tiered topics on a faulty object store, under the faults of the cluster workload',
  run: (seed, options) =>
    runCluster(`tiered ${seed}`, seed, options, drawTieredPlan, (stage, { script }) =>
      script === undefined ? new ClusterStory(stage).play() : new TieredStory(stage, script).play(),
    ),
}
