import type { RecordIterator } from '@ottla/protocol/record'
import { type Json, jsonText } from '@ottla/protocol/record-json'

/** The decoded key and value of a record. Each is undefined if there is nothing to show. */
export interface Shown {
  readonly key: Json | undefined
  readonly payload: Json | undefined
  /** The payload in text output, for records that kafka-dump-log does not print as JSON. */
  readonly payloadText?: string | undefined
}

export type RecordDecoder = (record: RecordIterator) => Shown

/** Formats a string without quotes, and any other value as JSON. */
export function shownText(shown: Json): string {
  return typeof shown === 'string' ? shown : jsonText(shown)
}
