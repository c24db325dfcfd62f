import { shortestFloat } from '@ottla/java-compat/numbers'
import { bufferOf } from '@ottla/platform'
import type { PrimitiveType } from './shown-record.ts'
import { UsageError } from './user-errors.ts'

const sizes: Readonly<Record<PrimitiveType, number>> = { int: 4, long: 8, float: 4, double: 8, uuid: 16 }
const UUID = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i
const NUMBER = /^([+-]?((\d+\.?\d*|\.\d+)(e[+-]?\d+)?|Infinity)|NaN)$/i

/** Returns the value as JSON, or `undefined` if the bytes do not have the size of the type. */
export function decodePrimitive(bytes: Uint8Array, type: PrimitiveType): string | undefined {
  if (bytes.length !== sizes[type]) return undefined
  const buffer = bufferOf(bytes)
  if (type === 'int') return String(buffer.readInt32BE())
  if (type === 'long') return String(buffer.readBigInt64BE())
  if (type === 'uuid') return `"${buffer.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')}"`
  const number = type === 'float' ? shortestFloat(buffer.readFloatBE()) : buffer.readDoubleBE()
  if (!Number.isFinite(number)) return `"${number}"`
  return Object.is(number, -0) ? '-0.0' : String(number)
}

/** Throws a `UsageError` if the text is not a value of the type. */
export function encodePrimitive(given: string, type: PrimitiveType): Buffer {
  const text = given.trim()
  const invalid = (expected: string) =>
    new UsageError(`'${text.slice(0, 100)}' is not a valid ${type}: expected ${expected}`)
  const bytes = Buffer.alloc(sizes[type])
  if (type === 'uuid') {
    if (!UUID.test(text)) throw invalid('32 hex digits in groups of 8-4-4-4-12')
    bytes.write(text.replaceAll('-', ''), 'hex')
  } else if (type === 'int' || type === 'long') {
    const limit = 1n << BigInt(8 * bytes.length - 1)
    const integer = /^[+-]?\d{1,30}$/.test(text) ? BigInt(text) : limit
    if (integer < -limit || integer >= limit) throw invalid(`an integer from ${-limit} to ${limit - 1n}`)
    if (type === 'int') bytes.writeInt32BE(Number(integer))
    else bytes.writeBigInt64BE(integer)
  } else {
    const number = type === 'float' ? Math.fround(Number(text)) : Number(text)
    const isInRange = Number.isFinite(number) || String(number) === text.replace('+', '')
    if (!NUMBER.test(text) || !isInRange) throw invalid('a number such as 19.99 that the type can hold')
    if (type === 'float') bytes.writeFloatBE(number)
    else bytes.writeDoubleBE(number)
  }
  return bytes
}

/** Returns a test for keys that equal `text`. A UUID also matches as a string, which is how Java's UUIDSerializer writes it. */
export function matchPrimitive(text: string, type: PrimitiveType): (bytes: Uint8Array | null) => boolean {
  const wanted = encodePrimitive(text, type)
  const uuid = type === 'uuid' ? text.trim().toLowerCase() : undefined
  return (bytes) =>
    bytes !== null &&
    (wanted.equals(bytes) || (bytes.length === uuid?.length && String(bufferOf(bytes)).toLowerCase() === uuid))
}
