import { bigintFromBytes } from '@ottla/java-compat/decimal'
import { compareScalars, type Primitive, type Scalar } from '../format/cells.ts'

/** The counts and bounds of a column's values. Strings are bytes here, and 64-bit integers are bigints. */
export class Statistics {
  /** The number of values, including nulls. */
  count = 0
  nullCount = 0
  nanCount = 0
  min: Scalar | undefined
  max: Scalar | undefined

  /** Readers disagree about the order of NaN, so a column that contains it gets no bounds. */
  get bounds(): readonly [Scalar, Scalar] | undefined {
    return this.min === undefined || this.nanCount > 0 ? undefined : [this.min, this.max!]
  }

  merge(other: Statistics): void {
    this.count += other.count
    this.nullCount += other.nullCount
    this.nanCount += other.nanCount
    if (other.min !== undefined) this.widen(other.min, other.max!)
  }

  widen(min: Scalar, max: Scalar): void {
    if (this.min === undefined || compareScalars(min, this.min) < 0) this.min = min
    if (this.max === undefined || compareScalars(max, this.max) > 0) this.max = max
  }

  /** Widens the bounds to the plain-encoded values before `end`, where a boolean takes one byte. */
  scan(type: Primitive, view: DataView, end: number): void {
    if (end === 0) return
    if (type.storage === 'INT64') this.#scanLongs(view, end)
    else if (type.storage.endsWith('BYTE_ARRAY')) this.#scanBytes(type, view, end)
    else this.#scanNumbers(type, view, end)
  }

  #scanNumbers({ storage, sizeBytes }: Primitive, view: DataView, end: number): void {
    let min = Infinity
    let max = -Infinity
    for (let at = 0; at < end; at += sizeBytes) {
      let value: number
      if (storage === 'INT32') value = view.getInt32(at, true)
      else if (storage === 'DOUBLE') value = view.getFloat64(at, true)
      else value = storage === 'FLOAT' ? view.getFloat32(at, true) : view.getUint8(at)
      if (value < min) min = value
      if (value > max) max = value
      if (Number.isNaN(value)) this.nanCount += 1
    }
    this.widen(min === 0 ? -0 : min, max === 0 ? 0 : max)
  }

  #scanLongs(view: DataView, end: number): void {
    let min = 0
    let max = 0
    for (let at = 8; at < end; at += 8) {
      if (isLongBelow(view, max, at)) max = at
      else if (isLongBelow(view, at, min)) min = at
    }
    this.widen(view.getBigInt64(min, true), view.getBigInt64(max, true))
  }

  #scanBytes({ name, sizeBytes }: Primitive, view: DataView, end: number): void {
    const prefix = sizeBytes === 0 ? 4 : 0
    const isSigned = name === 'decimal'
    let min = prefix
    let max = prefix
    for (let at = prefix; at - prefix < end; at += lengthAt(view, at, sizeBytes) + prefix) {
      const order = compareBytes(view, at, max, sizeBytes, isSigned)
      if (order > 0) max = at
      else if (order < 0 && compareBytes(view, at, min, sizeBytes, isSigned) < 0) min = at
    }
    const read = (at: number) => {
      const bytes = new Uint8Array(view.buffer, at, lengthAt(view, at, sizeBytes))
      return isSigned ? bigintFromBytes(bytes) : Buffer.from(bytes)
    }
    this.widen(read(min), read(max))
  }
}

function isLongBelow(view: DataView, one: number, other: number): boolean {
  const high = view.getInt32(one + 4, true)
  const otherHigh = view.getInt32(other + 4, true)
  return high === otherHigh ? view.getUint32(one, true) < view.getUint32(other, true) : high < otherHigh
}

function lengthAt(view: DataView, at: number, sizeBytes: number): number {
  return sizeBytes || view.getInt32(at - 4, true)
}

function compareBytes(view: DataView, one: number, other: number, sizeBytes: number, isSigned: boolean): number {
  if (isSigned && view.getInt8(one) !== view.getInt8(other)) return view.getInt8(one) - view.getInt8(other)
  const length = lengthAt(view, one, sizeBytes)
  const otherLength = lengthAt(view, other, sizeBytes)
  const shared = Math.min(length, otherLength)
  let index = 0
  while (index + 4 <= shared && view.getInt32(one + index, true) === view.getInt32(other + index, true)) index += 4
  for (; index < shared; index++) {
    const difference = view.getUint8(one + index) - view.getUint8(other + index)
    if (difference !== 0) return difference
  }
  return length - otherLength
}
