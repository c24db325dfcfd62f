/**
 * Structured logging: one event, one constant message, its data in fields (`brokerId`, `topic`,
 * `partition`, `offset`, ... spelled the same everywhere).
 */
export interface Logger {
  error(fields: LogFields, message: string): void
  warn(fields: LogFields, message: string): void
  info(fields: LogFields, message: string): void
  debug(fields: LogFields, message: string): void
  trace(fields: LogFields, message: string): void
  /** Whether this level is enabled. Use it to skip work that is needed only for logging. */
  isEnabled(level: LogLevel): boolean
  /** Returns a logger that adds `fields` to every line. */
  child(fields: LogFields): Logger
  /** Returns a logger with the same destination and fields but its own minimum level. */
  withLevel?(level: LogLevel): Logger
}

export type LogLevel = 'error' | 'warn' | 'info' | 'debug' | 'trace'

export type LogFields = Readonly<Record<string, unknown>>
