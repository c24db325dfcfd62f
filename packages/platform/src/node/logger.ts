import type { LogFields, Logger, LogLevel } from '../logger.ts'
import { maskUrlPasswords } from '../text/url-passwords.ts'
import { type LineWriter, openLineWriter } from './line-writer.ts'
import { formatFields } from './log-fields.ts'

export type { LineWriter }

export interface LogOptions {
  /** The minimum level to write; 'info' by default. */
  level?: LogLevel | 'silent'
  /** 'json': one object per line, for machines. 'plain': for a person at a terminal. */
  format?: 'json' | 'plain'
  /** A file descriptor, a path to append to, or a line writer. Defaults to stderr. */
  destination?: number | string | LineWriter
  /** @deprecated The logger does not use pino. */
  pino?: object
}

const ranks = { trace: 0, debug: 1, info: 2, warn: 3, error: 4, fatal: 5, silent: 6 } as const

/**
 * Creates a logger that writes each line synchronously, so that the last lines before a crash are not lost. That is
 * affordable because nothing is logged per record.
 */
export function createLogger(options: LogOptions = {}): Logger {
  const { level = 'info', format = 'json', destination = 2 } = options
  const writer = typeof destination === 'object' ? destination : openLineWriter(destination)
  const write = (line: string) => writer.write(maskUrlPasswords(format === 'plain' ? plainLine(line) : line))
  return loggerWith(write, rankOf(level), '')
}

function rankOf(level: string): number {
  const name = String(level).toLowerCase()
  if (Object.hasOwn(ranks, name)) return ranks[name as keyof typeof ranks]
  throw new RangeError(`${level} is not a log level: expected trace, debug, info, warn, error or silent`)
}

/** Creates a logger. `bound` holds the preformatted fields of its parent loggers. */
function loggerWith(write: (line: string) => void, rankMin: number, bound: string): Logger {
  const at = (level: LogLevel) => (fields: LogFields, message: string) => {
    if (ranks[level] < rankMin) return
    const time = new Date().toISOString()
    write(`{"level":"${level}","time":"${time}"${bound}${formatFields(fields)}${formatFields({ msg: message })}}\n`)
  }
  return {
    error: at('error'),
    warn: at('warn'),
    info: at('info'),
    debug: at('debug'),
    trace: at('trace'),
    isEnabled: (level) => ranks[level] >= rankMin,
    child: (fields) => loggerWith(write, rankMin, bound + formatFields(fields)),
    withLevel: (level) => loggerWith(write, rankOf(level), bound),
  }
}

/**
 * Formats a log line for a terminal: `12:00:05.123 WARN  message  topic=orders partition=3`. The stack of an error
 * follows on its own lines.
 */
function plainLine(line: string): string {
  const { level, time, msg, error, ...fields } = JSON.parse(line) as Record<string, unknown>
  const at = String(time).slice(11, 23)
  const shown = Object.entries(fields).map(([name, value]) => ` ${name}=${plainValue(value)}`)
  const head = `${at} ${String(level).toUpperCase().padEnd(5)} ${String(msg)}${shown.length > 0 ? ' ' : ''}${shown.join('')}`
  const text = error === undefined ? `${head}\n` : `${head}\n${plainError(error)}\n`
  // Clients choose their own ids, and a terminal would obey the control sequences in them.
  return text.replace(
    /[^\P{Cc}\n\t]|\p{Bidi_Control}/gu,
    (one) => `\\u${one.charCodeAt(0).toString(16).padStart(4, '0')}`,
  )
}

function plainError(error: unknown): string {
  if (typeof error !== 'object' || error === null) return plainValue(error)
  const { stack, message, remedy } = error as { stack?: string; message?: string; remedy?: string }
  if (remedy !== undefined) return `  ${message}\n  ${remedy}`
  return stack ?? plainValue(error)
}

function plainValue(value: unknown): string {
  return typeof value === 'string' && /^[^\s"=]+$/.test(value) ? value : JSON.stringify(value)
}
