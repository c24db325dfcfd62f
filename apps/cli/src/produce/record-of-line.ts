import type { RecordToProduce } from '@ottla/client'
import type { Encode, Encoders } from '@ottla/record-io'
import { isBlank, recordOfJson } from '@ottla/record-io'
import { decodeUtf8 } from '@ottla/record-io/internal/utf8'
import { UsageError } from '../errors/report.ts'

export interface LineOptions {
  readonly format: 'lines' | 'json' | 'ndjson'
  /** The key for records that have none. */
  readonly key?: Buffer
  /** Writes an empty value as null. */
  readonly tombstone?: boolean
  readonly keySeparator?: Buffer
  readonly partition?: number
  /** Encoders for keys or values that are given as JSON and written with a schema. */
  readonly encoders?: Encoders
  /** Headers to add to every record, before the record's own. */
  readonly header?: readonly { readonly key: string; readonly value: string }[]
}

/** Parses an input line into a record. Returns `undefined` for a blank line in a format where it cannot be a value. */
export function recordOfLine(line: Buffer, options: LineOptions): RecordToProduce | undefined {
  const { format, keySeparator, partition, header = [], encoders = {} } = options
  if (format !== 'lines') {
    const record = isBlank(line) ? undefined : recordOfJson(line, encoders)
    if (record === undefined) return undefined
    const key = record.key ?? (options.key === undefined ? null : encoded(options.key, encoders.key))
    return { ...record, key, headers: [...header, ...(record.headers ?? [])], ...place(partition) }
  }
  if (keySeparator === undefined) {
    return encoders.value !== undefined && !options.tombstone && isBlank(line)
      ? undefined
      : recordOfValue(line, options)
  }
  const position = line.indexOf(keySeparator)
  if (position < 0 && isBlank(line)) return undefined
  if (position < 0) throw new UsageError(`there is no ${JSON.stringify(String(keySeparator))} between key and value`)
  return recordOfValue(line.subarray(position + keySeparator.length), options, line.subarray(0, position))
}

/** Builds a record from a value and the key, headers and partition in the options. */
export function recordOfValue(value: Buffer, options: LineOptions, key = options.key): RecordToProduce {
  const { partition, tombstone, header = [], encoders = {} } = options
  return {
    ...(key !== undefined && { key: encoded(key, encoders.key) }),
    value: tombstone && value.length === 0 ? null : encoded(value, encoders.value),
    headers: header,
    ...place(partition),
  }
}

function encoded(text: Buffer, encode: Encode | undefined): Uint8Array {
  return encode === undefined ? text : encode(decodeUtf8(text))
}

function place(partition: number | undefined): { partition?: number } {
  return partition === undefined ? {} : { partition }
}
