import type { Client } from '@ottla/client'
import { type Clock, type Logger, Mutex, type Timer } from '@ottla/platform'
import { KeySpellings } from './key-spellings.ts'
import type { Leadership } from './nodes/leadership.ts'
import type { Change, TopicRecord } from './registry/records.ts'
import { SchemasTopic } from './schemas-topic.ts'
import { ReplacedError, SchemasWriter } from './schemas-writer.ts'

/** State that is built from the records of a topic. */
export interface TopicState {
  /** Applies a record. An invalid record changes nothing, and the reason is returned. */
  apply(record: TopicRecord): string | undefined
  /** Returns the records that must precede a change, so that compaction does not alter the state. */
  findSafeguards?(change: readonly TopicRecord[]): TopicRecord[]
}

export interface TopicStoreOptions<State> {
  readonly client: Client
  readonly topic: string
  readonly replicationFactor?: number | undefined
  readonly state: State
  /** A record that changes nothing on any node. */
  readonly noop: TopicRecord
  /** Returns the leader election, or undefined before this node has joined the group. */
  readonly leadership: () => Leadership | undefined
  readonly clock: Clock
  readonly logger: Logger
}

/** Thrown when a change must be made by the leader. */
export class NotLeaderError extends Error {}

/**
 * Brokers expire a transactional ID after seven idle days, which would end the fencing, so the epoch is renewed daily.
 */
const RENEW_AFTER_MS = 24 * 60 * 60 * 1000
const REPAIRS_PER_BATCH = 500

/** State that is stored in a topic. Every node reads it, and only the leader changes it. */
export class TopicStore<State extends TopicState> {
  readonly state: State
  readonly #options: TopicStoreOptions<State>
  #topic!: SchemasTopic
  #writer!: SchemasWriter
  readonly #spellings = new KeySpellings()
  readonly #changes = new Mutex()
  /**
   * The status of this node's producer epoch. `none`: another node may have written since. `uncertain`: a write by this
   * node failed but may still be in the topic. `current`: this node is the only writer and has read all records.
   */
  #epoch: 'none' | 'uncertain' | 'current' = 'none'
  /** The leadership term in which the epoch was started. */
  #term = 0
  #renewal: Timer | undefined

  /** Opens the store, and resolves when the topic has been read to the end. */
  static async open<State extends TopicState>(options: TopicStoreOptions<State>): Promise<TopicStore<State>> {
    const store = new TopicStore(options)
    const { client, topic, state, clock, logger } = options
    store.#topic = await SchemasTopic.open({
      client,
      topic,
      replicationFactor: options.replicationFactor,
      logger,
      apply: (record, offset) => {
        store.#spellings.apply(record)
        const problem = state.apply(record)
        if (problem !== undefined)
          logger.warn({ topic, offset, problem }, "skipped an invalid record in the registry's topic")
      },
    })
    store.#writer = new SchemasWriter({ client, topic, topicId: store.#topic.id, clock })
    return store
  }

  private constructor(options: TopicStoreOptions<State>) {
    this.#options = options
    this.state = options.state
  }

  /**
   * Computes a change from the current state, writes its records, and resolves when they have been read back. A change
   * that needs no records, such as registering an existing schema, returns immediately on any node. Rejects with a
   * `NotLeaderError` if another node must handle it.
   */
  async change<Answer>(decide: (state: State) => Change<Answer>): Promise<Answer> {
    if (this.#options.leadership()?.isSelf !== true) return this.#decideAsFollower(decide)
    if (this.#hasEpoch) {
      const { records, answer } = decide(this.state)
      if (records.length === 0) return answer
    }
    return this.#changes.runExclusive(() => this.#write(decide))
  }

  /** Applies all changes that any node has acknowledged. Returns false if the brokers do not respond in time. */
  async catchUp(): Promise<boolean> {
    return this.#hasEpoch || this.#topic.catchUp()
  }

  /** Protects the deletions of earlier leaders from compaction, without waiting for the next change. */
  repair(): void {
    if (this.#complete([]).length > 0) this.#renew()
  }

  /** Resolves when the changes in flight are complete. The topic is still being read. */
  async finishChanges(): Promise<void> {
    this.#renewal?.cancel()
    await this.#changes.idle()
  }

  async close(): Promise<void> {
    await this.finishChanges()
    await this.#topic.close()
  }

  /** Whether this node's epoch is from the current leadership term. Otherwise another node may have written since. */
  get #hasEpoch(): boolean {
    return this.#epoch === 'current' && this.#term === this.#options.leadership()?.term
  }

  /**
   * Handles a change on a follower, which can complete it only if no records must be written. If `decide` throws, the
   * leader must decide instead, because the follower's state may be out of date.
   */
  #decideAsFollower<Answer>(decide: (state: State) => Change<Answer>): Answer {
    let change: Change<Answer>
    try {
      change = decide(this.state)
    } catch (cause) {
      throw new NotLeaderError('the leader has to decide', { cause })
    }
    if (change.records.length > 0) throw new NotLeaderError('the leader has to write')
    return change.answer
  }

  #complete(records: readonly TopicRecord[]): TopicRecord[] {
    return this.#spellings.complete([...(this.state.findSafeguards?.(records) ?? []), ...records])
  }

  async #write<Answer>(decide: (state: State) => Change<Answer>): Promise<Answer> {
    const leadership = this.#options.leadership()
    if (leadership?.isSelf !== true) throw new NotLeaderError('another registry node has become the leader')
    try {
      if (!this.#hasEpoch) await this.#beginEpoch(leadership.term)
      // Call `decide` again now that the mutex is held, because earlier changes may have altered the state.
      const { records, answer } = decide(this.state)
      // A registry that was taken over may need more repairs than fit into one batch.
      const repairs = this.#complete([])
      for (let start = 0; start < repairs.length; start += REPAIRS_PER_BATCH) {
        await this.#append(repairs.slice(start, start + REPAIRS_PER_BATCH))
      }
      if (records.length > 0) await this.#append(this.#complete(records))
      return answer
    } catch (error) {
      if (!(error instanceof ReplacedError)) throw error
      this.#epoch = 'none'
      leadership.resign()
      throw new NotLeaderError('another registry node is the leader', { cause: error })
    }
  }

  /**
   * Starts a new epoch and writes a no-op record. After that record, no write by an older leader can reach the topic,
   * nor a write by this node that appeared to fail. Once it is read back, this node knows every ID that was assigned.
   */
  async #beginEpoch(term: number): Promise<void> {
    await this.#writer.begin({ isOwn: this.#epoch !== 'none' && this.#term === term })
    this.#term = term
    await this.#append([this.#options.noop])
    this.#epoch = 'current'
    this.#renewal?.cancel()
    this.#renewal = this.#options.clock.setTimer(RENEW_AFTER_MS, () => this.#renew())
  }

  #renew(): void {
    const write = () => {
      if (this.#epoch === 'current') this.#epoch = 'uncertain'
      return this.#write(() => ({ records: [], answer: undefined }))
    }
    this.#changes.runExclusive(write).catch((error: unknown) => {
      if (error instanceof NotLeaderError) return
      const { topic, logger } = this.#options
      logger.warn({ topic, error }, 'could not renew the producer epoch for the topic; the next write will retry')
    })
  }

  async #append(records: readonly TopicRecord[]): Promise<void> {
    try {
      await this.#topic.caughtUpWith(await this.#writer.append(records))
    } catch (error) {
      this.#epoch = 'uncertain'
      await this.#topic.throwIfDeleted()
      throw error
    }
  }
}
