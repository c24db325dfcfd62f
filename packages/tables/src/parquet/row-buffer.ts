import { int64 } from '@ottla/connect'
import { bigintFromBytes, bigintToBytes } from '@ottla/java-compat/decimal'
import { assert } from '@ottla/platform'
import type { Cell, Row } from '../format/cells.ts'
import { PermanentError } from '../format/permanent-error.ts'
import type { Layout, LayoutNode } from './layout.ts'

const INITIAL_BYTES = 4096
/** Pages that were never written take no memory, so large steps only save copies. */
const GROWTH = 8
/** Up to this length, a loop copies faster than a native call. */
export const SHORT_BYTES = 48
/** A span is a string's bytes in a shorter source than this, as the small integer `start * SPAN_LIMIT + length`. */
export const SPAN_LIMIT = 32_768

/**
 * Rows packed one after another outside the JavaScript heap. All partitions of a table share one buffer, so an open
 * partition costs only the positions of its rows. An optional field starts with a byte that is 0 for null, a list
 * starts with its length, and a primitive is in Parquet's plain encoding.
 */
export class RowBuffer {
  readonly layout: Layout
  bytes = Buffer.allocUnsafeSlow(INITIAL_BYTES)
  view = new DataView(this.bytes.buffer)
  sizeBytes = 0
  #readAt = 0
  #source: Uint8Array | undefined

  constructor(layout: Layout) {
    this.layout = layout
  }

  /** Appends a row that is valid for the layout, and returns its position. Its strings may be spans of `source`. */
  add(row: Row, source?: Uint8Array): number {
    this.#source = source
    const position = this.sizeBytes
    this.sizeBytes = this.#pack(this.layout.root, row, position)
    return position
  }

  get(position: number): Row {
    this.#readAt = position
    return this.#unpack(this.layout.root) as Row
  }

  /** Removes all rows, and releases the memory unless much of it was in use. */
  clear(): void {
    if (this.bytes.length > Math.max(INITIAL_BYTES, this.sizeBytes * GROWTH)) this.#resize(INITIAL_BYTES, 0)
    this.sizeBytes = 0
  }

  #reserve(at: number, count: number): void {
    if (at + count > this.bytes.length) this.#resize(Math.max(this.bytes.length * GROWTH, at + count), at)
  }

  #resize(capacity: number, usedBytes: number): void {
    const bytes = Buffer.allocUnsafeSlow(capacity)
    this.bytes.copy(bytes, 0, 0, usedBytes)
    this.bytes = bytes
    this.view = new DataView(bytes.buffer)
  }

  #pack(node: LayoutNode, cell: Cell | undefined, start: number): number {
    assert(cell !== undefined, 'a row has fewer cells than its table has columns')
    let at = start
    this.#reserve(at, 5 + node.sizeBytes)
    if (node.isOptional) this.bytes[at++] = cell === null ? 0 : 1
    // Another engine can make a column required although old files have nulls in it.
    else if (cell === null) throw this.#missingValueError(node)
    if (cell === null) return at
    const { view } = this
    switch (node.kind) {
      case 'BYTE_ARRAY': {
        const length =
          typeof cell === 'number' ? this.#packSpan(cell, at + 4) : this.#packBytes(cell as string | Uint8Array, at + 4)
        this.view.setInt32(at, length, true)
        return at + 4 + length
      }
      case 'INT64':
        if (typeof cell === 'number') {
          view.setInt32(at, cell | 0, true)
          view.setInt32(at + 4, Math.floor(cell / 2 ** 32), true)
        } else view.setBigInt64(at, cell as bigint, true)
        break
      case 'INT32':
        view.setInt32(at, cell as number, true)
        break
      case 'DOUBLE':
        view.setFloat64(at, cell as number, true)
        break
      case 'struct':
        for (let index = 0; index < node.children.length; index++)
          at = this.#pack(node.children[index]!, (cell as Row)[index], at)
        break
      case 'list':
        view.setInt32(at, (cell as Row).length, true)
        at += 4
        for (const item of cell as Row) at = this.#pack(node.children[0]!, item, at)
        break
      case 'BOOLEAN':
        view.setUint8(at, cell ? 1 : 0)
        break
      case 'FLOAT':
        view.setFloat32(at, cell as number, true)
        break
      case 'FIXED_LEN_BYTE_ARRAY':
        this.#packFixed(cell as number | bigint | Uint8Array, at, node.sizeBytes)
    }
    return at + node.sizeBytes
  }

  #missingValueError({ firstLeaf }: LayoutNode): PermanentError {
    const name = this.layout.leaves[firstLeaf]?.path.join('.')
    return new PermanentError(`a row has no value for the required column ${name}; make the column optional`)
  }

  #packSpan(span: number, at: number): number {
    const source = this.#source
    assert(source !== undefined, 'a string column has a number')
    const length = span & (SPAN_LIMIT - 1)
    const start = (span - length) / SPAN_LIMIT
    if (length > SHORT_BYTES) return this.#packBytes(source.subarray(start, start + length), at)
    this.#reserve(at, length)
    const { bytes } = this
    for (let index = 0; index < length; index++) bytes[at + index] = source[start + index]!
    return length
  }

  #packBytes(value: string | Uint8Array, at: number): number {
    if (typeof value !== 'string') {
      this.#reserve(at, value.length)
      this.bytes.set(value, at)
      return value.length
    }
    this.#reserve(at, 3 * value.length)
    const { bytes } = this
    if (value.length > SHORT_BYTES) return bytes.write(value, at)
    for (let index = 0; index < value.length; index++) {
      const code = value.charCodeAt(index)
      if (code > 0x7f) return bytes.write(value, at)
      bytes[at + index] = code
    }
    return value.length
  }

  #packFixed(value: number | bigint | Uint8Array, at: number, sizeBytes: number): void {
    if (typeof value !== 'number')
      this.bytes.set(typeof value === 'bigint' ? bigintToBytes(value, sizeBytes) : value, at)
    else
      for (let index = sizeBytes - 1, rest = value; index >= 0; index--, rest = Math.floor(rest / 256))
        this.bytes[at + index] = rest
  }

  #unpack(node: LayoutNode): Cell {
    const { bytes } = this
    if (node.isOptional && bytes[this.#readAt++] === 0) return null
    if (node.kind === 'struct') return node.children.map((child) => this.#unpack(child))
    const length = node.sizeBytes || bytes.readInt32LE(this.#readAt)
    if (node.sizeBytes === 0) this.#readAt += 4
    if (node.kind === 'list') return Array.from({ length }, () => this.#unpack(node.children[0]!))
    const value = bytes.subarray(this.#readAt, this.#readAt + length)
    this.#readAt += length
    switch (node.kind) {
      case 'BOOLEAN':
        return value[0] === 1
      case 'INT32':
        return value.readInt32LE()
      case 'INT64':
        return int64(value.readBigInt64LE())
      case 'FLOAT':
        return value.readFloatLE()
      case 'DOUBLE':
        return value.readDoubleLE()
      default:
        return decodeBytes(this.layout.leaves[node.firstLeaf]!.type.name, value)
    }
  }
}

/** Returns the cell for a value that Parquet stores as bytes. */
export function decodeBytes(typeName: string, bytes: Buffer): Cell {
  if (typeName === 'string') return bytes.toString()
  return typeName === 'decimal' ? int64(bigintFromBytes(bytes)) : bytes
}
