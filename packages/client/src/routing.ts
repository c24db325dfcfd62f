import type { Clock, Logger, Random } from '@ottla/platform'
import type { ApiSpec, MessageInput } from '@ottla/protocol'
import type { Connection, SendOptions } from './connection/connection.ts'
import type { ConnectionPurpose } from './connection/pool.ts'
import type { ClusterMetadata, TopicMetadata } from './metadata.ts'

/** Routes requests to brokers for readers and the admin. `Client` implements it. */
export interface Router {
  readonly clock: Clock
  readonly random: Random
  readonly logger?: Logger | undefined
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
  topic(name: string, options?: { allowAutoTopicCreation?: boolean; fresh?: boolean }): Promise<TopicMetadata>
  /** Runs `attempt` and retries it after retriable errors. */
  retrying<T>(attempt: () => Promise<T>): Promise<T>
}
