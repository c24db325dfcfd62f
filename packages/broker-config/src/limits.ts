import { parseDurationMs } from '@ottla/java-compat/duration'

/** Validators for setting values that are neither a range nor an enumeration. */

/** Java's Long.MAX_VALUE, which Kafka uses to mean "no limit". */
export const UNLIMITED = '9223372036854775807'

export const THROTTLED_REPLICAS = '* or a list of PARTITION:BROKER'

export function areThrottledReplicas(value: readonly string[]): boolean {
  return (value.length === 1 && value[0] === '*') || value.every((replica) => /^\d+:\d+$/.test(replica))
}

export function isGzipLevel(level: number): boolean {
  return level === -1 || (level >= 1 && level <= 9)
}

/**
 * Validates a share group's offset reset strategy: `latest`, `earliest`, or `by_duration:` with an ISO-8601 duration
 * before now.
 */
export function isOffsetReset(text: string): boolean {
  return text === 'latest' || text === 'earliest' || resetDurationMs(text) !== undefined
}

/** Parses `by_duration:DURATION` into milliseconds. Returns `undefined` for any other string. */
export function resetDurationMs(text: string): number | undefined {
  const durationMs = parseDurationMs(/^by_duration:(.*)$/i.exec(text)?.[1] ?? '')
  return durationMs === undefined || durationMs < 0 ? undefined : durationMs
}

export function isNamed(text: string): boolean {
  return text.trim() !== ''
}

const CLIENT_SELECTORS: readonly string[] = [
  'client_instance_id',
  'client_id',
  'client_software_name',
  'client_software_version',
  'client_source_address',
  'client_source_port',
]

/** Validates the `match` list of a client metrics subscription (KIP-714). Each element is `client property=regex`. */
export function areClientSelectors(value: readonly string[]): boolean {
  return value.every((selector) => {
    const [name, pattern, ...rest] = selector.split('=').map((part) => part.trim())
    return name !== undefined && CLIENT_SELECTORS.includes(name) && !!pattern && rest.length === 0 && isPattern(pattern)
  })
}

function isPattern(text: string): boolean {
  try {
    return new RegExp(text) instanceof RegExp
  } catch (error) {
    if (error instanceof SyntaxError) return false
    throw error
  }
}
