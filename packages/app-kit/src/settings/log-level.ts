import type { Logger, LogLevel } from '@ottla/platform'
import { createLogger, type LogOptions } from '@ottla/platform/node'
import pino from 'pino'

export const logLevels: readonly string[] = ['error', 'warn', 'info', 'debug', 'trace', 'silent']

/** Returns the level in `OTTLA_LOG_LEVEL`, or `info` if it is unset or invalid. */
export function logLevel(): LogLevel | 'silent' {
  const asked = process.env.OTTLA_LOG_LEVEL
  return asked !== undefined && logLevels.includes(asked) ? (asked as LogLevel | 'silent') : 'info'
}

/** Creates the pino logger of a server. It writes plain lines to a terminal, and JSON otherwise. */
export function createProcessLogger(options: LogOptions = {}): Logger {
  return createLogger({ pino, level: logLevel(), format: process.stderr.isTTY ? 'plain' : 'json', ...options })
}
