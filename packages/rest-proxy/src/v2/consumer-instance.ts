import type {
  Client,
  CommittedOffset,
  ConsumedRecord,
  Consumer,
  ConsumerOptions,
  OffsetToCommit,
  StartPosition,
  TopicPartition,
} from '@ottla/client'
import type { Logger } from '@ottla/platform'
import { rejection } from '../errors.ts'
import type { Format } from './formats.ts'
import type { RecordText } from './record-text.ts'
import type { TopicPattern } from './topic-pattern.ts'

export interface InstanceSettings {
  readonly format: Format
  readonly recordText: RecordText
  readonly isAutoCommit: boolean
  readonly autoCommitMs: number
  /** The default time that a read waits for records. */
  readonly timeoutMs: number
  readonly consumer: ConsumerOptions
}

export interface Read {
  readonly timeoutMs: number
  /** The maximum total size of keys and values. The first record is returned even if it is larger. */
  readonly bytesMax: number
  /** Whether the response is no longer needed. */
  readonly isAbandoned: () => boolean
}

/** The duration of each poll, which bounds how long a read takes to notice that its caller has disconnected. */
const POLL_SLICE_MS = 250

/**
 * A v2 consumer instance, driven by one HTTP request at a time. It manages commits itself and commits only records that
 * were returned in a response. The client's auto-commit would also commit records that are still buffered here.
 */
export class ConsumerInstance {
  readonly settings: InstanceSettings
  readonly #client: Client
  readonly #logger: Logger
  #consumer: Consumer
  #topics: readonly string[] = []
  #pattern: TopicPattern | undefined
  /** Records that were polled but not yet returned in a response. */
  #waiting: ConsumedRecord[] = []
  #committedMs: number

  constructor(client: Client, settings: InstanceSettings, logger: Logger) {
    this.settings = settings
    this.#client = client
    this.#logger = logger
    this.#consumer = this.#newConsumer()
    this.#committedMs = client.clock.monotonicMs()
  }

  get subscription(): readonly string[] {
    return this.#topics
  }

  get assignment(): TopicPartition[] {
    return this.#consumer.assigned
  }

  async subscribe(wanted: readonly string[] | TopicPattern): Promise<void> {
    if (!this.#isSubscribed && this.assignment.length > 0) {
      throw rejection('illegalState', 'the instance has partitions assigned manually; delete its subscription first')
    }
    this.#pattern = 'topicsIfDue' in wanted ? wanted : undefined
    await ('topicsIfDue' in wanted ? this.#followPattern() : this.#setTopics(wanted))
  }

  /** Removes the subscription and any manually assigned partitions. */
  async unsubscribe(): Promise<void> {
    this.#pattern = undefined
    await this.#recreateConsumer()
  }

  async assign(partitions: readonly TopicPartition[]): Promise<void> {
    if (this.#isSubscribed) throw rejection('illegalState', 'the instance has a subscription; delete it first')
    await this.#consumer.assign(partitions)
  }

  async seek(targets: readonly (TopicPartition & { readonly to: StartPosition })[]): Promise<void> {
    const assigned = new Set(this.assignment.map(partitionKey))
    const foreign = targets.find((target) => !assigned.has(partitionKey(target)))
    if (foreign !== undefined)
      throw rejection('illegalState', `${partitionKey(foreign)} is not assigned to this instance`)
    for (const target of targets) {
      await this.#consumer.seek(target, target.to)
      this.#dropWaiting([target])
    }
  }

  /** Reads the next records and returns them as a JSON array. */
  async read({ timeoutMs, bytesMax, isAbandoned }: Read): Promise<string> {
    if (!this.#isSubscribed && this.assignment.length === 0) {
      throw rejection('illegalState', 'the instance has neither a subscription nor assigned partitions')
    }
    const { clock } = this.#client
    const deadlineMs = clock.monotonicMs() + timeoutMs
    if (clock.monotonicMs() - this.#committedMs >= this.settings.autoCommitMs) await this.#autoCommit(this.assignment)
    while (this.#waiting.length === 0 && !isAbandoned()) {
      await this.#followPattern()
      await this.#poll(Math.min(POLL_SLICE_MS, deadlineMs - clock.monotonicMs()))
      if (clock.monotonicMs() >= deadlineMs) break
    }
    const waiting = this.#waiting
    const texts = await this.#textsOf(waiting, bytesMax)
    // Partitions may have been lost while a schema was looked up.
    if (isAbandoned() || waiting !== this.#waiting) return '[]'
    waiting.splice(0, texts.length)
    return `[${texts.join(',')}]`
  }

  /** Commits the given offsets, or else the offsets of all records returned so far. */
  async commit(offsets?: readonly OffsetToCommit[]): Promise<void> {
    const wanted = offsets ?? (await Promise.all(this.#positionsOf(this.assignment)))
    if (wanted.length > 0) await this.#consumer.commit(wanted)
  }

  committed(partitions: readonly TopicPartition[] | undefined): Promise<CommittedOffset[]> {
    return this.#consumer.committed(partitions)
  }

  async close(): Promise<void> {
    // Closing revokes the partitions, which triggers the auto-commit.
    await this.#consumer.close({ timeoutMs: 0 })
  }

  get #isSubscribed(): boolean {
    return this.#topics.length > 0 || this.#pattern !== undefined
  }

  #newConsumer(): Consumer {
    return this.#client.consumer({
      ...this.settings.consumer,
      'enable.auto.commit': false,
      onRevoked: async (partitions) => {
        await this.#autoCommit(partitions)
        this.#dropWaiting(partitions)
      },
      onLost: (partitions) => this.#dropWaiting(partitions),
    })
  }

  async #recreateConsumer(): Promise<void> {
    await this.close()
    this.#consumer = this.#newConsumer()
    this.#topics = []
    this.#waiting = []
  }

  async #followPattern(): Promise<void> {
    const topics = await this.#pattern?.topicsIfDue(this.#client)
    if (topics !== undefined) await this.#setTopics(topics)
  }

  async #setTopics(topics: readonly string[]): Promise<void> {
    if (topics.join() === this.#topics.join()) return
    if (topics.length === 0) return this.#recreateConsumer()
    this.#consumer.subscribe(topics)
    this.#topics = topics
    // Discard the buffered records of topics that are no longer subscribed, by seeking back to the first record that
    // was not returned. The rebalance then commits that position.
    const dropped = this.assignment.filter(({ topic }) => !topics.includes(topic))
    await this.seek((await Promise.all(this.#positionsOf(dropped))).map((one) => ({ ...one, to: one.offset })))
  }

  async #poll(timeoutMs: number): Promise<void> {
    if (this.#pattern !== undefined && this.#topics.length === 0) await this.#client.clock.sleep(Math.max(timeoutMs, 0))
    else this.#waiting = await this.#consumer.poll({ timeoutMs })
  }

  /**
   * Formats records up to `bytesMax`. An undecodable record ends this response and fails the next one, so it is never
   * skipped silently.
   */
  async #textsOf(records: readonly ConsumedRecord[], bytesMax: number): Promise<string[]> {
    const texts: string[] = []
    let bytes = 0
    for (const record of records) {
      bytes += (record.key?.length ?? 0) + (record.value?.length ?? 0)
      if (bytes > bytesMax && texts.length > 0) break
      try {
        const text = this.settings.recordText(record)
        texts.push(typeof text === 'string' ? text : await text)
      } catch (error) {
        if (texts.length === 0) throw error
        break
      }
    }
    return texts
  }

  #positionsOf(partitions: readonly TopicPartition[]): Promise<OffsetToCommit>[] {
    const firstWaiting = new Map(this.#waiting.toReversed().map((record) => [partitionKey(record), record.offset]))
    const positionOf = async ({ topic, partition }: TopicPartition) => {
      const offset =
        firstWaiting.get(partitionKey({ topic, partition })) ?? (await this.#consumer.position({ topic, partition }))
      return { topic, partition, offset }
    }
    return partitions.map(positionOf)
  }

  /**
   * Commits if auto-commit is enabled. A failure is only logged: as with Java's consumer, some records are delivered
   * again.
   */
  async #autoCommit(partitions: readonly TopicPartition[]): Promise<void> {
    if (!this.settings.isAutoCommit) return
    this.#committedMs = this.#client.clock.monotonicMs()
    try {
      // A partition whose position was never resolved has no offset to commit, and is skipped.
      const found = await Promise.allSettled(this.#positionsOf(partitions))
      await this.commit(found.flatMap((one) => (one.status === 'fulfilled' ? one.value : [])))
    } catch (error) {
      this.#logger.warn({ error, groupId: this.settings.consumer['group.id'] }, 'a consumer instance could not commit')
    }
  }

  #dropWaiting(partitions: readonly TopicPartition[]): void {
    const places = new Set(partitions.map(partitionKey))
    this.#waiting = this.#waiting.filter((record) => !places.has(partitionKey(record)))
  }
}

function partitionKey({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`
}
