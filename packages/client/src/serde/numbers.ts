import type { Serde } from './serde.ts'

/** A serde for 16-bit integers, compatible with Kafka's ShortSerializer. */
export function int16(): Serde<number> {
  return fixed<number>(2, 'an integer of 16 bits', {
    holds: (value) => value === (value << 16) >> 16,
    write: (view, value) => view.setInt16(0, value),
    read: (view) => view.getInt16(0),
  })
}

/** A serde for 32-bit integers, compatible with Kafka's IntegerSerializer. */
export function int32(): Serde<number> {
  return fixed<number>(4, 'an integer of 32 bits', {
    holds: (value) => value === (value | 0),
    write: (view, value) => view.setInt32(0, value),
    read: (view) => view.getInt32(0),
  })
}

/**
 * A serde for 64-bit integers, compatible with Kafka's LongSerializer. It throws beyond 2^53; use `bigint64` for those
 * values.
 */
export function int64(): Serde<number> {
  return fixed<number>(8, 'an integer below 2^53', {
    holds: Number.isSafeInteger,
    write: (view, value) => {
      view.setInt32(0, Math.floor(value / 2 ** 32))
      view.setUint32(4, value)
    },
    read: (view) => {
      const value = view.getInt32(0) * 2 ** 32 + view.getUint32(4)
      if (!Number.isSafeInteger(value)) throw new RangeError(`${view.getBigInt64(0)} is too large for a number`)
      return value
    },
  })
}

/** A serde for the full range of 64-bit integers as `bigint`, compatible with Kafka's LongSerializer. */
export function bigint64(): Serde<bigint> {
  return fixed<bigint>(8, 'a bigint of 64 bits', {
    holds: (value) => BigInt.asIntN(64, value) === value,
    write: (view, value) => view.setBigInt64(0, value),
    read: (view) => view.getBigInt64(0),
  })
}

/** A serde for 32-bit floats, compatible with Kafka's FloatSerializer. Values are rounded to that precision. */
export function float(): Serde<number> {
  return fixed<number>(4, 'a number', {
    holds: (value) => typeof value === 'number',
    write: (view, value) => view.setFloat32(0, value),
    read: (view) => view.getFloat32(0),
  })
}

/** A serde for 64-bit floats, compatible with Kafka's DoubleSerializer. */
export function double(): Serde<number> {
  return fixed<number>(8, 'a number', {
    holds: (value) => typeof value === 'number',
    write: (view, value) => view.setFloat64(0, value),
    read: (view) => view.getFloat64(0),
  })
}

interface Form<T> {
  holds(value: T): boolean
  write(view: DataView, value: T): void
  read(view: DataView): T
}

/** A shared scratch view, because a `DataView` on a small new array costs an off-heap allocation. */
const scratch = new DataView(new ArrayBuffer(8))

function fixed<T extends number | bigint>(sizeBytes: number, noun: string, form: Form<T>): Serde<T> {
  return {
    isImmediate: true,
    serialize: (value) => {
      if (!form.holds(value)) throw new RangeError(`${String(value)} is not ${noun}`)
      const bytes = new Uint8Array(sizeBytes)
      form.write(scratch, value)
      for (let index = 0; index < sizeBytes; index++) bytes[index] = scratch.getUint8(index)
      return bytes
    },
    deserialize: (bytes) => {
      if (bytes.length !== sizeBytes)
        throw new RangeError(`the data has ${bytes.length} bytes, but ${noun} takes ${sizeBytes}`)
      for (let index = 0; index < sizeBytes; index++) scratch.setUint8(index, bytes[index]!)
      return form.read(scratch)
    },
  }
}
