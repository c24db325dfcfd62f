import type { TopicPartition } from '@ottla/client'
import { maxOf } from '@ottla/platform'
import { type TaskId, taskIdOf } from '../assignment/task-id.ts'
import { StreamsError } from '../errors.ts'
import type { ChangelogSpec } from '../state/store-builder.ts'
import { type Subtopology, subtopologiesOf } from '../topology/subtopologies.ts'
import type { Topology } from '../topology/topology.ts'
import { PipelineGraph } from './pipeline-graph.ts'
import type { AppSettings } from './settings.ts'
import { SourceTopics } from './source-topics.ts'

/** The definition of a task: one subtopology applied to one partition number. */
export interface TaskPlan {
  readonly id: TaskId
  readonly subtopology: Subtopology
  readonly partition: number
  readonly inputs: readonly TopicPartition[]
  readonly changelogs: readonly ChangelogPlan[]
}

export interface ChangelogPlan extends TopicPartition {
  readonly store: string
  /** True if the input topic serves as the changelog, up to the committed offset. */
  readonly isSource: boolean
}

/** An internal topic that the application creates. */
export interface InternalTopicSpec {
  readonly name: string
  readonly partitions: number
  readonly configs: Readonly<Record<string, string>>
}

export interface TopicPlan {
  readonly tasks: readonly TaskPlan[]
  readonly internalTopics: readonly InternalTopicSpec[]
}

export class MissingSourceTopic extends StreamsError {}

const DAY_MS = 86_400_000
const repartitionConfigs = { 'cleanup.policy': 'delete', 'retention.ms': '-1', 'segment.bytes': '52428800' }
const timestampConfig = { 'message.timestamp.type': 'CreateTime' }

/** Derives the tasks and the internal topics of an application from the partition counts of the existing topics. */
export class TopicPlanner {
  readonly sources: SourceTopics
  readonly pipeline: PipelineGraph
  /** The subtopologies, excluding those of global stores. */
  readonly subtopologies: readonly Subtopology[]
  readonly #topology: Topology
  readonly #settings: AppSettings

  constructor(topology: Topology, settings: AppSettings) {
    this.#topology = topology
    this.#settings = settings
    this.sources = new SourceTopics(topology, settings)
    this.pipeline = new PipelineGraph(topology, settings)
    this.subtopologies = subtopologiesOf(topology).filter(({ isGlobal }) => !isGlobal)
  }

  get repartitionConfigs(): Record<string, string> {
    return { ...timestampConfig, ...repartitionConfigs, ...this.#settings.topicConfig }
  }

  /** Returns the partition counts that the user has set for repartition topics. */
  fixedRepartitionSizes(): Map<string, number> {
    const topics = [...this.#topology.internalTopics.values()]
    return new Map(
      topics.flatMap(({ name, partitionCount }) =>
        partitionCount === undefined ? [] : [[this.sources.fullName(name), partitionCount]],
      ),
    )
  }

  plan(existing: ReadonlyMap<string, number>): TopicPlan {
    const sizes = this.#inputSizes(existing)
    const configs = this.repartitionConfigs
    const repartitions = [...sizes].filter(([name]) => this.sources.isRepartition(name))
    const internalTopics = repartitions.map(([name, partitions]): InternalTopicSpec => ({ name, partitions, configs }))
    const tasks: TaskPlan[] = []
    for (const subtopology of this.subtopologies) {
      const topics = this.sources.of(subtopology.nodes, sizes)
      const partitions = Math.max(0, maxOf(topics.map((topic) => sizes.get(topic)!)))
      for (let partition = 0; partition < partitions; partition++) {
        const read = topics.filter((topic) => partition < sizes.get(topic)!)
        tasks.push(this.taskOf(subtopology, partition, read))
      }
      for (const { topic, isSource, spec } of this.changelogsOf(subtopology)) {
        const configs = {
          ...this.changelogConfigs(spec),
          ...(this.purgedAfterMs(spec) !== undefined && { 'retention.ms': '-1' }),
        }
        if (!isSource && partitions > 0) internalTopics.push({ name: topic, partitions, configs })
      }
    }
    return { tasks, internalTopics }
  }

  taskOf(subtopology: Subtopology, partition: number, topics: readonly string[]): TaskPlan {
    const changelogs = this.changelogsOf(subtopology).filter(
      ({ topic, isSource }) => !isSource || topics.includes(topic),
    )
    return {
      subtopology,
      partition,
      id: taskIdOf(subtopology.id, partition),
      inputs: topics.map((topic) => ({ topic, partition })),
      changelogs: changelogs.map(({ store, topic, isSource }) => ({ store, topic, partition, isSource })),
    }
  }

  storesOf({ nodes }: Subtopology): string[] {
    const stores = [...this.#topology.stores]
    return stores.filter(([, { users }]) => nodes.some(({ name }) => users.has(name))).map(([name]) => name)
  }

  #inputSizes(existing: ReadonlyMap<string, number>): Map<string, number> {
    const sizes = new Map<string, number>()
    for (const topic of this.sources.of([...this.#topology.nodes.values()], existing)) {
      if (this.sources.isRepartition(topic)) continue
      const size = existing.get(topic)
      if (size === undefined)
        throw new MissingSourceTopic('topology', `the topic ${topic} does not exist: create it first`)
      sizes.set(topic, size)
    }
    for (const [topic, size] of this.fixedRepartitionSizes()) sizes.set(topic, size)
    const fixed = new Set(sizes.keys())
    // A repartition topic keeps its partition count when partitions are added upstream, so that each key stays on the
    // task with its state.
    for (const [topic, size] of existing)
      if (this.sources.isRepartition(topic) && !fixed.has(topic)) sizes.set(topic, size)
    this.#deriveRepartitionSizes(sizes)
    for (const group of this.#copartitionedTopics(sizes)) alignSizes([...group], sizes, fixed)
    return sizes
  }

  /** Gives each repartition topic the partition count of its largest upstream topic. */
  #deriveRepartitionSizes(sizes: Map<string, number>): void {
    const upstream = new Map<string, string[]>()
    for (const name of this.#topology.internalTopics.keys()) {
      const topic = this.sources.fullName(name)
      const writers = this.subtopologies.filter(({ nodes }) =>
        nodes.some((one) => one.kind === 'sink' && one.topic === name),
      )
      if (!sizes.has(topic))
        upstream.set(
          topic,
          this.sources.of(
            writers.flatMap(({ nodes }) => nodes),
            sizes,
          ),
        )
    }
    // Foreign-key joins form cycles, so partition counts are propagated one step per pass.
    for (let pass = 0; pass < upstream.size; pass++) {
      for (const [topic, inputs] of upstream)
        sizes.set(topic, Math.max(1, maxOf(inputs.map((one) => sizes.get(one) ?? 1))))
    }
  }

  /** Returns the groups of topics that must be co-partitioned. Groups that share a topic are merged. */
  #copartitionedTopics(sizes: ReadonlyMap<string, number>): Set<Set<string>> {
    const groupOf = new Map<string, Set<string>>()
    for (const names of this.#topology.copartitioned) {
      const nodes = names.flatMap((name) => this.#topology.nodes.get(this.#topology.resolveSource(name)) ?? [])
      const group = new Set(this.sources.of(nodes, sizes).flatMap((topic) => [...(groupOf.get(topic) ?? [topic])]))
      for (const topic of group) groupOf.set(topic, group)
    }
    return new Set(groupOf.values())
  }

  changelogsOf(subtopology: Subtopology) {
    return this.storesOf(subtopology).flatMap((store) => {
      const { builder, sourceTopic } = this.#topology.stores.get(store)!
      if (builder.changelog === undefined) return []
      const isSource = sourceTopic !== undefined
      const topic = isSource ? this.sources.fullName(sourceTopic) : `${this.#settings.applicationId}-${store}-changelog`
      return [{ store, topic, isSource, builder, spec: builder.changelog }]
    })
  }

  /** Returns the event time for which a changelog keeps records, unless they never expire or the user has set a retention. */
  purgedAfterMs(spec: ChangelogSpec): number | undefined {
    if (spec.retentionMs === undefined || 'retention.ms' in spec.config) return undefined
    const configs = this.changelogConfigs(spec)
    return configs['cleanup.policy']!.includes('delete') ? Number(configs['retention.ms']) : undefined
  }

  /** Returns the settings that Kafka Streams gives a changelog, on which all members of a streams group must agree. */
  changelogConfigs({ cleanupPolicy, retentionMs, historyMs, config }: ChangelogSpec): Record<string, string> {
    const { topicConfig, windowstoreChangelogAdditionalRetentionMs: extraMs } = this.#settings
    const asLong = (ms: number) => String(Math.min(ms, Number.MAX_SAFE_INTEGER))
    return {
      ...timestampConfig,
      'cleanup.policy': cleanupPolicy,
      ...topicConfig,
      ...(retentionMs !== undefined && { 'retention.ms': asLong(retentionMs + extraMs) }),
      ...(historyMs !== undefined && { 'min.compaction.lag.ms': asLong(historyMs + DAY_MS) }),
      ...config,
    }
  }
}

/** Gives co-partitioned topics one partition count: that of the topics whose count is fixed, or else the largest. */
function alignSizes(topics: readonly string[], sizes: Map<string, number>, fixed: ReadonlySet<string>): void {
  const given = topics.filter((topic) => fixed.has(topic))
  const deciding = (given.length > 0 ? given : topics).map((topic) => sizes.get(topic)!)
  if (given.length > 0 && new Set(deciding).size > 1) {
    const told = given.map((topic) => `${topic} has ${sizes.get(topic)} partitions`).join(', ')
    throw new StreamsError('topology', `joined topics must have the same number of partitions: ${told}`)
  }
  for (const topic of topics) sizes.set(topic, maxOf(deciding))
}
