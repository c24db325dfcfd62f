import { ClientError, recoveryOf } from '@ottla/client'
import { ConnectionError } from '@ottla/client/connection'
import { type ErrorFormat, HttpError } from '@ottla/http-server'
import { KafkaError } from '@ottla/protocol'
import { RegistryClientError } from '@ottla/serdes'
import { QueryError, StreamsError } from '@ottla/streams'
import { SqlError } from '../../errors.ts'
import { ERROR_CODES, ServiceError, StatementError } from '../service-error.ts'

/** Sends errors as ksqlDB's `generic_error` and `statement_error`. */
export const errorFormat = { explain: toHttpError, body: toErrorBody } satisfies ErrorFormat

/** Returns undefined for an error that is a bug in the server. */
export function toHttpError(error: unknown): HttpError | undefined {
  if (error instanceof HttpError) return error
  const reason = error instanceof StatementError ? error.cause : error
  const kind = classify(reason)
  if (kind === undefined) return undefined
  const errorCode = ERROR_CODES[kind]
  const { message } = reason as Error
  const text = reason instanceof KafkaError ? `Kafka responded with ${reason.errorName}: ${message}` : message
  return new HttpError(Math.floor(errorCode / 100), text, { errorCode, cause: error })
}

/** Returns the body of an error. A rejected statement also has the fields `code` and `position`, which ksqlDB lacks. */
export function toErrorBody({ statusCode, errorCode, message, cause }: HttpError): object {
  const common = { error_code: errorCode === statusCode ? statusCode * 100 : errorCode, message }
  const reason = cause instanceof StatementError ? cause.cause : cause
  const details = reason instanceof SqlError ? { code: reason.code, position: reason.position } : {}
  if (!(cause instanceof StatementError)) return { '@type': 'generic_error', ...common, ...details }
  const { statementText, entities } = cause
  return { '@type': 'statement_error', ...common, statementText, entities, ...details }
}

function classify(error: unknown): keyof typeof ERROR_CODES | undefined {
  if (error instanceof ServiceError) return error.kind
  if (error instanceof SqlError) return error.code === 'no-registry' ? 'noRegistry' : 'badStatement'
  if (error instanceof RegistryClientError) return 'badGateway'
  if (error instanceof ConnectionError || error instanceof QueryError) return 'unavailable'
  if (error instanceof StreamsError) return classify(error.cause) ?? 'serverError'
  if (error instanceof KafkaError) {
    if (error.errorName.endsWith('_AUTHORIZATION_FAILED')) return 'deniedByKafka'
    return error.retriable && error.errorName !== 'UNKNOWN_TOPIC_OR_PARTITION' ? 'unavailable' : 'badStatement'
  }
  if (!(error instanceof ClientError)) return undefined
  if (error.kind === 'record-too-large') return 'tooLarge'
  return classify(error.cause) ?? (recoveryOf(error) === 'retriable' ? 'unavailable' : 'serverError')
}
