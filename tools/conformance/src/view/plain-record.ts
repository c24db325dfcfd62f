import { bufferOf } from '@ottla/platform'
import type { RecordHeader } from '@ottla/protocol/record'

/** A record in the expectation file's format, with every field that a client can see. */
export interface PlainRecord {
  readonly offset: number
  readonly timestamp: number
  readonly timestampType: 'CreateTime' | 'LogAppendTime'
  readonly key: string | null
  readonly value: string | null
  readonly leaderEpoch: number
  readonly headers: readonly (readonly [string, string | null])[]
}

export function plainHeaders(headers: readonly RecordHeader[]): PlainRecord['headers'] {
  return headers.map(({ key, value }) => [key, plainBytes(value)] as const)
}

/** Formats bytes as UTF-8 text if possible, otherwise as base64 with a prefix. */
export function plainBytes(bytes: Uint8Array | null): string | null {
  if (bytes === null) return null
  const buffer = bufferOf(bytes)
  const text = buffer.toString()
  return Buffer.from(text).equals(buffer) ? text : `base64 ${buffer.toString('base64')}`
}

/** The inverse of `plainBytes`. */
export function bytesOf(text: string): Buffer {
  const [, encoded] = /^base64 (.*)$/.exec(text) ?? []
  return encoded === undefined ? Buffer.from(text) : Buffer.from(encoded, 'base64')
}

/** Formats all fields of a record as one line, for comparison. */
export function lineOf({ offset, timestamp, timestampType, key, value, leaderEpoch, headers }: PlainRecord): string {
  return JSON.stringify([offset, timestamp, timestampType, key, value, leaderEpoch, headers])
}
