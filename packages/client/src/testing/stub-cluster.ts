import type { Clock, Logger, Random } from '@ottla/platform'
import { type ApiSpec, UUID_BYTES, uuidFromBytes, Writer } from '@ottla/protocol'
import {
  type FetchRequest,
  fetchApi,
  heartbeatApi,
  type JoinGroupRequest,
  joinGroupApi,
  type ListOffsetsRequest,
  leaveGroupApi,
  listOffsetsApi,
  type MetadataResponse,
  metadataApi,
  type OffsetCommitRequest,
  type OffsetFetchRequest,
  offsetCommitApi,
  offsetFetchApi,
  type SyncGroupRequest,
  syncGroupApi,
} from '@ottla/protocol/messages'
import { RecordBatchBuilder } from '@ottla/protocol/record'
import type { Cluster } from '../cluster.ts'
import { ClusterMetadata } from '../metadata.ts'
import { ClientMetrics } from '../metrics/client-metrics.ts'
import type { OwnCodecs } from '../own-codecs.ts'
import { retrying } from '../retry.ts'
import type { Tracing } from '../tracing/tracing.ts'

/** Responds to one request of an API. The response may omit any field that the test does not need. */
export type StubAnswer = (request: never) => unknown

interface StubPartition {
  readonly batches: { readonly baseOffset: number; readonly lastOffset: number; readonly bytes: Uint8Array }[]
  end: number
}

/**
 * A stand-in for `Cluster` with one broker, topics with records, and a group of one member. It uses no sockets. Entries
 * in `answers` override the response of an API.
 */
export class StubCluster {
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger | undefined
  readonly metrics: ClientMetrics
  tracing: Tracing | undefined
  codecs: OwnCodecs | undefined
  readonly metadataHolder = new ClusterMetadata()
  isClosed = false
  readonly backoff = {}
  readonly requestTimeoutMs = 30_000
  /** Response overrides by API key. */
  readonly answers = new Map<number, StubAnswer>()
  /** The broker's highest version by API key. The default is the latest version. */
  readonly versions = new Map<number, number>()
  /** Every request, in order. */
  readonly asked: { readonly api: string; readonly request: Record<string, unknown> }[] = []
  /** The group's committed offsets, keyed by `partition topic`. */
  readonly committed = new Map<string, number>()
  readonly #topics = new Map<string, StubPartition[]>()
  #assignment: Uint8Array = new Uint8Array(0)
  #generation = 0
  /** The byte that fills the id of each topic. */
  readonly #idBytes = new Map<string, number>()
  #createdCount = 0
  #onAppend: () => void = () => undefined

  constructor(world: { readonly clock: Clock; readonly random: Random; readonly logger?: Logger }) {
    this.clock = world.clock
    this.random = world.random
    this.logger = world.logger
    this.metrics = new ClientMetrics({ clock: world.clock, connectedCount: () => 0, nodeIdOf: () => 1 })
  }

  /** This stub, typed as the `Cluster` that the code under test expects. */
  get cluster(): Cluster {
    return this as unknown as Cluster
  }

  get metadata() {
    return this.metadataHolder.snapshot
  }

  /** Creates a topic. An existing topic of the same name is replaced and gets a new id. */
  createTopic(name: string, partitionCount = 1): void {
    this.#createdCount += 1
    this.#idBytes.set(name, this.#createdCount + 6)
    this.#topics.set(
      name,
      Array.from({ length: partitionCount }, () => ({ batches: [], end: 0 })),
    )
    this.#publishMetadata()
  }

  /** Appends one batch of string values. */
  append(
    topic: string,
    partition: number,
    values: readonly (string | null)[],
    headers: Readonly<Record<string, string>> = {},
  ): void {
    const log = this.#topics.get(topic)![partition]!
    const builder = new RecordBatchBuilder({ baseOffset: log.end })
    const list = Object.entries(headers).map(([key, value]) => ({ key, value: Buffer.from(value) }))
    for (const value of values) {
      builder.append(this.clock.now(), null, value === null ? null : Buffer.from(value), list)
    }
    const bytes = builder.buildSync()
    log.batches.push({ baseOffset: log.end, lastOffset: log.end + values.length - 1, bytes })
    log.end += values.length
    this.#onAppend()
  }

  async refresh() {
    this.#publishMetadata()
    return this.metadata
  }

  onMetadata(listener: Parameters<ClusterMetadata['listen']>[0]): () => void {
    return this.metadataHolder.listen(listener)
  }

  readonly setupWarnings = { awaitTopic: () => undefined }

  keepFresh(): () => void {
    return () => undefined
  }

  learnLeaders(): void {}

  closeConnections(): void {}

  forgetCoordinator(): void {}

  openedConnection() {
    return this.#connection
  }

  async connection() {
    return this.#connection
  }

  async coordinator() {
    return { nodeId: 1, connection: this.#connection }
  }

  retrying<T>(
    attempt: () => Promise<T>,
    options: { readonly timeoutMs: number; readonly isRetriable?: (error: unknown) => boolean },
  ): Promise<T> {
    return retrying({ clock: this.clock, ...options }, attempt)
  }

  readonly #connection = {
    isOpen: true,
    close: () => undefined,
    versionsOf: () => undefined,
    versionFor: (api: ApiSpec<unknown, unknown>, versionMax = Number.POSITIVE_INFINITY) =>
      Math.min(api.latestStable, versionMax, this.versions.get(api.key) ?? Number.POSITIVE_INFINITY),
    send: async (
      api: ApiSpec<unknown, unknown>,
      request: never,
      options: { readonly versionMax?: number } = {},
    ): Promise<unknown> => {
      // Encode the request, so that a field that the version does not support fails as it would on a real connection.
      api.request.write(new Writer(), request, this.#connection.versionFor(api, options.versionMax))
      this.asked.push({ api: api.name, request })
      const answer = await (this.answers.get(api.key) ?? this.#answers.get(api.key)!)(request)
      return api.response.create(answer as never)
    },
  }

  readonly #answers = new Map<number, StubAnswer>([
    [metadataApi.key, () => this.#describeTopics()],
    [fetchApi.key, (request: FetchRequest) => this.#fetch(request)],
    [listOffsetsApi.key, (request: ListOffsetsRequest) => this.#listOffsets(request)],
    [joinGroupApi.key, (request: JoinGroupRequest) => this.#join(request)],
    [syncGroupApi.key, (request: SyncGroupRequest) => this.#sync(request)],
    [heartbeatApi.key, () => ({})],
    [leaveGroupApi.key, () => ({})],
    [offsetFetchApi.key, (request: OffsetFetchRequest) => this.#offsets(request)],
    [offsetCommitApi.key, (request: OffsetCommitRequest) => this.#commit(request)],
  ])

  #describeTopics() {
    return {
      brokers: [{ nodeId: 1, host: 'stub', port: 1, rack: null }],
      clusterId: 'stub',
      controllerId: 1,
      topics: [...this.#topics].map(([name, partitions]) => ({
        errorCode: 0,
        name,
        isInternal: false,
        topicId: uuidFromBytes(new Uint8Array(UUID_BYTES).fill(this.#idBytes.get(name)!), 0),
        partitions: partitions.map((_, partitionIndex) => ({
          errorCode: 0,
          partitionIndex,
          leaderId: 1,
          leaderEpoch: 0,
          replicaNodes: [1],
          isrNodes: [1],
          offlineReplicas: [],
        })),
      })),
    }
  }

  #publishMetadata(): void {
    this.metadataHolder.replace(
      this.metadata.with(this.#describeTopics() as unknown as MetadataResponse, { isWhole: true }),
    )
  }

  /** Long-polls like a broker, without fetch sessions. */
  async #fetch(request: FetchRequest): Promise<unknown> {
    const found = () =>
      request.topics.map(({ topic, topicId, partitions }) => ({
        topicId,
        partitions: partitions.map(({ partition, fetchOffset }) => {
          const log = this.#topics.get(topic)![partition]!
          const isOutside = fetchOffset > log.end
          const records = Buffer.concat(
            log.batches.filter((one) => one.lastOffset >= fetchOffset).map(({ bytes }) => bytes),
          )
          return {
            partitionIndex: partition,
            errorCode: isOutside ? 1 : 0,
            highWatermark: log.end,
            lastStableOffset: log.end,
            records: new Uint8Array(records),
          }
        }),
      }))
    const isEmpty = () =>
      found().every((topic) => topic.partitions.every((one) => one.records.length + one.errorCode === 0))
    if (isEmpty()) {
      const appended = new Promise<void>((resolve) => {
        this.#onAppend = resolve
      })
      await Promise.race([appended, this.clock.sleep(request.maxWaitMs)])
    }
    return { responses: found() }
  }

  #listOffsets({ topics }: ListOffsetsRequest): unknown {
    return {
      topics: topics.map(({ name, partitions }) => ({
        name,
        partitions: partitions.map(({ partitionIndex, timestamp }) => ({
          partitionIndex,
          leaderEpoch: 0,
          offset: timestamp === -2 ? 0 : timestamp === -1 ? this.#topics.get(name)![partitionIndex]!.end : -1,
        })),
      })),
    }
  }

  #join({ protocols }: JoinGroupRequest): unknown {
    this.#generation += 1
    const [first] = protocols as [JoinGroupRequest['protocols'][number]]
    const memberId = 'member'
    return {
      memberId,
      leader: memberId,
      generationId: this.#generation,
      protocolName: first.name,
      members: [{ memberId, metadata: first.metadata }],
    }
  }

  #sync({ assignments }: SyncGroupRequest): unknown {
    this.#assignment = assignments[0]?.assignment ?? this.#assignment
    return { assignment: this.#assignment }
  }

  /** Responds in both OffsetFetch forms: for one group and for several. */
  #offsets({ groups = [], topics = [] }: Partial<OffsetFetchRequest>): unknown {
    const found = (wanted: OffsetFetchRequest['topics']) =>
      wanted!.map(({ name, partitionIndexes }) => ({
        name,
        partitions: partitionIndexes.map((partitionIndex) => ({
          partitionIndex,
          metadata: '',
          committedOffset: this.committed.get(`${partitionIndex} ${name}`) ?? -1,
        })),
      }))
    return { topics: found(topics), groups: groups.map((group) => ({ ...group, topics: found(group.topics) })) }
  }

  #commit({ topics }: OffsetCommitRequest): unknown {
    for (const { name, partitions } of topics) {
      for (const { partitionIndex, committedOffset } of partitions) {
        this.committed.set(`${partitionIndex} ${name}`, committedOffset)
      }
    }
    return {
      topics: topics.map(({ name, partitions }) => ({
        name,
        partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode: 0 })),
      })),
    }
  }
}
