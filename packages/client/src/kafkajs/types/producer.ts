import type { Logger, RetryOptions } from './config.ts'
import type { EventSource, EventsOfProducer, ProducerEvents } from './events.ts'
import type { ICustomPartitioner, Offsets, ProducerBatch, ProducerRecord, RecordMetadata } from './messages.ts'

/** The options of `kafka.producer`. Times are in milliseconds. */
export interface ProducerConfig {
  /** The partitioner. Defaults to `Partitioners.DefaultPartitioner`. */
  createPartitioner?: ICustomPartitioner
  /** Overrides the client's retry options. */
  retry?: RetryOptions
  /** How often to refresh metadata. Defaults to 300000. */
  metadataMaxAge?: number
  /** Lets the broker create missing topics. Defaults to true. */
  allowAutoTopicCreation?: boolean
  /** Prevents duplicates from retries, and requires `acks: -1`. Defaults to false. */
  idempotent?: boolean
  /** Enables `transaction`, and fences other producers with the same id. */
  transactionalId?: string
  /** How long a transaction may stay open. Defaults to 60000. */
  transactionTimeout?: number
  /** The maximum number of requests in flight to one broker. The default and limit is 5. */
  maxInFlightRequests?: number
}

/** The methods that producers and transactions share. */
export type Sender = {
  /** Sends messages to one topic. Resolves with one entry per partition, or none with `acks: 0`. */
  send(record: ProducerRecord): Promise<RecordMetadata[]>
  /** Sends messages to several topics. Resolves with one entry per partition, or none with `acks: 0`. */
  sendBatch(batch: ProducerBatch): Promise<RecordMetadata[]>
}

/** The KafkaJS-compatible producer. Create one with `kafka.producer()`. */
export type Producer = Sender &
  EventSource<EventsOfProducer> & {
    /** The event names for `on`. */
    readonly events: ProducerEvents
    /** Connects to the cluster. Call it before sending. */
    connect(): Promise<void>
    /** Waits for pending messages and closes all connections. */
    disconnect(): Promise<void>
    /** Returns the `idempotent` option. */
    isIdempotent(): boolean
    /** Begins a transaction. It requires `transactionalId`, and only one can be open at a time. */
    transaction(): Promise<Transaction>
    /** Returns the producer's logger. */
    logger(): Logger
  }

/** An open transaction. End it with `commit` or `abort`. */
export type Transaction = Sender & {
  /** Commits a group's offsets as part of the transaction. */
  sendOffsets(offsets: Offsets & { consumerGroupId: string }): Promise<void>
  /** Waits for all messages of the transaction and commits it. */
  commit(): Promise<void>
  /** Aborts the transaction. This is also allowed after a failed commit. */
  abort(): Promise<void>
  /** Returns false once `commit` or `abort` has been called. */
  isActive(): boolean
}
