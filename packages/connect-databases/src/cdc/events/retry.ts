import { withRetrySettings } from '../../sql/sql-error.ts'
import type { CommonSettings } from './capture-settings.ts'

/** Returns the error that a capture task throws to the worker, with Debezium's settings for retries. */
export function captureFailure(settings: CommonSettings, cause: unknown): unknown {
  return withRetrySettings(cause, {
    retryDelayMs: settings['retriable.restart.connector.wait.ms'],
    retryLimit: { setting: 'errors.max.retries', count: settings['errors.max.retries'] },
  })
}
