import type { SeededRandom } from '@ottla/platform/simulated'
import type { AvroType } from '../type.ts'
import { AWKWARD_NAMES } from './random-schema.ts'

const STRINGS = [
  '',
  'NaN',
  'é😀',
  '\ufeffx',
  '"\\\n\0',
  '2024-01-01',
  'order 1042',
  `${'x'.repeat(23)}é`,
  'y'.repeat(64),
  'z'.repeat(300),
]
const REALS = [0, -0, 0.1, -19.99, 2 ** 53, 1e21, 5e-324, 3.4028234663852886e38, Number.NaN, Number.NEGATIVE_INFINITY]
/** Beyond this depth, values terminate as soon as their type allows. */
const DEPTH_FULL = 6

/** A zigzag varint, written without the codec under test. */
export function varint(value: bigint | number): Buffer {
  const bytes: number[] = []
  let rest = BigInt(value) < 0n ? -2n * BigInt(value) - 1n : 2n * BigInt(value)
  for (; rest > 0x7fn; rest >>= 7n) bytes.push(Number(rest & 0x7fn) | 0x80)
  return Buffer.from([...bytes, Number(rest)])
}

export interface RandomValue {
  /** The value as the codec writes it, with each array and map in one block. */
  readonly plain: Buffer
  /** The same value in several blocks, some with a negative count and a size. */
  readonly blocked: Buffer
}

/** A random value of a type in the binary encoding, with numbers at the edges of their ranges. */
export function randomValue(type: AvroType, random: SeededRandom, depth = 0): RandomValue {
  const inner = (part: AvroType) => randomValue(part, random, depth + 1)
  const count = depth < DEPTH_FULL ? random.integer(4) : 0
  switch (type.kind) {
    case 'record':
      return join(type.fields.map((field) => inner(field.type)))
    case 'array':
      return blocks(
        Array.from({ length: count }, () => inner(type.items)),
        random,
      )
    case 'map': {
      const keys = random.shuffled(AWKWARD_NAMES).slice(0, count)
      return blocks(
        keys.map((key) => join([same(sized(Buffer.from(key))), inner(type.values)])),
        random,
      )
    }
    case 'union': {
      const nullAt = type.branches.findIndex(({ kind }) => kind === 'null')
      const index = depth >= DEPTH_FULL && nullAt >= 0 ? nullAt : random.integer(type.branches.length)
      return join([same(varint(index)), inner(type.branches[index]!)])
    }
    default:
      return same(randomScalar(type, random))
  }
}

function randomScalar(type: AvroType, random: SeededRandom): Buffer {
  const real = random.chance(0.5) ? random.pick(REALS) : (random.float() - 0.5) * 1e6
  switch (type.kind) {
    case 'boolean':
      return Buffer.of(random.integer(2))
    case 'int':
      return varint(randomInteger(32, random))
    case 'long':
      return varint(randomInteger(64, random))
    case 'float':
      return Buffer.from(Float32Array.of(real).buffer)
    case 'double':
      return Buffer.from(Float64Array.of(real).buffer)
    case 'string':
      return sized(Buffer.from(random.pick(STRINGS)))
    case 'bytes':
      // The first byte is neither 00 nor ff, so that a decimal has no shorter form.
      return sized(Buffer.of(1 + random.integer(254), ...random.bytes(random.integer(12))))
    case 'enum':
      return varint(random.integer(type.symbols.length))
    case 'fixed':
      // As a decimal, this has fewer than 38 digits.
      return Buffer.of(random.pick([0, 0xff]), ...random.bytes(type.size)).subarray(0, type.size)
    default:
      return Buffer.alloc(0)
  }
}

function randomInteger(bits: number, random: SeededRandom): bigint {
  const power = 1n << BigInt(random.integer(bits))
  const value = random.chance(0.6)
    ? power + BigInt(random.integer(5) - 2)
    : Buffer.from(random.bytes(8)).readBigInt64LE() % power
  return BigInt.asIntN(bits, random.chance(0.5) ? value : -value)
}

function blocks(items: readonly RandomValue[], random: SeededRandom): RandomValue {
  const end = Buffer.of(0)
  const single = items.map(({ blocked }) => (random.chance(0.5) ? [varint(1), blocked] : [varint(-1), sized(blocked)]))
  return {
    plain: items.length === 0 ? end : Buffer.concat([varint(items.length), join(items).plain, end]),
    blocked: Buffer.concat([...single.flat(), end]),
  }
}

function join(parts: readonly RandomValue[]): RandomValue {
  return {
    plain: Buffer.concat(parts.map(({ plain }) => plain)),
    blocked: Buffer.concat(parts.map(({ blocked }) => blocked)),
  }
}

function same(bytes: Buffer): RandomValue {
  return { plain: bytes, blocked: bytes }
}

function sized(bytes: Buffer): Buffer {
  return Buffer.concat([varint(bytes.length), bytes])
}
