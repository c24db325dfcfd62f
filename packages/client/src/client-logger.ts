import type { LogFields, Logger } from '@ottla/platform'

/** Where a client tells what happens: what it is about as fields, and a message that is always the same. `console` will do. */
export type ClientLogger = Pick<Logger, 'error' | 'warn' | 'info' | 'debug'>

/** With all that code inside may ask of a logger. */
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

/** Stands for `logger: false`, so that libraries on top of the client stay silent too. */
export const silentLogger: Logger = {
  error: ignore,
  warn: ignore,
  info: ignore,
  debug: ignore,
  trace: ignore,
  isEnabled: () => false,
  child: () => silentLogger,
}
