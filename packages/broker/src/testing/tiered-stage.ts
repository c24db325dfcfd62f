import { World } from '@ottla/platform/simulated'
import { type ApiSpec, errorNameOf, KafkaError, type MessageInput } from '@ottla/protocol'
import {
  alterPartitionReassignmentsApi,
  createTopicsApi,
  deleteRecordsApi,
  deleteTopicsApi,
  electLeadersApi,
  fetchApi,
  incrementalAlterConfigsApi,
  listOffsetsApi,
  metadataApi,
  produceApi,
  writeTxnMarkersApi,
} from '@ottla/protocol/messages'
import { batches, RecordBatchBuilder } from '@ottla/protocol/record'
import { FaultyBucket } from './faulty-bucket.ts'
import { SimulatedCluster, type SimulatedClusterOptions } from './simulated-cluster.ts'

type Texts = Readonly<Record<string, string>>

export interface TieredStageOptions extends Pick<SimulatedClusterOptions, 'settings' | 'settingsOf'> {
  /** The replicas of the topic. Node 1 always exists: it is the controller and has the metadata topic. */
  readonly replicas?: readonly number[]
  /** Further brokers without a replica. */
  readonly spares?: readonly number[]
  readonly partitionCount?: number
  /** Topic settings in addition to those of `TOPIC_SETTINGS`. */
  readonly topic?: Texts
}

export interface WriteOptions {
  readonly partition?: number
  readonly timestampMs?: number
  readonly sizeBytes?: number
  readonly key?: string
  /** Writes the records as part of this producer's transaction. */
  readonly producerId?: number
}

export const TOPIC = 'orders'
const DAY_MS = 86_400_000
const SETTINGS = {
  'remote.log.storage.url': 's3://bucket/prefix',
  'remote.log.manager.task.interval.ms': '500',
  'rlmm.config.remote.log.metadata.topic.num.partitions': '1',
  'log.retention.check.interval.ms': '500',
  'log.initial.task.delay.ms': '100',
  'broker.session.timeout.ms': '3000',
  'broker.heartbeat.interval.ms': '1000',
  'auto.leader.rebalance.enable': 'false',
  'transaction.partition.verification.enable': 'false',
  'offsets.topic.num.partitions': '1',
  'share.coordinator.state.topic.num.partitions': '1',
}
/** Five of the default records fill a segment, and all closed segments leave the disk as soon as they are copied. */
const TOPIC_SETTINGS = {
  'remote.storage.enable': 'true',
  'internal.segment.bytes': '1000',
  'index.interval.bytes': '200',
  'local.retention.bytes': '1',
  'retention.ms': '-1',
}

/** A simulated cluster with a tiered topic. Each record is a batch of its own, one second after the one before. */
export class TieredStage {
  readonly world: World
  readonly cluster: SimulatedCluster
  readonly bucket: FaultyBucket
  readonly #sequences = new Map<number, number>()
  readonly #startMs: number
  #writtenCount = 0

  static async play(options: TieredStageOptions, story: (stage: TieredStage) => Promise<void>): Promise<void> {
    const { replicas = [1], spares = [], partitionCount = 1, settingsOf = () => ({}) } = options
    const world = new World('tiered storage')
    const bucket = new FaultyBucket(world)
    const brokerIds = [...new Set([1, ...replicas, ...spares])]
    const cluster = await SimulatedCluster.prepare(world, {
      controllerIds: [1],
      brokerIds,
      settings: { ...SETTINGS, ...options.settings },
      settingsOf,
      objects: (platform) => bucket.connect(platform),
    })
    await world.run(async () => {
      await Promise.all(brokerIds.map((id) => cluster.node(id).format()))
      await cluster.start([1])
      const stage = new TieredStage(world, cluster, bucket)
      await world.sleep(200)
      await cluster.start(brokerIds.slice(1))
      const configs = Object.entries({ ...TOPIC_SETTINGS, ...options.topic }).map(([name, value]) => ({ name, value }))
      const assignments = Array.from({ length: partitionCount }, (_, partitionIndex) => ({
        partitionIndex,
        brokerIds: replicas,
      }))
      const topics = [{ name: TOPIC, numPartitions: -1, replicationFactor: -1, assignments, configs }]
      throwIfFailed((await stage.ask(1, createTopicsApi, { topics, timeoutMs: 5_000 })).topics[0]!)
      await world.sleep(100)
      await story(stage)
    })
  }

  private constructor(world: World, cluster: SimulatedCluster, bucket: FaultyBucket) {
    this.world = world
    this.cluster = cluster
    this.bucket = bucket
    this.#startMs = this.nowMs - DAY_MS
  }

  /** The wall clock time. */
  get nowMs(): number {
    return this.cluster.node(1).clientPlatform.clock.now()
  }

  /** The base offsets of the segments in the store. */
  get stored(): number[] {
    const offsets = [...this.bucket.objects.keys()].flatMap((key) => /(\d{20})-.{22}\.log$/.exec(key)?.[1] ?? [])
    return offsets.map(Number).sort((one, other) => one - other)
  }

  /** The messages that the nodes have logged as errors. */
  get errors(): string[] {
    return this.world.log.errors().map(({ message }) => message)
  }

  /** Returns the default timestamp of the record that is written as the given one in order. */
  timeOf(number: number): number {
    return this.#startMs + number * 1_000
  }

  /** Lets several rounds of copying and retention pass. */
  settle(): Promise<void> {
    return this.world.sleep(2_500)
  }

  async ask<Request, Response>(
    id: number,
    api: ApiSpec<Request, Response>,
    request: MessageInput<Request>,
    versionMax = api.latestStable,
  ): Promise<Response> {
    const connection = await this.cluster.connect(id)
    return connection.send(api, request, { versionMax }).finally(() => connection.close())
  }

  async describe() {
    return (await this.ask(1, metadataApi, { topics: [{ name: TOPIC }], allowAutoTopicCreation: false })).topics[0]!
  }

  async askLeader<Request, Response>(
    api: ApiSpec<Request, Response>,
    request: MessageInput<Request>,
    versionMax?: number,
  ) {
    return this.ask((await this.describe()).partitions[0]!.leaderId, api, request, versionMax)
  }

  async write(count: number, options: WriteOptions = {}): Promise<void> {
    const { partition: index = 0, sizeBytes = 100, producerId, key } = options
    const leader = await this.cluster.connect((await this.describe()).partitions[0]!.leaderId)
    for (let left = count; left > 0; left -= 1) {
      const baseSequence = this.#sequences.get(producerId ?? -1) ?? 0
      this.#sequences.set(producerId ?? -1, baseSequence + 1)
      const batch = new RecordBatchBuilder(
        producerId === undefined ? {} : { producerId, producerEpoch: 0, baseSequence, isTransactional: true },
      )
      const value = Buffer.from(`${this.#writtenCount}`.padEnd(sizeBytes))
      batch.append(
        options.timestampMs ?? this.timeOf(this.#writtenCount),
        key === undefined ? null : Buffer.from(key),
        value,
      )
      this.#writtenCount += 1
      const topicData = [{ name: TOPIC, partitionData: [{ index, records: batch.buildSync() }] }]
      const request = {
        acks: -1,
        timeoutMs: 20_000,
        topicData,
        transactionalId: producerId === undefined ? null : 'checkout',
      }
      throwIfFailed((await leader.send(produceApi, request, { versionMax: 11 })).responses[0]!.partitionResponses[0]!)
    }
    leader.close()
  }

  async endTransaction(producerId: number, transactionResult: boolean): Promise<void> {
    const markers = [
      { producerId, producerEpoch: 0, transactionResult, topics: [{ name: TOPIC, partitionIndexes: [0] }] },
    ]
    throwIfFailed((await this.askLeader(writeTxnMarkersApi, { markers }, 1)).markers[0]!.topics[0]!.partitions[0]!)
  }

  /** Sets topic settings, or cluster-wide broker settings. */
  async alter(settings: Texts, of: 'topic' | 'brokers' = 'topic'): Promise<void> {
    const configs = Object.entries(settings).map(([name, value]) => ({ name, value, configOperation: 0 }))
    const resource = of === 'topic' ? { resourceType: 2, resourceName: TOPIC } : { resourceType: 4, resourceName: '' }
    throwIfFailed(
      (await this.ask(1, incrementalAlterConfigsApi, { resources: [{ ...resource, configs }] })).responses[0]!,
    )
  }

  /** Reassigns the first partition, and waits until the first of the replicas leads it. */
  async assign(...replicas: number[]): Promise<void> {
    const topics = [{ name: TOPIC, partitions: [{ partitionIndex: 0, replicas }] }]
    await this.ask(1, alterPartitionReassignmentsApi, { topics, timeoutMs: 5_000 })
    await this.cluster.until(`${replicas} are the replicas, with the first as the leader`, async () => {
      await this.ask(1, electLeadersApi, { electionType: 0, topicPartitions: null, timeoutMs: 5_000 })
      const { leaderId, isrNodes } = (await this.describe()).partitions[0]!
      return leaderId === replicas[0] && `${isrNodes.toSorted()}` === `${replicas.toSorted()}`
    })
    await this.world.sleep(100)
  }

  async deleteRecords(offset: number): Promise<void> {
    const topics = [{ name: TOPIC, partitions: [{ partitionIndex: 0, offset }] }]
    throwIfFailed((await this.askLeader(deleteRecordsApi, { topics, timeoutMs: 5_000 })).topics[0]!.partitions[0]!)
  }

  async deleteTopic(): Promise<void> {
    throwIfFailed((await this.ask(1, deleteTopicsApi, { topics: [{ name: TOPIC }], timeoutMs: 5_000 })).responses[0]!)
  }

  async restart(id = 1): Promise<void> {
    await this.cluster.stop([id])
    await this.cluster.start([id])
  }

  /** Returns the offset for a timestamp, or the error. */
  async offsetAt(timestamp: number, timeoutMs = 0): Promise<number | string> {
    const topics = [{ name: TOPIC, partitions: [{ partitionIndex: 0, timestamp }] }]
    const { errorCode, offset } = (await this.askLeader(listOffsetsApi, { replicaId: -1, topics, timeoutMs }))
      .topics[0]!.partitions[0]!
    return errorCode === 0 ? offset : errorNameOf(errorCode)
  }

  async offsets() {
    const [start, localStart, copied] = [await this.offsetAt(-2), await this.offsetAt(-4), await this.offsetAt(-5)]
    return { start, localStart, copied }
  }

  /** Fetches the first partitions, each from its offset. */
  async fetch(
    offsets: readonly number[],
    options: { isolationLevel?: number; maxBytes?: number; maxWaitMs?: number } = {},
  ) {
    const partitions = offsets.map((fetchOffset, partition) => ({ partition, fetchOffset, partitionMaxBytes: 100_000 }))
    const request = { maxWaitMs: 0, minBytes: 1, ...options, topics: [{ topic: TOPIC, partitions }] }
    return (await this.askLeader(fetchApi, request, 12)).responses[0]!.partitions.map((found) => ({
      error: errorNameOf(found.errorCode),
      batches: [...batches(found.records ?? new Uint8Array(0))],
      aborted: found.abortedTransactions ?? [],
      endOffset: found.lastStableOffset,
    }))
  }

  /** Returns the error of a fetch, or the offsets of its batches. */
  async fetchOffsets(offset: number): Promise<number[] | string> {
    const [found] = await this.fetch([offset])
    return found!.error === 'NONE' ? found!.batches.map(({ baseOffset }) => baseOffset) : found!.error
  }

  /** Reads the first partition as a `read_committed` consumer, and returns the numbers of its records. */
  async readAll(): Promise<number[]> {
    const numbers: number[] = []
    for (let offset = Number(await this.offsetAt(-2)); ;) {
      const { error, batches: found, aborted, endOffset } = (await this.fetch([offset], { isolationLevel: 1 }))[0]!
      if (error !== 'NONE') throw new KafkaError(error, `${error} at offset ${offset}`)
      if (offset >= endOffset) return numbers
      let open = aborted
      for (const batch of found) {
        const isAborted = (one: (typeof open)[number]) =>
          one.producerId === batch.producerId && one.firstOffset <= batch.baseOffset
        if (batch.isControl) open = open.filter((one) => !isAborted(one))
        else if (!open.some(isAborted))
          for (const { value } of batch.records()) numbers.push(Number(Buffer.from(value!)))
        offset = batch.lastOffset + 1
      }
    }
  }
}

/** Returns the integers from `first` up to, but not including, `end`. */
export function range(first: number, end: number): number[] {
  return Array.from({ length: end - first }, (_, index) => first + index)
}

function throwIfFailed({
  errorCode,
  errorMessage,
}: {
  readonly errorCode: number
  readonly errorMessage?: string | null
}): void {
  const error = KafkaError.fromCode(errorCode, errorMessage ?? undefined)
  if (error !== undefined) throw error
}
