import type { Client } from '@ottla/client'
import { type Clock, Lane, type Logger, type Timer } from '@ottla/platform'
import type { Leadership } from './nodes/leadership.ts'
import type { Change, TopicRecord } from './registry/records.ts'
import { SchemasTopic } from './schemas-topic.ts'
import { ReplacedError, SchemasWriter } from './schemas-writer.ts'

/** What the records of a topic add up to. */
export interface TopicState {
  /** Names what is wrong with a record that is not understood; such a one changes nothing. */
  apply(record: TopicRecord): string | undefined
}

export interface TopicStoreOptions<State> {
  readonly client: Client
  readonly topic: string
  readonly replicationFactor?: number | undefined
  readonly state: State
  /** A record that changes nothing on any node. */
  readonly noop: TopicRecord
  /** Which node writes; absent before this one has joined the others. */
  readonly leadership: () => Leadership | undefined
  readonly clock: Clock
  readonly logger: Logger
}

/** The change has to be made by the node that leads. */
export class NotLeaderError extends Error {}

/** Brokers forget a transactional id that nothing is asked of for seven days, and with it who may write. */
const RENEW_AFTER_MS = 24 * 60 * 60 * 1000

/** The state that a topic holds, and the one way to change it. Every node has the state; one of them changes it. */
export class TopicStore<State extends TopicState> {
  readonly state: State
  readonly #options: TopicStoreOptions<State>
  #topic!: SchemasTopic
  #writer!: SchemasWriter
  readonly #changes = new Lane()
  /**
   * `none`: another node may have written since. `uncertain`: a write of this one has failed, and may be in the topic all the same.
   */
  #epoch: 'none' | 'uncertain' | 'current' = 'none'
  /** The term of the leadership that the epoch was begun in. */
  #term = 0
  #renewal: Timer | undefined

  /** Resolves when all that is in the topic has been read. */
  static async open<State extends TopicState>(options: TopicStoreOptions<State>): Promise<TopicStore<State>> {
    const store = new TopicStore(options)
    const { client, topic, state, clock, logger } = options
    store.#topic = await SchemasTopic.open({
      client,
      topic,
      replicationFactor: options.replicationFactor,
      logger,
      apply: (record, offset) => {
        const problem = state.apply(record)
        if (problem !== undefined) logger.warn({ topic, offset, problem }, 'a record of the registry is left out')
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
   * Decides on the state as it is, and resolves when the records have come back from the topic. What needs none, such as a schema
   * that is registered already, waits for nothing, and any node answers it. Rejects with a `NotLeaderError` where another one has
   * to decide.
   */
  async change<Answer>(decide: (state: State) => Change<Answer>): Promise<Answer> {
    if (this.#options.leadership()?.isSelf !== true) return this.#decideAsFollower(decide)
    if (this.#hasEpoch) {
      const { records, answer } = decide(this.state)
      if (records.length === 0) return answer
    }
    return this.#changes.runExclusive(() => this.#write(decide))
  }

  /** Resolves when the changes under way are done; the topic is still read. */
  async finishChanges(): Promise<void> {
    this.#renewal?.cancel()
    await this.#changes.idle()
  }

  async close(): Promise<void> {
    await this.finishChanges()
    await this.#topic.close()
  }

  /** Another node may have written since the epoch that this one had. */
  get #hasEpoch(): boolean {
    return this.#epoch === 'current' && this.#term === this.#options.leadership()?.term
  }

  /** A follower may be behind by some records, so that its refusal means nothing. */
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

  async #write<Answer>(decide: (state: State) => Change<Answer>): Promise<Answer> {
    const leadership = this.#options.leadership()
    if (leadership?.isSelf !== true) throw new NotLeaderError('another registry leads by now')
    try {
      if (!this.#hasEpoch) await this.#beginEpoch(leadership.term)
      // The changes before this one may have changed what is to be done.
      const { records, answer } = decide(this.state)
      if (records.length > 0) await this.#append(records)
      return answer
    } catch (error) {
      if (!(error instanceof ReplacedError)) throw error
      this.#epoch = 'none'
      leadership.resign()
      throw new NotLeaderError('another registry writes', { cause: error })
    }
  }

  /**
   * From the first record of the new epoch on, nothing of an older leader can come into the topic, nor a write of this one that seemed
   * to have failed. A node that has read up to that record knows every id that was given.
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
      this.#epoch = 'uncertain'
      return this.#write(() => ({ records: [], answer: undefined }))
    }
    this.#changes.runExclusive(write).catch((error: unknown) => {
      if (error instanceof NotLeaderError) return
      const { topic, logger } = this.#options
      logger.warn({ topic, error }, 'the right to write to the topic could not be renewed; the next write tries again')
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
