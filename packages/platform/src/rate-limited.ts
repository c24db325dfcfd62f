import type { Clock } from './clock.ts'
import type { LogFields, Logger, LogLevel } from './logger.ts'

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
    if (!logger.isEnabled(level)) return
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
  return {
    error: (fields, message) => write('error', fields, message),
    warn: (fields, message) => write('warn', fields, message),
    info: (fields, message) => write('info', fields, message),
    debug: (fields, message) => write('debug', fields, message),
    trace: (fields, message) => write('trace', fields, message),
    isEnabled: (level) => logger.isEnabled(level),
    child: (fields) => limit(logger.child(fields), clock, intervalMs, repeats),
  }
}
