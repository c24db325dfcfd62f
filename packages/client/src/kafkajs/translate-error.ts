import { type ErrorName, KafkaError } from '@ottla/protocol'
import { SecurityConfigError } from '@ottla/security'
import { ConnectionError, type ConnectionErrorKind } from '../connection/connection-error.ts'
import { ClientError } from '../errors.ts'
import { closedError, connectError, timeoutError } from './connection-errors.ts'
import {
  KafkaJSError,
  KafkaJSNonRetriableError,
  KafkaJSProtocolError,
  KafkaJSRequestTimeoutError,
  KafkaJSSASLAuthenticationError,
  KafkaJSServerDoesNotSupportApiKey,
} from './errors.ts'
import { protocolMessages } from './protocol-messages.ts'

/** The former names of error codes, which KafkaJS still uses. */
const oldNames: Partial<Record<ErrorName, string>> = {
  UNKNOWN_SERVER_ERROR: 'UNKNOWN',
  NOT_LEADER_OR_FOLLOWER: 'NOT_LEADER_FOR_PARTITION',
  COORDINATOR_LOAD_IN_PROGRESS: 'GROUP_LOAD_IN_PROGRESS',
  COORDINATOR_NOT_AVAILABLE: 'GROUP_COORDINATOR_NOT_AVAILABLE',
  NOT_COORDINATOR: 'NOT_COORDINATOR_FOR_GROUP',
}

/**
 * Converts an error of the core client to its KafkaJS equivalent. Broker and connection errors get no `cause`, because
 * applications look for `type` and `code` on the root cause.
 */
export function kafkaJSErrorOf(error: unknown): Error {
  if (error instanceof KafkaJSError) return error
  if (error instanceof KafkaError) return protocolError(error)
  if (error instanceof ConnectionError) return connectionError(error)
  if (error instanceof SecurityConfigError) return new KafkaJSNonRetriableError(error, { cause: error })
  if (error instanceof ClientError) {
    const { cause } = error
    // The `ClientError` only describes the operation that failed, so its `cause` determines the KafkaJS error class.
    if (cause instanceof KafkaError || cause instanceof ConnectionError) return kafkaJSErrorOf(cause)
    if (error.kind === 'timeout') return new KafkaJSRequestTimeoutError(error)
    if (error.recovery === 'retriable') return new KafkaJSError(error, { cause: error })
    return new KafkaJSNonRetriableError(error, { cause: error })
  }
  return error instanceof Error ? error : new KafkaJSError(String(error))
}

/** Converts a response's error code. Returns `undefined` for 0. */
export function protocolErrorOf(code: number, detail?: string): KafkaJSProtocolError | undefined {
  const error = KafkaError.fromCode(code, detail)
  return error === undefined ? undefined : (protocolError(error) as KafkaJSProtocolError)
}

/** KafkaJS's name of the error code. */
export function protocolTypeOf({ errorName }: KafkaError): string {
  return oldNames[errorName] ?? errorName
}

function protocolError(error: KafkaError): KafkaJSError {
  if (error.errorName === 'SASL_AUTHENTICATION_FAILED') return new KafkaJSSASLAuthenticationError(error)
  // Brokers report a fenced producer with the older code to KafkaJS, which does not know the newer one.
  if (error.errorName === 'PRODUCER_FENCED')
    return protocolError(new KafkaError('INVALID_PRODUCER_EPOCH', error.message))
  const { code, retriable, message: detail } = error
  const message = protocolMessages.get(code) ?? detail
  const told = { message, detail, code, retriable, type: protocolTypeOf(error) }
  return new KafkaJSProtocolError(told as unknown as Error)
}

const makers: Record<ConnectionErrorKind, (error: ConnectionError) => KafkaJSError> = {
  unreachable: connectError,
  closed: closedError,
  timeout: timeoutError,
  'unsupported-version': (error) => new KafkaJSServerDoesNotSupportApiKey(error),
  'malformed-response': (error) => new KafkaJSNonRetriableError(error, { cause: error }),
  'response-too-large': (error) => new KafkaJSNonRetriableError(error, { cause: error }),
  tls: connectError,
  login: (error) => (error.cause instanceof KafkaJSError ? error.cause : new KafkaJSSASLAuthenticationError(error)),
}

function connectionError(error: ConnectionError): KafkaJSError {
  return makers[error.kind](error)
}
