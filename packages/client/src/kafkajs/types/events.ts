import type { TopicOffsets } from './messages.ts'

/** An event as a listener receives it. */
export interface InstrumentationEvent<Payload> {
  id: string
  type: string
  timestamp: number
  payload: Payload
}

/** Removes the listener that `on` added. */
export type RemoveInstrumentationEventListener<_Name> = () => void

/** A source of instrumentation events. `Events` maps each event name to the type that its listeners receive. */
export type EventSource<Events> = {
  /** Adds a listener and returns a function that removes it. Throws for an unknown event name. */
  on<Name extends keyof Events>(
    eventName: Name,
    listener: (event: Events[Name]) => void,
  ): RemoveInstrumentationEventListener<Name>
  /** Adds a listener whose payload is not typed. */
  // biome-ignore lint/suspicious/noExplicitAny: as in KafkaJS
  on(eventName: keyof Events, listener: (event: InstrumentationEvent<any>) => void): () => void
}

/** Emitted after connecting. */
export type ConnectEvent = InstrumentationEvent<null>
/** Emitted after disconnecting. */
export type DisconnectEvent = InstrumentationEvent<null>

type SentRequest = {
  apiKey: number
  apiName: string
  apiVersion: number
  broker: string
  clientId: string
  correlationId: number
  createdAt: number
  pendingDuration: number
  sentAt: number
}

/** Emitted for each completed request. */
export type RequestEvent = InstrumentationEvent<SentRequest & { duration: number; size: number }>
/** Emitted when a request times out. */
export type RequestTimeoutEvent = InstrumentationEvent<SentRequest>
/** Never emitted, because requests do not queue. */
export type RequestQueueSizeEvent = InstrumentationEvent<{ broker: string; clientId: string; queueSize: number }>

/** The event names of a producer. */
export type ProducerEvents = {
  CONNECT: 'producer.connect'
  DISCONNECT: 'producer.disconnect'
  REQUEST: 'producer.network.request'
  REQUEST_TIMEOUT: 'producer.network.request_timeout'
  REQUEST_QUEUE_SIZE: 'producer.network.request_queue_size'
}
/** The event names of an admin. */
export type AdminEvents = {
  CONNECT: 'admin.connect'
  DISCONNECT: 'admin.disconnect'
  REQUEST: 'admin.network.request'
  REQUEST_TIMEOUT: 'admin.network.request_timeout'
  REQUEST_QUEUE_SIZE: 'admin.network.request_queue_size'
}
/** The event names of a consumer. */
export type ConsumerEvents = {
  CONNECT: 'consumer.connect'
  DISCONNECT: 'consumer.disconnect'
  REQUEST: 'consumer.network.request'
  REQUEST_TIMEOUT: 'consumer.network.request_timeout'
  REQUEST_QUEUE_SIZE: 'consumer.network.request_queue_size'
  HEARTBEAT: 'consumer.heartbeat'
  COMMIT_OFFSETS: 'consumer.commit_offsets'
  GROUP_JOIN: 'consumer.group_join'
  FETCH_START: 'consumer.fetch_start'
  FETCH: 'consumer.fetch'
  START_BATCH_PROCESS: 'consumer.start_batch_process'
  END_BATCH_PROCESS: 'consumer.end_batch_process'
  STOP: 'consumer.stop'
  CRASH: 'consumer.crash'
  REBALANCING: 'consumer.rebalancing'
  RECEIVED_UNSUBSCRIBED_TOPICS: 'consumer.received_unsubscribed_topics'
}

type EventsOf<Names extends ProducerEvents | AdminEvents | ConsumerEvents> = Record<
  Names['CONNECT' | 'DISCONNECT'],
  ConnectEvent
> &
  Record<Names['REQUEST'], RequestEvent> &
  Record<Names['REQUEST_TIMEOUT'], RequestTimeoutEvent> &
  Record<Names['REQUEST_QUEUE_SIZE'], RequestQueueSizeEvent>

/** Maps a producer's event names to their event types. */
export type EventsOfProducer = EventsOf<ProducerEvents>
/** Maps an admin's event names to their event types. */
export type EventsOfAdmin = EventsOf<AdminEvents>
/** Maps a consumer's event names to their event types. */
export type EventsOfConsumer = EventsOf<ConsumerEvents> & {
  'consumer.heartbeat': ConsumerHeartbeatEvent
  'consumer.commit_offsets': ConsumerCommitOffsetsEvent
  'consumer.group_join': ConsumerGroupJoinEvent
  'consumer.fetch_start': ConsumerFetchStartEvent
  'consumer.fetch': ConsumerFetchEvent
  'consumer.start_batch_process': ConsumerStartBatchProcessEvent
  'consumer.end_batch_process': ConsumerEndBatchProcessEvent
  'consumer.stop': InstrumentationEvent<null>
  'consumer.crash': ConsumerCrashEvent
  'consumer.rebalancing': ConsumerRebalancingEvent
  'consumer.received_unsubscribed_topics': ConsumerReceivedUnsubcribedTopicsEvent
}

type InGroup = {
  groupId: string
  memberId: string
}

/** A member's partition numbers by topic. */
export interface IMemberAssignment {
  [key: string]: number[]
}

/** Emitted after each successful heartbeat. */
export type ConsumerHeartbeatEvent = InstrumentationEvent<InGroup & { groupGenerationId: number }>
/** Emitted after offsets are committed. */
export type ConsumerCommitOffsetsEvent = InstrumentationEvent<
  InGroup & { groupGenerationId: number; topics: TopicOffsets[] }
>
/** Emitted when the consumer receives its assignment. */
export type ConsumerGroupJoinEvent = InstrumentationEvent<
  InGroup & {
    duration: number
    isLeader: boolean
    leaderId: string
    groupProtocol: string
    memberAssignment: IMemberAssignment
  }
>
/** Emitted when a fetch is sent. */
export type ConsumerFetchStartEvent = InstrumentationEvent<{ nodeId: number }>
/** Emitted when a fetch completes. */
export type ConsumerFetchEvent = InstrumentationEvent<{ numberOfBatches: number; duration: number; nodeId: number }>

/** The batch that an event is about. */
export interface IBatchProcessEvent {
  topic: string
  partition: number
  highWatermark: string
  offsetLag: string
  offsetLagLow: string
  batchSize: number
  firstOffset: string
  lastOffset: string
}

/** Emitted before a batch is passed to the handler. */
export type ConsumerStartBatchProcessEvent = InstrumentationEvent<IBatchProcessEvent>
/** Emitted after the handler has finished a batch. */
export type ConsumerEndBatchProcessEvent = InstrumentationEvent<IBatchProcessEvent & { duration: number }>
/** Emitted when the consumer fails. `restart` says whether it will continue. */
export type ConsumerCrashEvent = InstrumentationEvent<{ error: Error; groupId: string; restart: boolean }>
/** Emitted when the consumer learns that its group is rebalancing. */
export type ConsumerRebalancingEvent = InstrumentationEvent<InGroup>
/**
 * Emitted if the group leader assigns topics that this consumer does not subscribe to. The misspelled name is
 * KafkaJS's.
 */
export type ConsumerReceivedUnsubcribedTopicsEvent = InstrumentationEvent<
  InGroup & {
    generationId: number
    assignedTopics: string[]
    topicsSubscribed: string[]
    topicsNotSubscribed: string[]
  }
>
