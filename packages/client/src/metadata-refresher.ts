import type { Clock } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import type { Connection } from './connection/connection.ts'
import type { ClusterMetadata } from './metadata.ts'

export interface RefreshOptions {
  /** The topics whose metadata to fetch. */
  readonly topics: Iterable<string> | 'all'
  /** Whether the broker may create a topic that does not exist. */
  readonly allowAutoTopicCreation?: boolean
}

/** The topics of the next metadata request, and the promise that its callers share. */
interface Round {
  readonly topics: Set<string>
  /** Topics to auto-create. They need a separate request, because the flag applies to a whole request. */
  readonly toCreate: Set<string>
  isForAll: boolean
  readonly done: Promise<void>
  readonly resolve: () => void
  readonly reject: (error: unknown) => void
}

/** Fetches metadata with one request in flight, and merges all calls made meanwhile into the next request. */
export class MetadataRefresher {
  readonly #metadata: ClusterMetadata
  readonly #clock: Clock
  readonly #backoffMs: number
  readonly #connection: () => Promise<Connection>
  readonly #rebootstrapAfterMs: number
  /** The time of the first failure since the last successful response. */
  #failingSinceMs: number | undefined
  #next: Round | undefined
  #isRunning = false
  /** The topics of the last metadata request. A new request that adds no other topic waits for the backoff. */
  #lastTopics: ReadonlySet<string> = new Set()
  #lastAtMs = Number.NEGATIVE_INFINITY

  constructor(
    metadata: ClusterMetadata,
    options: {
      readonly clock: Clock
      readonly backoffMs: number
      readonly connection: () => Promise<Connection>
      /** Returns to the bootstrap servers after this long without metadata (KIP-1102). */
      readonly rebootstrapAfterMs?: number
    },
  ) {
    this.#metadata = metadata
    this.#clock = options.clock
    this.#backoffMs = options.backoffMs
    this.#connection = options.connection
    this.#rebootstrapAfterMs = options.rebootstrapAfterMs ?? Number.POSITIVE_INFINITY
  }

  refresh({ topics, allowAutoTopicCreation = false }: RefreshOptions): Promise<void> {
    this.#next ??= newRound()
    const round = this.#next
    if (topics === 'all') round.isForAll = true
    else for (const topic of topics) (allowAutoTopicCreation ? round.toCreate : round.topics).add(topic)
    if (!this.#isRunning) void this.#run()
    return round.done
  }

  async #run(): Promise<void> {
    this.#isRunning = true
    while (this.#next !== undefined) {
      await this.#backOff(this.#next)
      // Calls made during the backoff share this request; later calls share the next request.
      const round = this.#next
      this.#next = undefined
      try {
        await this.#ask(round)
        round.resolve()
      } catch (error) {
        round.reject(error)
      }
      this.#lastAtMs = this.#clock.monotonicMs()
      this.#lastTopics = new Set([...round.topics, ...round.toCreate])
    }
    this.#isRunning = false
  }

  /** Waits for the backoff, unless the next metadata request includes a topic that the last request did not. */
  async #backOff({ topics, toCreate }: Round): Promise<void> {
    const delayMs = this.#lastAtMs + this.#backoffMs - this.#clock.monotonicMs()
    const isNew = (topic: string) => !this.#lastTopics.has(topic)
    if (delayMs <= 0 || [...topics].some(isNew) || [...toCreate].some(isNew)) return
    await this.#clock.sleep(delayMs)
  }

  async #ask({ topics, toCreate, isForAll }: Round): Promise<void> {
    const connection = await this.#connection()
    try {
      if (isForAll) await this.#metadata.ask(connection, null)
      else if (topics.size > 0 || toCreate.size === 0) await this.#metadata.ask(connection, [...topics])
      if (toCreate.size > 0) await this.#metadata.ask(connection, [...toCreate], { allowAutoTopicCreation: true })
      this.#failingSinceMs = undefined
    } catch (error) {
      const nowMs = this.#clock.monotonicMs()
      this.#failingSinceMs ??= nowMs
      const isSilent = nowMs - this.#failingSinceMs >= this.#rebootstrapAfterMs
      // The broker has left the cluster, or accepts connections but returns no metadata: start again from the bootstrap
      // servers.
      if (isSilent || (error instanceof KafkaError && error.errorName === 'REBOOTSTRAP_REQUIRED')) {
        this.#failingSinceMs = undefined
        this.#metadata.replace(this.#metadata.snapshot.withoutBrokers())
        connection.close()
      }
      throw error
    }
  }
}

function newRound(): Round {
  let resolve: () => void = () => undefined
  let reject: (error: unknown) => void = () => undefined
  const done = new Promise<void>((...settle) => {
    ;[resolve, reject] = settle
  })
  // Avoid an unhandled rejection: callers await their own promises derived from this one.
  done.catch(() => undefined)
  return { topics: new Set(), toCreate: new Set(), isForAll: false, done, resolve, reject }
}
