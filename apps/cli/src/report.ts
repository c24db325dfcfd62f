import { ClientError } from '@ottla/client'
import { ConnectionError } from '@ottla/client/connection'
import { maskUrlPasswords, NetworkError, type NetworkErrorKind } from '@ottla/platform'
import { type ErrorName, errorText, KafkaError } from '@ottla/protocol'
import { CommanderError } from 'commander'
import { exitCode } from './exit-code.ts'
import { TextFileError } from './text-file.ts'
import { InputError, UsageError } from './user-errors.ts'

export { InputError, UsageError }

/** Says on stderr what failed, in one line per cause, and sets the exit code. Bugs keep their stack. */
export function reportAndExit(error: unknown): void {
  const { code, text } = explain(error)
  if (text !== undefined) process.stderr.write(`ottla: ${maskUrlPasswords(text)}\n`)
  process.exitCode = code
}

/** The command line is wrong, or a file that it names cannot be read. */
export function isWrongUse(error: unknown): error is Error {
  return error instanceof UsageError || error instanceof TextFileError
}

/** The exit code and the words for an error; no words where the parser has said them already. */
export function explain(error: unknown): { code: number; text?: string } {
  if (error instanceof CommanderError) return { code: error.exitCode === 0 ? exitCode.done : exitCode.usage }
  if (isWrongUse(error)) return { code: exitCode.usage, text: error.message }
  if (error instanceof InputError) return { code: exitCode.failed, text: error.message }
  if (error instanceof KafkaError) return { code: exitCode.failed, text: wordsOf(error) }
  if (error instanceof ClientError) {
    // Its words end with those of the cause.
    const { cause, message } = error
    const way = cause instanceof KafkaError ? advice[cause.errorName] : undefined
    const { code } = cause instanceof ConnectionError ? explain(cause) : { code: exitCode.failed }
    return { code, text: way === undefined ? message : `${message} (${way})` }
  }
  if (error instanceof ConnectionError) {
    const code = error.kind === 'unreachable' ? exitCode.unreachable : exitCode.failed
    const { cause } = error
    if (error.kind === 'tls' || error.kind === 'login') return { code, text: `${error.message} (${ACCESS_FILE})` }
    if (!(cause instanceof NetworkError)) {
      return { code, text: cause instanceof Error ? `${error.message} (${cause.message})` : error.message }
    }
    // The message has said where; the cause would say it again.
    const advice = networkAdvice[cause.kind]
    return { code, text: `${error.message}: ${cause.kind}${advice === undefined ? '' : `; ${advice}`}` }
  }
  if (error instanceof RangeError) return { code: exitCode.usage, text: error.message }
  return { code: exitCode.failed, text: error instanceof Error ? (error.stack ?? error.message) : String(error) }
}

/** Where the settings go that the client's own words name. */
const ACCESS_FILE = '--command-config names a file with such settings'

const networkAdvice: Partial<Record<NetworkErrorKind, string>> = {
  refused: 'no broker listens there (-b names another, ottla broker start starts one)',
  unresolved: 'no host of that name is known here (-b names another)',
  timeout: 'nothing answers there (-b names another)',
}

/** What a user can do about an error that the broker's own words leave open. */
const advice: Partial<Record<ErrorName, string>> = {
  UNKNOWN_TOPIC_OR_PARTITION: 'ottla topics list shows the topics that there are',
  KAFKA_STORAGE_ERROR: 'the log of the broker names the folder; a full disk needs space',
  SASL_AUTHENTICATION_FAILED: ACCESS_FILE,
  UNSUPPORTED_SASL_MECHANISM: ACCESS_FILE,
  ILLEGAL_SASL_STATE: ACCESS_FILE,
  GROUP_ID_NOT_FOUND: 'ottla groups list shows the groups that there are',
}

function wordsOf({ errorName, message }: KafkaError): string {
  // Some errors say no more than where they happened: `orders-0`.
  const said = message.includes(' ') ? message : `${message}: ${errorText(errorName)}`
  const way = advice[errorName]
  return `${errorName}: ${way === undefined ? said : `${said.replace(/\.$/, '')} (${way})`}`
}
