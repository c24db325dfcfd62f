import { bufferOf } from '@ottla/platform'
import { readInt32 } from '@ottla/protocol/record'
import type { Field } from '../types/sql-type.ts'
import { toBigintValue, type Value } from '../types/value.ts'
import { ColumnError, mismatchError } from './column-error.ts'
import type { RowCodec } from './row-codec.ts'
import { SlabWriter } from './slab-writer.ts'

const TWO_TO_32 = 2 ** 32
const slab = new SlabWriter()

/** Creates the codec of the format KAFKA, which stores one column as Kafka's standard serializers do. */
export function createKafkaCodec({ name, type }: Field): RowCodec {
  const sized = (bytes: Uint8Array, sizeBytes: number): Uint8Array => {
    if (bytes.length === sizeBytes) return bytes
    const problem = `the format KAFKA stores ${type.kind} in ${sizeBytes} bytes, but the record has ${bytes.length}.`
    throw ColumnError.within(new ColumnError(problem), { field: name })
  }
  switch (type.kind) {
    case 'STRING':
      return codecOf<string>(
        (text) => text,
        (bytes) => bufferOf(bytes).toString(),
      )
    case 'BYTES':
      return codecOf<Uint8Array>(
        (bytes) => bytes,
        (bytes) => Buffer.from(bytes),
      )
    case 'INTEGER':
      return {
        ...codecOf(writeInt32, (bytes) => readInt32(sized(bytes, 4), 0)),
        deserializeAt: (bytes, start, end) => (end - start === 4 ? [readInt32(bytes, start)] : undefined),
      }
    case 'BIGINT':
      return {
        ...codecOf(writeInt64, (bytes) => readInt64(sized(bytes, 8))),
        deserializeAt: (bytes, start, end) => (end - start === 8 ? [readInt64(bytes, start)] : undefined),
      }
    case 'TIMESTAMP':
      return codecOf(writeInt64, (bytes) => {
        const timeMs = readInt64(sized(bytes, 8))
        if (typeof timeMs === 'number') return timeMs
        throw ColumnError.within(mismatchError('an integer beyond 2^53', type), { field: name })
      })
    case 'DOUBLE':
      return codecOf(writeDouble, (bytes) => bufferOf(sized(bytes, 8)).readDoubleBE(0))
    default:
      throw ColumnError.within(mismatchError('the format KAFKA', type), { field: name })
  }
}

function codecOf<T extends Value>(write: (value: T) => Uint8Array | string, read: (bytes: Uint8Array) => T): RowCodec {
  return { serialize: (row) => (row[0] === null ? null : write(row[0] as T)), deserialize: (bytes) => [read(bytes)] }
}

function writeInt32(integer: number): Buffer {
  slab.reserve(4)
  slab.view.setInt32(slab.position, integer)
  slab.position += 4
  return slab.finish()
}

function writeInt64(integer: number | bigint): Buffer {
  slab.reserve(8)
  const { view, position } = slab
  if (typeof integer === 'bigint') view.setBigInt64(position, integer)
  else {
    view.setInt32(position, Math.floor(integer / TWO_TO_32))
    view.setInt32(position + 4, integer)
  }
  slab.position += 8
  return slab.finish()
}

function readInt64(bytes: Uint8Array, at = 0): number | bigint {
  const integer = readInt32(bytes, at) * TWO_TO_32 + (readInt32(bytes, at + 4) >>> 0)
  return Number.isSafeInteger(integer) ? integer : toBigintValue(bufferOf(bytes).readBigInt64BE(at))
}

function writeDouble(value: number): Buffer {
  const bytes = Buffer.allocUnsafe(8)
  // Java has one bit pattern for NaN. Equal keys must have equal bytes.
  if (Number.isNaN(value)) bytes.writeBigInt64BE(0x7ff8000000000000n)
  else bytes.writeDoubleBE(value)
  return bytes
}
