import type { LogFields, Logger } from '@ottla/platform'
import { printLine } from '@ottla/platform/node'

/** The fallback for a client without a logger, so that a failed thread or a skipped record is still reported. */
export const consoleLogger = createConsoleLogger({})

function createConsoleLogger(bound: LogFields): Logger {
  const ignore = () => {}
  return {
    error: (fields, message) => printLine('error', lineOf(message, { ...bound, ...fields })),
    warn: (fields, message) => printLine('warn', lineOf(message, { ...bound, ...fields })),
    info: ignore,
    debug: ignore,
    trace: ignore,
    isEnabled: (level) => level === 'error' || level === 'warn',
    child: (fields) => createConsoleLogger({ ...bound, ...fields }),
  }
}

function lineOf(message: string, fields: LogFields): string {
  const given = Object.entries(fields).filter(([, value]) => value !== undefined)
  // Log fields may contain record data. They are written as JSON, which escapes control characters before they reach
  // the terminal.
  const texts = given.map(
    ([name, value]) => `${name}=${JSON.stringify(value instanceof Error ? String(value) : value)}`,
  )
  return ['@ottla/streams:', message, ...texts].join(' ')
}
