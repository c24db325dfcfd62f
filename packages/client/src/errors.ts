import { TransientError } from '@ottla/platform/error-classes'
import { type ErrorName, KafkaError } from '@ottla/protocol/error-classes'
import { ConnectionError, type ConnectionErrorKind } from './connection/connection-error.ts'

/**
 * How an application can recover from an error (KIP-1050):
 *
 * - `retriable`: the same call may succeed later. The client has already retried as long as its settings allow.
 * - `abortable`: the operation failed, but the client remains usable. An open transaction must be aborted.
 * - `fatal`: this producer or consumer is unusable. Close it and create a new one.
 */
export type Recovery = 'retriable' | 'abortable' | 'fatal'

/** The category of a `ClientError`. */
export type ClientErrorKind =
  /** A configured timeout expired. */
  | 'timeout'
  /** The client, producer or consumer was closed. */
  | 'closed'
  /** A setting is invalid. */
  | 'invalid-config'
  | 'invalid-argument'
  /** The call is not allowed in the current state, such as `commit` without a transaction. */
  | 'invalid-state'
  | 'record-too-large'
  | 'serialization'
  | 'deserialization'
  /** Another producer with the same transactional id, or another member with the same instance id, has taken over. */
  | 'fenced'
  | 'transaction-aborted'
  /** Only some of the records of one `send` were written. */
  | 'partly-sent'

const recoveryOfKind: Readonly<Record<ClientErrorKind, Recovery>> = {
  timeout: 'retriable',
  closed: 'fatal',
  'invalid-config': 'fatal',
  'invalid-argument': 'abortable',
  'invalid-state': 'abortable',
  'record-too-large': 'abortable',
  serialization: 'abortable',
  deserialization: 'abortable',
  fenced: 'fatal',
  'transaction-aborted': 'abortable',
  'partly-sent': 'abortable',
}

/** An error that the client itself raises. `cause` holds the underlying broker or library error, if any. */
export class ClientError extends Error {
  /** The kind of failure, for code that must tell errors apart. */
  readonly kind: ClientErrorKind
  /** Whether to retry, to abort the transaction, or to create a new producer or consumer. */
  readonly recovery: Recovery

  constructor(kind: ClientErrorKind, message: string, options: { cause?: unknown; recovery?: Recovery } = {}) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause })
    this.name = 'ClientError'
    this.kind = kind
    this.recovery = options.recovery ?? recoveryOfKind[kind]
  }
}

/** Broker errors after which a producer or consumer is unusable. */
const fatalNames: ReadonlySet<ErrorName> = new Set<ErrorName>([
  'PRODUCER_FENCED',
  'INVALID_PRODUCER_EPOCH',
  'FENCED_INSTANCE_ID',
  'TRANSACTIONAL_ID_AUTHORIZATION_FAILED',
  'CLUSTER_AUTHORIZATION_FAILED',
  'SASL_AUTHENTICATION_FAILED',
  'UNSUPPORTED_SASL_MECHANISM',
  'ILLEGAL_SASL_STATE',
  'UNSUPPORTED_VERSION',
  'UNSUPPORTED_FOR_MESSAGE_FORMAT',
  'INVALID_TXN_STATE',
])

const retriableKinds: readonly ConnectionErrorKind[] = ['unreachable', 'closed', 'timeout', 'login']

/** Classifies any error that this package throws. Unknown errors are `abortable`. */
export function recoveryOf(error: unknown): Recovery {
  if (error instanceof ClientError) return error.recovery
  if (error instanceof TransientError) return 'retriable'
  if (error instanceof KafkaError) {
    if (error.retriable) return 'retriable'
    return fatalNames.has(error.errorName) ? 'fatal' : 'abortable'
  }
  if (error instanceof ConnectionError) {
    if (error.kind === 'unsupported-version' || error.kind === 'tls') return 'fatal'
    return retriableKinds.includes(error.kind) ? 'retriable' : 'abortable'
  }
  return 'abortable'
}

/** Whether the brokers have rejected the client's credentials, which an operator can fix while the client runs. */
export function isRejectedLogin(error: unknown): boolean {
  if (error instanceof ConnectionError) return error.kind === 'tls'
  return error instanceof KafkaError && error.errorName.includes('SASL')
}

/** Whether a later attempt may succeed, for example after a broker has restarted. */
export function isRetriableError(error: unknown): boolean {
  return recoveryOf(error) === 'retriable'
}

/** Returns the signal's abort reason, or a default `AbortError`. */
export function abortReason(signal: AbortSignal): unknown {
  return signal.reason ?? new DOMException('This operation was aborted', 'AbortError')
}

/** Returns the error for a response's code, with the broker's message, or else one that names the subject and the problem. */
export function describeCode(
  errorCode: number,
  subject: string,
  brokerMessage?: string | null,
): KafkaError | undefined {
  const error = KafkaError.fromCode(errorCode)
  return error && new KafkaError(error.errorName, brokerMessage || `${subject}: ${error.message}`)
}

/** Returns an error whose message names the subject and the problem. */
export function describeError(errorName: ErrorName, subject: string): KafkaError {
  return new KafkaError(errorName, `${subject}: ${new KafkaError(errorName).message}`)
}
