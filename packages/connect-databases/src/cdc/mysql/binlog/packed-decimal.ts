import type { ByteCursor } from '../server/byte-cursor.ts'
import { pad } from '../values/cell.ts'

/** The number of bytes that store a group of zero to nine digits. */
const GROUP_BYTES = [0, 1, 1, 2, 2, 3, 3, 4, 4, 4]

/**
 * Reads a DECIMAL, which is stored in big-endian groups of nine digits with a shorter group at each end. The first bit
 * is set for a positive number, and a negative number has all its bits inverted.
 */
export function readPackedDecimal(cursor: ByteCursor, precision: number, scale: number): string {
  const first = cursor.position
  const inversion = cursor.bytes[first]! & 0x80 ? 0 : 0xff
  const readGroup = (digits: number) => {
    let value = 0
    for (let at = cursor.skip(GROUP_BYTES[digits]!); at < cursor.position; at += 1) {
      value = value * 256 + (cursor.bytes[at]! ^ inversion ^ (at === first ? 0x80 : 0))
    }
    return value
  }
  let whole = ''
  for (let left = precision - scale; left > 0; left -= left % 9 || 9) {
    const value = readGroup(left % 9 || 9)
    if (whole !== '') whole += pad(value, 9)
    else if (value > 0) whole = String(value)
  }
  let text = (inversion === 0 ? '' : '-') + (whole || '0') + (scale > 0 ? '.' : '')
  for (let left = scale; left > 0; left -= 9) text += pad(readGroup(Math.min(left, 9)), Math.min(left, 9))
  return text
}
