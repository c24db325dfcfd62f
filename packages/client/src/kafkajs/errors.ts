import type { PartitionMetadata } from './types/messages.ts'

interface Described {
  readonly message: string
  readonly helpUrl?: string
}

/** The optional details of a `KafkaJSError`. */
export interface KafkaJSErrorMetadata {
  retriable?: boolean
  topic?: string
  partitionId?: number
  metadata?: PartitionMetadata
  cause?: unknown
}

/** The base class of this API's errors. `retriable` says whether the same call may succeed later. */
export class KafkaJSError extends Error {
  override readonly name: string = 'KafkaJSError'
  readonly retriable: boolean
  readonly helpUrl?: string
  override readonly cause?: Error

  constructor(error: Error | string = '', { retriable = true, cause }: KafkaJSErrorMetadata = {}) {
    super(messageOf(error))
    this.retriable = retriable
    const { helpUrl } = error as Partial<Described>
    if (helpUrl !== undefined) this.helpUrl = helpUrl
    if (cause !== undefined) this.cause = cause as Error
  }
}

/** An error that a retry would only repeat, such as an invalid argument. */
export class KafkaJSNonRetriableError extends KafkaJSError {
  override readonly name: string = 'KafkaJSNonRetriableError'

  constructor(error: Error | string = '', { cause }: { readonly cause?: unknown } = {}) {
    super(error, { retriable: false, cause })
  }
}

/** An error code in a broker's response. */
export class KafkaJSProtocolError extends KafkaJSError {
  override readonly name: string = 'KafkaJSProtocolError'
  /** The name of the error code, such as `UNKNOWN_TOPIC_OR_PARTITION`. */
  readonly type: string
  readonly code: number
  /** The broker's or client's own explanation. KafkaJS does not have this field. */
  readonly detail?: string

  constructor(error: Error | string, { retriable, cause }: KafkaJSErrorMetadata = {}) {
    const told = error as {
      readonly type?: string
      readonly code?: number
      readonly retriable?: boolean
      readonly detail?: string
    }
    super(error, { retriable: retriable ?? told.retriable ?? true, cause })
    this.type = told.type as string
    this.code = told.code as number
    if (told.detail !== undefined) this.detail = told.detail
  }
}

/** KafkaJS's error for a fetch offset outside a partition's log. */
export class KafkaJSOffsetOutOfRange extends KafkaJSProtocolError {
  override readonly name: string = 'KafkaJSOffsetOutOfRange'
  readonly topic: string
  readonly partition: number

  constructor(error: Error | string, metadata: Partial<KafkaJSOffsetOutOfRangeMetadata> = {}) {
    super(error)
    this.topic = metadata.topic as string
    this.partition = metadata.partition as number
  }
}

/** KafkaJS's error for a first join, which must be repeated with the assigned member id. */
export class KafkaJSMemberIdRequired extends KafkaJSProtocolError {
  override readonly name: string = 'KafkaJSMemberIdRequired'
  readonly memberId: string

  constructor(error: Error | string, { memberId }: { readonly memberId: string }) {
    super(error)
    this.memberId = memberId
  }
}

/** Thrown when the retries are exhausted. `cause` is the error of the last attempt. */
export class KafkaJSNumberOfRetriesExceeded extends KafkaJSNonRetriableError {
  override readonly name: string = 'KafkaJSNumberOfRetriesExceeded'
  override readonly stack: string
  readonly retryCount: number
  readonly retryTime: number

  constructor(error: Error | string, metadata: Partial<KafkaJSNumberOfRetriesExceededMetadata> = {}) {
    super(error, { cause: error })
    const told = error instanceof Error ? error.stack : error
    this.stack = `KafkaJSNumberOfRetriesExceeded\n  Caused by: ${told}`
    this.retryCount = metadata.retryCount as number
    this.retryTime = metadata.retryTime as number
  }
}

/** A broker could not be reached. */
export class KafkaJSConnectionError extends KafkaJSError {
  override readonly name: string = 'KafkaJSConnectionError'
  readonly broker: string
  /** The operating system's error code, such as ECONNREFUSED. */
  readonly code?: string

  constructor(error: Error | string, { broker, code, cause }: KafkaJSConnectionErrorMetadata = {}) {
    super(error, { cause })
    this.broker = broker as string
    if (code !== undefined) this.code = code
  }
}

/** A connection closed while a request was in flight. */
export class KafkaJSConnectionClosedError extends KafkaJSConnectionError {
  override readonly name: string = 'KafkaJSConnectionClosedError'
  readonly host: string
  readonly port: number

  constructor(
    error: Error | string,
    { host = '', port = 0, cause }: { readonly host?: string; readonly port?: number; readonly cause?: unknown } = {},
  ) {
    super(error, { broker: `${host}:${port}`, cause })
    this.host = host
    this.port = port
  }
}

/** A request got no response within `requestTimeout`. */
export class KafkaJSRequestTimeoutError extends KafkaJSError {
  override readonly name: string = 'KafkaJSRequestTimeoutError'
  readonly broker: string
  readonly correlationId: number
  readonly createdAt: number
  readonly sentAt: number
  readonly pendingDuration: number

  constructor(error: Error | string, metadata: Partial<KafkaJSRequestTimeoutErrorMetadata> = {}) {
    super(error)
    this.broker = metadata.broker as string
    this.correlationId = metadata.correlationId as number
    this.createdAt = metadata.createdAt as number
    this.sentAt = metadata.sentAt as number
    this.pendingDuration = metadata.pendingDuration as number
  }
}

/** KafkaJS's error for missing cluster metadata. */
export class KafkaJSMetadataNotLoaded extends KafkaJSError {
  override readonly name: string = 'KafkaJSMetadataNotLoaded'
}

/** KafkaJS's error for missing metadata of one topic. */
export class KafkaJSTopicMetadataNotLoaded extends KafkaJSMetadataNotLoaded {
  override readonly name: string = 'KafkaJSTopicMetadataNotLoaded'
  readonly topic: string

  constructor(error: Error | string, { topic }: Partial<KafkaJSTopicMetadataNotLoadedMetadata> = {}) {
    super(error)
    this.topic = topic as string
  }
}

/** KafkaJS's error for an assignment with partitions that are not in the metadata. */
export class KafkaJSStaleTopicMetadataAssignment extends KafkaJSError {
  override readonly name: string = 'KafkaJSStaleTopicMetadataAssignment'
  readonly topic: string
  readonly unknownPartitions: number

  constructor(error: Error | string, metadata: Partial<KafkaJSStaleTopicMetadataAssignmentMetadata> = {}) {
    super(error)
    this.topic = metadata.topic as string
    // KafkaJS declares a number but stores the array of partitions.
    this.unknownPartitions = metadata.unknownPartitions as unknown as number
  }
}

/** `deleteGroups` failed for the groups in `groups`. */
export class KafkaJSDeleteGroupsError extends KafkaJSError {
  override readonly name: string = 'KafkaJSDeleteGroupsError'
  readonly groups: (KafkaJSDeleteGroupsErrorGroups & { error: KafkaJSProtocolError })[]

  constructor(error: Error | string, groups: KafkaJSDeleteGroupsErrorGroups[] = []) {
    super(error)
    this.groups = groups as this['groups']
  }
}

/** Thrown if `deleteTopicRecords` fails for some partitions. It is retriable if all their errors are. */
export class KafkaJSDeleteTopicRecordsError extends KafkaJSError {
  override readonly name: string = 'KafkaJSDeleteTopicRecordsError'
  readonly partitions: KafkaJSDeleteTopicRecordsErrorPartition[]

  constructor({ partitions }: Pick<KafkaJSDeleteTopicRecordsErrorTopic, 'partitions'> & { topic?: string }) {
    super('Error while deleting records', { retriable: partitions.every(({ error }) => error?.retriable !== false) })
    this.partitions = partitions
  }
}

/** The broker does not support a required API or version. */
export class KafkaJSServerDoesNotSupportApiKey extends KafkaJSNonRetriableError {
  override readonly name: string = 'KafkaJSServerDoesNotSupportApiKey'
  readonly apiKey: number
  readonly apiName: string

  constructor(error: Error | string, metadata: Partial<KafkaJSServerDoesNotSupportApiKeyMetadata> = {}) {
    super(error)
    this.apiKey = metadata.apiKey as number
    this.apiName = metadata.apiName as string
  }
}

/** A broker or partition leader is not in the metadata. */
export class KafkaJSBrokerNotFound extends KafkaJSError {
  override readonly name: string = 'KafkaJSBrokerNotFound'
}

/** KafkaJS's error for a truncated message in a fetch response. */
export class KafkaJSPartialMessageError extends KafkaJSNonRetriableError {
  override readonly name: string = 'KafkaJSPartialMessageError'
}

/** SASL authentication failed, or its options are incomplete. */
export class KafkaJSSASLAuthenticationError extends KafkaJSNonRetriableError {
  override readonly name: string = 'KafkaJSSASLAuthenticationError'
}

/** KafkaJS's error for a group without a coordinator. */
export class KafkaJSGroupCoordinatorNotFound extends KafkaJSNonRetriableError {
  override readonly name: string = 'KafkaJSGroupCoordinatorNotFound'
}

/** The requested feature is not supported. */
export class KafkaJSNotImplemented extends KafkaJSNonRetriableError {
  override readonly name: string = 'KafkaJSNotImplemented'
}

/** KafkaJS's base class for internal timeouts. */
export class KafkaJSTimeout extends KafkaJSNonRetriableError {
  override readonly name: string = 'KafkaJSTimeout'
}

/** KafkaJS's error for a timeout on an internal lock. */
export class KafkaJSLockTimeout extends KafkaJSTimeout {
  override readonly name: string = 'KafkaJSLockTimeout'
}

/** KafkaJS's error for an unexpected record format in a message set. */
export class KafkaJSUnsupportedMagicByteInMessageSet extends KafkaJSNonRetriableError {
  override readonly name: string = 'KafkaJSUnsupportedMagicByteInMessageSet'
}

/** KafkaJS's error for a failed internal assertion. */
export class KafkaJSInvariantViolation extends KafkaJSNonRetriableError {
  override readonly name: string = 'KafkaJSInvariantViolation'

  constructor(error: Error | string, options?: { readonly cause?: unknown }) {
    super(`Invariant violated: ${messageOf(error)}. This is likely a bug and should be reported.`, options)
  }
}

/** KafkaJS's error for a malformed varint. */
export class KafkaJSInvalidVarIntError extends KafkaJSNonRetriableError {}

/** KafkaJS's error for a malformed varlong. */
export class KafkaJSInvalidLongError extends KafkaJSNonRetriableError {}

/** The creation of one topic failed. */
export class KafkaJSCreateTopicError extends KafkaJSProtocolError {
  override readonly name: string = 'KafkaJSCreateTopicError'
  readonly topic: string

  constructor(error: Error | string, topic: string) {
    super(error)
    this.topic = topic
  }
}

/** A partition reassignment was rejected. */
export class KafkaJSAlterPartitionReassignmentsError extends KafkaJSProtocolError {
  override readonly name: string = 'KafkaJSAlterPartitionReassignmentsError'
  readonly topic?: string
  readonly partition?: number

  constructor(error: Error | string, topic?: string, partition?: number) {
    super(error)
    if (topic !== undefined) this.topic = topic
    if (partition !== undefined) this.partition = partition
  }
}

/** Collects the errors of several items of one call, such as the topics of `createTopics`. */
export class KafkaJSAggregateError extends Error {
  override readonly name: string = 'KafkaJSAggregateError'
  readonly errors: (Error | string)[]

  constructor(message: Error | string, errors: (Error | string)[]) {
    super(String(message))
    this.errors = errors
  }
}

/** KafkaJS's internal signal to redistribute its fetchers. */
export class KafkaJSFetcherRebalanceError extends Error {}

/** KafkaJS's error for a cluster without available brokers. */
export class KafkaJSNoBrokerAvailableError extends KafkaJSError {
  override readonly name: string = 'KafkaJSNoBrokerAvailableError'

  constructor() {
    super('No broker available')
  }
}

function messageOf(error: Error | string): string {
  return (error as Error | undefined)?.message ?? String(error)
}

/** One group that `deleteGroups` could not delete. */
export interface KafkaJSDeleteGroupsErrorGroups {
  groupId: string
  errorCode: number
  error: KafkaJSError
}

/** The partitions of a topic for which `deleteTopicRecords` failed. */
export interface KafkaJSDeleteTopicRecordsErrorTopic {
  topic: string
  partitions: KafkaJSDeleteTopicRecordsErrorPartition[]
}

/** One partition for which `deleteTopicRecords` failed. */
export interface KafkaJSDeleteTopicRecordsErrorPartition {
  partition: number
  offset: string
  error: KafkaJSError
}

/** The details of a `KafkaJSOffsetOutOfRange`. */
export interface KafkaJSOffsetOutOfRangeMetadata {
  topic: string
  partition: number
}

/** The details of a `KafkaJSNumberOfRetriesExceeded`. */
export interface KafkaJSNumberOfRetriesExceededMetadata {
  retryCount: number
  retryTime: number
}

/** The details of a `KafkaJSConnectionError`. */
export interface KafkaJSConnectionErrorMetadata {
  broker?: string
  code?: string
  cause?: unknown
}

/** The details of a `KafkaJSRequestTimeoutError`. */
export interface KafkaJSRequestTimeoutErrorMetadata {
  broker: string
  clientId: string
  correlationId: number
  createdAt: number
  sentAt: number
  pendingDuration: number
}

/** The details of a `KafkaJSTopicMetadataNotLoaded`. */
export interface KafkaJSTopicMetadataNotLoadedMetadata {
  topic: string
}

/** The details of a `KafkaJSStaleTopicMetadataAssignment`. */
export interface KafkaJSStaleTopicMetadataAssignmentMetadata {
  topic: string
  unknownPartitions: PartitionMetadata[]
}

/** The details of a `KafkaJSServerDoesNotSupportApiKey`. */
export interface KafkaJSServerDoesNotSupportApiKeyMetadata {
  apiKey: number
  apiName: string
}
