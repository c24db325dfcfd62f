import { parseDurationMs } from '@ottla/java-compat/duration'

/** Where to begin when there is no offset to go on from. */
export type OffsetReset =
  | { readonly kind: 'earliest' }
  | { readonly kind: 'latest' }
  | { readonly kind: 'none' }
  /** At the first record that is no older than this. */
  | { readonly kind: 'duration'; readonly durationMs: number }

/** As the setting has it; the duration is one of ISO 8601, such as `by_duration:PT1H`. */
export type OffsetResetText = 'earliest' | 'latest' | 'none' | `by_duration:${string}`

const kinds = ['earliest', 'latest', 'none'] as const
const durationPrefix = 'by_duration:'

/** Reads `auto.offset.reset`; `undefined` for what is not a valid one. */
export function parseOffsetReset(input: unknown): OffsetReset | undefined {
  if (typeof input !== 'string') return undefined
  const text = input.trim()
  const kind = kinds.find((one) => one === text.toLowerCase())
  if (kind !== undefined) return { kind }
  if (!text.toLowerCase().startsWith(durationPrefix)) return undefined
  const durationMs = parseDurationMs(text.slice(durationPrefix.length))
  return durationMs === undefined || durationMs < 0 ? undefined : { kind: 'duration', durationMs }
}
