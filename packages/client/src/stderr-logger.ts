import {
  type Clock,
  defineLogger,
  type LogFields,
  type Logger,
  type LogLevel,
  maskUrlPasswords,
  RecentMap,
  rateLimited,
} from '@ottla/platform'
import { printLine } from '@ottla/platform/node'
import { completeLogger } from './client-logger.ts'
import { describeFailure } from './describe-failure.ts'

/** Limits repeats, because an outage makes every partition and every retry log the same message. */
const REPEAT_INTERVAL_MS = 10_000
const GROUPS_MAX = 1_000

/** The default logger of `connect`: one line on stderr for each warning or error. */
export function createStderrLogger(clock: Clock): Logger {
  const print = (level: 'warn' | 'error') => (fields: LogFields, message: string) =>
    printLine(level, maskUrlPasswords(formatLine(message, fields)))
  const ignore = () => undefined
  const logger = completeLogger({ error: print('error'), warn: print('warn'), info: ignore, debug: ignore })
  const isEnabled = (level: string) => level === 'warn' || level === 'error'
  // One group's failures must not hide those of another.
  const byGroup = new RecentMap<Logger>({ sizeMax: GROUPS_MAX, idleMsMax: Number.POSITIVE_INFINITY })
  const write = (level: LogLevel, fields: LogFields, message: string) => {
    const group = String(fields.groupId)
    const nowMs = clock.monotonicMs()
    const limited =
      byGroup.get(group, nowMs) ??
      byGroup.set(group, rateLimited({ ...logger, isEnabled }, clock, REPEAT_INTERVAL_MS), nowMs)
    limited[level](fields, message)
  }
  return defineLogger({ write, isEnabled })
}

function formatLine(message: string, fields: LogFields): string {
  // Log fields may quote record contents or data from a remote host. Formatting them as JSON keeps their control
  // characters out of the terminal.
  const pairs = Object.entries(fields)
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => `${name}=${formatField(name, value)}`)
  return ['@ottla/client:', message, ...pairs].join(' ')
}

/** Never throws: the caller is often handling another failure. */
function formatField(name: string, value: unknown): string {
  try {
    // A handler can throw anything, and the properties of what it throws may hold credentials.
    return JSON.stringify(name === 'error' ? describeFailure(value) : value, toPrintable)
  } catch {
    return '"a value that cannot be printed"'
  }
}

function toPrintable(this: Record<string, unknown>, key: string, value: unknown): unknown {
  // Read the original property, because `value` is the result of its `toJSON`. For the errors of HTTP clients, that
  // result includes the request headers.
  const original = this[key]
  if (original instanceof Error) return describeFailure(original)
  return typeof value === 'bigint' ? String(value) : value
}
