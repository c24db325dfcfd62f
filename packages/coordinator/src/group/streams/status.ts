/** The status codes of StreamsGroupHeartbeat responses, as in Kafka. */
const statusCodes = {
  MISSING_SOURCE_TOPICS: 1,
  INCORRECTLY_PARTITIONED_TOPICS: 2,
  MISSING_INTERNAL_TOPICS: 3,
  SHUTDOWN_APPLICATION: 4,
  ASSIGNMENT_DELAYED: 5,
  MISSING_CLIENT_TAGS: 6,
} as const

export interface Status {
  readonly statusCode: number
  readonly statusDetail: string
}

const NAMES_SHOWN = 10

export function status(name: keyof typeof statusCodes, statusDetail: string): Status {
  return { statusCode: statusCodes[name], statusDetail }
}

/** Formats a list of names, truncated because strings in a response have a length limit. */
export function shortList(names: readonly string[]): string {
  const shown = names.toSorted().slice(0, NAMES_SHOWN).join(', ')
  return names.length > NAMES_SHOWN ? `${shown} and ${names.length - NAMES_SHOWN} more` : shown
}
