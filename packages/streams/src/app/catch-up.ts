import { isRetriableError } from '@ottla/client'
import { partitionKey } from '@ottla/client/parts'
import type { Instance } from './instance.ts'
import { type PartitionSample, sampleProgress } from './watermarks/progress-sample.ts'

/** The processor metadata entry that says that the application has caught up since its first start or its last reset. */
export const CAUGHT_UP_KEY = 'caught-up:'

const INTERVAL_MS = 500
/** If it takes longer than this and two commits to reach some end offsets, newer ones are the target. */
const BACKLOG_MS_MAX = 10_000

/**
 * Resolves when the application has caught up for the first time, on whichever instances its tasks run. A commit with
 * `CAUGHT_UP_KEY` proves that. Otherwise, the commits must pass the end offsets of the sources, and then those that the
 * internal topics have by that time, once for each internal topic that a record can pass.
 */
export async function waitForFirstCatchUp(instance: Instance, signal: AbortSignal): Promise<void> {
  const { client, planner, settings, topology, logger } = instance
  const nodes = planner.subtopologies.flatMap((one) => one.nodes)
  let target: { readonly ends: Map<string, number>; readonly atMs: number } | undefined
  let round = 0
  while (!signal.aborted) {
    try {
      const sample = await sampleProgress(instance, nodes, signal)
      const inputs = sample.inputsOf(nodes)
      if (inputs.some(({ processorMetadata }) => processorMetadata.has(CAUGHT_UP_KEY))) return
      const hasPassed = (one: PartitionSample) => one.committedOffset >= (target!.ends.get(partitionKey(one)) ?? 0)
      const aim = () => {
        const wanted = inputs.filter(({ topic }) => round === 0 || planner.sources.isRepartition(topic))
        target = { ends: new Map(wanted.map((one) => [partitionKey(one), one.endOffset])), atMs: sample.atMs }
      }
      if (target === undefined) aim()
      while (inputs.every(hasPassed)) {
        const isRecent = sample.atMs - target!.atMs <= BACKLOG_MS_MAX + 2 * settings.commitIntervalMs
        round = isRecent ? round + 1 : 0
        if (round > topology.internalTopics.size) return
        aim()
      }
    } catch (error) {
      if (signal.aborted) return
      // In a streams group, the brokers create the internal topics after the first members have joined.
      if (!isRetriableError(error)) throw error
      logger.debug({ error }, 'could not find out whether the application has caught up; retrying')
    }
    await client.clock.sleep(INTERVAL_MS)
  }
}
