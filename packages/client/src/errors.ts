import { TransientError } from '@ottla/platform'
import { type ErrorName, KafkaError } from '@ottla/protocol'
import { ConnectionError, type ConnectionErrorKind } from './connection/connection-error.ts'

/**
 * What a program can do about an error (KIP-1050):
 *
 * - `retriable`: the same call may succeed later. The client has tried for as long as its settings allow.
 * - `abortable`: what was asked for cannot be done, the client itself goes on. A transaction must be aborted.
 * - `fatal`: this producer or consumer cannot go on. Close it and make a new one.
 */
export type Recovery = 'retriable' | 'abortable' | 'fatal'

export type ClientErrorKind =
  /** The time that the settings allow is over. */
  | 'timeout'
  /** The client, producer or consumer was closed. */
  | 'closed'
  /** A setting or an argument is wrong. */
  | 'invalid-config'
  | 'invalid-argument'
  /** A call came at a time at which it cannot be made, such as `commit` without a transaction. */
  | 'invalid-state'
  | 'record-too-large'
  | 'serialization'
  | 'deserialization'
  /** Another producer with the same transactional id has taken over, or another member with the same instance id. */
  | 'fenced'
  | 'transaction-aborted'
  /** Some of the records that were sent together are written, some are not. */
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

/** What goes wrong on this side of the connection; `cause` holds what a broker or a library said. */
export class ClientError extends Error {
  readonly kind: ClientErrorKind
  readonly recovery: Recovery

  constructor(kind: ClientErrorKind, message: string, options: { cause?: unknown; recovery?: Recovery } = {}) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause })
    this.name = 'ClientError'
    this.kind = kind
    this.recovery = options.recovery ?? recoveryOfKind[kind]
  }
}

/** Answers after which a producer or a consumer is of no more use, whatever it does next. */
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

const passingKinds: readonly ConnectionErrorKind[] = ['unreachable', 'closed', 'timeout', 'login']

/** Sorts whatever a call of this package rejected with. An error that it does not know is abortable. */
export function recoveryOf(error: unknown): Recovery {
  if (error instanceof ClientError) return error.recovery
  if (error instanceof TransientError) return 'retriable'
  if (error instanceof KafkaError) {
    if (error.retriable) return 'retriable'
    return fatalNames.has(error.errorName) ? 'fatal' : 'abortable'
  }
  if (error instanceof ConnectionError) {
    if (error.kind === 'unsupported-version' || error.kind === 'tls') return 'fatal'
    return passingKinds.includes(error.kind) ? 'retriable' : 'abortable'
  }
  return 'abortable'
}

/** Whether an error may be gone at the next attempt: a broker that restarts is back after some seconds. */
export function isRetriableError(error: unknown): boolean {
  return recoveryOf(error) === 'retriable'
}

/** What a signal was aborted with, as an error that can be thrown. */
export function abortReason(signal: AbortSignal): unknown {
  return signal.reason ?? new DOMException('This operation was aborted', 'AbortError')
}
