/**
 * A fast path from schemaless JSON to rows, which creates neither objects nor most strings. It returns undefined for
 * anything unusual, such as a new field, a conversion or invalid JSON, and leaves that to the converter and `RowMapper`.
 */
import { isUtf8 } from 'node:buffer'
import { bufferOf } from '@ottla/platform'
import type { Cell, Row } from '../format/cells.ts'
import { childrenOf } from '../format/columns.ts'
import type { StructField } from '../format/metadata.ts'
import { SPAN_LIMIT } from '../parquet/row-buffer.ts'
import { compileScalar } from './scalars.ts'

const [QUOTE, BACKSLASH, COMMA, COLON, MINUS, POINT, ZERO, SPACE] = [0x22, 0x5c, 0x2c, 0x3a, 0x2d, 0x2e, 0x30, 0x20]
const [OPEN_OBJECT, CLOSE_OBJECT, OPEN_ARRAY, CLOSE_ARRAY] = [0x7b, 0x7d, 0x5b, 0x5d]
const NULL = Buffer.from('null')
const TRUE = Buffer.from('true')
const FALSE = Buffer.from('false')
/** A double holds this many digits, and their power of ten, exactly. Their quotient is then rounded correctly. */
const EXACT_DIGITS = 15
/** Comparing a name with this many others is faster than decoding it. */
const SEARCHED_FIELDS_MAX = 32
const VALID_STRING = /^"(?:[^\\]|\\["\\/bfnrt]|\\u[\da-fA-F]{4})*"$/

interface Node {
  readonly kind: 'struct' | 'list' | 'span' | 'long' | 'double' | 'other' | 'reserved'
  readonly required: boolean
  readonly quotedName: Uint8Array
  readonly children: readonly Node[]
  readonly indexes: ReadonlyMap<string, number>
  readonly requiredIndexes: readonly number[]
  readonly empty: Row
  readonly convert: ReturnType<typeof compileScalar>
}

function compile({ id, name, required, type }: StructField, decodedIds: readonly number[], reservedId?: number): Node {
  const fields = childrenOf(type)
  let kind: Node['kind'] = 'other'
  if (id === reservedId) kind = 'reserved'
  else if (typeof type !== 'string') kind = type.type === 'map' ? 'other' : type.type === 'list' ? 'list' : 'struct'
  else if (type === 'string' && !decodedIds.includes(id)) kind = 'span'
  else if (type === 'long' || type === 'int') kind = 'long'
  else if (type === 'double') kind = 'double'
  return {
    kind,
    required,
    quotedName: Buffer.from(JSON.stringify(name)),
    children: fields.map((field) => compile(field, decodedIds, reservedId)),
    indexes: new Map(fields.map((field, index) => [field.name, index])),
    requiredIndexes: fields.flatMap((field, index) => (field.required ? [index] : [])),
    empty: fields.map(() => null),
    convert: typeof type === 'string' ? compileScalar(type, null) : () => undefined,
  }
}

export class JsonRowParser {
  readonly #root: Node
  #bytes: Uint8Array = NULL
  #at = 0
  /** The bits of all bytes in the record's strings, which show whether it is ASCII. */
  #seenBits = 0

  /** Strings become spans for `RowBuffer`, except in the columns `decodedIds`. No record may name the reserved column. */
  constructor(fields: readonly StructField[], decodedIds: readonly number[], reservedId?: number) {
    this.#root = compile({ id: -1, name: '', required: true, type: { type: 'struct', fields } }, decodedIds, reservedId)
  }

  parse(bytes: Uint8Array): Row | undefined {
    if (bytes.length >= SPAN_LIMIT) return undefined
    this.#bytes = bytes
    this.#at = 0
    this.#seenBits = 0
    const row = this.#readValue(this.#root) as Row | undefined
    const isValid = this.#peek() === -1 && (this.#seenBits < 0x80 || isUtf8(bytes))
    this.#bytes = NULL
    return isValid ? row : undefined
  }

  #readValue(node: Node): Cell | undefined {
    if (node.kind === 'reserved') return undefined
    const first = this.#peek()
    if (first === QUOTE) {
      const text = this.#readString(node.kind === 'span')
      return typeof text === 'string' ? node.convert(text) : text
    }
    if (first === MINUS || isDigit(first)) return this.#readNumber(node)
    if (first === OPEN_OBJECT) return node.kind === 'struct' ? this.#readStruct(node) : undefined
    if (first === OPEN_ARRAY) return node.kind === 'list' ? this.#readList(node.children[0]!) : undefined
    if (this.#skipWord(NULL)) return node.required ? undefined : null
    if (this.#skipWord(FALSE)) return node.convert(false)
    return this.#skipWord(TRUE) ? node.convert(true) : undefined
  }

  #readStruct({ children, indexes, empty, requiredIndexes }: Node): Row | undefined {
    const row = empty.slice()
    let next = 0
    this.#at += 1
    do {
      if (this.#peek() !== QUOTE) return undefined
      let index: number | undefined = next
      // Fields usually come in the order of the columns.
      if (next === children.length || !this.#skipWord(children[next]!.quotedName)) {
        index =
          children.length <= SEARCHED_FIELDS_MAX
            ? children.findIndex(({ quotedName }) => this.#skipWord(quotedName))
            : -1
        if (index < 0) {
          const name = this.#readString(false)
          if (name === undefined) return undefined
          index = indexes.get(name as string)
        }
      }
      if (!this.#skip(COLON)) return undefined
      if (index === undefined) {
        if (this.#peek() === NULL[0] && this.#skipWord(NULL)) continue
        return undefined
      }
      const cell = this.#readValue(children[index]!)
      if (cell === undefined || row[index] !== null) return undefined
      row[index] = cell
      next = index + 1
    } while (this.#skip(COMMA))
    for (const index of requiredIndexes) if (row[index] === null) return undefined
    return this.#skip(CLOSE_OBJECT) ? row : undefined
  }

  #readList(element: Node): Cell[] | undefined {
    const items: Cell[] = []
    this.#at += 1
    if (this.#skip(CLOSE_ARRAY)) return items
    do {
      const item = this.#readValue(element)
      if (item === undefined) return undefined
      items.push(item)
    } while (this.#skip(COMMA))
    return this.#skip(CLOSE_ARRAY) ? items : undefined
  }

  #readString(asSpan: boolean): string | number | undefined {
    const bytes = this.#bytes
    const start = this.#at + 1
    let hasEscape = false
    let bits = 0
    for (let at = start; at < bytes.length; at++) {
      const byte = bytes[at]!
      bits |= byte
      if (byte > QUOTE && byte !== BACKSLASH) continue
      if (byte < SPACE) return undefined
      if (byte === BACKSLASH) {
        hasEscape = true
        at += 1
      } else if (byte === QUOTE) {
        this.#at = at + 1
        this.#seenBits |= bits
        if (!hasEscape) return asSpan ? start * SPAN_LIMIT + at - start : this.#decode(start, at)
        const quoted = this.#decode(start - 1, at + 1)
        return VALID_STRING.test(quoted) ? JSON.parse(quoted) : undefined
      }
    }
    return undefined
  }

  #readNumber({ kind, convert }: Node): Cell | undefined {
    const bytes = this.#bytes
    const start = this.#at
    const first = bytes[start] === MINUS ? start + 1 : start
    let at = first
    let digits = 0
    let divisor = 1
    for (; at < bytes.length && isDigit(bytes[at]!); at++) digits = digits * 10 + (bytes[at]! - ZERO)
    if (at === first || (kind !== 'long' && kind !== 'double')) return undefined
    if (kind === 'double' && bytes[at] === POINT && isDigit(bytes[at + 1]!))
      for (at += 1; at < bytes.length && isDigit(bytes[at]!); at++, divisor *= 10)
        digits = digits * 10 + (bytes[at]! - ZERO)
    this.#at = at
    if (first > start && digits === 0) return undefined
    if (at - first <= EXACT_DIGITS) return convert((first > start ? -digits : digits) / divisor)
    if (kind === 'long') return convert(this.#decode(start, at))
    return divisor > 1 && at - first <= 2 * EXACT_DIGITS ? Number(this.#decode(start, at)) : undefined
  }

  #decode(start: number, end: number): string {
    return bufferOf(this.#bytes).toString('utf8', start, end)
  }

  /** Skips white space, and returns the next byte or -1. */
  #peek(): number {
    for (const bytes = this.#bytes; this.#at < bytes.length; this.#at++) {
      const byte = bytes[this.#at]!
      if (byte > SPACE || (byte !== SPACE && byte !== 0x09 && byte !== 0x0a && byte !== 0x0d)) return byte
    }
    return -1
  }

  #skip(byte: number): boolean {
    if (this.#peek() !== byte) return false
    this.#at += 1
    return true
  }

  #skipWord(word: Uint8Array): boolean {
    const bytes = this.#bytes
    const at = this.#at
    for (let index = 0; index < word.length; index++) if (bytes[at + index] !== word[index]) return false
    this.#at += word.length
    return true
  }
}

function isDigit(byte: number): boolean {
  return byte >= ZERO && byte <= ZERO + 9
}
