import type { Client, ConsumedRecord, ProducedRecord, Producer, RecordToSend, Serde, Topic } from '@ottla/client'
import { untilAllBrokersSee } from '../broker-views.ts'
import { checkNames, stringifySettings, type TopicOptions } from '../options.ts'
import { only, type TestContext } from '../test-context.ts'
import { type Condition, expectThat, type Verdict, type WaitOptions } from '../waiting.ts'
import { checkPattern, type RecordPattern } from './record-patterns.ts'
import { containsRecord, hasRecords } from './record-verdicts.ts'
import { type Content, contentOf, lineOf, serialize, type TestRecord } from './test-record.ts'

/**
 * A record to produce. A string is short for `{ value: string }`. Without a serde, objects and numbers are written as
 * JSON.
 */
export type NewRecord<K = unknown, V = unknown> = RecordToSend<K, V> | (string extends V ? string : never)

/** Options for reading a test topic. */
export interface ReadOptions {
  /** The isolation level. The default, `read-committed`, omits records of open and aborted transactions. */
  readonly isolation?: 'read-committed' | 'read-uncommitted'
}

/** Options of `expectRecords` and `toHaveRecords`. */
export interface ExpectRecordsOptions extends ReadOptions, WaitOptions {
  /**
   * With `partition`, the default, the records of each partition must be in the expected order. `any` ignores order.
   */
  readonly order?: 'partition' | 'any'
}

const plain: Serde<unknown> = { serialize, deserialize: contentOf }
const producers = new WeakMap<Client, Producer>()

/** A test's handle on a topic, for producing records and asserting on its content. */
export class TestTopic<K = Content, V = Content, Input = NewRecord> {
  /** The name of the topic. */
  readonly name: string
  readonly #context: TestContext
  readonly #typed: Topic<unknown, unknown>
  readonly #options: TopicOptions

  /** @internal */
  constructor(context: TestContext, topic: string | Topic<K, V>, options: TopicOptions) {
    checkNames('a topic', options, ['partitions', 'replicationFactor', 'settings'])
    this.#context = context
    this.#typed = typeof topic === 'string' ? { name: topic, key: plain, value: plain } : topic
    this.#options = options
    this.name = this.#typed.name
  }

  /** Creates the topic unless it exists. `produce` does this too. */
  async create(): Promise<this> {
    const { name } = this
    const { settings, ...shape } = this.#options
    const client = await this.#context.client()
    if ((await this.#partitions(client)).length === 0) {
      const outcomes = await client.admin.topics.create([{ name, ...shape, configs: stringifySettings(settings) }])
      if (outcomes[0]?.error?.errorName !== 'TOPIC_ALREADY_EXISTS') only(outcomes)
      await untilAllBrokersSee(
        this.#context,
        `all brokers to know topic ${name}`,
        [name],
        ({ topics: [seen] }) => seen?.errorCode === 0,
      )
    }
    const count = (await this.#partitions(client)).length
    if (count !== (shape.partitions ?? count)) {
      throw new Error(`topic ${name} exists with a partition count of ${count}, not ${shape.partitions}`)
    }
    return this
  }

  /**
   * Produces records, given as arguments or as an array. Resolves with their partitions and offsets once all in-sync
   * replicas have them.
   */
  async produce(...records: readonly (Input | readonly Input[])[]): Promise<ProducedRecord[]> {
    const toSend = (records as readonly unknown[]).flat().map(recordToSend)
    await this.create()
    const client = await this.#context.client()
    const producer = producers.get(client) ?? client.producer({ lingerMs: 0 })
    producers.set(client, producer)
    return toSend.length === 0 ? [] : producer.send(this.#typed, toSend)
  }

  /** Reads the topic's current records, ordered by partition and offset. A topic that does not exist has none. */
  records(options: ReadOptions = {}): Promise<TestRecord<K, V>[]> {
    return this.#reader(options)()
  }

  /** Waits until the topic contains exactly these records, or this many. */
  async expectRecords(
    expected: number | readonly RecordPattern[],
    options?: ExpectRecordsOptions,
  ): Promise<TestRecord<K, V>[]> {
    return expectThat(this.hasRecords(expected, options))
  }

  /** Waits until the topic contains a matching record, and resolves with it. */
  async expectRecord(pattern: RecordPattern, options?: ReadOptions & WaitOptions): Promise<TestRecord<K, V>> {
    return expectThat(this.containsRecord(pattern, options))
  }

  /** Formats the records one per line, without timestamps, for `toMatchSnapshot`. */
  async snapshot(options?: ReadOptions): Promise<string> {
    return (await this.records(options)).map((record) => lineOf(record, Number.POSITIVE_INFINITY)).join('\n')
  }

  /** @internal */
  hasRecords(expected: number | readonly RecordPattern[], options: ExpectRecordsOptions = {}) {
    if (typeof expected !== 'number' && !Array.isArray(expected)) {
      throw new TypeError('the expected records must be an array or a count')
    }
    if (typeof expected !== 'number') expected.forEach(checkPattern)
    const { order = 'partition', ...rest } = options
    return this.#condition(rest, (records) => hasRecords(this.name, records, expected, order))
  }

  /** @internal */
  containsRecord(pattern: RecordPattern, options: ReadOptions & WaitOptions = {}) {
    checkPattern(pattern)
    return this.#condition(options, (records) => containsRecord(this.name, records, pattern))
  }

  #condition<Value>(
    options: ReadOptions & WaitOptions,
    judge: (records: TestRecord<K, V>[]) => Verdict<Value>,
  ): Condition<Value> {
    checkNames('an expectation', options, ['timeout', 'isolation'])
    const read = this.#reader(options)
    return { timeout: options.timeout ?? this.#context.timeout, look: async () => judge(await read()) }
  }

  /**
   * Returns a function that reads the topic from the start each time, because retention and compaction may remove
   * records.
   */
  #reader({ isolation = 'read-committed' }: ReadOptions): () => Promise<TestRecord<K, V>[]> {
    const readPartition = async (client: Client, partition: number): Promise<TestRecord<K, V>[]> => {
      const records: TestRecord<K, V>[] = []
      const reader = client.read({
        topic: this.name,
        partition,
        isolation,
        from: 'earliest',
        until: 'end',
        maxWaitMs: 0,
      })
      try {
        for await (const record of reader) records.push(await this.#decode(record))
      } catch (error) {
        if (errorNameOf(error) === 'OFFSET_OUT_OF_RANGE') return readPartition(client, partition)
        throw error
      }
      return records
    }
    return async () => {
      const client = await this.#context.client()
      const partitions = await this.#partitions(client)
      return (await Promise.all(partitions.map((partition) => readPartition(client, partition)))).flat()
    }
  }

  async #decode(record: ConsumedRecord): Promise<TestRecord<K, V>> {
    const { topic, partition, offset, timestampMs, headers } = record
    const decode = (part: 'key' | 'value') =>
      record[part] && this.#typed[part].deserialize(record[part], { topic, part }, headers)
    return {
      partition,
      offset,
      timestampMs,
      key: (await decode('key')) as K | null,
      value: (await decode('value')) as V | null,
      headers: Object.fromEntries(headers.map(({ key, value }) => [key, value && contentOf(value)])),
    }
  }

  async #partitions(client: Client): Promise<number[]> {
    const outcomes = await client.admin.topics.describe([this.name])
    if (outcomes[0]?.error?.errorName === 'UNKNOWN_TOPIC_OR_PARTITION') return []
    return only(outcomes)
      .partitions.map(({ partition }) => partition)
      .sort((left, right) => left - right)
  }
}

function errorNameOf(error: unknown): unknown {
  return (error as { errorName?: unknown } | undefined)?.errorName
}

function recordToSend(record: unknown): RecordToSend<unknown, unknown> {
  if (typeof record === 'string') return { value: record }
  if (typeof record !== 'object' || record === null || !('value' in record)) {
    throw new TypeError('a record is text, or an object with a value: write produce({ value: ... })')
  }
  checkNames('a record', record, ['key', 'value', 'headers', 'partition', 'timestampMs'])
  return record
}
