import type { LogFields, Logger } from '@ottla/platform'
import { printLine } from '@ottla/platform/node'

export type InstanceLogger = Pick<Logger, 'error' | 'warn' | 'info'>

/** The fallback for a client without a logger, so that a failed thread or a skipped record is still reported. */
export const consoleLogger: InstanceLogger = {
  error: (fields, message) => printLine('error', lineOf(message, fields)),
  warn: (fields, message) => printLine('warn', lineOf(message, fields)),
  info: () => {},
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
