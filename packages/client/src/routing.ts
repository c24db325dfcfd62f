import type { Clock, Logger, Random } from '@ottla/platform'
import type { ApiSpec, MessageInput } from '@ottla/protocol'
import type { Connection, SendOptions } from './connection/connection.ts'
import type { ConnectionPurpose } from './connection/pool.ts'
import type { ClusterMetadata, TopicMetadata } from './metadata.ts'

/** Routes requests to brokers for readers and the admin. `Client` implements it. */
export interface Router {
  /** The source of the time and of timers. A simulation can replace it. */
  readonly clock: Clock
  /** The source of random numbers. A simulation can replace it. */
  readonly random: Random
  /** Receives the log messages. */
  readonly logger?: Logger | undefined
  /** The cached brokers, topics and leaders. */
  readonly metadata: ClusterMetadata
  /** Returns a connection to any broker. */
  anyConnection(): Promise<Connection>
  /** Returns a connection to one broker. */
  connectionTo(brokerId: number, purpose?: ConnectionPurpose): Promise<Connection>
  /** Returns a connection to a partition's leader. */
  leaderOf(topic: string, partition: number, purpose?: ConnectionPurpose): Promise<Connection>
  /** Sends a request that any broker can serve. */
  send<Request, Response>(
    api: ApiSpec<Request, Response>,
    request: MessageInput<Request>,
    options?: SendOptions,
  ): Promise<Response>
  /** Returns a topic's metadata, and fetches it if it is not cached or `fresh` is set. */
  topic(
    name: string,
    options?: {
      /** Whether the broker may create a topic that does not exist. */
      allowAutoTopicCreation?: boolean
      /** Asks a broker, even if the metadata is cached. */
      fresh?: boolean
    },
  ): Promise<TopicMetadata>
  /** Runs `attempt` and retries it after retriable errors. */
  retrying<T>(attempt: () => Promise<T>): Promise<T>
}
