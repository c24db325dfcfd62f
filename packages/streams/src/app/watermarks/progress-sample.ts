import type { TopicPartition } from '@ottla/client'
import { partitionKey } from '@ottla/client/parts'
import type { Instance } from '../instance.ts'
import { logBounds } from '../log-bounds.ts'
import { decodeOffsetMetadata, type OffsetMetadata } from '../tasks/offset-metadata.ts'
import type { Lineage } from './time-graph.ts'

export interface PartitionSample extends TopicPartition, OffsetMetadata {
  /** The committed offset, or 0. */
  readonly committedOffset: number
  /** The high watermark: of a source from before the offsets were fetched, and of a repartition topic from after that. */
  readonly endOffset: number
}

/** How far the application has processed its topics. */
export interface ProgressSample {
  readonly atMs: number
  /** Returns all partitions of the topics that the source nodes of a lineage read. */
  inputsOf(lineage: Lineage): PartitionSample[]
}

/** A request that takes longer is given up, so that a later sample can try another broker. */
const TIMEOUT_MS = 10_000

/**
 * Samples the topics that some nodes read. The order matters. A source whose later commit has reached its end had no
 * lag, and the end of a repartition topic covers all records that were written before the commits.
 */
export async function sampleProgress(instance: Instance, nodes: Lineage, signal: AbortSignal): Promise<ProgressSample> {
  const { client, planner, settings } = instance
  const { sources } = planner
  const options = { signal, timeoutMs: TIMEOUT_MS }
  const atMs = client.clock.monotonicMs()
  const existing = new Map(
    (sources.watched === 'all' ? await client.admin.topics.list() : []).map((one) => [one.name, one]),
  )
  const names = [...new Set(sources.of(nodes, existing))]
  // The cached metadata could lack a new partition, whose records would then become late.
  const topics = await client.admin.topics.metadata(names)
  const places = topics.flatMap(({ name, partitions }) =>
    partitions.map((_, partition) => ({ topic: name, partition })),
  )
  const isRepartition = ({ topic }: TopicPartition) => sources.isRepartition(topic)
  const endsOf = (wanted: readonly TopicPartition[]) => logBounds(instance, wanted, { ...options, bound: 'end' })

  const sourceEndOf = await endsOf(places.filter((place) => !isRepartition(place)))
  // This does not wait for open transactions. The offsets before them are older, which only holds time back.
  const offsets = await client.admin.groups.committed(settings.applicationId)
  const repartitionEndOf = await endsOf(places.filter(isRepartition))

  const committed = new Map(offsets.map((one) => [partitionKey(one), one]))
  const partitions = places.map((place): PartitionSample => {
    const { offset = 0, metadata = '' } = committed.get(partitionKey(place)) ?? {}
    const endOffset = (isRepartition(place) ? repartitionEndOf : sourceEndOf)(place)
    return { ...place, ...decodeOffsetMetadata(metadata), committedOffset: offset, endOffset }
  })
  return {
    atMs,
    inputsOf(lineage) {
      const read = new Set(sources.of(lineage, existing))
      return partitions.filter(({ topic }) => read.has(topic))
    },
  }
}
