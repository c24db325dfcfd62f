import { HttpError } from '@ottla/http-server'
import type { Call } from '@ottla/http-server/api'
import type { Clock, Logger } from '@ottla/platform'
import type { SqlCaller } from '../cluster/caller.ts'
import type { SqlService } from '../sql-service.ts'
import { toErrorBody, toHttpError } from './error-body.ts'
import type { JsonBody } from './request-body.ts'

/** One request, with the parts of the server that its handler needs. */
export interface SqlCall extends Pick<Call, 'params' | 'query' | 'request' | 'reply'> {
  readonly service: SqlService
  readonly caller: SqlCaller
  readonly clock: Clock
  readonly logger: Logger
  readonly bodyBytesMax: number
  readonly stallTimeoutMs: number
  readBody(): Promise<JsonBody>
}

/** Converts an error that is reported inside a response. A bug is logged, and the client gets no details of it. */
export function explainLateError(error: unknown, logger: Logger): HttpError {
  const explained = toHttpError(error)
  if (explained !== undefined) return explained
  logger.error({ error }, 'a query failed')
  return new HttpError(500, 'An internal error occurred. The log of the server has the details.')
}

export function describeLateError(error: unknown, logger: Logger): object {
  return toErrorBody(explainLateError(error, logger))
}
