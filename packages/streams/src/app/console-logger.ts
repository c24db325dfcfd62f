import { defineLogger, type LogFields } from '@ottla/platform'
import { printLine } from '@ottla/platform/node'

/** The fallback for a client without a logger, so that a failed thread or a skipped record is still reported. */
export const consoleLogger = defineLogger({
  isEnabled: (level) => level === 'error' || level === 'warn',
  write: (level, fields, message) => printLine(level === 'error' ? level : 'warn', lineOf(message, fields)),
})

function lineOf(message: string, fields: LogFields): string {
  const given = Object.entries(fields).filter(([, value]) => value !== undefined)
  // Log fields may contain record data. They are written as JSON, which escapes control characters before they reach
  // the terminal.
  const texts = given.map(
    ([name, value]) => `${name}=${JSON.stringify(value instanceof Error ? String(value) : value)}`,
  )
  return ['@ottla/streams:', message, ...texts].join(' ')
}
