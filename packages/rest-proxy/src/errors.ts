import { ClientError, recoveryOf } from '@ottla/client'
import { ConnectionError } from '@ottla/client/connection'
import { HttpError } from '@ottla/http-server'
import { type ErrorName, errorText, KafkaError } from '@ottla/protocol'
import { InputError, UsageError } from '@ottla/record-io'
import { RegistryClientError } from '@ottla/serdes'

/** The `error_code`s of Confluent's proxy. The first three digits are the status. */
export const errorCodes = {
  badKafkaRequest: 40002,
  authentication: 40101,
  authorization: 40301,
  topicNotFound: 40401,
  partitionNotFound: 40402,
  instanceNotFound: 40403,
  unknownTopicOrPartition: 40403,
  formatMismatch: 40601,
  instanceExists: 40902,
  illegalState: 40903,
  keySchemaMissing: 42201,
  valueSchemaMissing: 42202,
  dataNotOfSchema: 42203,
  invalidConsumerConfig: 42204,
  invalidSchema: 42205,
  payload: 42206,
  kafka: 50002,
  retriableKafka: 50003,
  brokerNotAvailable: 50302,
} as const

export function rejection(kind: keyof typeof errorCodes, message: string, cause?: unknown): HttpError {
  const errorCode = errorCodes[kind]
  return new HttpError(Math.floor(errorCode / 100), message, { errorCode, cause })
}

const callersMistakes: ReadonlySet<ErrorName> = new Set<ErrorName>([
  'INVALID_CONFIG',
  'INVALID_GROUP_ID',
  'INVALID_PARTITIONS',
  'INVALID_RECORD',
  'INVALID_REGULAR_EXPRESSION',
  'INVALID_REPLICA_ASSIGNMENT',
  'INVALID_REPLICATION_FACTOR',
  'INVALID_REQUEST',
  'INVALID_TIMESTAMP',
  'INVALID_TOPIC_EXCEPTION',
  'OFFSET_METADATA_TOO_LARGE',
  'POLICY_VIOLATION',
  'SECURITY_DISABLED',
  'TOPIC_ALREADY_EXISTS',
  'TOPIC_DELETION_DISABLED',
  'UNSUPPORTED_VERSION',
])

/** Converts an error to the HTTP error that the caller receives, or returns `undefined` for a bug in the proxy. */
export function toHttpError(error: unknown): HttpError | undefined {
  if (error instanceof HttpError) return error
  if (error instanceof KafkaError) return ofKafka(error)
  if (error instanceof ClientError) return ofClient(error)
  if (error instanceof ConnectionError) return rejection('brokerNotAvailable', error.message, error)
  if (error instanceof UsageError || error instanceof InputError) return new HttpError(400, error.message)
  if (error instanceof RegistryClientError) return new HttpError(502, `the schema registry failed: ${error.message}`)
  return undefined
}

export function isKafkaError(error: unknown, ...names: readonly ErrorName[]): boolean {
  if (error instanceof ClientError) return isKafkaError(error.cause, ...names)
  return error instanceof KafkaError && names.includes(error.errorName)
}

function ofKafka(error: KafkaError): HttpError {
  const { errorName: name, message } = error
  // Some error messages name only a resource, so append the error's description.
  const text = message.includes(' ') && name !== 'INVALID_TOPIC_EXCEPTION' ? message : `${message}: ${errorText(name)}`
  if (name === 'SASL_AUTHENTICATION_FAILED') return rejection('authentication', text, error)
  if (name.endsWith('_AUTHORIZATION_FAILED')) return rejection('authorization', text, error)
  if (name === 'UNKNOWN_TOPIC_OR_PARTITION') return rejection('unknownTopicOrPartition', text, error)
  if (name === 'GROUP_ID_NOT_FOUND') return new HttpError(404, text)
  if (name === 'MESSAGE_TOO_LARGE' || name === 'RECORD_LIST_TOO_LARGE') return new HttpError(413, text)
  if (name === 'THROTTLING_QUOTA_EXCEEDED') return new HttpError(429, text)
  if (name === 'BROKER_NOT_AVAILABLE') return rejection('brokerNotAvailable', text, error)
  if (callersMistakes.has(name)) return rejection('badKafkaRequest', text, error)
  return rejection(error.retriable ? 'retriableKafka' : 'kafka', text, error)
}

function ofClient(error: ClientError): HttpError {
  const { kind, message, cause } = error
  if (kind === 'invalid-state') return rejection('illegalState', message, error)
  if (kind === 'invalid-argument') return rejection('badKafkaRequest', message, error)
  if (kind === 'record-too-large') return new HttpError(413, message)
  if (cause instanceof KafkaError && !cause.retriable) return ofKafka(cause)
  return rejection(recoveryOf(error) === 'retriable' ? 'retriableKafka' : 'kafka', message, error)
}
