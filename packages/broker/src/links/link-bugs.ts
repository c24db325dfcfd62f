/** A failed assertion stops the part of a link that has met it, and not the broker. */
import { AssertionError, type LogFields, type Logger } from '@ottla/platform'

/** Logs a failed assertion, and returns the problem for the link's description. Any other error is thrown again. */
export function reportBug(logger: Logger, fields: LogFields, error: unknown): string {
  if (!(error instanceof AssertionError)) throw error
  logger.error({ ...fields, error }, 'a cluster link has stopped at a bug in Ottla; report it, and restart this broker')
  return `stopped at a bug in Ottla: ${error.message}. Report it, and restart the broker that has logged it`
}

/** Rethrows the error of a log or a coordinator. Their state is not the link's, so their assertions still end the broker. */
export function rethrowShared(error: unknown): never {
  if (error instanceof AssertionError) {
    queueMicrotask(() => {
      throw error
    })
  }
  throw error
}
