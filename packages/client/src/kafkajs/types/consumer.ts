import type { GroupDescription } from './admin.ts'
import type { PartitionAssigner } from './assigner.ts'
import type { Logger, RetryOptions } from './config.ts'
import type { ConsumerEvents, EventSource, EventsOfConsumer } from './events.ts'
import type {
  KafkaMessage,
  Offsets,
  OffsetsByTopicPartition,
  TopicPartitionOffset,
  TopicPartitionOffsetAndMetadata,
  TopicPartitions,
} from './messages.ts'

/** The options of `kafka.consumer`. Times are in milliseconds. */
export interface ConsumerConfig {
  /** The consumer group to join. */
  groupId: string
  /** The assigners in order of preference. Defaults to round robin. */
  partitionAssigners?: PartitionAssigner[]
  /** How often to refresh metadata. Defaults to 300000. */
  metadataMaxAge?: number
  /** How long the coordinator keeps a member without heartbeats. Defaults to 30000. */
  sessionTimeout?: number
  /** How long the group waits for this member to rejoin. Defaults to 60000. */
  rebalanceTimeout?: number
  /** How often to send a heartbeat. Defaults to 3000, and must be below `sessionTimeout`. */
  heartbeatInterval?: number
  /** The maximum bytes per partition in a fetch response. Defaults to 1 MiB. */
  maxBytesPerPartition?: number
  /** The broker delays a fetch response until it has this many bytes. Defaults to 1. */
  minBytes?: number
  /** The maximum bytes per fetch response. Defaults to 10 MiB. */
  maxBytes?: number
  /** How long the broker may wait for `minBytes`. Defaults to 5000. */
  maxWaitTimeInMs?: number
  /** Overrides the client's retry options. They also apply to handlers that throw. */
  retry?: RetryOptions & { restartOnFailure?: (error: Error) => Promise<boolean> }
  /** Lets the broker create subscribed topics. Defaults to true. */
  allowAutoTopicCreation?: boolean
  /** Accepted for compatibility. It has no effect on a consumer. */
  maxInFlightRequests?: number
  /** Also delivers the messages of open and aborted transactions. Defaults to false. */
  readUncommitted?: boolean
  /** The consumer's rack, for fetching from a nearby replica. */
  rackId?: string
}

/** The messages of one partition from one fetch. */
export type Batch = {
  topic: string
  partition: number
  highWatermark: string
  messages: KafkaMessage[]
  /** Whether the batch has no messages. */
  isEmpty(): boolean
  /** Returns the offset of the first message, or `null` if the batch is empty. */
  firstOffset(): string | null
  /** Returns the batch's last offset, which may be a transaction marker. */
  lastOffset(): string
  /** Returns the lag after the batch's last offset. */
  offsetLag(): string
  /** Returns the lag after the batch's first message. */
  offsetLagLow(): string
}

interface HandlerPayload {
  /** Reports that the handler is making progress. Rejects if the partition is being revoked. */
  heartbeat(): Promise<void>
  /** Pauses this partition and returns a function that resumes it. */
  pause(): () => void
}

/** The argument of an `eachMessage` handler. */
export interface EachMessagePayload extends HandlerPayload {
  topic: string
  partition: number
  message: KafkaMessage
}

/** The argument of an `eachBatch` handler. */
export interface EachBatchPayload extends HandlerPayload {
  batch: Batch
  /** Marks the messages up to and including this offset as processed. */
  resolveOffset(offset: string): void
  /**
   * Commits the given offsets. Without them, commits the resolved offsets if `autoCommitInterval` or
   * `autoCommitThreshold` is reached.
   */
  commitOffsetsIfNecessary(offsets?: Offsets): Promise<void>
  /** Returns the offsets that are resolved but not committed. */
  uncommittedOffsets(): OffsetsByTopicPartition
  /** Returns false once the consumer is stopping. */
  isRunning(): boolean
  /** Whether a seek or the loss of the partition has invalidated the rest of the batch. */
  isStale(): boolean
}

/** The KafkaJS 1 name of `EachMessagePayload`. */
export type ConsumerEachMessagePayload = EachMessagePayload
/** The KafkaJS 1 name of `EachBatchPayload`. */
export type ConsumerEachBatchPayload = EachBatchPayload

/** Processes one batch. */
export type EachBatchHandler = (payload: EachBatchPayload) => Promise<void>
/** Processes one message. */
export type EachMessageHandler = (payload: EachMessagePayload) => Promise<void>

/** The handler and options of `consumer.run`. */
export type ConsumerRunConfig = {
  /** Commits resolved offsets after each batch and in the background. Defaults to true. */
  autoCommit?: boolean
  /** Also commits within a batch after this many milliseconds. */
  autoCommitInterval?: number | null
  /** Also commits within a batch after this many resolved messages. */
  autoCommitThreshold?: number | null
  /** Resolves the whole batch when `eachBatch` returns. Defaults to true. */
  eachBatchAutoResolve?: boolean
  /** How many partitions to process at once. Defaults to 1. */
  partitionsConsumedConcurrently?: number
  /** The handler for batches. It is ignored if `eachMessage` is set. */
  eachBatch?: EachBatchHandler
  /** The handler for single messages. */
  eachMessage?: EachMessageHandler
}

/** @deprecated Use `ConsumerSubscribeTopics`, which takes several topics. */
export type ConsumerSubscribeTopic = {
  topic: string | RegExp
  fromBeginning?: boolean
}

/** The topics to subscribe to. `fromBeginning` starts at the earliest offset if the group has no commit. */
export type ConsumerSubscribeTopics = {
  topics: (string | RegExp)[]
  fromBeginning?: boolean
}

type TopicsToPause = Array<{ topic: string; partitions?: number[] }>

/** The KafkaJS-compatible consumer. Create one with `kafka.consumer()`. */
export type Consumer = EventSource<EventsOfConsumer> & {
  /** The event names for `on`. */
  readonly events: ConsumerEvents
  /** Connects to the cluster. */
  connect(): Promise<void>
  /** Stops the consumer and closes its connections. */
  disconnect(): Promise<void>
  /** Adds topics to the subscription; call it before `run`. A pattern matches only topics that exist now. */
  subscribe(subscription: ConsumerSubscribeTopics | ConsumerSubscribeTopic): Promise<void>
  /** Waits for running handlers, commits if `autoCommit` is on, and leaves the group. */
  stop(): Promise<void>
  /** Starts consuming in the background. Resolves once the consumer has joined its group or emitted CRASH. */
  run(config?: ConsumerRunConfig): Promise<void>
  /** Commits the given offsets, each of which is the next offset to consume. Call it after `run`. */
  commitOffsets(topicPartitions: TopicPartitionOffsetAndMetadata[]): Promise<void>
  /** Moves a partition's position; '-2' is the earliest offset and '-1' the latest. Call it after `run`. */
  seek(topicPartitionOffset: TopicPartitionOffset): void
  /** Describes this consumer's group. */
  describeGroup(): Promise<GroupDescription>
  /** Pauses topics or single partitions. Call it after `run`. */
  pause(topics: TopicsToPause): void
  /** Returns the assigned partitions that are paused. */
  paused(): TopicPartitions[]
  /** Resumes paused topics or partitions. */
  resume(topics: TopicsToPause): void
  /** Returns the consumer's logger. */
  logger(): Logger
}
