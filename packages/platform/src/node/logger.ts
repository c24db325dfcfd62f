import { defineLogger, type LogFields, type Logger, type LogLevel } from '../logger.ts'
import { maskUrlPasswords } from '../text/url-passwords.ts'
import { type LineWriter, openLineWriter } from './line-writer.ts'
import { toPlainFields } from './log-fields.ts'
import { fromPino, type PinoLogger, pinoOptions } from './pino-logger.ts'

export type { LineWriter }

export interface LogOptions {
  /** The minimum level to write; 'info' by default. */
  level?: LogLevel | 'silent'
  /** 'json': one object per line, for machines. 'plain': for a person at a terminal. */
  format?: 'json' | 'plain'
  /** A file descriptor, a path to append to, or a line writer. Defaults to stderr. */
  destination?: number | string | LineWriter
  /**
   * The default export of `pino`, which all servers pass. This package cannot import it, because the client would then
   * install it. Without it the lines have the same format, but fields are not redacted by name.
   */
  pino?: object
}

const levels = ['trace', 'debug', 'info', 'warn', 'error', 'fatal', 'silent']

/**
 * Creates a logger that writes each line synchronously, so that the last lines before a crash are not lost. That is
 * affordable because nothing is logged per record.
 */
export function createLogger(options: LogOptions = {}): Logger {
  const { format = 'json', destination = 2 } = options
  const level = String(options.level ?? 'info').toLowerCase()
  if (!levels.includes(level)) {
    throw new RangeError(`${options.level} is not a log level: expected trace, debug, info, warn, error or silent`)
  }
  const writer = typeof destination === 'object' ? destination : openLineWriter(destination)
  const lines = { write: (line: string) => writer.write(maskUrlPasswords(format === 'plain' ? plainLine(line) : line)) }
  const pino = options.pino as ((options: object, lines: LineWriter) => PinoLogger) | undefined
  return pino ? fromPino(pino({ ...pinoOptions, level }, lines)) : createFallbackLogger(lines, level, {})
}

function createFallbackLogger(lines: LineWriter, levelMin: string, bound: LogFields): Logger {
  const logger = defineLogger({
    isEnabled: (level) => levels.indexOf(level) >= levels.indexOf(levelMin),
    write: (level, fields, msg) =>
      lines.write(`${toJson(toPlainFields({ level, time: new Date(), ...bound, ...fields, msg }))}\n`),
    child: (fields) => createFallbackLogger(lines, levelMin, { ...bound, ...fields }),
  })
  return { ...logger, withLevel: (level) => createFallbackLogger(lines, level, bound) }
}

/** Like `JSON.stringify` for plain data, but writes a bigint as a number. */
function toJson(value: unknown): string | undefined {
  if (typeof value === 'bigint') return String(value)
  if (typeof value !== 'object' || value === null) return JSON.stringify(value)
  if (Array.isArray(value)) return `[${value.map((item) => toJson(item) ?? 'null')}]`
  const members = Object.entries(value).map(([name, member]) => [JSON.stringify(name), toJson(member)])
  return `{${members.filter(([, json]) => json !== undefined).map((member) => member.join(':'))}}`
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
