import type { TopicPartition } from '@ottla/client'
import { partitionKey } from '@ottla/client/parts'
import type { Instance } from '../instance.ts'
import { logBounds } from '../log-bounds.ts'
import type { Lineage } from '../pipeline-graph.ts'
import { decodeOffsetMetadata, type OffsetMetadata } from '../tasks/offset-metadata.ts'

export interface PartitionSample extends TopicPartition, OffsetMetadata {
  /** The application that reads the partition, if it is an earlier one of the pipeline. */
  readonly reader?: string | undefined
  /** The committed offset, or 0. */
  readonly committedOffset: number
  /** The high watermark: of a source from before the offsets were fetched, and of a topic with known writers from after that. */
  readonly endOffset: number
}

/** How far the applications of a pipeline have processed their topics. */
export interface ProgressSample {
  /** When the sample began, on the monotonic clock. */
  readonly atMs: number
  /** The same moment on the wall clock. */
  readonly wallMs: number
  /** Whether the client has opened a connection since the previous sample began. */
  readonly hasReconnected?: boolean
  /** Returns all partitions of the topics that the source nodes of a lineage read. */
  inputsOf(lineage: Lineage): PartitionSample[]
}

/** A request that takes longer is given up, so that a later sample can try another broker. */
const TIMEOUT_MS = 10_000

/**
 * Samples the topics that some nodes read. The order matters. A source whose later commit has reached its end had no
 * lag, and the end of a topic with known writers covers all records that were written before the commits.
 */
export async function sampleProgress(instance: Instance, nodes: Lineage, signal: AbortSignal): Promise<ProgressSample> {
  const { client, planner, settings } = instance
  const { pipeline } = planner
  const options = { signal, timeoutMs: TIMEOUT_MS }
  const atMs = client.clock.monotonicMs()
  const wallMs = client.clock.now()
  const hasPattern = nodes.some((node) => pipeline.ownerOf(node).sources.watched === 'all')
  const existing = new Map((hasPattern ? await client.admin.topics.list() : []).map((one) => [one.name, one]))
  const topicsOf = (node: Lineage[number]) => pipeline.ownerOf(node).sources.of([node], existing)
  const names = [...new Set(nodes.flatMap(topicsOf))]
  // The cached metadata could lack a new partition, whose records would then become late.
  const topics = await client.admin.topics.metadata(names)
  const places = topics.flatMap(({ name, partitions }) =>
    partitions.map((_, partition) => ({ topic: name, partition })),
  )
  const hasWriters = ({ topic }: TopicPartition) => pipeline.hasWriters(topic)
  const endsOf = (wanted: readonly TopicPartition[]) => logBounds(instance, wanted, { ...options, bound: 'end' })

  const sourceEndOf = await endsOf(places.filter((place) => !hasWriters(place)))
  // This does not wait for open transactions. The offsets before them are older, which only holds time back.
  const fetchOffsets = async (id: string) =>
    [id, new Map((await client.admin.groups.committed(id)).map((one) => [partitionKey(one), one]))] as const
  const ids = new Set(nodes.map((node) => pipeline.ownerOf(node).applicationId))
  const committed = new Map(await Promise.all([...ids].map(fetchOffsets)))
  const writtenEndOf = await endsOf(places.filter(hasWriters))

  const sampleInputs = (node: Lineage[number]): PartitionSample[] => {
    const { applicationId } = pipeline.ownerOf(node)
    const reader = applicationId === settings.applicationId ? undefined : applicationId
    const read = new Set(topicsOf(node))
    return places
      .filter(({ topic }) => read.has(topic))
      .map((place) => {
        const { offset = 0, metadata = '' } = committed.get(applicationId)!.get(partitionKey(place)) ?? {}
        const endOffset = (hasWriters(place) ? writtenEndOf : sourceEndOf)(place)
        return { ...place, ...decodeOffsetMetadata(metadata), reader, committedOffset: offset, endOffset }
      })
  }
  const inputs = new Map(
    [...new Set(nodes)].filter(({ kind }) => kind === 'source').map((node) => [node, sampleInputs(node)]),
  )
  return { atMs, wallMs, inputsOf: (lineage) => [...new Set(lineage)].flatMap((node) => inputs.get(node) ?? []) }
}
