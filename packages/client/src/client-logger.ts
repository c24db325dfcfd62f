import type { LogFields, Logger } from '@ottla/platform'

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
