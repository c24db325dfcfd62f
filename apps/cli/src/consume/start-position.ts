import { parseDuration } from '@ottla/operations'
import { KafkaError } from '@ottla/protocol'
import { UsageError } from '../errors/report.ts'
import { timeMs } from '../flags/parse-time.ts'

/** A position in a partition, as given with `--from` or `--until`. */
export type Position =
  | 'earliest'
  | 'latest'
  | { readonly offset: number }
  | { readonly first: number }
  | { readonly last: number }
  | { readonly timestampMs: number }

export interface PositionRange {
  readonly from: Position
  /** The exclusive end. */
  readonly until?: Position
}

/** Names for the two ends of a log, including those of kcat and rpk. */
const endNames = new Map<string, Position>([
  ...['earliest', 'start', 'beginning', 'oldest'].map((name) => [name, 'earliest'] as const),
  ...['latest', 'end', 'newest'].map((name) => [name, 'latest'] as const),
])

/** Parses a position. Throws a `UsageError` that names the option. */
export function positionOf(text: string, nowMs: number = Date.now(), option = '--from'): Position {
  const position = parsePosition(text, nowMs)
  if (position !== undefined) return position
  throw new UsageError(
    `${option}: '${text}' is not earliest, latest, an offset, -10 for the last ten, -1h for the last hour, ` +
      `or a time such as 2026-01-31T12:00:00 or 'yesterday 14:00'`,
  )
}

/**
 * Parses a position, or a range of two separated by a colon: `100:200`, `:end`, `@-1h:end`, `@2026-01-31T10:00:30m`.
 */
export function rangeOf(text: string, nowMs: number = Date.now()): PositionRange {
  const whole = parsePosition(text, nowMs)
  if (whole !== undefined) return { from: whole }
  // Times contain colons too, so every colon is tried as the separator, and the longest valid start wins.
  for (const { index } of [...text.matchAll(/:/g)].reverse()) {
    const [left, right] = [text.slice(0, index), text.slice(index + 1)]
    const from = left === '' || left === '@' ? 'earliest' : parsePosition(left, nowMs)
    if (from === undefined) continue
    if (right === '') return { from }
    const until = endAfter(from, right) ?? parsePosition(text[0] === '@' ? right.replace(/^@?/, '@') : right, nowMs)
    if (until !== undefined) return { from, until }
  }
  return { from: positionOf(text, nowMs) }
}

/** Interprets a duration that follows a start time as the length of the range. */
function endAfter(from: Position, text: string): Position | undefined {
  const lengthMs = parseDuration(text.replace(/^\+/, ''))
  if (lengthMs === undefined || typeof from !== 'object' || !('timestampMs' in from)) return undefined
  return { timestampMs: Math.floor(from.timestampMs + lengthMs) }
}

function parsePosition(text: string, nowMs: number): Position | undefined {
  if (/^\d{1,15}$/.test(text)) return { offset: Number(text) }
  if (/^-\d{1,15}$/.test(text)) return { last: Number(text.slice(1)) }
  if (/^\+\d{1,15}$/.test(text)) return { first: Number(text.slice(1)) }
  if (/^@\d{9,10}$/.test(text)) return { timestampMs: Number(text.slice(1)) * 1_000 }
  if (/^@\d{12,13}$/.test(text)) return { timestampMs: Number(text.slice(1)) }
  const plain = text.replace(/^@/, '')
  const timestampMs = timeMs(plain, nowMs)
  // Clamped to 0, because ListOffsets treats negative timestamps as codes for the ends of the log.
  return timestampMs === undefined ? endNames.get(plain) : { timestampMs: Math.max(timestampMs, 0) }
}

export interface PartitionRange {
  readonly partition: number
  readonly earliest: number
  readonly latest: number
}

/** Resolves a position other than a timestamp to an offset in the partition. */
export function offsetIn(
  { earliest, latest }: PartitionRange,
  position: Exclude<Position, { readonly timestampMs: number }>,
): number {
  if (position === 'earliest') return earliest
  if (position === 'latest') return latest
  if ('last' in position) return Math.max(earliest, latest - position.last)
  return 'first' in position ? Math.min(latest, earliest + position.first) : position.offset
}

/**
 * Throws if the offset is outside any partition's range; otherwise a reader would silently wait or exit. The end offset
 * itself is a valid start.
 */
export function requireOffset(topic: string, ranges: readonly PartitionRange[], offset: number): void {
  const outside = ranges.filter(({ earliest, latest }) => offset < earliest || offset > latest)
  if (outside.length === 0) return
  const descriptions = outside.map(({ partition, earliest, latest }) =>
    earliest === latest
      ? `${topic}-${partition} is empty and its next offset is ${latest}`
      : `${topic}-${partition} has ${earliest} to ${latest - 1}`,
  )
  throw new KafkaError('OFFSET_OUT_OF_RANGE', `there is no offset ${offset}: ${descriptions.join(', ')}`)
}
