import { bigintToBytes } from '@ottla/java-compat/decimal'
import type { SortKey } from '../../catalog/query-plan.ts'
import type { SqlDecimal } from '../../types/decimal.ts'
import type { SqlType } from '../../types/sql-type.ts'
import type { Row, Value } from '../../types/value.ts'

/** Encodes the values of ORDER BY so that their bytes sort in that order. No encoding is a prefix of another. */
export function encodeSortKey(values: Row, orderBy: readonly SortKey[]): Buffer {
  return Buffer.concat(
    orderBy.flatMap(({ type, isDescending, isNullFirst }, index) => {
      const value = values[index] ?? null
      if (value === null) return Buffer.of(isNullFirst ? 0 : 2)
      const bytes = encodeAscending(value, type)
      return [Buffer.of(1), isDescending ? bytes.map((byte) => ~byte) : bytes]
    }),
  )
}

function encodeAscending(value: NonNullable<Value>, { kind }: SqlType): Uint8Array {
  if (kind === 'STRING') return terminate(Buffer.from(value as string, 'utf16le').swap16())
  // Bytes compare as signed numbers.
  if (kind === 'BYTES') return terminate((value as Uint8Array).map((byte) => byte ^ 0x80))
  if (kind === 'DOUBLE') return encodeDouble(value as number)
  const integer = kind === 'DECIMAL' ? (value as SqlDecimal).unscaled : BigInt(value as number | bigint | boolean)
  // A longer two's complement is further from zero, so the signed length decides first.
  const digits = bigintToBytes(integer)
  const length = 0x8000 + (integer < 0n ? -digits.length : digits.length)
  return Buffer.concat([Buffer.of(length >> 8, length), digits])
}

function encodeDouble(value: number): Uint8Array {
  const bytes = Buffer.alloc(8, 0xff)
  if (Number.isNaN(value)) return bytes
  bytes.writeDoubleBE(value)
  const isNegative = bytes[0]! >= 0x80
  return bytes.map((byte, index) => (isNegative ? ~byte : index === 0 ? byte | 0x80 : byte))
}

/** Ends bytes of any length with 0, 0. A zero inside becomes 0, 1, which sorts after the end. */
function terminate(bytes: Uint8Array): Uint8Array {
  const escaped: number[] = []
  for (const byte of bytes) {
    escaped.push(byte)
    if (byte === 0) escaped.push(1)
  }
  escaped.push(0, 0)
  return Buffer.from(escaped)
}
