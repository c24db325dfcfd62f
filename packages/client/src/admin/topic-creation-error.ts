import { KafkaError } from '@ottla/protocol'

/**
 * Makes the error of CreateTopics retriable if all brokers were fenced, as while the only broker restarts. Only the
 * message distinguishes that from a replication factor that is too large.
 */
export function toRetriableIfFenced<E>(error: E): E | KafkaError {
  if (!(error instanceof KafkaError && error.errorName === 'INVALID_REPLICATION_FACTOR')) return error
  return error.message.includes('fenced')
    ? new KafkaError('LEADER_NOT_AVAILABLE', error.message, { cause: error })
    : error
}
