import type { pino as Pino, Logger as PinoLogger } from 'pino'
import type { LogFields, Logger, LogLevel } from '../logger.ts'
import { maskUrlPasswords } from '../url-passwords.ts'
import { optionalPackage } from './optional-package.ts'

export interface LogOptions {
  /** The least important level that is written; 'info' unless told. */
  level?: LogLevel | 'silent'
  /** 'json': one object per line, for machines. 'plain': for a person at a terminal. */
  format?: 'json' | 'plain'
  /** A file descriptor, a path to append to, or whatever takes a line. Standard error unless told. */
  destination?: number | string | LineWriter
  /** The pino of a program that is bundled with it; otherwise the one that is installed. */
  pino?: object
}

export interface LineWriter {
  write(line: string): unknown
}

/**
 * pino behind our interface. Lines are written at once, on the calling thread: what a process said last
 * before it died is what one wants to read, and nothing is logged per record.
 */
export function createLogger(options: LogOptions = {}): Logger {
  const { level = 'info', format = 'json', destination = 2 } = options
  const pino = (options.pino ?? optionalPackage('pino')) as typeof Pino
  const writer: LineWriter =
    typeof destination === 'object' ? destination : pino.destination({ dest: destination, sync: true, mkdir: true })
  return wrap(
    pino(
      {
        level,
        // What collects the lines knows the process and the host, and the broker's id says more.
        base: null,
        errorKey: 'error',
        serializers: { error: (error: Error) => fieldsOf(pino.stdSerializers.errWithCause(error)) },
        timestamp: pino.stdTimeFunctions.isoTime,
        formatters: { level: (label) => ({ level: label }) },
      },
      { write: (line: string) => writer.write(maskUrlPasswords(format === 'plain' ? plainLine(line) : line)) },
    ),
  )
}

/** The stack of an error says something of bugs. One that has a remedy is none, and its lines are for an operator. */
function fieldsOf(fields: object): object {
  return 'remedy' in fields ? withoutStack(fields) : fields
}

function withoutStack(fields: object): object {
  const { stack: _stack, cause, ...rest } = fields as { stack?: string; cause?: unknown }
  return typeof cause === 'object' && cause !== null ? { ...rest, cause: withoutStack(cause) } : rest
}

function wrap(target: PinoLogger): Logger {
  return {
    error: (fields, message) => target.error(fields, message),
    warn: (fields, message) => target.warn(fields, message),
    info: (fields, message) => target.info(fields, message),
    debug: (fields, message) => target.debug(fields, message),
    trace: (fields, message) => target.trace(fields, message),
    isEnabled: (level) => target.isLevelEnabled(level),
    child: (fields: LogFields) => wrap(target.child(fields)),
    withLevel: (level) => wrap(target.child({}, { level })),
  }
}

/** `12:00:05.123 WARN  message  topic=orders partition=3`; the stack of an error follows on its own lines. */
function plainLine(line: string): string {
  const { level, time, msg, error, ...fields } = JSON.parse(line) as Record<string, unknown>
  const at = String(time).slice(11, 23)
  const shown = Object.entries(fields).map(([name, value]) => ` ${name}=${plainValue(value)}`)
  const head = `${at} ${String(level).toUpperCase().padEnd(5)} ${String(msg)}${shown.length > 0 ? ' ' : ''}${shown.join('')}`
  if (error === undefined) return `${head}\n`
  return `${head}\n${plainError(error)}\n`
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
