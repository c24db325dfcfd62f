import { isUtf8 } from 'node:buffer'
import { inspect } from 'node:util'
import { bufferOf } from '@ottla/platform'

/** A decoded key, value or header: a string if the bytes are valid UTF-8, and the bytes otherwise. */
export type Content = string | Uint8Array

/** A record as a test reads it. */
export interface TestRecord<K = Content, V = Content> {
  /** The number of the partition, counted from 0. */
  readonly partition: number
  /** The position of the record in its partition. */
  readonly offset: number
  /** The timestamp of the record, in milliseconds since 1970. */
  readonly timestampMs: number
  /** The key, or null if the record has none. */
  readonly key: K | null
  /** The value, or null for a tombstone. */
  readonly value: V | null
  /** The headers by name. If a name occurs twice, the last value is used. */
  readonly headers: Readonly<Record<string, Content | null>>
}

export function contentOf(bytes: Uint8Array): Content {
  const buffer = bufferOf(bytes)
  return isUtf8(buffer) ? buffer.toString() : new Uint8Array(bytes)
}

/** Serializes a value: strings and bytes unchanged, everything else as JSON. */
export function serialize(value: unknown): Content {
  if (typeof value === 'string' || ArrayBuffer.isView(value)) return value as Content
  const text = JSON.stringify(value) as string | undefined
  if (text === undefined) throw new TypeError(`a ${typeof value} cannot be written as JSON`)
  return text
}

/** Formats a value on one line, with control characters escaped. */
export function shown(value: unknown, limit = 200): string {
  const limits = { maxStringLength: limit, maxArrayLength: limit }
  return inspect(value, {
    ...limits,
    depth: Number.POSITIVE_INFINITY,
    breakLength: Number.POSITIVE_INFINITY,
    compact: true,
  })
}

/** Formats a record on one line, without its timestamp, which differs between runs. */
export function lineOf(
  { partition, offset, key, value, headers }: TestRecord<unknown, unknown>,
  limit?: number,
): string {
  const fields = { ...(key !== null && { key }), value, ...(Object.keys(headers).length > 0 && { headers }) }
  const parts = Object.entries(fields).map(([name, field]) => `${name}=${shown(field, limit)}`)
  return `${partition}@${offset} ${parts.join(' ')}`
}

const LINES_MAX = 30

/** Formats an indented list. A long one is shortened to its first and last items. */
export function listed<Item>(items: readonly Item[], line: (item: Item) => string): string {
  const lines =
    items.length <= LINES_MAX
      ? items.map((item) => line(item))
      : [
          ...items.slice(0, LINES_MAX / 2).map((item) => line(item)),
          `... ${items.length - LINES_MAX} more`,
          ...items.slice(-LINES_MAX / 2).map((item) => line(item)),
        ]
  return lines.map((text) => `\n  ${text}`).join('')
}

export function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`
}
