import { inspect } from 'node:util'
import { defineLogger, type LogFields, type Logger, type LogLevel } from '@ottla/platform'

/** One log entry of a test broker. */
export interface LogLine {
  /** The level of the line, such as `warn`. */
  readonly level: LogLevel
  /** The constant message. */
  readonly message: string
  /** The data that belongs to the message. */
  readonly fields: LogFields
}

export const LEVELS: readonly LogLevel[] = ['error', 'warn', 'info', 'debug', 'trace']
const LINES_MAX = 1_000

/**
 * Keeps the most recent warnings and errors. If a level is given, it also keeps and prints all lines from that level
 * up.
 */
export class LogBook {
  readonly lines: LogLine[] = []
  readonly #printed: LogLevel | undefined

  constructor(printed: LogLevel | undefined) {
    this.#printed = printed
  }

  logger(own: LogFields = {}): Logger {
    const printedRank = this.#printed === undefined ? -1 : LEVELS.indexOf(this.#printed)
    const isEnabled = (level: LogLevel) => LEVELS.indexOf(level) <= Math.max(printedRank, LEVELS.indexOf('warn'))
    const write = (level: LogLevel, fields: LogFields, message: string) => {
      const line = { level, message, fields }
      if (this.lines.push(line) > LINES_MAX) this.lines.shift()
      if (LEVELS.indexOf(level) > printedRank) return
      process.stderr.write(`[kafka] ${level} ${message} ${inspect(line.fields, { breakLength: Infinity })}\n`)
    }
    return defineLogger({ isEnabled, write }, own)
  }
}
