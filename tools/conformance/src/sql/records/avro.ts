/** Encodes and decodes the records of a case with avsc, which shares no code with Ottla's Avro. */
import { bigintFromBytes, bigintToBytes, formatPlainDecimal } from '@ottla/java-compat/decimal'
import { type Json, JsonNumber } from '@ottla/java-compat/json'
import avsc, { type Type } from 'avsc'
import {
  type Decoded,
  decodeBytes,
  findField,
  fromEntries,
  toElements,
  toInteger,
  toObject,
  toText,
} from './decoded.ts'

const { types } = avsc

const long = types.LongType.__with({
  fromBuffer: (bytes: Buffer) => bytes.readBigInt64LE(),
  toBuffer: (integer: bigint) => Buffer.from(BigInt64Array.of(integer).buffer),
  fromJSON: BigInt,
  toJSON: Number,
  isValid: (value: unknown) => typeof value === 'bigint',
  compare: (a: bigint, b: bigint) => Number(a > b) - Number(a < b),
})

/** A compiled schema, and the scale of each decimal type in it. */
export interface AvroSchema {
  readonly type: Type
  readonly scales: ReadonlyMap<Type, number>
}

export function parseAvroSchema(text: string): AvroSchema {
  const scales = new Map<Type, number>()
  const typeHook = (schema: unknown): Type | undefined => {
    const { type = schema, logicalType, scale = 0 } = schema as { type?: unknown; logicalType?: string; scale?: number }
    if (type === 'long') return long
    if (type !== 'bytes' || logicalType !== 'decimal') return undefined
    const decimal = avsc.Type.forSchema('bytes')
    scales.set(decimal, scale)
    return decimal
  }
  return { type: avsc.Type.forSchema(JSON.parse(text), { wrapUnions: true, typeHook }), scales }
}

export function encodeAvro(json: Json, { type, scales }: AvroSchema): Buffer {
  const convert = (value: Json, target: Type): unknown => {
    if (value === null) return null
    if (target instanceof types.WrappedUnionType) {
      const branch = target.types.find(({ typeName }) => typeName !== 'null')!
      return { [branch.branchName!]: convert(value, branch) }
    }
    if (target instanceof types.RecordType) {
      return Object.fromEntries(
        target.fields.map((field) => [field.name, convert(findField(value, field.name), field.type)]),
      )
    }
    if (target instanceof types.ArrayType) return toElements(value).map((item) => convert(item, target.itemsType))
    if (target instanceof types.MapType) {
      return Object.fromEntries(
        [...toObject(value)].map(([key, item]) => [key, convert(item, target.valuesType as Type)]),
      )
    }
    if (scales.has(target)) return bigintToBytes(toInteger(value, scales.get(target)))
    if (target === long) return toInteger(value)
    if (target.typeName === 'int') return Number(toInteger(value))
    if (target.typeName === 'float' || target.typeName === 'double') return Number(toText(value))
    if (target.typeName === 'bytes' || target.typeName === 'fixed') return Buffer.from(toText(value), 'base64')
    return target.typeName === 'boolean' ? toText(value) === 'true' : toText(value)
  }
  const value = convert(json, type)
  // Confluent's serializers store a value whose whole schema is `bytes` without Avro's length prefix.
  return type.typeName === 'bytes' ? (value as Buffer) : type.toBuffer(value)
}

export function decodeAvro(bytes: Buffer, { type, scales }: AvroSchema): Decoded {
  const convert = (value: unknown, source: Type): Decoded => {
    if (value === null) return null
    const object = value as Record<string, unknown>
    if (source instanceof types.WrappedUnionType) {
      const [name, inner] = Object.entries(object)[0]!
      return convert(inner, source.types.find(({ branchName }) => branchName === name)!)
    }
    if (source instanceof types.RecordType) {
      return new Map(source.fields.map((field) => [field.name, convert(object[field.name], field.type)]))
    }
    if (source instanceof types.ArrayType) {
      const { itemsType } = source
      const items = (value as unknown[]).map((item) => convert(item, itemsType))
      const isMap =
        itemsType instanceof types.RecordType && itemsType.fields.map(({ name }) => name).join() === 'key,value'
      return isMap ? fromEntries(items) : items
    }
    if (source instanceof types.MapType) {
      return new Map(Object.entries(object).map(([key, item]) => [key, convert(item, source.valuesType as Type)]))
    }
    if (scales.has(source))
      return new JsonNumber(formatPlainDecimal(bigintFromBytes(value as Buffer), scales.get(source)!))
    if (source.typeName === 'int') return BigInt(value as number)
    return Buffer.isBuffer(value) ? decodeBytes(value) : (value as Decoded)
  }
  return convert(type.typeName === 'bytes' ? bytes : type.fromBuffer(bytes), type)
}
