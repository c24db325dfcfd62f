/**
 * Reads BSON without loss. The driver's decoder moves keys such as "2024" to the front, rewrites documents with `$ref`,
 * and cannot represent every date, so the connectors ask it for bytes.
 */
import { DataError, Decimal } from '@ottla/connect'

export type BsonDocument = Map<string, Bson>

/** A number is an int32, and a bigint is an int64. */
export type Bson = null | boolean | number | bigint | string | Bson[] | BsonDocument | TaggedBson

export type TaggedBson =
  | { readonly type: 'double'; readonly value: number }
  | { readonly type: 'date'; readonly value: bigint }
  | { readonly type: 'oid' | 'numberDecimal' | 'symbol'; readonly value: string }
  | { readonly type: 'code'; readonly value: string; readonly scope?: BsonDocument }
  | { readonly type: 'binary'; readonly value: Buffer; readonly subtype: number }
  | { readonly type: 'regex'; readonly value: string; readonly options: string }
  | { readonly type: 'timestamp'; readonly seconds: number; readonly increment: number }
  | { readonly type: 'minKey' | 'maxKey' | 'undefined' }

export function isTagged(value: Bson | undefined): value is TaggedBson {
  return typeof value === 'object' && value !== null && 'type' in value
}

export function documentAt(document: BsonDocument | undefined, name: string): BsonDocument | undefined {
  const value = document?.get(name)
  return value instanceof Map ? value : undefined
}

export function readBson(bytes: Buffer): BsonDocument {
  return new BsonReader(bytes).document()
}

class BsonReader {
  readonly #bytes: Buffer
  /** ASCII strings are sliced from this, which is much faster than decoding each. */
  readonly #latin1: string
  #position = 0

  constructor(bytes: Buffer) {
    this.#bytes = bytes
    this.#latin1 = bytes.toString('latin1')
  }

  document(): BsonDocument {
    const document: BsonDocument = new Map()
    this.#position += 4
    for (let type = this.#bytes[this.#position++]; type !== 0; type = this.#bytes[this.#position++])
      document.set(this.#name(), this.#value(type))
    return document
  }

  #value(type: number | undefined): Bson {
    const bytes = this.#bytes
    switch (type) {
      case 0x01:
        return { type: 'double', value: bytes.readDoubleLE(this.#take(8)) }
      case 0x02:
        return this.#string()
      case 0x03:
        return this.document()
      case 0x04:
        return [...this.document().values()]
      case 0x05: {
        const length = bytes.readInt32LE(this.#take(4))
        const subtype = bytes[this.#take(1)]!
        // Subtype 2 repeats the length.
        return {
          type: 'binary',
          subtype,
          value: bytes.subarray(this.#take(length) + (subtype === 2 ? 4 : 0), this.#position),
        }
      }
      case 0x06:
        return { type: 'undefined' }
      case 0x07:
        return { type: 'oid', value: bytes.toString('hex', this.#take(12), this.#position) }
      case 0x08:
        return bytes[this.#take(1)] !== 0
      case 0x09:
        return { type: 'date', value: bytes.readBigInt64LE(this.#take(8)) }
      case 0x0a:
        return null
      case 0x0b:
        return { type: 'regex', value: this.#name(), options: this.#name() }
      // Debezium writes the deprecated DBPointer like a DBRef.
      case 0x0c:
        return new Map<string, Bson>().set('$ref', this.#string()).set('$id', this.#value(0x07))
      case 0x0d:
        return { type: 'code', value: this.#string() }
      case 0x0e:
        return { type: 'symbol', value: this.#string() }
      case 0x0f:
        this.#take(4)
        return { type: 'code', value: this.#string(), scope: this.document() }
      case 0x10:
        return bytes.readInt32LE(this.#take(4))
      case 0x11:
        return {
          type: 'timestamp',
          increment: bytes.readUInt32LE(this.#take(4)),
          seconds: bytes.readUInt32LE(this.#take(4)),
        }
      case 0x12:
        return bytes.readBigInt64LE(this.#take(8))
      case 0x13:
        return { type: 'numberDecimal', value: formatDecimal128(bytes, this.#take(16)) }
      case 0x7f:
        return { type: 'maxKey' }
      case 0xff:
        return { type: 'minKey' }
      default:
        throw new DataError(`a BSON document has the unknown type ${type} before byte ${this.#position}`)
    }
  }

  /** Advances by `length` bytes, and returns the previous position. */
  #take(length: number): number {
    this.#position += length
    return this.#position - length
  }

  #name(): string {
    return this.#stringUntil(this.#latin1.indexOf('\0', this.#position))
  }

  #string(): string {
    return this.#stringUntil(this.#bytes.readInt32LE(this.#take(4)) + this.#position - 1)
  }

  #stringUntil(end: number): string {
    const bytes = this.#bytes
    const start = this.#position
    if (end < start || end >= bytes.length) throw new DataError(`a BSON string at byte ${start} has no end`)
    this.#position = end + 1
    for (let index = start; index < end; index++) if (bytes[index]! > 0x7f) return bytes.toString('utf8', start, end)
    return this.#latin1.slice(start, end)
  }
}

/** Formats an IEEE 754 decimal128 with a binary significand. */
function formatDecimal128(bytes: Buffer, start: number): string {
  const top = bytes.readUInt32LE(start + 12)
  const sign = top >>> 31 ? '-' : ''
  const combination = (top >>> 26) & 0x1f
  if (combination >= 30) return combination === 31 ? 'NaN' : `${sign}Infinity`
  // A significand in the second encoding is always too large, and counts as zero.
  const isZero = combination >= 24
  const exponent = ((top >>> (isZero ? 15 : 17)) & 0x3fff) - 6176
  const digits = (BigInt.asUintN(49, bytes.readBigUInt64LE(start + 8)) << 64n) | bytes.readBigUInt64LE(start)
  return sign + new Decimal(isZero ? 0n : digits, -exponent).toString()
}
