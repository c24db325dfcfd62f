/**
 * A fast path from schemaless JSON to rows, which creates neither objects nor most strings. It returns undefined for
 * anything unusual, such as a new field, a conversion or invalid JSON, and leaves that to the converter and `RowMapper`.
 */
import { isUtf8 } from 'node:buffer'
import * as Byte from '@ottla/java-compat/json-core'
import {
  EXACT_DIGITS,
  HAS_ESCAPES,
  HAS_NON_ASCII,
  JsonCursor,
  type JsonToken,
  POWERS_OF_TEN,
  toJsonToken,
} from '@ottla/java-compat/json-core'
import type { Cell, Row } from '../format/cells.ts'
import { childrenOf } from '../format/columns.ts'
import type { StructField } from '../format/metadata.ts'
import { SPAN_LIMIT } from '../parquet/row-buffer.ts'
import { compileScalar, isNumericCode } from './scalars.ts'

/** Comparing a name with this many others is faster than decoding it. */
const SEARCHED_FIELDS_MAX = 32
const cursor = new JsonCursor(SPAN_LIMIT)

interface Node {
  readonly kind: 'struct' | 'list' | 'span' | 'long' | 'double' | 'other' | 'reserved'
  readonly required: boolean
  readonly quotedName: JsonToken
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
    quotedName: toJsonToken(JSON.stringify(name)),
    children: fields.map((field) => compile(field, decodedIds, reservedId)),
    indexes: new Map(fields.map((field, index) => [field.name, index])),
    requiredIndexes: fields.flatMap((field, index) => (field.required ? [index] : [])),
    empty: fields.map(() => null),
    convert: typeof type === 'string' ? compileScalar(type, null) : () => undefined,
  }
}

export class JsonRowParser {
  readonly #root: Node
  /** The flags of all strings in the record. */
  #seenFlags = 0

  /** Strings become spans for `RowBuffer`, except in the columns `decodedIds`. No record may name the reserved column. */
  constructor(fields: readonly StructField[], decodedIds: readonly number[], reservedId?: number) {
    this.#root = compile({ id: -1, name: '', required: true, type: { type: 'struct', fields } }, decodedIds, reservedId)
  }

  parse(bytes: Uint8Array): Row | undefined {
    if (bytes.length >= SPAN_LIMIT) return undefined
    cursor.load(bytes)
    this.#seenFlags = 0
    const row = this.#readValue(this.#root) as Row | undefined
    return cursor.isAtEnd() && (!(this.#seenFlags & HAS_NON_ASCII) || isUtf8(bytes)) ? row : undefined
  }

  #readValue(node: Node): Cell | undefined {
    if (node.kind === 'reserved') return undefined
    const first = cursor.peek()
    if (first === Byte.QUOTE) {
      const text = this.#readString(node.kind === 'span')
      if (typeof text !== 'string') return text
      const cell = node.convert(text)
      return cell !== text && isNumericCode(text) ? undefined : cell
    }
    if (first <= Byte.NINE) return this.#readNumber(node)
    if (first === Byte.OPENING_BRACE) return node.kind === 'struct' ? this.#readStruct(node) : undefined
    if (first === Byte.OPENING_BRACKET) return node.kind === 'list' ? this.#readList(node.children[0]!) : undefined
    const literal = cursor.readLiteral()
    if (typeof literal === 'boolean') return node.convert(literal)
    return node.required ? undefined : literal
  }

  #readStruct({ children, indexes, empty, requiredIndexes }: Node): Row | undefined {
    const row = empty.slice()
    let next = 0
    cursor.position += 1
    do {
      if (cursor.peek() !== Byte.QUOTE) return undefined
      let index: number | undefined = next
      // Fields usually come in the order of the columns.
      if (next === children.length || !cursor.skipToken(children[next]!.quotedName)) {
        index =
          children.length <= SEARCHED_FIELDS_MAX
            ? children.findIndex(({ quotedName }) => cursor.skipToken(quotedName))
            : -1
        if (index < 0) {
          const name = this.#readString(false)
          if (name === undefined) return undefined
          index = indexes.get(name as string)
        }
      }
      if (!cursor.skip(Byte.COLON)) return undefined
      if (index === undefined) {
        cursor.peek()
        if (cursor.readLiteral() === null) continue
        return undefined
      }
      const cell = this.#readValue(children[index]!)
      if (cell === undefined || row[index] !== null) return undefined
      row[index] = cell
      next = index + 1
    } while (cursor.skip(Byte.COMMA))
    for (const index of requiredIndexes) if (row[index] === null) return undefined
    return cursor.skip(Byte.CLOSING_BRACE) ? row : undefined
  }

  #readList(element: Node): Cell[] | undefined {
    const items: Cell[] = []
    cursor.position += 1
    if (cursor.skip(Byte.CLOSING_BRACKET)) return items
    do {
      const item = this.#readValue(element)
      if (item === undefined) return undefined
      items.push(item)
    } while (cursor.skip(Byte.COMMA))
    return cursor.skip(Byte.CLOSING_BRACKET) ? items : undefined
  }

  #readString(asSpan: boolean): string | number | undefined {
    const start = cursor.position
    const flags = cursor.skipString()
    if (flags === 0) return undefined
    this.#seenFlags |= flags
    if (!asSpan || flags & HAS_ESCAPES) return cursor.decodeString(start, flags)
    return (start + 1) * SPAN_LIMIT + cursor.position - start - 2
  }

  #readNumber({ kind, convert }: Node): Cell | undefined {
    const start = cursor.position
    // `JsonConverter` allows leading zeros.
    if (!cursor.readNumber(true) || cursor.hasExponent) return undefined
    const { unscaled, digitCount, scale } = cursor
    if (Object.is(unscaled, -0) || (kind !== 'double' && (kind !== 'long' || scale > 0))) return undefined
    if (digitCount <= EXACT_DIGITS) return convert(unscaled / POWERS_OF_TEN[scale]!)
    const text = cursor.sliceAscii(start, cursor.position)
    if (kind === 'long') return convert(text)
    return scale > 0 && digitCount < 2 * EXACT_DIGITS ? Number(text) : undefined
  }
}
