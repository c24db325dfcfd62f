import { type Clock, type LogFields, type Logger, maskUrlPasswords, rateLimited } from '@ottla/platform'
import { printLine } from '@ottla/platform/node'
import { completeLogger } from './client-logger.ts'

/** An outage makes every partition and every retry log the same message. */
const REPEAT_INTERVAL_MS = 10_000
const CAUSES_MAX = 5

/** The default logger of `connect`: one line on stderr for each warning or error. */
export function createStderrLogger(clock: Clock): Logger {
  const print = (level: 'warn' | 'error') => (fields: LogFields, message: string) =>
    printLine(level, maskUrlPasswords(formatLine(message, fields)))
  const ignore = () => undefined
  const logger = completeLogger({ error: print('error'), warn: print('warn'), info: ignore, debug: ignore })
  const isEnabled = (level: string) => level === 'warn' || level === 'error'
  return rateLimited({ ...logger, isEnabled }, clock, REPEAT_INTERVAL_MS)
}

function formatLine(message: string, fields: LogFields): string {
  // Fields may quote records or a peer, and JSON keeps their control characters out of the terminal.
  const pairs = Object.entries(fields)
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => `${name}=${JSON.stringify(value, toPrintable)}`)
  return ['@ottla/client:', message, ...pairs].join(' ')
}

function toPrintable(_key: string, value: unknown): unknown {
  if (typeof value === 'bigint') return String(value)
  if (!(value instanceof Error)) return value
  let text = value.message
  let { cause } = value
  for (let depth = 0; depth < CAUSES_MAX && cause instanceof Error; depth += 1, { cause } = cause) {
    if (!text.includes(cause.message)) text += `: ${cause.message}`
  }
  return text
}
