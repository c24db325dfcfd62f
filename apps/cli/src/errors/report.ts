import { exitCode } from '@ottla/app-kit/exit-code'
import { type Advice, explainError, isWrongUse } from '@ottla/app-kit/explain-error'
import { maskUrlPasswords } from '@ottla/platform'
import { CommanderError } from 'commander'
import { InputError, UsageError } from './user-errors.ts'

export { InputError, isWrongUse, UsageError }

/** Prints an error to stderr, one line per cause, and sets the exit code. Unexpected errors include their stack. */
export function reportAndExit(error: unknown): void {
  const { code, text } = explain(error)
  if (text !== undefined) process.stderr.write(`ottla: ${maskUrlPasswords(text)}\n`)
  process.exitCode = code
}

/**
 * Returns the exit code and message for an error. There is no message if the argument parser has already printed one.
 */
export function explain(error: unknown): { code: number; text?: string } {
  if (error instanceof CommanderError) return { code: error.exitCode === 0 ? exitCode.done : exitCode.usage }
  return explainError(error, advice)
}

/** Advice for client errors that mention security settings. */
const ACCESS_FILE = 'give these settings in a --command-config file'

const advice: Advice = {
  refused: 'no broker listens there (use -b for another address, or start one with ottla broker start)',
  unresolved: 'the host name is unknown (use -b for another address)',
  timeout: 'there is no response (use -b for another address)',
  tls: ACCESS_FILE,
  login: ACCESS_FILE,
  UNKNOWN_TOPIC_OR_PARTITION: 'ottla topics list shows the existing topics',
  KAFKA_STORAGE_ERROR: 'see the broker log for the directory; the disk may be full',
  UNKNOWN_SERVER_ERROR: 'see the broker log, or ottla tiered status if the records are in remote storage',
  SASL_AUTHENTICATION_FAILED: ACCESS_FILE,
  UNSUPPORTED_SASL_MECHANISM: ACCESS_FILE,
  ILLEGAL_SASL_STATE: ACCESS_FILE,
  GROUP_ID_NOT_FOUND: 'ottla groups list shows the existing groups',
}
