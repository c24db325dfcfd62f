import { bigintSizeBytes, bigintToBytes } from '@ottla/java-compat/decimal'
import { PermanentError } from './permanent-error.ts'

/**
 * A primitive value as Iceberg stores it. Dates are days, times and timestamps are microseconds, decimals are unscaled,
 * and UUIDs are bytes. An integer is a bigint only beyond 2^53.
 */
export type Scalar = boolean | number | bigint | string | Uint8Array

/** A struct is an array of its fields, a list is an array of its elements, and a map is an array of pairs. */
export type Cell = Scalar | null | Cell[]

export type Row = Cell[]

export interface Primitive {
  /** The type's name without its parameters. */
  readonly name: string
  readonly storage: 'BOOLEAN' | 'INT32' | 'INT64' | 'FLOAT' | 'DOUBLE' | 'BYTE_ARRAY' | 'FIXED_LEN_BYTE_ARRAY'
  /** The size of a value, or 0 if it varies. */
  readonly sizeBytes: number
  readonly precision: number
  readonly scale: number
}

const storages: Readonly<Record<string, readonly [Primitive['storage'], number]>> = {
  boolean: ['BOOLEAN', 1],
  int: ['INT32', 4],
  date: ['INT32', 4],
  long: ['INT64', 8],
  time: ['INT64', 8],
  timestamp: ['INT64', 8],
  timestamptz: ['INT64', 8],
  float: ['FLOAT', 4],
  double: ['DOUBLE', 8],
  string: ['BYTE_ARRAY', 0],
  binary: ['BYTE_ARRAY', 0],
  uuid: ['FIXED_LEN_BYTE_ARRAY', 16],
}

export function parsePrimitive(type: string): Primitive {
  const name = /^\w*/.exec(type)![0]
  const [precision = 0, scale = 0] = type.match(/\d+/g)?.map(Number) ?? []
  let stored = storages[name]
  if (name === 'fixed') stored = ['FIXED_LEN_BYTE_ARRAY', precision]
  if (name === 'decimal' && precision > 18) stored = ['FIXED_LEN_BYTE_ARRAY', decimalSizeBytes(precision)]
  else if (name === 'decimal') stored = precision > 9 ? storages.long : storages.int
  if (stored === undefined) throw new PermanentError(`the column type ${type} is not supported`)
  return { name, storage: stored[0], sizeBytes: stored[1], precision, scale }
}

export function decimalSizeBytes(precision: number): number {
  return bigintSizeBytes(10n ** BigInt(precision) - 1n)
}

/** Encodes a value as a lower or upper bound in a manifest. */
export function encodeBound({ name, storage, sizeBytes }: Primitive, value: Scalar): Uint8Array {
  if (value instanceof Uint8Array) return value
  if (typeof value === 'string') return Buffer.from(value)
  if (name === 'decimal') return bigintToBytes(BigInt(value))
  const bytes = Buffer.allocUnsafe(sizeBytes)
  if (storage === 'INT64') bytes.writeBigInt64LE(BigInt(value))
  else if (storage === 'FLOAT') bytes.writeFloatLE(Number(value))
  else if (storage === 'DOUBLE') bytes.writeDoubleLE(Number(value))
  else bytes.writeIntLE(Number(value), 0, sizeBytes)
  return bytes
}

/** Compares in Iceberg's order, in which strings compare by their UTF-8 bytes and -0 is below 0. */
export function compareScalars(one: Scalar, other: Scalar): number {
  if (typeof one === 'string') return Buffer.compare(Buffer.from(one), Buffer.from(other as string))
  if (one instanceof Uint8Array) return Buffer.compare(one, other as Uint8Array)
  if (one === other) return Number(Object.is(other, -0)) - Number(Object.is(one, -0))
  return (one as number) < (other as number) ? -1 : 1
}

/** Returns a string that differs for any two different tuples of the same primitive types. */
export function identify(cells: readonly Cell[]): string {
  let identity = ''
  for (const cell of cells) {
    const part = cell instanceof Uint8Array ? Buffer.from(cell).toString('latin1') : cell
    identity += typeof part === 'string' ? `${part.length}:${part}` : `${part},`
  }
  return identity
}
