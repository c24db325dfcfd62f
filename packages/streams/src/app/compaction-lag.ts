/**
 * Protects the history in the changelogs of versioned stores. A broker measures `min.compaction.lag.ms` by its own clock,
 * so the lag must also cover the age of the stream time.
 */
import { succeeded } from '@ottla/client'
import { minOf, WATERMARK_KEY } from '../runtime/event-time.ts'
import type { Subtopology } from '../topology/subtopologies.ts'
import type { Instance } from './instance.ts'
import { decodeOffsetMetadata, mergeOffsetMetadata, type OffsetMetadata } from './tasks/offset-metadata.ts'
import type { TaskPlan } from './topic-plan.ts'

const LAG = 'min.compaction.lag.ms'
/** About half a day. It is odd, so that a multiple of it cannot be mistaken for an operator's choice. */
const LAG_STEP_MS = 43_200_001
/** The age that a stopping thread allows for: about ten years. */
const STOPPED_MS = 7300 * LAG_STEP_MS

/** Adds the age of the slowest task's stream time to the lag. A thread that stops also allows for its absence. */
export function adjustCompactionLag(instance: Instance, isStopping: boolean): Promise<void> {
  const { planner, client, settings } = instance
  const { configs, groups } = client.admin
  let committed: ReturnType<typeof groups.committed> | undefined
  return forEachLag(instance, planner.subtopologies, async ({ subtopology, topic: name, lagMs, usualMs }) => {
    if ((lagMs - usualMs) % LAG_STEP_MS !== 0) return
    committed ??= groups.committed(settings.applicationId)
    const offsets = (await committed).filter(({ topic }) => subtopology.nodes.includes(planner.sources.nodeOf(topic)!))
    const slowest = minOf(Map.groupBy(offsets, ({ partition }) => partition).values(), (inputs) =>
      timeOf(mergeOffsetMetadata(inputs.map(({ metadata }) => decodeOffsetMetadata(metadata ?? '')))),
    )
    // The usual lag has a day to spare, which covers the rounding.
    const ageMs = Math.max(0, Math.floor((client.clock.now() - slowest) / LAG_STEP_MS)) * LAG_STEP_MS
    const wantedMs = Math.min(usualMs + ageMs + (isStopping ? STOPPED_MS : 0), Number.MAX_SAFE_INTEGER)
    if (wantedMs === lagMs) return
    const changes = [{ name: LAG, operation: 'set' as const, value: String(wantedMs) }]
    succeeded(await configs.alter([{ resource: { type: 'topic', name }, changes }]))
  })
}

/** Reports a starting task whose history is older than the lag, because no instance was there to raise it. */
export function checkCompactionLag(instance: Instance, plan: TaskPlan, saved: OffsetMetadata): Promise<void> {
  return forEachLag(instance, [plan.subtopology], async ({ topic, lagMs, historyMs }) => {
    const time = timeOf(saved)
    if (time === undefined || time - historyMs >= instance.client.clock.now() - lagMs) return
    instance.gaps.report({ code: 'HISTORY_COMPACTED', subject: `${topic}-${plan.partition}` })
  })
}

function timeOf({ processorMetadata, partitionTime }: OffsetMetadata): number | undefined {
  return [processorMetadata.get(WATERMARK_KEY) ?? -1, partitionTime].find((time) => time >= 0)
}

async function forEachLag(
  { planner, client, logger }: Instance,
  subtopologies: readonly Subtopology[],
  act: (changelog: {
    subtopology: Subtopology
    topic: string
    lagMs: number
    usualMs: number
    historyMs: number
  }) => Promise<void>,
): Promise<void> {
  const changelogs = subtopologies.flatMap((subtopology) =>
    planner.changelogsOf(subtopology).map((one) => ({ ...one, subtopology })),
  )
  for (const { subtopology, topic, isSource, spec } of changelogs) {
    const { historyMs, config } = spec
    if (isSource || historyMs === undefined || LAG in config) continue
    try {
      const [described] = succeeded(
        await client.admin.configs.describe([{ type: 'topic', name: topic }], { names: [LAG] }),
      )
      const lagMs = Number(described?.settings[0]?.value)
      await act({ subtopology, topic, lagMs, historyMs, usualMs: Number(planner.changelogConfigs(spec)[LAG]) })
    } catch (error) {
      logger.warn(
        { topic, error },
        'could not adjust min.compaction.lag.ms, which keeps the history of a versioned store for old data; allow DescribeConfigs and AlterConfigs',
      )
    }
  }
}
