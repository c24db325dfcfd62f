import type { Client, ConsumedRecord, MetadataSnapshot } from '@ottla/client'
import { CompactedTopicReader, isReplaced } from '@ottla/client/parts'
import { endsWithin, type Logger, Mutex, nextTurn } from '@ottla/platform'
import { KafkaError, type Uuid } from '@ottla/protocol'
import type { TopicRecord } from './registry/records.ts'
import { RegistryError } from './registry/registry-error.ts'

export interface SchemasTopicOptions {
  readonly client: Client
  readonly topic: string
  readonly replicationFactor?: number | undefined
  readonly logger: Logger
  /** Called for each record in order, including those that this node wrote. */
  readonly apply: (record: TopicRecord, offset: number) => void
}

const WAIT_FOR_BROKERS_MS = 30_000
const READ_BACK_WITHIN_MS = 30_000
const CATCH_UP_WITHIN_MS = 2_000
const DELETED_TOPIC_ADVICE = 'The registry still serves reads, but accepts no changes. Restart it to start again'

/** Reads the registry's topic from the beginning, and follows it for as long as the registry runs. */
export class SchemasTopic {
  /** The topic ID, or undefined if the brokers are too old to support topic IDs. */
  readonly id: Uuid | undefined
  readonly #options: SchemasTopicOptions
  readonly #reader: CompactedTopicReader
  readonly #stopWatching: () => void
  readonly #reads = new Mutex()
  #nextRead: Promise<void> | undefined

  /** Creates the topic if it does not exist, and resolves when it has been read to the end. */
  static async open(options: SchemasTopicOptions): Promise<SchemasTopic> {
    const topic = new SchemasTopic(options, await prepareTopic(options))
    try {
      await topic.#reader.readToEnd()
    } catch (error) {
      await topic.close()
      throw error
    }
    return topic
  }

  private constructor(options: SchemasTopicOptions, id: Uuid | undefined) {
    const { client, topic, logger } = options
    this.#options = options
    this.id = id
    this.#stopWatching = client.cluster.onMetadata((metadata) => this.#logIfDeleted(metadata))
    const apply = (record: ConsumedRecord) => this.#apply(record)
    this.#reader = new CompactedTopicReader(client, {
      topic,
      partitionCount: 1,
      isolationLevel: 'read_uncommitted',
      apply,
      logger,
      // Do not skip an invalid record, because the leader would then assign schema IDs from an incomplete state.
      stopsAtInvalidRecord: true,
      onGap: ({ code, detail }) => {
        // The metadata has shown a new topic already.
        if (code !== 'TOPIC_RECREATED')
          logger.error({ topic, code, cause: detail }, 'the registry may differ from its topic; restart all its nodes')
        return 'continue'
      },
    })
  }

  /** Resolves when everything up to this offset has been applied. */
  async caughtUpWith(offset: number): Promise<void> {
    if (await this.#reader.waitForRecord(0, offset, READ_BACK_WITHIN_MS)) return
    throw new RegistryError(
      'storeTimedOut',
      `The records written to ${this.#options.topic} could not be read back in time`,
    )
  }

  /** Reads to the current end, and returns whether that succeeded in time. Callers share one waiting lookup. */
  async catchUp(): Promise<boolean> {
    const { client, topic, logger } = this.#options
    this.#nextRead ??= this.#reads.runExclusive(async () => {
      await nextTurn(client.clock)
      this.#nextRead = undefined
      await this.#reader.readToEnd()
    })
    return endsWithin(client.clock, CATCH_UP_WITHIN_MS, this.#nextRead).catch((error: unknown) => {
      logger.debug({ topic, error }, 'could not read to the end of the topic')
      return false
    })
  }

  /** Throws if the topic has been deleted or recreated since the registry started. */
  async throwIfDeleted(): Promise<void> {
    const { client, topic } = this.#options
    try {
      await client.topic(topic, { fresh: true })
    } catch (cause) {
      // Any other error does not show that the topic was deleted.
      if (!(cause instanceof KafkaError) || cause.errorName !== 'UNKNOWN_TOPIC_OR_PARTITION') return
      throw new RegistryError(
        'storeFailed',
        `The topic ${topic} was deleted while the registry was running. ${DELETED_TOPIC_ADVICE}`,
        { cause },
      )
    }
    if (!isReplaced(client, { topic, topicId: this.id })) return
    throw new RegistryError(
      'storeFailed',
      `The topic ${topic} was deleted and recreated while the registry was running. ${DELETED_TOPIC_ADVICE}`,
    )
  }

  close(): Promise<void> {
    this.#stopWatching()
    return this.#reader.close()
  }

  #apply({ key, value, offset, timestampMs }: ConsumedRecord): void {
    const { client, topic, apply } = this.#options
    // Ignore records from a recreated topic of the same name, because they do not belong to the current state.
    if (key === null || isReplaced(client, { topic, topicId: this.id })) return
    apply({ key: textOf(key), value: value === null ? null : textOf(value), timestampMs }, offset)
  }

  #logIfDeleted(metadata: MetadataSnapshot): void {
    const { topic, logger } = this.#options
    const isMissing = isNamed(metadata.errors.get(topic), 'UNKNOWN_TOPIC_OR_PARTITION')
    if (!isMissing && !isReplaced({ metadata }, { topic, topicId: this.id })) return
    this.#stopWatching()
    logger.error({ topic }, `The topic ${topic} was deleted while the registry was running. ${DELETED_TOPIC_ADVICE}`)
  }
}

/**
 * Creates or checks the topic. It must be compacted, or schemas would be lost. It must have exactly one partition, or
 * the order of its records would be lost.
 */
async function prepareTopic(options: SchemasTopicOptions): Promise<Uuid | undefined> {
  const { client, topic } = options
  const find = () => client.retrying(() => client.topic(topic, { fresh: true }))
  // Look the topic up first, because a principal that may use it need not have permission to create topics.
  const known = await client.topic(topic, { fresh: true }).catch((error: unknown) => {
    if (isNamed(error, 'UNKNOWN_TOPIC_OR_PARTITION')) return undefined
    throw rejection(error, `The topic ${topic} cannot be read; this login needs Read and Write on it`)
  })
  // `find` retries, because a broker may learn of a new topic later than the controller.
  if (known === undefined && (await createTopic(options))) return (await find()).id
  const { id, partitions } = known ?? (await find())
  if (partitions.length !== 1) {
    throw new RegistryError(
      'storeFailed',
      `The topic ${topic} has ${partitions.length} partitions, but must have exactly one`,
    )
  }
  await checkPolicy(options)
  return id
}

/** Creates the topic. Returns false if another node created it first. */
async function createTopic(options: SchemasTopicOptions): Promise<boolean> {
  const { client, topic } = options
  const wanted = { name: topic, partitions: 1, replicationFactor: await chooseReplicationFactor(options) }
  const [created] = await client.admin.topics.create([{ ...wanted, configs: { 'cleanup.policy': 'compact' } }])
  if (created?.error === undefined) return true
  if (isNamed(created.error, 'TOPIC_ALREADY_EXISTS')) return false
  const advice =
    'grant this login the Create permission on it, or create it with one partition and cleanup.policy=compact'
  throw rejection(created.error, `There is no topic ${topic}, and it cannot be created; ${advice}`)
}

/**
 * Chooses the replication factor of a new topic. If one is configured, waits for that many brokers: when all services
 * start at once, the first broker responds before the others have registered.
 */
async function chooseReplicationFactor({
  client,
  topic,
  replicationFactor,
  logger,
}: SchemasTopicOptions): Promise<number> {
  const countBrokers = async () => (await client.admin.cluster.describe()).brokers.length
  let brokers = await countBrokers()
  if (replicationFactor === undefined) return Math.min(brokers, 3)
  for (let waitedMs = 0; brokers < replicationFactor && waitedMs < WAIT_FOR_BROKERS_MS; waitedMs += 500) {
    await client.clock.sleep(500)
    brokers = await countBrokers()
  }
  if (brokers < replicationFactor) {
    logger.warn(
      { topic, replicationFactor, brokers },
      'too few brokers are running; the topic gets fewer replicas than configured',
    )
  }
  return Math.min(brokers, replicationFactor)
}

async function checkPolicy({ client, topic, logger }: SchemasTopicOptions): Promise<void> {
  const wanted = { names: ['cleanup.policy'] }
  const [described] = await client.admin.configs.describe([{ type: 'topic', name: topic }], wanted)
  if (described?.error !== undefined) {
    logger.warn(
      { topic, error: described.error },
      'could not check that the topic is compacted, because this login cannot describe its configs',
    )
    return
  }
  const policy = described?.settings[0]?.value
  if (policy === 'compact') return
  const text = `The topic ${topic} has cleanup.policy=${policy}, which deletes schemas; set it to compact`
  throw new RegistryError('storeFailed', text)
}

function isNamed(error: unknown, name: KafkaError['errorName']): boolean {
  return error instanceof KafkaError && error.errorName === name
}

function rejection(cause: unknown, text: string): unknown {
  if (!(cause instanceof KafkaError)) return cause
  return new RegistryError('storeFailed', `${text}: ${cause.errorName}`, { cause })
}

const decoder = new TextDecoder()

function textOf(bytes: Uint8Array): string {
  return decoder.decode(bytes)
}
