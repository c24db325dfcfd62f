import type { CompressionType } from '@ottla/protocol/compression'
import { parseSettings } from '../config/parse-settings.ts'
import { producerSettings } from '../config/producer-settings.ts'
import { isTimestamp, listHeaders } from './queued-send.ts'

/** A record for `client.produce`. Strings are written as UTF-8, and a `null` value is a tombstone. */
export interface RecordToProduce {
  /** The key. A string is written as UTF-8. Default: null. */
  readonly key?: Uint8Array | string | null
  /** The value, or null for a tombstone. A string is written as UTF-8. */
  readonly value: Uint8Array | string | null
  /** The headers of the record. Default: none. */
  readonly headers?: readonly {
    /** The name of the header. */
    readonly key: string
    /** The value of the header. */
    readonly value: Uint8Array | string | null
  }[]
  /** The timestamp in milliseconds since the Unix epoch. Defaults to now. */
  readonly timestampMs?: number
  /** Defaults to the murmur2 hash of the key, as in the Java producer. Records without a key share one partition. */
  readonly partition?: number
}

/** The options of `client.produce`. */
export interface ProduceOptions {
  /** The required acknowledgements: all in-sync replicas (-1, the default), the leader (1), or none (0). */
  readonly acks?: -1 | 0 | 1
  /** The compression codec. Defaults to `none`. */
  readonly compression?: CompressionType
  /** The timeout of each Produce request. Defaults to 30 seconds. */
  readonly timeoutMs?: number
}

const optionSettings = {
  acks: producerSettings.acks,
  compression: producerSettings['compression.type'],
  timeoutMs: producerSettings['request.timeout.ms'],
}

/** Reports invalid options under the names that the caller used, rather than as producer settings. */
export function checkOptions(options: Required<ProduceOptions>): void {
  parseSettings(optionSettings, { ...options, acks: `${options.acks}` }, { owner: 'produce' })
}

/** Checks the types, since JavaScript callers can pass anything and the broker would only see a corrupt batch. */
export function checkArguments(topic: string, records: readonly RecordToProduce[]): void {
  const example = "produce('orders', [{ value }])"
  if (typeof topic !== 'string') throw new TypeError(`produce takes a topic name first: ${example}`)
  if (!Array.isArray(records)) throw new TypeError(`produce takes a list: ${example}`)
  for (const [index, record] of records.entries()) {
    if (typeof record !== 'object' || record === null)
      throw new TypeError(`record ${index} is not an object: ${example}`)
    checkRecord(record, index)
  }
}

function checkRecord({ key, value, headers, partition, timestampMs }: RecordToProduce, index: number): void {
  if (!isTimestamp(timestampMs ?? 0)) {
    throw new RangeError(
      `produce: timestampMs of record ${index} is ${timestampMs}; it must be milliseconds since 1970`,
    )
  }
  if (!Number.isInteger(Number(partition ?? 0))) {
    throw new RangeError(`produce: partition of record ${index} is ${partition}; it must be an integer`)
  }
  checkBytes(key ?? null, `key of record ${index}`)
  checkBytes(value, `value of record ${index}`)
  for (const header of listHeaders(headers ?? [])) checkBytes(header.value, `header ${header.key} of record ${index}`)
}

function checkBytes(given: unknown, name: string): void {
  if (given === null || typeof given === 'string' || given instanceof Uint8Array) return
  const kind = Array.isArray(given) ? 'an array' : typeof given === 'object' ? 'an object' : `${typeof given}`
  throw new TypeError(
    `produce: ${name} is ${kind}; it must be a string, bytes or null (use JSON.stringify for other values)`,
  )
}
