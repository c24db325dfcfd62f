import { type ConnectorContext, RetriableError } from '@ottla/connect'
import { pause } from '../../sql/pause.ts'
import { isTransient } from '../../sql/sql-error.ts'
import type { CommonSettings } from './capture-settings.ts'

/** Returns the error for `poll` to throw. If the task may reconnect, it first waits for the backoff. */
export async function retryOrFail(
  { settings, context }: { readonly settings: CommonSettings; readonly context: ConnectorContext },
  cause: unknown,
  failureCount: number,
): Promise<unknown> {
  const { 'errors.max.retries': retriesMax, 'retriable.restart.connector.wait.ms': waitMs } = settings
  if (!isTransient(cause) || (retriesMax >= 0 && failureCount > retriesMax)) return cause
  await pause(context, waitMs)
  return new RetriableError(cause.message, { cause })
}
