import type { BrokerConfig } from '@ottla/broker-config'
import {
  type Operation,
  type Outcome,
  PartitionRuntime,
  type RuntimeMeter,
  type Shard,
  type ShardTimers,
} from '@ottla/coordinator'
import type { MetadataImage } from '@ottla/metadata'
import type { Clock, Logger } from '@ottla/platform'
import { paced } from '@ottla/platform'
import { coordinatorPartition, KafkaError, type Uuid } from '@ottla/protocol'
import type { BatchView, RecordIterator } from '@ottla/protocol/record'
import { topicConfigIn } from '../replica/log-config.ts'
import type { Replicas } from '../replica/replicas.ts'
import type { CoordinatorTopic } from './internal-topics.ts'
import { ReplicaLog } from './replica-log.ts'

export interface CoordinatorHostOptions<State extends Shard> {
  readonly topic: CoordinatorTopic
  readonly brokerId: number
  readonly clock: Clock
  readonly logger: Logger
  readonly replicas: Replicas
  readonly image: () => MetadataImage
  readonly config: () => BrokerConfig
  readonly appendTimeoutMs: () => number
  readonly decode: (batch: BatchView) => RecordIterator | Promise<RecordIterator>
  readonly meter: RuntimeMeter
  readonly makeShard: (partition: number, timers: ShardTimers<State>, leaderEpoch: number) => State
}

interface Led<State extends Shard> {
  readonly topicId: Uuid
  readonly leaderEpoch: number
  readonly runtime: PartitionRuntime<State>
}

/**
 * Hosts one kind of coordinator (group, transaction or share). Keeps one `PartitionRuntime` for each partition of the
 * coordinator's internal topic that this broker leads.
 */
export class CoordinatorHost<State extends Shard> {
  readonly #options: CoordinatorHostOptions<State>
  readonly #led = new Map<number, Led<State>>()
  #limit: { readonly image: MetadataImage; readonly config: BrokerConfig; readonly bytes: number } | undefined
  #isStopped = false

  constructor(options: CoordinatorHostOptions<State>) {
    this.#options = options
  }

  get topic(): CoordinatorTopic {
    return this.#options.topic
  }

  /** Loads and unloads partitions to match the metadata image. Loading continues in the background. */
  apply(image: MetadataImage): void {
    if (this.#isStopped) return
    const topic = image.topicsByName.get(this.#options.topic)
    for (const [index, led] of this.#led) {
      const partition = led.topicId === topic?.id ? topic.partitions[index] : undefined
      if (partition?.leader === this.#options.brokerId && partition.leaderEpoch === led.leaderEpoch) continue
      led.runtime.close()
      this.#led.delete(index)
    }
    if (topic === undefined) return
    const loading: Promise<number | undefined>[] = []
    for (const [index, partition] of topic.partitions.entries()) {
      if (partition.leader !== this.#options.brokerId || this.#led.has(index)) continue
      loading.push(this.#take(topic.id, index, partition.leaderEpoch))
    }
    if (loading.length > 0) void this.#logLoaded(loading)
  }

  /** Logs one line for partitions that were loaded together. Each failed load is logged separately. */
  async #logLoaded(loading: readonly Promise<number | undefined>[]): Promise<void> {
    const { topic, clock, logger } = this.#options
    const startedMs = clock.monotonicMs()
    const loaded = (await Promise.all(loading)).filter((records) => records !== undefined)
    if (loaded.length === 0) return
    const records = loaded.reduce((sum, count) => sum + count, 0)
    const durationMs = Math.round(clock.monotonicMs() - startedMs)
    logger.info({ topic, partitions: loaded.length, records, durationMs }, 'coordinators loaded')
  }

  stop(): void {
    this.#isStopped = true
    for (const { runtime } of this.#led.values()) runtime.close()
    this.#led.clear()
  }

  /**
   * Returns the internal topic partition that stores a coordinator key, such as a group id. Returns `undefined` until
   * the topic exists.
   */
  partitionOf(key: string, image: MetadataImage = this.#options.image()): number | undefined {
    const topic = image.topicsByName.get(this.#options.topic)
    return topic === undefined ? undefined : coordinatorPartition(key, topic.partitions.length)
  }

  /**
   * Returns the `PartitionRuntime` for a coordinator key, such as a group id. Throws a `KafkaError` if this broker is
   * not the key's coordinator.
   */
  runtimeOf(key: string): PartitionRuntime<State> {
    const partition = this.partitionOf(key)
    // The internal topic does not exist yet, so no broker is the coordinator.
    if (partition === undefined) throw new KafkaError('COORDINATOR_NOT_AVAILABLE')
    return this.runtimeAt(partition)
  }

  /** Like `runtimeOf`, but returns `undefined` if this broker is not the key's coordinator. */
  runtimeIfLed(key: string): PartitionRuntime<State> | undefined {
    const partition = this.partitionOf(key)
    return partition === undefined ? undefined : this.#led.get(partition)?.runtime
  }

  runtimeAt(partition: number): PartitionRuntime<State> {
    const led = this.#led.get(partition)
    if (led === undefined) throw new KafkaError('NOT_COORDINATOR')
    return led.runtime
  }

  /**
   * Runs an operation on the shard (the coordinator state of one partition) that owns a key. Rejects with a
   * `KafkaError` if the shard is on another broker or is still loading.
   */
  run<Response>(key: string, operation: Operation<State, Response>): Promise<Response> {
    // An async function would add a promise and two microtasks to every heartbeat.
    try {
      return this.runtimeOf(key).run(operation)
    } catch (error) {
      return Promise.reject(error)
    }
  }

  /**
   * Groups the coordinator keys by internal topic partition, and runs the operation once per partition. Returns the
   * responses in key order. If a partition fails, `failed` builds the response for each of its keys.
   */
  async runForEach<Response>(
    keys: readonly string[],
    operation: (shard: State, keys: readonly string[]) => Outcome<Response[]>,
    failed: (key: string, error: KafkaError) => Response,
  ): Promise<Response[]> {
    const byPartition = new Map<number | undefined, number[]>()
    for (const [index, key] of keys.entries()) {
      const partition = this.partitionOf(key)
      const indexes = byPartition.get(partition)
      if (indexes === undefined) byPartition.set(partition, [index])
      else indexes.push(index)
    }
    const answers: Response[] = []
    const ask = async (indexes: readonly number[]) => {
      const own = indexes.map((index) => keys[index]!)
      try {
        const found = await this.run(own[0]!, (shard) => operation(shard, own))
        for (const [place, index] of indexes.entries()) answers[index] = found[place]!
      } catch (error) {
        if (!(error instanceof KafkaError)) throw error
        for (const index of indexes) answers[index] = failed(keys[index]!, error)
      }
    }
    await Promise.all([...byPartition.values()].map(ask))
    return answers
  }

  /** Runs an operation on all partitions that this broker leads. Rejects if any of them fails. */
  runOnAll<Response>(
    operation: Operation<State, Response>,
    method: 'run' | 'runWhenLoaded' = 'run',
  ): Promise<Response[]> {
    return Promise.all(
      [...this.runtimes()].map((runtime) => paced(this.#options.clock, () => runtime[method](operation))),
    )
  }

  /** The runtimes of all partitions that this broker leads. */
  *runtimes(): IterableIterator<PartitionRuntime<State>> {
    for (const { runtime } of this.#led.values()) yield runtime
  }

  #take(topicId: Uuid, partition: number, leaderEpoch: number): Promise<number | undefined> {
    const { topic, clock, logger, replicas, decode, makeShard, meter, appendTimeoutMs } = this.#options
    const log = new ReplicaLog({
      clock,
      replicas,
      partition: { topicId, partition },
      leaderEpoch,
      settings: {
        batchBytesMax: () => this.#batchBytesMax(),
        timeoutMs: appendTimeoutMs,
      },
    })
    const runtime = new PartitionRuntime<State>({
      name: `${topic}-${partition}`,
      clock,
      logger,
      log,
      decode,
      meter,
      makeShard: (timers) => makeShard(partition, timers, leaderEpoch),
    })
    this.#led.set(partition, { topicId, leaderEpoch, runtime })
    return runtime.load()
  }

  /**
   * Returns the topic's `max.message.bytes`. Every operation needs it and resolving a topic config is expensive, so it
   * is cached per image and broker config.
   */
  #batchBytesMax(): number {
    const [image, config] = [this.#options.image(), this.#options.config()]
    if (image !== this.#limit?.image || config !== this.#limit.config) {
      this.#limit = { image, config, bytes: topicConfigIn(image, config, this.#options.topic).maxMessageBytes }
    }
    return this.#limit.bytes
  }
}
