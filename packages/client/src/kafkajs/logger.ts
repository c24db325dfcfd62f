import type { Clock, LogFields, Logger as PlatformLogger } from '@ottla/platform'
import { environmentVariable, printLine } from '@ottla/platform/node'
import { withKafkaJSOptions } from './connection-errors.ts'
import { logLevel } from './enumerations.ts'
import type { LogEntry, Logger, logCreator } from './types/config.ts'

type Level = 'error' | 'warn' | 'info' | 'debug'

const levels = {
  error: { level: logLevel.ERROR, label: 'ERROR' },
  warn: { level: logLevel.WARN, label: 'WARN' },
  info: { level: logLevel.INFO, label: 'INFO' },
  debug: { level: logLevel.DEBUG, label: 'DEBUG' },
} as const

export interface LoggerOptions {
  readonly clock: Clock
  readonly level: logLevel
  readonly logCreator: logCreator
}

/** Writes each log entry to the console as one line of JSON. */
export const consoleLogCreator: logCreator = () => (entry) => {
  const { namespace, label, log } = entry
  const message = namespace ? `[${namespace}] ${log.message}` : log.message
  const name = (Object.keys(levels) as Level[]).find((one) => levels[one].level === entry.level)
  if (name !== undefined) printLine(name, JSON.stringify({ level: label, ...log, message }))
}

/** Creates a KafkaJS logger. The environment variable KAFKAJS_LOG_LEVEL overrides the configured level. */
export function createLogger({ clock, level, logCreator }: LoggerOptions): Logger {
  let common = levelInForce(level)
  const write = logCreator(common)
  const make = (namespace: string | undefined, own: logLevel | undefined): Logger => {
    const at =
      (name: Level) =>
      (message: string, extra: object = {}) => {
        if (levels[name].level > (own ?? common)) return
        const timestamp = new Date(clock.now()).toISOString()
        write({ namespace, ...levels[name], log: { timestamp, logger: 'kafkajs', message, ...extra } } as LogEntry)
      }
    return {
      info: at('info'),
      error: at('error'),
      warn: at('warn'),
      debug: at('debug'),
      namespace: (name, level) => make(name, level === undefined ? undefined : levelInForce(level)),
      setLogLevel: (level) => {
        common = level
      },
    }
  }
  return make(undefined, undefined)
}

function levelInForce(level: logLevel): logLevel {
  const name = environmentVariable('KAFKAJS_LOG_LEVEL')?.toUpperCase() ?? ''
  const forced = (logLevel as unknown as Record<string, logLevel | undefined>)[name]
  return forced ?? level
}

/** Forwards the core client's log entries to a KafkaJS logger. */
export function coreLogger(logger: Logger): Pick<PlatformLogger, Level> {
  const at = (level: Level) => (fields: LogFields, message: string) => logger[level](message, withErrorText(fields))
  return { error: at('error'), warn: at('warn'), info: at('info'), debug: at('debug') }
}

/** Replaces an `Error` field with its message, because it would serialize to `{}`. */
function withErrorText(fields: LogFields): LogFields {
  const { error } = fields
  return error instanceof Error ? { ...fields, error: withKafkaJSOptions(error.message) } : fields
}
