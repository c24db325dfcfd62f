import { KafkaError, type Uuid, ZERO_UUID } from '@ottla/protocol'
import type { MetadataResponse } from '@ottla/protocol/messages'

/** A broker's id, address and rack. */
export interface Broker {
  /** The id of the broker. */
  readonly id: number
  /** The host name or IP address of the broker. */
  readonly host: string
  /** The port of the broker. */
  readonly port: number
  /** The `broker.rack` of the broker, or null if it has none. */
  readonly rack: string | null
}

/** A topic and its partitions. */
export interface TopicMetadata {
  /** The name of the topic. */
  readonly name: string
  /** The topic id; `undefined` if the broker is too old to have ids. A recreated topic has a new id. */
  readonly id: Uuid | undefined
  /** Whether the topic is one of the brokers' own, such as `__consumer_offsets`. */
  readonly isInternal: boolean
  /** The partitions, indexed by partition number. */
  readonly partitions: readonly PartitionMetadata[]
}

/** The leader and replicas of one partition. */
export interface PartitionMetadata {
  /** The number of the partition, counted from 0. */
  readonly partition: number
  /** The leader's broker id, or -1 if the partition has no leader. */
  readonly leader: number
  /** The leader epoch, or -1 if the broker is too old to report it. */
  readonly leaderEpoch: number
  /** The ids of the brokers that have a replica. The first one is the preferred leader. */
  readonly replicas: readonly number[]
  /** The ids of the brokers whose replicas are in sync. */
  readonly isr: readonly number[]
  /** The replicas whose broker is down or whose disk has failed. */
  readonly offlineReplicas: readonly number[]
}

/** A new leader reported in a Produce or Fetch response (KIP-951). */
export interface LeaderHint {
  /** The name of the topic. */
  readonly topic: string
  /** The number of the partition, counted from 0. */
  readonly partition: number
  /** The id of the partition's new leader. */
  readonly leaderId: number
  /** A counter that grows with each new leader of the partition. */
  readonly leaderEpoch: number
}

/** The address of a broker that a leader hint refers to. */
export interface NodeEndpoint {
  /** The id of the broker. */
  readonly nodeId: number
  /** The host name or IP address of the broker. */
  readonly host: string
  /** The port of the broker. */
  readonly port: number
  /** The `broker.rack` of the broker, or null if it has none. */
  readonly rack: string | null
}

interface Parts {
  readonly version: number
  readonly clusterId: string | null
  readonly controllerId: number
  readonly brokers: ReadonlyMap<number, Broker>
  readonly topics: ReadonlyMap<string, TopicMetadata>
  readonly errors: ReadonlyMap<string, KafkaError>
}

/**
 * An immutable view of the cluster: the brokers of the last response, and the topics requested so far. Each change
 * creates a new snapshot with a higher version.
 */
export class MetadataSnapshot {
  /**
   * The snapshot before any response. It is a getter because tsc compiles a static field of the class's own type to
   * code that fails on load.
   */
  static get empty(): MetadataSnapshot {
    const none = { brokers: new Map(), topics: new Map(), errors: new Map() }
    return new MetadataSnapshot({ version: 0, clusterId: null, controllerId: -1, ...none })
  }

  /** A counter that grows with each update of the metadata. */
  readonly version: number
  /** The id of the cluster. */
  readonly clusterId: string | null
  /** The id of the broker to which requests for the controller are sent, or -1 if there is none. */
  readonly controllerId: number
  /** The brokers of the cluster, by their ids. */
  readonly brokers: ReadonlyMap<number, Broker>
  /** The known topics, by their names. */
  readonly topics: ReadonlyMap<string, TopicMetadata>
  /** The error of each requested topic that is missing from `topics` or has no leaders yet. */
  readonly errors: ReadonlyMap<string, KafkaError>
  #byId: ReadonlyMap<Uuid, TopicMetadata> | undefined

  private constructor(parts: Parts) {
    this.version = parts.version
    this.clusterId = parts.clusterId
    this.controllerId = parts.controllerId
    this.brokers = parts.brokers
    this.topics = parts.topics
    this.errors = parts.errors
  }

  /** Returns a topic by name, if it is known. */
  topic(name: string): TopicMetadata | undefined {
    return this.topics.get(name)
  }

  /** Returns a topic by id, if it is known. */
  topicById(id: Uuid): TopicMetadata | undefined {
    this.#byId ??= new Map(
      [...this.topics.values()].flatMap((topic) => (topic.id === undefined ? [] : [[topic.id, topic]])),
    )
    return this.#byId.get(id)
  }

  /** Returns a partition, if it is known. */
  partition(topic: string, partition: number): PartitionMetadata | undefined {
    return this.topics.get(topic)?.partitions[partition]
  }

  /**
   * Returns a snapshot with a Metadata response applied. `isWhole` marks a response for all topics, so missing ones are
   * dropped.
   */
  with(
    response: MetadataResponse,
    options: {
      /** Whether the response lists all topics, so that the others no longer exist. */
      readonly isWhole?: boolean
    } = {},
  ): MetadataSnapshot {
    const topics = new Map(options.isWhole ? [] : this.topics)
    const errors = new Map(options.isWhole ? [] : this.errors)
    for (const answer of response.topics) {
      const { name } = answer
      if (name === null) continue
      const error = errorOf(answer.errorCode, name)
      if (error === undefined) errors.delete(name)
      else errors.set(name, error)
      // A restore into another cluster keeps a topic's ID, but not its leader epochs.
      const known = response.clusterId === this.clusterId ? this.topics.get(name) : undefined
      if (error === undefined) topics.set(name, merged(topicOf(answer, name), known))
      // Keep the known metadata during an election, but drop it after any other error.
      else if (error.errorName !== 'LEADER_NOT_AVAILABLE' || known === undefined) topics.delete(name)
      else topics.set(name, known)
    }
    const brokers = new Map(
      response.brokers.map(({ nodeId, host, port, rack }) => [nodeId, { id: nodeId, host, port, rack }]),
    )
    const { clusterId, controllerId } = response
    return this.#changed({ clusterId, controllerId, brokers, topics, errors })
  }

  /** Returns a snapshot with the hints that are newer than the known leaders, or this snapshot if there are none. */
  withLeaders(hints: readonly LeaderHint[], endpoints: readonly NodeEndpoint[] = []): MetadataSnapshot {
    let topics: Map<string, TopicMetadata> | undefined
    for (const { topic: name, partition, leaderId, leaderEpoch } of hints) {
      const topic = (topics ?? this.topics).get(name)
      const known = topic?.partitions[partition]
      if (topic === undefined || known === undefined || leaderId < 0 || leaderEpoch <= known.leaderEpoch) continue
      const partitions = topic.partitions.with(partition, { ...known, leader: leaderId, leaderEpoch })
      topics ??= new Map(this.topics)
      topics.set(name, { ...topic, partitions })
    }
    if (topics === undefined) return this
    const brokers = new Map(this.brokers)
    for (const { nodeId, host, port, rack } of endpoints) brokers.set(nodeId, { id: nodeId, host, port, rack })
    return this.#changed({ topics, brokers })
  }

  /** Returns a snapshot without a topic, so that it is fetched again on next use. */
  without(name: string): MetadataSnapshot {
    if (!this.topics.has(name) && !this.errors.has(name)) return this
    const topics = new Map(this.topics)
    const errors = new Map(this.errors)
    topics.delete(name)
    errors.delete(name)
    return this.#changed({ topics, errors })
  }

  /** Returns a snapshot without brokers, so that the next connection goes to the bootstrap servers. */
  withoutBrokers(): MetadataSnapshot {
    return this.#changed({ brokers: new Map() })
  }

  #changed(parts: Partial<Parts>): MetadataSnapshot {
    return new MetadataSnapshot({ ...this, ...parts, version: this.version + 1 })
  }
}

function errorOf(errorCode: number, topic: string): KafkaError | undefined {
  const error = KafkaError.fromCode(errorCode)
  return error && new KafkaError(error.errorName, `topic ${topic}: ${error.message}`)
}

function topicOf(answer: MetadataResponse['topics'][number], name: string): TopicMetadata {
  const partitions = answer.partitions
    .map(({ partitionIndex, leaderId, leaderEpoch, replicaNodes, isrNodes, offlineReplicas }) => ({
      partition: partitionIndex,
      leader: leaderId,
      leaderEpoch,
      replicas: replicaNodes,
      isr: isrNodes,
      offlineReplicas,
    }))
    .sort((left, right) => left.partition - right.partition)
  return {
    name,
    id: answer.topicId === ZERO_UUID ? undefined : answer.topicId,
    isInternal: answer.isInternal,
    partitions,
  }
}

/** Keeps each partition's newer leader epoch, because a lagging broker may report a former leader. */
function merged(received: TopicMetadata, known: TopicMetadata | undefined): TopicMetadata {
  if (known === undefined || known.id !== received.id) return received
  const isOlder = (one: PartitionMetadata) => one.leaderEpoch < (known.partitions[one.partition]?.leaderEpoch ?? -1)
  if (!received.partitions.some((one) => one.leaderEpoch >= 0 && isOlder(one))) return received
  const partitions = received.partitions.map((one) =>
    one.leaderEpoch >= 0 && isOlder(one) ? known.partitions[one.partition]! : one,
  )
  return { ...received, partitions }
}
