import { noteSituation } from '@ottla/platform'
import { findTrustedSources, REPARTITION_SETTING } from '../catalog/key-placement.ts'
import type { Step } from '../catalog/query-plan.ts'
import type { Source } from '../catalog/source.ts'
import { isNewInFlink, type PlanContext } from '../plan/context.ts'
import { createKeyLocator } from '../run/key-partitions.ts'
import type { Cluster } from './cluster.ts'

/** Plans a new query, and plans it again if it relies on a source whose keys are not where it expects them. */
export async function planForPlacement<T>(
  plan: (context: PlanContext) => T,
  stepOf: (planned: T) => Step,
  context: PlanContext,
  cluster: Cluster,
): Promise<T> {
  // Flink shuffles by key, so the partitioner of an input does not matter there.
  const mode =
    context.settings[REPARTITION_SETTING]?.trim().toLowerCase() ?? (isNewInFlink(context) ? 'always' : 'auto')
  // A headless server plans its queries at every start, so their plans must not depend on the records.
  const samples = mode === 'auto' && context.tolerate === undefined
  const [checked, scatteredTopics] = [new Set<string>(), new Set<string>()]
  // When one side of a join moves, the plan may leave the other in place instead.
  for (;;) {
    const planned = plan({ ...context, scatteredTopics })
    const countBefore = scatteredTopics.size
    for (const [topic, source] of findTrustedSources(stepOf(planned))) {
      if (mode === 'always' || (samples && !checked.has(topic) && (await hasMisplacedKey(source, cluster))))
        scatteredTopics.add(topic)
      checked.add(topic)
    }
    if (scatteredTopics.size === countBefore) return planned
    noteSituation('sample-finds-misplaced-keys', samples)
  }
}

async function hasMisplacedKey(source: Source, cluster: Cluster): Promise<boolean> {
  if (cluster.sampleKeys === undefined) return false
  const count = (await cluster.describeTopic(source.topic))?.partitions ?? 1
  if (count === 1) return false
  const locate = createKeyLocator(source)
  const keys = await cluster.sampleKeys(source.topic, count)
  return keys.some(({ bytes, partition }) => (locate(bytes, count) ?? partition) !== partition)
}
