import avsc from 'avsc'
import type { RegistryClient, SchemaText } from './registry-client.ts'

export type AvroType = avsc.Type
export type Longs = 'number' | 'bigint'

/** What avsc reads from; its types leave it out. */
interface Tap {
  readonly buf: Uint8Array
  readonly pos: number
  readLong(): number
  skipLong(): void
  readString(): string
  /** Ours: how many items and entries the value has had so far. */
  itemCount?: number
}

interface ValueReader {
  _read(tap: Tap): unknown
}

/** All 64 bits, where a number is exact up to 2^53 alone. */
const bigintLong = avsc.types.LongType.__with({
  fromBuffer: (bytes: Buffer) => bytes.readBigInt64LE(),
  toBuffer: (value: bigint) => {
    const bytes = Buffer.allocUnsafe(8)
    bytes.writeBigInt64LE(value)
    return bytes
  },
  fromJSON: BigInt,
  toJSON: Number,
  isValid: (value: unknown) => typeof value === 'bigint' && BigInt.asIntN(64, value) === value,
  compare: (one: bigint, other: bigint) => (one === other ? 0 : one < other ? -1 : 1),
})

export interface CompiledAvro {
  readonly type: AvroType
  /** The schema and all that it refers to. */
  readonly texts: readonly string[]
}

/** Compiles a schema, with all that it refers to. */
export async function compileAvro(schema: SchemaText, registry: RegistryClient, longs: Longs): Promise<CompiledAvro> {
  if ((schema.schemaType ?? 'AVRO') !== 'AVRO')
    throw new TypeError(`the schema is of type ${schema.schemaType}, not AVRO`)
  const types: Record<string, AvroType> = longs === 'bigint' ? { long: bigintLong } : {}
  const seen = new Set<string>()
  const texts: string[] = []
  const compile = async ({ schema: text, references = [] }: SchemaText): Promise<AvroType> => {
    for (const reference of references) {
      const key = `${reference.version} ${reference.subject}`
      if (seen.has(key)) continue
      seen.add(key)
      await compile(await registry.referenced(reference))
    }
    texts.push(text)
    return avsc.Type.forSchema(JSON.parse(text), { registry: types, typeHook: bounded as never })
  }
  return { type: await compile(schema), texts }
}

/**
 * avsc believes the count in front of an array or a map: a few damaged bytes would have it fill the memory. Each item takes a byte
 * at least, so a value cannot have more of them than bytes. (Only items such as `null` take none; those count all the same.)
 */
function bounded(schema: unknown, options: unknown): AvroType | undefined {
  const { type } = Object(schema) as { type?: unknown }
  if (type === 'array') return new BoundedArray(schema as never, options)
  if (type === 'map') return new BoundedMap(schema as never, options)
  return undefined
}

class BoundedArray extends avsc.types.ArrayType {
  /** Resolvers, which read with another schema, take this function over, and have `itemsType` too. */
  _read(tap: Tap): unknown[] {
    const items = this.itemsType as unknown as ValueReader
    const values: unknown[] = []
    for (let count = blockCount(tap); count > 0; count = blockCount(tap)) {
      for (; count > 0; count--) values.push(items._read(tap))
    }
    return values
  }
}

class BoundedMap extends avsc.types.MapType {
  _read(tap: Tap): Record<string, unknown> {
    const items = this.valuesType as ValueReader
    const values: Record<string, unknown> = {}
    for (let count = blockCount(tap); count > 0; count = blockCount(tap)) {
      for (; count > 0; count--) {
        const key = tap.readString()
        const value = items._read(tap)
        // An assignment would change what the object inherits.
        if (key === '__proto__')
          Object.defineProperty(values, key, { value, enumerable: true, writable: true, configurable: true })
        else values[key] = value
      }
    }
    return values
  }
}

function blockCount(tap: Tap): number {
  let count = tap.readLong()
  if (count < 0) {
    count = -count
    tap.skipLong()
  }
  if (count === 0) return 0
  tap.itemCount = (tap.itemCount ?? 0) + count
  if (tap.itemCount > tap.buf.length)
    throw new RangeError(`${tap.itemCount} items do not fit into ${tap.buf.length} bytes`)
  return count
}
