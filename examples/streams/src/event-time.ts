import type { TimestampExtractor } from '@ottla/streams'

export interface Timed {
  /** The time of the event, in ISO 8601. */
  readonly at: string
}

/** Takes the timestamp from the value instead of the record. A record without a valid time is logged and skipped. */
export const eventTime: TimestampExtractor<unknown, Timed> = ({ value }) => Date.parse(value?.at ?? '')
