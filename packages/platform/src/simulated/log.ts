import { defineLogger, type LogFields, type Logger, type LogLevel } from '../logger.ts'
import type { Incarnation } from './incarnation.ts'
import type { Scheduler } from './scheduler.ts'

export interface LogLine {
  timeMs: number
  node: string
  level: LogLevel
  message: string
  fields: LogFields
}

const rankByLevel: Record<LogLevel, number> = { error: 0, warn: 1, info: 2, debug: 3, trace: 4 }

/** The most recent log lines of all simulated nodes, in order. */
export class MemoryLog {
  readonly #scheduler: Scheduler
  readonly #level: LogLevel
  readonly #linesMax: number
  readonly #errors: LogLine[] = []
  #lines: LogLine[] = []

  constructor(scheduler: Scheduler, options: { level?: LogLevel; linesMax?: number } = {}) {
    this.#scheduler = scheduler
    this.#level = options.level ?? 'debug'
    this.#linesMax = options.linesMax ?? 2_000
  }

  /** Returns the retained lines, oldest first. */
  lines(): readonly LogLine[] {
    return this.#lines.slice(-this.#linesMax)
  }

  /** The first `linesMax` errors, oldest first. Other lines do not displace them, so the log level does not change the result. */
  errors(): readonly LogLine[] {
    return this.#errors
  }

  /** The last lines as text, for the message of a failed test. */
  tail(count: number): string[] {
    return this.#lines.slice(-count).map(({ timeMs, node, level, message, fields }) => {
      const data = Object.entries(fields).map(([name, value]) => ` ${name}=${formatField(value)}`)
      return `${timeMs.toFixed(3).padStart(12)} ${node} ${level} ${message}${data.join('')}`
    })
  }

  loggerOf(incarnation: Incarnation): Logger {
    return defineLogger({
      isEnabled: (level) => this.isEnabled(level),
      write: (level, fields, message) => {
        if (!incarnation.isOver) this.add({ node: incarnation.node, level, message, fields })
      },
    })
  }

  isEnabled(level: LogLevel): boolean {
    return rankByLevel[level] <= rankByLevel[this.#level]
  }

  add(line: Omit<LogLine, 'timeMs'>): void {
    const timed = { timeMs: this.#scheduler.nowMs, ...line }
    this.#lines.push(timed)
    if (line.level === 'error' && this.#errors.length < this.#linesMax) this.#errors.push(timed)
    if (this.#lines.length > this.#linesMax * 2) this.#lines = this.#lines.slice(-this.#linesMax)
  }
}

function formatField(value: unknown): string {
  if (value instanceof Error) return value.message
  return typeof value === 'object' && value !== null ? JSON.stringify(value) : String(value)
}
