import type { Clock } from './clock.ts'
import { defineLogger, type LogFields, type Logger, type LogLevel } from './logger.ts'

/**
 * Returns a logger that writes each distinct message at most once per `intervalMs`. When the message is next written,
 * its `suppressed` field has the number of dropped repeats. Repeats are detected by level and message only, not by
 * fields, because a misbehaving client connects from a new port each time. For the same reason, child loggers share
 * their parent's limits.
 */
export function rateLimited(logger: Logger, clock: Clock, intervalMs: number): Logger {
  return limit(logger, clock, intervalMs, new Map())
}

interface Repeats {
  nextMs: number
  suppressed: number
}

function limit(logger: Logger, clock: Clock, intervalMs: number, repeats: Map<string, Repeats>): Logger {
  const write = (level: LogLevel, fields: LogFields, message: string) => {
    const nowMs = clock.monotonicMs()
    const key = `${level} ${message}`
    const last = repeats.get(key)
    if (last === undefined) {
      repeats.set(key, { nextMs: nowMs + intervalMs, suppressed: 0 })
      logger[level](fields, message)
    } else if (nowMs < last.nextMs) {
      last.suppressed++
    } else {
      const { suppressed } = last
      last.nextMs = nowMs + intervalMs
      last.suppressed = 0
      logger[level](suppressed === 0 ? fields : { ...fields, suppressed }, message)
    }
  }
  return defineLogger({
    write,
    isEnabled: (level) => logger.isEnabled(level),
    child: (fields) => limit(logger.child(fields), clock, intervalMs, repeats),
  })
}
