import { type LogFields, type Logger, maskUrlPasswords } from '@ottla/platform'

/** Receives the client's log entries, each as data fields and a constant message. `console` satisfies this type. */
export type ClientLogger = Pick<Logger, 'error' | 'warn' | 'info' | 'debug'>

/** Adapts a `ClientLogger` to the full `Logger` interface that internal code uses. */
export function completeLogger(logger: ClientLogger, common: LogFields = {}): Logger {
  return {
    error: (fields, message) => logger.error({ ...common, ...fields }, message),
    warn: (fields, message) => logger.warn({ ...common, ...fields }, message),
    info: (fields, message) => logger.info({ ...common, ...fields }, message),
    debug: (fields, message) => logger.debug({ ...common, ...fields }, message),
    trace: () => undefined,
    isEnabled: (level) => level !== 'trace',
    child: (fields) => completeLogger(logger, { ...common, ...fields }),
  }
}

/**
 * Makes a pino logger keep the messages and stacks of errors. pino does so only for the field `err`, and writes the
 * enumerable properties of any other error. Other loggers are returned unchanged and receive the `Error` objects.
 */
export function adaptPino(logger: ClientLogger): ClientLogger {
  if (!(Symbol.for('pino.serializers') in logger)) return logger
  const write = (level: keyof ClientLogger) => (fields: LogFields, message: string) => {
    const entries = Object.entries(fields).map(([name, value]) => [name, toPlainError(value, CAUSES_MAX)])
    logger[level](Object.fromEntries(entries), message)
  }
  return { error: write('error'), warn: write('warn'), info: write('info'), debug: write('debug') }
}

const CAUSES_MAX = 5

/** Copies only known properties, because those of an application's error may hold credentials. */
function toPlainError(value: unknown, causesLeft: number): unknown {
  if (!(value instanceof Error)) return value
  const { name, code, errorName, retriable, kind, recovery } = value as Error & LogFields
  const [message, stack] = [value.message, value.stack].map((text) => text && maskUrlPasswords(String(text)))
  const cause = causesLeft > 0 && value.cause instanceof Error ? toPlainError(value.cause, causesLeft - 1) : undefined
  return { name, message, code, errorName, retriable, kind, recovery, stack, cause }
}

const ignore = () => undefined

/** The logger for `logger: false`. Libraries built on the client receive it and stay silent too. */
export const silentLogger: Logger = {
  error: ignore,
  warn: ignore,
  info: ignore,
  debug: ignore,
  trace: ignore,
  isEnabled: () => false,
  child: () => silentLogger,
}
