import { ClientError } from '@ottla/client'
import { ConnectionError } from '@ottla/client/connection'
import { HttpError } from '@ottla/http-server'
import { explainSchemaError } from '@ottla/http-server/api'
import { errorText, KafkaError } from '@ottla/protocol'
import { InputError, UsageError } from '@ottla/record-io'
import { RegistryClientError } from '@ottla/serdes'

/** Converts an error to the HTTP error that the user sees, or returns `undefined` for a bug, which is only logged. */
export function toHttpError(error: unknown): HttpError | undefined {
  const refusal = (status: number, message: string) => new HttpError(status, message, { cause: error })
  if (error instanceof HttpError) return error
  if (error instanceof UsageError || error instanceof InputError) return refusal(400, error.message)
  if (error instanceof KafkaError) {
    const { errorName, message } = error
    const status = /AUTH/.test(errorName) ? 403 : /^UNKNOWN_TOPIC|NOT_FOUND$/.test(errorName) ? 404 : 400
    return refusal(status, `${errorName}: ${message.includes(' ') ? message : `${message}: ${errorText(errorName)}`}`)
  }
  if (error instanceof ClientError) return refusal(error.kind === 'timeout' ? 504 : 400, error.message)
  if (error instanceof ConnectionError) return refusal(502, `The cluster did not answer: ${error.message}`)
  if (error instanceof RegistryClientError) {
    const { status = 502 } = error
    return refusal(status === 401 ? 403 : status, `The schema registry: ${registryReason(error.message)}`)
  }
  return explainSchemaError(error)
}

/**
 * Shortens a registry error: drops the request line, and for an incompatible schema keeps only the differences, because
 * the full message includes the old schema.
 */
function registryReason(message: string): string {
  const reason = message.replace(/^[A-Z]+ \S+: /, '')
  const differences = [...reason.matchAll(/description: ?['"](.*?)['"](?:, additionalInfo|\})/g)].map(
    ([, text]) => text,
  )
  return differences.length === 0 ? reason : [reason.split(', details: ')[0], ...differences].join('\n')
}
