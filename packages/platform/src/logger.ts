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

export interface LogTarget {
  isEnabled(level: LogLevel): boolean
  /** Called only for enabled levels. */
  write(level: LogLevel, fields: LogFields, message: string): void
  /** Without this function, the fields of a child logger are passed to `write`. */
  readonly child?: Logger['child']
}

/** Builds a Logger on top of a single write function. */
export function defineLogger(target: LogTarget, bound?: LogFields): Logger {
  const at = (level: LogLevel) => (fields: LogFields, message: string) => {
    if (target.isEnabled(level)) target.write(level, { ...bound, ...fields }, message)
  }
  return {
    error: at('error'),
    warn: at('warn'),
    info: at('info'),
    debug: at('debug'),
    trace: at('trace'),
    isEnabled: (level) => target.isEnabled(level),
    child: target.child ?? ((fields) => defineLogger(target, { ...bound, ...fields })),
  }
}
