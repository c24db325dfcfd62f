import { type OffsetReset, parseOffsetReset } from '@ottla/client/parts'
import { matchesWhole, type Topology } from '../topology/topology.ts'
import type { SourceNode, TopologyNode } from '../topology/topology-node.ts'
import type { AppSettings } from './settings.ts'

/** Resolves the sources of a topology to topics on the brokers. */
export class SourceTopics {
  readonly #topology: Topology
  readonly #settings: AppSettings
  readonly #named = new Map<string, SourceNode>()
  readonly #patterns = new Map<RegExp, SourceNode>()

  constructor(topology: Topology, settings: AppSettings) {
    this.#topology = topology
    this.#settings = settings
    for (const node of topology.nodes.values()) {
      if (node.kind !== 'source') continue
      if (node.topics instanceof RegExp) this.#patterns.set(node.topics, node)
      else for (const topic of node.topics) this.#named.set(this.fullName(topic), node)
    }
  }

  /** The topics whose metadata determines the tasks. */
  get watched(): 'all' | string[] {
    return this.#patterns.size > 0 ? 'all' : [...this.#named.keys()]
  }

  fullName(topic: string): string {
    return this.#topology.internalTopics.has(topic) ? `${this.#settings.applicationId}-${topic}` : topic
  }

  /**
   * Returns the source node that reads a topic. Patterns match neither Kafka's internal topics nor the application's
   * changelogs.
   */
  nodeOf(topic: string): SourceNode | undefined {
    const named = this.#named.get(topic)
    const isChangelog = topic.startsWith(`${this.#settings.applicationId}-`) && topic.endsWith('-changelog')
    if (named !== undefined || isChangelog || topic.startsWith('__')) return named
    return [...this.#patterns].find(([pattern]) => matchesWhole(pattern, topic))?.[1]
  }

  /** Returns the topics that these nodes name, and the existing topics that their patterns match. */
  of(nodes: readonly TopologyNode[], existing: ReadonlyMap<string, unknown>): string[] {
    return nodes.flatMap((node) => {
      if (node.kind !== 'source') return []
      if (node.topics instanceof RegExp)
        return [...existing.keys()].filter((topic) => this.nodeOf(topic) === node).sort()
      return node.topics.map((topic) => this.fullName(topic))
    })
  }

  isRepartition(topic: string): boolean {
    const prefix = `${this.#settings.applicationId}-`
    return topic.startsWith(prefix) && this.#topology.internalTopics.has(topic.slice(prefix.length))
  }

  resetOf(topic: string, lostOffset?: number): OffsetReset {
    // A repartition topic is always reset to its earliest offset. Skipping its records would lose input whose offsets
    // are already committed.
    if (this.isRepartition(topic)) return { kind: 'earliest' }
    const reset = this.nodeOf(topic)?.reset
    if (typeof reset === 'object') {
      if ('before' in reset) return { kind: 'duration', durationMs: reset.before }
      return 'offset' in reset
        ? { kind: 'offset', offset: reset.offset }
        : { kind: 'timestamp', timestampMs: reset.timestamp }
    }
    const { offsetResetOf, autoOffsetReset } = this.#settings.consumer
    const parsed = parseOffsetReset(reset ?? offsetResetOf?.(topic) ?? autoOffsetReset)!
    // If `latest` means only the first start, a reader that retention has overtaken continues at the nearest record.
    const continues = parsed.kind === 'latest' && this.#settings.addedPartitionsFromStart && lostOffset !== undefined
    return continues ? { kind: 'offset', offset: lostOffset } : parsed
  }
}
