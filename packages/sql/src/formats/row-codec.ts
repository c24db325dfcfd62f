import type { Row, Value } from '../types/value.ts'

/** Converts the columns of a key or value to bytes and back, without a Schema Registry. */
export interface RowCodec {
  /** Writes the first values of a row, one for each column. A string stands for its UTF-8 bytes. */
  serialize(row: Row): Uint8Array | string | null
  /** Returns a new array with one value for each column, or null if the bytes stand for null. */
  deserialize(bytes: Uint8Array): Value[] | null
  /** Reads a part of a record batch. Returns undefined if `deserialize` must read it. */
  deserializeAt?(bytes: Uint8Array, start: number, end: number): Value[] | null | undefined
}
