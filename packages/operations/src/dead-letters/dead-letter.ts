import { type ConsumedRecord, failureHeaders, headerAsString } from '@ottla/client'
import { RETRIED_TOPIC_HEADER } from '@ottla/client/internal'
import { DELAY_HEADER } from '@ottla/protocol/internal/job-headers'

/** A record of a dead letter topic, separated into the failed record and the description of its failure. */
export interface DeadLetter {
  /** The topic that the failed record was read from, or `null` if no header names it. */
  readonly source: string | null
  readonly partition: number | undefined
  /** The failed record's offset, as its header has it. */
  readonly offset: string | undefined
  /** The connector or share group in which the record has failed, if a header names it. */
  readonly reader: string | undefined
  readonly error: string | undefined
  /** The headers of the failed record, without those that describe the failure. */
  readonly headers: ConsumedRecord['headers']
  /** False if the dead letter has no copy of the failed record, or says that a replay would count the record twice. */
  readonly hasRecord: boolean
}

/** The names of the headers that one kind of application adds to its dead letters. */
interface Convention {
  readonly topic: string
  readonly partition: string
  readonly offset: string
  readonly reader?: string
  /** The headers that may contain the error message, in order of preference. */
  readonly errors: readonly string[]
  readonly isFailureHeader: (name: string) => boolean
}

function prefixed(prefix: string, error: string): Convention {
  return {
    topic: `${prefix}topic`,
    partition: `${prefix}partition`,
    offset: `${prefix}offset`,
    errors: [prefix + error],
    isFailureHeader: (name) => name.startsWith(prefix),
  }
}

const shareGroups: Convention = {
  ...prefixed('__dlq.errors.', 'message'),
  reader: '__dlq.errors.group',
  errors: ['ottla.dlq.error', '__dlq.errors.message'],
  isFailureHeader: (name) => name.startsWith('__dlq.errors.') || name.startsWith('ottla.dlq.'),
}

/** Streams adds it if the failed record has had an effect that could not be undone. */
const UNREPLAYABLE_HEADER = '__streams.errors.unreplayable'

const clientHeaders: readonly string[] = Object.values(failureHeaders)

/** The conventions of Connect, Streams (which SQL queries run on), share groups and `consumer.run`, by topic header. */
const conventions = new Map(
  [
    { ...prefixed('__connect.errors.', 'exception.message'), reader: '__connect.errors.connector.name' },
    prefixed('__streams.errors.', 'message'),
    shareGroups,
    {
      topic: failureHeaders.topic,
      partition: failureHeaders.partition,
      offset: failureHeaders.offset,
      errors: [failureHeaders.error],
      isFailureHeader: (name: string) => clientHeaders.includes(name),
    },
  ].map((convention) => [convention.topic, convention]),
)

/**
 * Parses the failure headers of a dead letter. Applications append these headers, so if a record has failed in several
 * applications, the last set describes the latest failure. Earlier sets stay with the record.
 */
export function parseDeadLetter({ key, value, headers }: ConsumedRecord): DeadLetter {
  const convention = conventions.get(headers.findLast((header) => conventions.has(header.key))?.key ?? '')
  if (convention === undefined) {
    const hasRecord = !headers.some((header) => header.key === UNREPLAYABLE_HEADER)
    return {
      source: null,
      partition: undefined,
      offset: undefined,
      reader: undefined,
      error: undefined,
      headers,
      hasRecord,
    }
  }
  const failure = new Map(headers.filter((one) => convention.isFailureHeader(one.key)).map((one) => [one.key, one]))
  const described = { headers: [...failure.values()] }
  const read = (name: string) => headerAsString(described, name) ?? undefined
  const partition = read(convention.partition) ?? ''
  return {
    source: read(convention.topic) || null,
    partition: /^\d{1,9}$/.test(partition) ? Number(partition) : undefined,
    offset: read(convention.offset),
    reader: convention.reader && read(convention.reader),
    error: convention.errors.map(read).find((text) => text !== undefined),
    // A delay counts from the timestamp, which is new in a dead letter, and the job has waited for it already.
    headers: headers.filter((header) => failure.get(header.key) !== header && header.key !== DELAY_HEADER),
    hasRecord: !failure.has(UNREPLAYABLE_HEADER) && (convention !== shareGroups || key !== null || value !== null),
  }
}

/**
 * Returns the headers with which a dead letter is replayed. If `consumer.run` wrote it, a target other than its source may
 * be a retry topic, whose reader needs the source to choose the serdes.
 */
export function restoreHeaders(
  record: ConsumedRecord,
  { source, headers }: DeadLetter,
  target: string,
): DeadLetter['headers'] {
  if (source === null || source === target || source !== headerAsString(record, failureHeaders.topic)) return headers
  if (headers.some(({ key }) => key === RETRIED_TOPIC_HEADER)) return headers
  return [...headers, { key: RETRIED_TOPIC_HEADER, value: new TextEncoder().encode(source) }]
}

/** Whether a record has the failure headers of a dead letter. */
export function isDeadLetter({ headers }: Pick<ConsumedRecord, 'headers'>): boolean {
  return headers.some(({ key }) => conventions.has(key))
}
