import { parseDurationMs } from '@ottla/java-compat/duration'

/** Where to start consuming if there is no valid offset. */
export type OffsetReset =
  | { readonly kind: 'earliest' }
  | { readonly kind: 'latest' }
  | { readonly kind: 'none' }
  /** Starts at the first record that is no older than the duration. */
  | { readonly kind: 'duration'; readonly durationMs: number }
  /** Starts at the first record whose timestamp is at least this. */
  | { readonly kind: 'timestamp'; readonly timestampMs: number }
  /** Starts at this offset, or at the start or the end of a partition that does not have it. */
  | { readonly kind: 'offset'; readonly offset: number }

/** A value of `auto.offset.reset`. The duration is in ISO 8601, such as `by_duration:PT1H`. */
export type OffsetResetText = 'earliest' | 'latest' | 'none' | `by_duration:${string}`

const kinds = ['earliest', 'latest', 'none'] as const
const durationPrefix = 'by_duration:'

/** Parses `auto.offset.reset`. Returns `undefined` if the value is invalid. */
export function parseOffsetReset(input: unknown): OffsetReset | undefined {
  if (typeof input !== 'string') return undefined
  const text = input.trim()
  const kind = kinds.find((one) => one === text.toLowerCase())
  if (kind !== undefined) return { kind }
  if (!text.toLowerCase().startsWith(durationPrefix)) return undefined
  const durationMs = parseDurationMs(text.slice(durationPrefix.length))
  return durationMs === undefined || durationMs < 0 ? undefined : { kind: 'duration', durationMs }
}
