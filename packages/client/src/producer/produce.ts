import type { CompressionType } from '@ottla/protocol/compression'
import { listHeaders } from './queued-send.ts'

export interface RecordToProduce {
  readonly key?: Uint8Array | string | null
  readonly value: Uint8Array | string | null
  readonly headers?: readonly { readonly key: string; readonly value: Uint8Array | string | null }[]
  /** Milliseconds since the Unix epoch; now where it is left out. */
  readonly timestampMs?: number
  /** Where it is left out, the key decides (murmur2, as Kafka's own producer does), and without a key one partition for the whole call. */
  readonly partition?: number
}

export interface ProduceOptions {
  /** Replicas that must have the records: all in sync (-1, the default), the leader (1), none (0). */
  readonly acks?: -1 | 0 | 1
  readonly compression?: CompressionType
  readonly timeoutMs?: number
}

/** Plain JavaScript can give anything, and the broker would only see a batch that it cannot read. */
export function checkTypes({ key, value, headers }: RecordToProduce, index: number): void {
  checkBytes(key ?? null, `key of record ${index}`)
  checkBytes(value, `value of record ${index}`)
  for (const header of listHeaders(headers ?? [])) checkBytes(header.value, `header ${header.key} of record ${index}`)
}

function checkBytes(given: unknown, name: string): void {
  if (given === null || typeof given === 'string' || given instanceof Uint8Array) return
  const kind = Array.isArray(given) ? 'an array' : typeof given === 'object' ? 'an object' : `${typeof given}`
  throw new TypeError(`produce: ${name} is ${kind}; it has to be text, bytes or null (JSON.stringify makes text of it)`)
}
