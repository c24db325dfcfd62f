import type { TopicView } from '../topic-view.ts'
import { type Status, shortList, status } from './status.ts'
import {
  copartitionedTopicsOf,
  type InternalTopic,
  inputsOf,
  invalidTopology,
  type Subtopology,
  type Topology,
} from './topology.ts'

/**
 * The maximum number of tasks in a group. With more, an assignment would not fit into a record batch of the default
 * size.
 */
const TASKS_MAX = 100_000

export interface PlannedSubtopology {
  readonly taskCount: number
  readonly isStateful: boolean
  readonly inputs: readonly string[]
}

/** The result of checking a topology against the existing topics. */
export interface TopicPlan {
  /** The reason why tasks cannot be assigned now, if any. */
  readonly obstacle: Status | undefined
  /** The subtopologies by id. Empty while `obstacle` is set. */
  readonly subtopologies: ReadonlyMap<string, PlannedSubtopology>
  /** The partition counts by topic. Empty while `obstacle` is set. */
  readonly sizes: ReadonlyMap<string, number>
  /** The missing internal topics, each with the partition count that it needs. */
  readonly topicsToCreate: readonly InternalTopic[]
}

type Sizes = Map<string, number>

/**
 * Derives the tasks and internal topics of a topology. Throws STREAMS_INVALID_TOPOLOGY if a repartition topic's
 * partition count cannot be derived.
 */
export function planTopics({ subtopologies }: Topology, topics: Pick<TopicView, 'byName'>): TopicPlan {
  const sources = new Set(subtopologies.flatMap(({ sourceTopics }) => sourceTopics))
  const absent = [...sources].filter((name) => topics.byName(name) === undefined)
  if (absent.length > 0)
    return blocked(status('MISSING_SOURCE_TOPICS', `Source topics ${shortList(absent)} are missing.`))
  const sizes: Sizes = new Map(Array.from(sources, (name) => [name, topics.byName(name)!.partitionCount]))
  for (const { name, partitions } of subtopologies.flatMap((one) => one.repartitionSourceTopics)) {
    if (partitions > 0) sizes.set(name, partitions)
  }
  const fixed = new Set(sizes.keys())
  deriveRepartitionSizes(subtopologies, sizes)
  const mismatch = alignCopartitioned(subtopologies, sizes, fixed)
  if (mismatch !== undefined) return wronglyPartitioned(mismatch)
  const planned = new Map(subtopologies.map((one) => [one.subtopologyId, plannedSubtopology(one, sizes)]))
  const taskCount = [...planned.values()].reduce((sum, one) => sum + one.taskCount, 0)
  if (taskCount > TASKS_MAX) return wronglyPartitioned(`The topics make ${taskCount} tasks; the limit is ${TASKS_MAX}.`)
  const topicsToCreate: InternalTopic[] = []
  for (const topic of internalTopicsOf(subtopologies, planned, sizes)) {
    const { name, partitions } = topic
    // A source topic may also be the changelog of the table that is read from it.
    if (sources.has(name)) continue
    const found = topics.byName(name)?.partitionCount
    if (found === undefined) topicsToCreate.push(topic)
    else if (found !== partitions) {
      return wronglyPartitioned(`Internal topic ${name} has ${found} partitions, but the topology needs ${partitions}.`)
    }
    sizes.set(name, partitions)
  }
  if (topicsToCreate.length === 0) return { obstacle: undefined, subtopologies: planned, sizes, topicsToCreate }
  const detail = `Internal topics are missing: ${shortList(topicsToCreate.map(({ name }) => name))}`
  return { ...blocked(status('MISSING_INTERNAL_TOPICS', detail)), topicsToCreate }
}

function blocked(obstacle: Status): TopicPlan {
  return { obstacle, subtopologies: new Map(), sizes: new Map(), topicsToCreate: [] }
}

function wronglyPartitioned(detail: string): TopicPlan {
  return blocked(status('INCORRECTLY_PARTITIONED_TOPICS', detail))
}

function largestOf(names: readonly string[], sizes: Sizes): number {
  return names.reduce((largest, name) => Math.max(largest, sizes.get(name)!), 0)
}

function plannedSubtopology(subtopology: Subtopology, sizes: Sizes): PlannedSubtopology {
  const inputs = inputsOf(subtopology)
  return { inputs, taskCount: largestOf(inputs, sizes), isStateful: subtopology.stateChangelogTopics.length > 0 }
}

/**
 * Gives each repartition topic the partition count of the largest topic upstream of it. Counts propagate downstream,
 * largest first, so each subtopology is visited once, even in the cycles of foreign-key joins.
 */
function deriveRepartitionSizes(subtopologies: readonly Subtopology[], sizes: Sizes): void {
  const readers = new Map<string, Subtopology[]>()
  for (const subtopology of subtopologies) {
    for (const name of inputsOf(subtopology)) {
      if (!readers.has(name)) readers.set(name, [])
      readers.get(name)!.push(subtopology)
    }
  }
  const visited = new Set<Subtopology>()
  for (const [origin, size] of [...sizes].sort((one, other) => other[1] - one[1])) {
    const reached = [origin]
    for (const name of reached) {
      for (const reader of readers.get(name) ?? []) {
        if (visited.has(reader)) continue
        visited.add(reader)
        for (const sink of reader.repartitionSinkTopics) {
          if (sizes.has(sink)) continue
          sizes.set(sink, size)
          reached.push(sink)
        }
      }
    }
  }
  const unreached = [...readers.keys()].filter((name) => !sizes.has(name))
  if (unreached.length > 0)
    throw invalidTopology(`No source topic leads to repartition topics ${shortList(unreached)}.`)
}

/**
 * Aligns the partition counts within each set of co-partitioned topics. Repartition topics take the count of the topics
 * whose count is fixed, or the largest count in the set if none is fixed. Returns an error message if the fixed counts
 * differ.
 */
function alignCopartitioned(subtopologies: readonly Subtopology[], sizes: Sizes, fixed: ReadonlySet<string>) {
  for (const names of subtopologies.flatMap(copartitionedTopicsOf)) {
    const given = names.filter((name) => fixed.has(name))
    const size = largestOf(given.length > 0 ? given : names, sizes)
    if (given.some((name) => sizes.get(name) !== size)) {
      const counts = given.map((name) => `${name} has ${sizes.get(name)}`)
      return `Joined topics need the same number of partitions: ${shortList(counts)}.`
    }
    for (const name of names) sizes.set(name, size)
  }
  return undefined
}

/**
 * Lists the internal topics with their partition counts. A changelog has one partition for each task that writes to it.
 */
function internalTopicsOf(
  subtopologies: readonly Subtopology[],
  planned: ReadonlyMap<string, PlannedSubtopology>,
  sizes: Sizes,
): Iterable<InternalTopic> {
  const topics = new Map<string, InternalTopic>()
  for (const { subtopologyId, repartitionSourceTopics, stateChangelogTopics } of subtopologies) {
    for (const topic of repartitionSourceTopics)
      topics.set(topic.name, { ...topic, partitions: sizes.get(topic.name)! })
    for (const topic of stateChangelogTopics) {
      const partitions = Math.max(planned.get(subtopologyId)!.taskCount, topics.get(topic.name)?.partitions ?? 0)
      topics.set(topic.name, { ...topic, partitions })
    }
  }
  return topics.values()
}
