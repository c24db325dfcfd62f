import {
  assignors,
  type Client,
  type ConsumedRecord,
  type Consumer,
  connect,
  ClientError as OwnError,
  type Producer,
  type RecordToSend,
  succeeded,
} from '@ottla/client'
import { KafkaError } from '@ottla/protocol'
import { deleteRecordsApi, listOffsetsApi } from '@ottla/protocol/messages'
import { ClientError } from './client-error.ts'
import type {
  Ability,
  ClusterView,
  ForeignClient,
  IncomingRecord,
  Isolation,
  JoinOptions,
  NewTopic,
  OutgoingRecord,
  Place,
  Polled,
  ProduceOptions,
  Transaction,
} from './foreign-client.ts'

const cannot: Partial<Record<Ability, string>> = { 'console tools': 'has no tools of its own' }

/** Adapts `@ottla/client` to the scenarios, which it must pass against both Ottla and Apache Kafka. */
export class OwnClient implements ForeignClient {
  readonly name = 'ottla client'
  readonly version = 'of this workspace'
  #client: Client | undefined
  #patience = patience
  #sessionTimeoutMs = 10_000
  readonly #members = new Map<string, Consumer>()
  /** The open producers. The key is the scenario's name for a transactional producer, and the options for any other. */
  readonly #producers = new Map<string, Producer>()

  lacks(ability: Ability): string | undefined {
    return cannot[ability]
  }

  async open(bootstrap: string, patienceMs?: number): Promise<void> {
    await this.end()
    this.#patience =
      patienceMs === undefined ? patience : { ...patience, maxBlockMs: patienceMs, deliveryTimeoutMs: patienceMs }
    this.#sessionTimeoutMs = patienceMs ?? 10_000
    this.#client = await connect({ logger: false, bootstrapServers: bootstrap, retryTimeoutMs: patienceMs ?? 5_000 })
  }

  async end(): Promise<void> {
    await this.#client?.close()
    this.#client = undefined
    this.#members.clear()
    this.#producers.clear()
  }

  cluster(): Promise<ClusterView> {
    return this.#run(async ({ admin }) => {
      const { brokers } = await admin.cluster.describe()
      const topics = await admin.topics.list()
      return {
        brokers: brokers.map(({ host, port }) => `${host}:${port}`),
        topics: Object.fromEntries(topics.map(({ name, partitions }) => [name, partitions.length])),
      }
    })
  }

  createTopics(topics: readonly NewTopic[]): Promise<void> {
    return this.#run(async ({ admin }) => {
      for (const { replicas = 1, ...topic } of topics)
        succeeded(await admin.topics.create([{ ...topic, replicationFactor: replicas }]))
    })
  }

  async deleteTopics(names: readonly string[]): Promise<void> {
    await this.#run(({ admin }) => admin.topics.delete(names).then(succeeded))
  }

  async createPartitions(topic: string, count: number): Promise<void> {
    await this.#run(({ admin }) => admin.topics.createPartitions([{ topic, count }]).then(succeeded))
  }

  describeConfigs(topic: string): Promise<Record<string, string | null>> {
    return this.#run(async ({ admin }) => {
      const [described] = succeeded(await admin.configs.describe([{ type: 'topic', name: topic }]))
      return Object.fromEntries(described!.settings.map(({ name, value }) => [name, value]))
    })
  }

  async alterConfigs(topic: string, configs: Record<string, string>): Promise<void> {
    const changes = Object.entries(configs).map(([name, value]) => ({ name, operation: 'set' as const, value }))
    await this.#run(({ admin }) =>
      admin.configs.alter([{ resource: { type: 'topic', name: topic }, changes }]).then(succeeded),
    )
  }

  deleteRecords({ topic, partition }: Place, offset: number): Promise<void> {
    return this.#run(async (client) => {
      const connection = await client.leaderOf(topic, partition)
      const topics = [{ name: topic, partitions: [{ partitionIndex: partition, offset }] }]
      const answer = await connection.send(deleteRecordsApi, { topics, timeoutMs: 60_000 })
      const error = KafkaError.fromCode(answer.topics[0]!.partitions[0]!.errorCode)
      if (error !== undefined) throw error
    })
  }

  produce(topic: string, records: readonly OutgoingRecord[], options: ProduceOptions = {}): Promise<number[]> {
    const { acks = 'all', codec = 'none', idempotent = acks === 'all', requestBytesMax = 8_000_000 } = options
    return this.#run(async (client) => {
      const producer = this.#producer(`${acks} ${idempotent} ${requestBytesMax}`, () =>
        client.producer({
          acks: `${acks}`,
          enableIdempotence: idempotent,
          maxRequestSize: requestBytesMax,
          ...this.#patience,
        }),
      )
      const placed = await producer.send(topic, records.map(outgoing), { compression: codec })
      return placed.map(({ offset }) => offset)
    })
  }

  fetch(
    { topic, partition }: Place,
    offset: number,
    count: number,
    timeoutMs = 90_000,
    isolationLevel: Isolation = 'read_uncommitted',
  ): Promise<IncomingRecord[]> {
    return this.#run(async (client) => {
      const records: IncomingRecord[] = []
      const signal = AbortSignal.timeout(timeoutMs)
      await using consumer = client.consumer({ isolationLevel, signal, fetchMaxWaitMs: 200, autoOffsetReset: 'none' })
      await consumer.assign([{ topic, partition }])
      await consumer.seek({ topic, partition }, offset)
      for await (const record of consumer) {
        records.push(incoming(record))
        if (records.length === count) break
      }
      return records
    })
  }

  offsets({ topic, partition }: Place): Promise<{ earliest: number; latest: number }> {
    return this.#run(({ admin }) => admin.partitions.bounds({ topic, partition }))
  }

  offsetForTime({ topic, partition }: Place, timestamp: number): Promise<number | null> {
    return this.#run(async (client) => {
      const connection = await client.leaderOf(topic, partition)
      const topics = [{ name: topic, partitions: [{ partitionIndex: partition, timestamp }] }]
      const answer = await connection.send(listOffsetsApi, { replicaId: -1, topics })
      const { offset } = answer.topics[0]!.partitions[0]!
      return offset < 0 ? null : offset
    })
  }

  join(member: string, options: JoinOptions): Promise<void> {
    return this.#run(async (client) => {
      const consumer = client.consumer({
        topics: [...options.topics],
        groupId: options.group,
        groupInstanceId: options.instanceId,
        groupProtocol: options.protocol,
        partitionAssignmentStrategy: assignorsOf(options),
        autoOffsetReset: options.reset,
        enableAutoCommit: false,
        sessionTimeoutMs: this.#sessionTimeoutMs,
        heartbeatIntervalMs: 300,
      })
      this.#members.set(member, consumer)
      await consumer.poll({ timeoutMs: 0 })
    })
  }

  poll(member: string): Promise<Polled> {
    return this.#run(async () => {
      const consumer = this.#members.get(member)!
      const records = await consumer.poll({ timeoutMs: 50 })
      return {
        assignment: consumer.assigned,
        records: records.map((record) => ({ topic: record.topic, ...incoming(record) })),
      }
    })
  }

  commit(member: string): Promise<void> {
    return this.#run(() => this.#members.get(member)!.commit())
  }

  leave(member: string): Promise<void> {
    const consumer = this.#members.get(member)!
    this.#members.delete(member)
    return consumer.close()
  }

  transact(name: string, { transactionalId, topic, records, offsetsOf, end }: Transaction): Promise<void> {
    return this.#run(async (client) => {
      const producer = this.#producer(name, () => client.producer({ transactionalId, ...this.#patience }))
      await producer.begin()
      await producer.send(topic, records.map(outgoing))
      if (offsetsOf !== undefined) await this.#sendOffsets(producer, this.#members.get(offsetsOf)!)
      await (end === 'commit' ? producer.commit() : producer.abort())
    })
  }

  committed(group: string, topic: string): Promise<Record<string, number>> {
    return this.#run(async ({ admin }) => {
      const offsets = await admin.groups.committed(group)
      return Object.fromEntries(
        offsets.filter((one) => one.topic === topic).map(({ partition, offset }) => [partition, offset]),
      )
    })
  }

  async #sendOffsets(producer: Producer, consumer: Consumer): Promise<void> {
    const positions = consumer.assigned.map(async (one) => ({ ...one, offset: await consumer.position(one) }))
    await producer.sendOffsets(await Promise.all(positions), consumer)
  }

  #producer(name: string, make: () => Producer): Producer {
    const known = this.#producers.get(name)
    if (known !== undefined) return known
    const made = make()
    this.#producers.set(name, made)
    return made
  }

  async #run<T>(job: (client: Client) => Promise<T>): Promise<T> {
    try {
      return await job(this.#client!)
    } catch (error) {
      const said = error instanceof OwnError && error.cause instanceof KafkaError ? error.cause : error
      if (said instanceof KafkaError) throw new ClientError(said.code, said.message)
      throw error instanceof OwnError ? new ClientError(null, error.message) : error
    }
  }
}

/** The default producer timing settings, with timeouts long enough for every scenario. */
const patience = { lingerMs: 0, maxBlockMs: 60_000, deliveryTimeoutMs: 120_000 }

/**
 * Returns the assignors to offer. `roundrobin` is also offered under KafkaJS's name for it, so that the two clients can
 * share a group.
 */
function assignorsOf({ assignor }: JoinOptions) {
  if (assignor !== 'roundrobin') return [assignor]
  return [assignors.roundrobin, { ...assignors.roundrobin, name: 'RoundRobinAssigner' }]
}

function outgoing({ partition, key, value, headers, timestamp }: OutgoingRecord): RecordToSend {
  return {
    partition,
    key,
    value,
    timestampMs: timestamp,
    headers: headers.map(([name, bytes]) => ({ key: name, value: bytes })),
  }
}

function incoming({ partition, offset, timestampMs, key, value, headers }: ConsumedRecord): IncomingRecord {
  return {
    partition,
    offset,
    timestamp: timestampMs,
    key: bufferOf(key),
    value: bufferOf(value),
    headers: headers.map((header) => [header.key, bufferOf(header.value)]),
  }
}

function bufferOf(bytes: Uint8Array | null): Buffer | null {
  return bytes === null ? null : Buffer.from(bytes)
}
