// Not '../index.ts': the bundler would move that into a shared chunk, from which its `export *` does not reach the entry.
import * as kafkajs from '@ottla/client/kafkajs'

export {
  KafkaJSAggregateError,
  KafkaJSAlterPartitionReassignmentsError,
  KafkaJSBrokerNotFound,
  KafkaJSConnectionClosedError,
  KafkaJSConnectionError,
  KafkaJSCreateTopicError,
  KafkaJSDeleteGroupsError,
  KafkaJSDeleteTopicRecordsError,
  KafkaJSError,
  KafkaJSFetcherRebalanceError,
  KafkaJSGroupCoordinatorNotFound,
  KafkaJSInvalidLongError,
  KafkaJSInvalidVarIntError,
  KafkaJSInvariantViolation,
  KafkaJSLockTimeout,
  KafkaJSMemberIdRequired,
  KafkaJSMetadataNotLoaded,
  KafkaJSNoBrokerAvailableError,
  KafkaJSNonRetriableError,
  KafkaJSNotImplemented,
  KafkaJSNumberOfRetriesExceeded,
  KafkaJSOffsetOutOfRange,
  KafkaJSPartialMessageError,
  KafkaJSProtocolError,
  KafkaJSRequestTimeoutError,
  KafkaJSSASLAuthenticationError,
  KafkaJSServerDoesNotSupportApiKey,
  KafkaJSStaleTopicMetadataAssignment,
  KafkaJSTimeout,
  KafkaJSTopicMetadataNotLoaded,
  KafkaJSUnsupportedMagicByteInMessageSet,
} from '@ottla/client/kafkajs'

const REBALANCING = ['REBALANCE_IN_PROGRESS', 'NOT_COORDINATOR_FOR_GROUP', 'ILLEGAL_GENERATION']

/** Whether an error means that the consumer must rejoin its group. */
export function isRebalancing(error: { readonly type?: string }): boolean {
  return REBALANCING.includes(error.type ?? '')
}

/** Whether a value is a `KafkaJSError`. */
export function isKafkaJSError(error: unknown): boolean {
  return error instanceof kafkajs.KafkaJSError
}

type ErrorClasses = Pick<typeof kafkajs, Extract<keyof typeof kafkajs, `KafkaJS${string}`>>
const classes = Object.fromEntries(
  Object.entries(kafkajs).filter(([name]) => name.startsWith('KafkaJS')),
) as ErrorClasses

/** The default export of `kafkajs/src/errors`. */
export default { ...classes, isRebalancing, isKafkaJSError }
