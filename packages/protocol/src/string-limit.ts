import { crc32c } from './hashes/crc32c.ts'

/** The longest string that Kafka reads or writes, in bytes of UTF-8. Compact strings could encode more. */
export const STRING_BYTES_MAX = 0x7fff

const SHOWN_LENGTH = 200
const SHORTENED = /\.\.\.\[\d+ bytes, crc32c [0-9a-f]{8}\]$/

export function isOverlongString(value: string): boolean {
  // A UTF-16 code unit takes at most three bytes.
  return value.length * 3 > STRING_BYTES_MAX && Buffer.byteLength(value) > STRING_BYTES_MAX
}

/**
 * Returns the replacement for a string that is too long for a response. It consists of the string's beginning, size and
 * checksum.
 */
export function shortenString(value: string): string {
  const bytes = Buffer.from(value)
  const start = value.slice(0, SHOWN_LENGTH).replace(/[\ud800-\udbff]$/, '')
  return `${start}...[${bytes.length} bytes, crc32c ${(crc32c(bytes) >>> 0).toString(16).padStart(8, '0')}]`
}

/** Whether the string has the form that `shortenString` returns. */
export function isShortenedString(value: string): boolean {
  return value.endsWith(']') && SHORTENED.test(value)
}
