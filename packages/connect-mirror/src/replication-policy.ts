export interface PolicyOptions {
  /** The alias of the cluster that topics are copied from. */
  readonly sourceAlias: string
  /** Whether topics keep their names, as with Kafka's `IdentityReplicationPolicy`. */
  readonly isIdentity?: boolean
  readonly separator?: string
  /** The separator in the names of MirrorMaker's internal topics. It defaults to `separator`. */
  readonly internalSeparator?: string
}

export const HEARTBEATS_TOPIC = 'heartbeats'

/** Names remote topics in the target cluster, and derives a topic's origin from its name. */
export class ReplicationPolicy {
  readonly #sourceAlias: string
  readonly #isIdentity: boolean
  readonly #separator: string
  readonly #internalSeparator: string

  constructor({ sourceAlias, isIdentity = false, separator = '.', internalSeparator = separator }: PolicyOptions) {
    this.#sourceAlias = sourceAlias
    this.#isIdentity = isIdentity
    this.#separator = separator
    this.#internalSeparator = internalSeparator
  }

  remoteTopic(topic: string): string {
    return this.#keepsName(topic) ? topic : `${this.#sourceAlias}${this.#separator}${topic}`
  }

  /**
   * Whether the topic was replicated from this cluster, directly or indirectly. Replicating it back would create a
   * cycle.
   */
  cameFrom(topic: string, alias: string): boolean {
    let rest = topic
    for (const part of this.#parts(topic).slice(0, -1)) {
      if (this.#keepsName(rest)) break
      if (part === alias) return true
      rest = rest.slice(part.length + this.#separator.length)
    }
    return this.#keepsName(rest) && alias === this.#sourceAlias
  }

  /** Whether the topic has left the source cluster before, and has come back under any alias. */
  hasReturned(topic: string): boolean {
    const hasPrefix = !this.#isIdentity && this.#sourceAlias !== '' && this.#separator !== ''
    return hasPrefix && this.cameFrom(topic, this.#sourceAlias)
  }

  isHeartbeats(topic: string): boolean {
    return this.#parts(topic).at(-1) === HEARTBEATS_TOPIC
  }

  /** Whether the topic is internal to Kafka or MirrorMaker. Such topics are never replicated. */
  isInternal(topic: string): boolean {
    if (topic.startsWith('__') || topic.startsWith('.')) return true
    return (
      topic.endsWith(this.#internal('', 'checkpoints')) ||
      (topic.startsWith('mm2') && topic.endsWith(this.#internal('')))
    )
  }

  get checkpointsTopic(): string {
    return this.#internal(this.#sourceAlias, 'checkpoints')
  }

  /** Returns the name of the offset syncs topic, which includes the alias of the cluster that does not store it. */
  offsetSyncsTopic(otherAlias: string): string {
    return this.#internal('mm2-offset-syncs', otherAlias)
  }

  #internal(...parts: readonly string[]): string {
    return [...parts, 'internal'].join(this.#internalSeparator)
  }

  /**
   * Whether a topic keeps its name. Heartbeat topics are always renamed, because their names show the replication path.
   */
  #keepsName(topic: string): boolean {
    return this.#isIdentity && !topic.endsWith(HEARTBEATS_TOPIC)
  }

  #parts(topic: string): string[] {
    const parts = topic.split(this.#separator)
    while (parts.at(-1) === '') parts.pop()
    return parts
  }
}
