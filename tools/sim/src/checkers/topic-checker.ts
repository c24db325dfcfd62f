import type { Uuid } from '@ottla/protocol'
import { PartitionChecker } from './partition-checker.ts'
import type { SentBatches } from './sent-batch.ts'
import { demand, Violation } from './violation.ts'

/** A topic whose creation was acknowledged. */
export class KnownTopic {
  readonly name: string
  readonly id: Uuid
  readonly partitions: PartitionChecker[] = []
  /** Acknowledged topic settings. A setting is absent while its value is uncertain. */
  readonly configs: Map<string, string>
  readonly uncertainConfigs = new Set<string>()
  /** False once a client has requested a setting that lets the broker rewrite batches. */
  isVerbatim: boolean
  /** Becomes `deleting` as soon as a client requests the deletion. */
  state: 'live' | 'deleting' | 'deleted' = 'live'

  constructor(name: string, id: Uuid, configs: ReadonlyMap<string, string>) {
    this.name = name
    this.id = id
    this.configs = new Map(configs)
    this.isVerbatim = isVerbatim(configs)
  }

  get isLive(): boolean {
    return this.state === 'live'
  }
}

/** A topic as a broker describes it. */
export interface DescribedTopic {
  readonly name: string
  readonly id: Uuid
  readonly errorCode: number
  readonly partitions: readonly { readonly index: number; readonly errorCode: number; readonly leader: number }[]
}

export interface Expectation {
  readonly live: readonly { readonly topic: KnownTopic; readonly partitionCount: number }[]
  readonly deleted: readonly KnownTopic[]
}

/**
 * Tracks which topics must exist and which may exist. Changes that the controller acknowledged are flushed, so they
 * must survive a power loss.
 */
export class TopicChecker {
  readonly #sent: SentBatches
  readonly #byId = new Map<Uuid, KnownTopic>()
  /** Topics whose creation was requested but whose outcome is unknown. */
  readonly #uncertainNames = new Set<string>()
  machineLife = 0

  constructor(sent: SentBatches) {
    this.#sent = sent
  }

  /** Returns all topics in creation order. */
  all(): KnownTopic[] {
    return [...this.#byId.values()]
  }

  live(): KnownTopic[] {
    return this.all().filter(({ isLive }) => isLive)
  }

  *partitions(): IterableIterator<PartitionChecker> {
    for (const topic of this.#byId.values()) if (topic.isLive) yield* topic.partitions
  }

  /** Call before requesting a topic's creation. */
  expect(name: string): void {
    this.#uncertainNames.add(name)
  }

  /** Call when a topic's creation has definitely succeeded or failed. */
  settle(name: string): void {
    this.#uncertainNames.delete(name)
  }

  created(name: string, id: Uuid, partitionCount: number, configs: ReadonlyMap<string, string>): KnownTopic {
    demand(!this.#byId.has(id), () => `topic ${name} was created with the id of ${this.#byId.get(id)!.name}, ${id}`)
    const namesake = this.live().find((topic) => topic.name === name)
    demand(namesake === undefined, () => `topic ${name} was created twice, with ids ${namesake!.id} and ${id}`)
    const topic = new KnownTopic(name, id, configs)
    this.#byId.set(id, topic)
    this.grown(topic, partitionCount)
    return topic
  }

  grown(topic: KnownTopic, partitionCount: number): void {
    while (topic.partitions.length < partitionCount) {
      topic.partitions.push(
        new PartitionChecker({
          topic: topic.name,
          partition: topic.partitions.length,
          sent: this.#sent,
          isVerbatim: topic.isVerbatim,
          machineLife: this.machineLife,
        }),
      )
    }
  }

  /** Call before changing a setting. From then on, either the old or the new value is acceptable. */
  expectConfig(topic: KnownTopic, name: string, value: string): void {
    topic.configs.delete(name)
    if (isVerbatim(new Map([[name, value]]))) return
    topic.isVerbatim = false
    for (const partition of topic.partitions) partition.isVerbatim = false
  }

  confirmConfig(topic: KnownTopic, name: string, value: string): void {
    if (!topic.uncertainConfigs.has(name)) topic.configs.set(name, value)
  }

  /** Marks a setting as uncertain, because an abandoned request to change it may still be in flight. */
  giveUpConfig(topic: KnownTopic, name: string): void {
    topic.uncertainConfigs.add(name)
  }

  /** Captures what a Metadata request for all topics must return if it is sent now. */
  expectation(): Expectation {
    return {
      live: this.live().map((topic) => ({ topic, partitionCount: topic.partitions.length })),
      deleted: this.all().filter(({ state }) => state === 'deleted'),
    }
  }

  /** Compares a Metadata response with the expectation captured when the request was sent. */
  compare({ live, deleted }: Expectation, described: readonly DescribedTopic[]): void {
    const byId = new Map(described.map((topic) => [topic.id, topic]))
    for (const { topic, partitionCount } of live) {
      if (!topic.isLive) continue
      const found = byId.get(topic.id)
      if (found === undefined) {
        const other = described.find(({ name }) => name === topic.name)
        throw new Violation(`topic ${topic.name} with id ${topic.id} is gone${other ? `: its id is ${other.id}` : ''}`)
      }
      demand(found.name === topic.name && found.errorCode === 0, () => {
        return `topic ${topic.name} is described as ${found.name}, error ${found.errorCode}`
      })
      comparePartitions(found, partitionCount)
    }
    for (const topic of deleted) {
      demand(!byId.has(topic.id), () => `topic ${topic.name} with id ${topic.id} is back after its deletion`)
    }
    for (const { name, id } of described) {
      const isExpected = this.#byId.has(id) || this.#uncertainNames.has(name)
      demand(isExpected, () => `no client has created topic ${name} with id ${id}`)
    }
  }
}

function comparePartitions({ name, partitions }: DescribedTopic, count: number): void {
  demand(partitions.length >= count, () => `topic ${name} has ${partitions.length} partitions of ${count}`)
  for (const { index, errorCode, leader } of partitions) {
    demand(errorCode === 0 && leader >= 0, () => `${name}-${index}: leader ${leader}, error ${errorCode}`)
  }
}

/** Whether a topic with these settings stores producers' batches unchanged. */
function isVerbatim(configs: ReadonlyMap<string, string>): boolean {
  const compression = configs.get('compression.type') ?? 'producer'
  return compression === 'producer' && configs.get('message.timestamp.type') !== 'LogAppendTime'
}
