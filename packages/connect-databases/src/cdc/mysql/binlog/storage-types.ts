import { ByteCursor } from '../server/byte-cursor.ts'
import type { TableMap } from './binlog-events.ts'

/** The types that a table map gives to columns. Tables that MySQL 5.5 or earlier created have the old time types. */
export const StorageType = {
  tiny: 1,
  short: 2,
  long: 3,
  float: 4,
  double: 5,
  oldTimestamp: 7,
  longLong: 8,
  int24: 9,
  date: 10,
  oldTime: 11,
  oldDatetime: 12,
  year: 13,
  varchar: 15,
  bit: 16,
  timestamp: 17,
  datetime: 18,
  time: 19,
  compressedBlob: 140,
  compressedVarchar: 141,
  vector: 242,
  json: 245,
  decimal: 246,
  enum: 247,
  set: 248,
  blob: 252,
  char: 254,
  geometry: 255,
} as const

/** How the binlog stores a column. */
export interface Storage {
  readonly type: number
  /**
   * The maximum length of a CHAR or VARCHAR in bytes, the size of a BIT, ENUM or SET, the size of the length before a
   * BLOB, the fractional digits of a time, or the precision of a DECIMAL.
   */
  readonly size: number
  readonly scale?: number
}

export function parseStorage({ types, metadata }: TableMap): Storage[] {
  const cursor = new ByteCursor(metadata)
  return Array.from(types, (type): Storage => {
    switch (type) {
      case StorageType.varchar:
      case StorageType.compressedVarchar:
        return { type, size: cursor.uint(2) }
      case StorageType.decimal:
        return { type, size: cursor.byte(), scale: cursor.byte() }
      case StorageType.bit:
        return { type, size: Math.sign(cursor.byte()) + cursor.byte() }
      case StorageType.char: {
        // The first byte is the real type, which may be ENUM or SET. Two of its bits extend the length.
        const first = cursor.byte()
        return { type: first | 0x30, size: cursor.byte() | ((~first & 0x30) << 4) }
      }
      default: {
        const isTime = type >= StorageType.timestamp && type <= StorageType.time
        const isFloat = type === StorageType.float || type === StorageType.double
        return { type, size: isTime || isFloat || type >= StorageType.compressedBlob ? cursor.byte() : 0 }
      }
    }
  })
}
