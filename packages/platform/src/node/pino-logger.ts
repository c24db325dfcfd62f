import { defineLogger, type LogFields, type Logger, type LogLevel } from '../logger.ts'
import { maskString, toPlainFields } from './log-fields.ts'

/** The methods of a pino logger that Ottla uses. They are declared here so that the client does not install pino. */
export interface PinoLogger extends Pick<Logger, LogLevel> {
  isLevelEnabled(level: string): boolean
  child(fields: LogFields, options?: { level: LogLevel }): PinoLogger
}

/**
 * Adapts a pino logger for Ottla's servers. Its format, destination and redaction apply to their lines.
 *
 * @example
 * const logger = fromPino(pino().child({ component: 'kafka' }))
 */
export function fromPino(pino: PinoLogger): Logger {
  const logger = defineLogger({
    isEnabled: (level) => pino.isLevelEnabled(level),
    write: (level, fields, message) => pino[level](toPlainFields(fields), maskString(message)),
    child: (fields) => fromPino(pino.child(toPlainFields(fields))),
  })
  return { ...logger, withLevel: (level) => fromPino(pino.child({}, { level })) }
}

const SECRET_FIELDS = ['password', 'secret', 'token', 'authorization', 'cookie']

/** The options with which pino writes Ottla's log format. */
export const pinoOptions = {
  // A log collector already knows the host and the process.
  base: null,
  timestamp: () => `,"time":"${new Date().toISOString()}"`,
  formatters: { level: (level: string) => ({ level }) },
  redact: { paths: SECRET_FIELDS.flatMap((name) => [name, `*.${name}`]), censor: '[redacted]' },
  // Errors are already plain data.
  serializers: { err: (error: unknown) => error },
  // By default, pino shortens a large value that contains a bigint.
  depthLimit: Number.MAX_SAFE_INTEGER,
  edgeLimit: Number.MAX_SAFE_INTEGER,
}
