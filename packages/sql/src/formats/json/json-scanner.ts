import { JsonNumber, parseJson } from '@ottla/java-compat/json'
import * as Byte from '@ottla/java-compat/json-core'
import { EXACT_DIGITS, JsonCursor, JsonToken, POWERS_OF_TEN } from '@ottla/java-compat/json-core'
import { SqlDecimal } from '../../types/decimal.ts'
import { toBigintValue, type Value } from '../../types/value.ts'
import { convertJson, reportOther } from './convert-json.ts'
import * as Kind from './json-kind.ts'
import { compileLayout } from './json-layout.ts'
import type { JsonShape } from './json-shape.ts'

const SKIP_DEPTH_MAX = 101
/** These two limit the memory that a producer can occupy with the names of its properties. */
const REMEMBERED_PROPERTIES_MAX = 1000
const REMEMBERED_NAME_BYTES_MAX = 200
/** V8 does not optimize the reader of a larger layout. */
const LAYOUT_PROPERTIES_MAX = 64
/** A larger record gets a buffer of its own. */
const SCRATCH_BYTES = 64 * 1024
/** This much of a batch is copied and converted to a string at a time. A string value can keep as much in memory. */
const WINDOW_BYTES = 4096

/** The scanner throws this one instance, because creating an error costs more than reading a record. */
const UNUSUAL = new Error('The JSON needs the general parser.')

/**
 * Reads JSON bytes directly into SQL values, without building objects first and without decoding the properties that
 * no column needs. It gives up on invalid and on unusual input, for which `convertJson` defines the result.
 */
export class JsonScanner {
  readonly #cursor = new JsonCursor(SCRATCH_BYTES)
  /** The batch of which the cursor holds a part, starting at `#batchPosition`. */
  #batch: Uint8Array | undefined
  #batchPosition = 0

  /** The memory to which the spans of the last record refer. */
  get spanMemory(): DataView {
    return this.#cursor.view
  }

  /** Reads a record inside its batch. Returns undefined unless it has the shape's usual layout. */
  scanAt(batch: Uint8Array, start: number, end: number, shape: JsonShape, asSpans = false): Value[] | undefined {
    const readLayout = asSpans ? shape.readSpans : shape.readLayout
    if (readLayout === undefined || end - start > WINDOW_BYTES) return undefined
    const cursor = this.#cursor
    if (batch !== this.#batch || start < this.#batchPosition || end > this.#batchPosition + cursor.length)
      this.#copyWindow(batch, start, end)
    const { view } = cursor
    const last = end - this.#batchPosition
    // The cursor's string of the window may get these zeros too. No string value can start in the four bytes after another key or value.
    const hiddenWord = view.getInt32(last, true)
    view.setInt32(last, 0, true)
    let row: Value[] | undefined
    try {
      row = readLayout(start - this.#batchPosition)
      if (cursor.position !== last) row = undefined
    } catch {
      // `scan` reads the record again.
    }
    view.setInt32(last, hiddenWord, true)
    if (row !== undefined && shape.missCount > 0) shape.missCount--
    return row
  }

  #copyWindow(batch: Uint8Array, start: number, end: number): void {
    // If the records of several batches take turns, most of a window would be copied in vain.
    const window = batch.subarray(start, batch === this.#batch ? start + WINDOW_BYTES : end)
    this.#cursor.load(window)
    this.#batch = batch
    this.#batchPosition = start
  }

  /** Returns the value that starts at `start`, or undefined if the general parser must read it. */
  scan(bytes: Uint8Array, start: number, shape: JsonShape): Value | undefined {
    const { length } = bytes
    if (start > length) return undefined
    this.#batch = undefined
    const cursor = this.#cursor.load(bytes)
    try {
      const row = cursor === this.#cursor ? shape.readLayout?.(start) : undefined
      if (row !== undefined && cursor.position === length) {
        if (shape.missCount > 0) shape.missCount--
        return row
      }
      cursor.position = start
      const value = readValue(cursor, shape)
      if (++shape.missCount >= shape.missCountMax) this.#replaceLayout(shape)
      return cursor.isAtEnd() ? value : undefined
    } catch {
      // The general parser reads the record again, and reports the problem with its position.
      return undefined
    }
  }

  /** Compiles the layout of the last record, or gives up one that most records do not have. */
  #replaceLayout(shape: JsonShape): void {
    const properties = shape.properties.slice(0, shape.propertyCount)
    const fields = properties.map(({ index }) => index).filter((index) => index >= 0)
    const isSuitable =
      properties.length > 0 && properties.length <= LAYOUT_PROPERTIES_MAX && new Set(fields).size === fields.length
    const cursor = this.#cursor
    const read = (child?: JsonShape) => (child === undefined ? skipValue(cursor) : readValue(cursor, child))
    shape.readLayout = isSuitable && !shape.readLayout ? compileLayout(shape, properties, cursor, read) : undefined
    shape.readSpans = shape.readLayout && shape.copied && compileLayout(shape, properties, cursor, read, shape.copied)
    shape.missCount = 0
    // Records without a common layout must not cause one compilation after another.
    shape.missCountMax *= 2
  }
}

/** A fraction with this many digits is a printed double, such as 0.00012345678901234567. */
const DOUBLE_DIGITS_MAX = 21

function readValue(cursor: JsonCursor, shape: JsonShape): Value {
  const first = cursor.peek()
  const { kind } = shape
  if (first === Byte.QUOTE) {
    if (kind === Kind.STRING) return shape.isUnused ? skipValue(cursor) : readString(cursor)
  } else if (first <= Byte.NINE) {
    if (kind <= Kind.DECIMAL) return readNumber(cursor, shape)
  } else if (first === Byte.OPENING_BRACE) {
    if (kind === Kind.STRUCT) return readStruct(cursor, shape)
    if (kind === Kind.MAP) return readMap(cursor, shape.children[0]!)
  } else if (first === Byte.OPENING_BRACKET) {
    if (kind === Kind.ARRAY) return readArray(cursor, shape.children[0]!)
  } else {
    const literal = cursor.readLiteral()
    check(literal !== undefined)
    if (literal === null || kind === Kind.BOOLEAN) return literal
    return convertJson(literal, shape.type, shape.listeners)
  }
  return coerce(cursor, shape)
}

function coerce(cursor: JsonCursor, { type, listeners }: JsonShape): Value {
  const options = { coerce: listeners.coerce }
  if (cursor.peek() === Byte.QUOTE) return convertJson(readString(cursor), type, options)
  const start = cursor.position
  skipValue(cursor)
  return convertJson(parseJson(cursor.bytes.toString('utf8', start, cursor.position)), type, options)
}

function readStruct(cursor: JsonCursor, shape: JsonShape): Value[] {
  const { children, properties } = shape
  const values: (Value | undefined)[] = shape.blank.slice()
  let missing = children.length
  cursor.position++
  if (!cursor.skip(Byte.CLOSING_BRACE)) {
    let ordinal = 0
    do {
      cursor.peek()
      const likely = ordinal < properties.length ? properties[ordinal] : undefined
      const index =
        likely !== undefined && cursor.skipToken(likely.token) ? likely.index : readProperty(cursor, shape, ordinal)
      ordinal++
      if (index < 0) skipValue(cursor)
      else {
        if (values[index] !== undefined) throw UNUSUAL
        values[index] = readValue(cursor, children[index]!)
        missing--
      }
    } while (cursor.skip(Byte.COMMA))
    check(cursor.skip(Byte.CLOSING_BRACE))
    shape.propertyCount = ordinal
  }
  if (missing > 0) for (let index = 0; index < values.length; index++) values[index] ??= null
  return values as Value[]
}

/**
 * Reads the name of a property and its colon, and remembers them as the likely ones at this position of the object.
 * Returns the index of the property's field, or -1.
 */
function readProperty(
  cursor: JsonCursor,
  { indexes, properties, knownProperties, listeners, name: path }: JsonShape,
  ordinal: number,
): number {
  const start = cursor.position
  const name = readString(cursor)
  check(cursor.skip(Byte.COLON))
  let property = knownProperties.get(name)
  if (property === undefined) {
    const exact = indexes.get(name)
    const folded = indexes.get(name.toUpperCase())
    // The property belongs to two fields, such as `id` and `ID`.
    if (exact !== undefined && folded !== undefined && exact !== folded) throw UNUSUAL
    const index = exact ?? folded ?? -1
    if (index < 0 && listeners.reportsOthers) reportOther(listeners, path, name)
    if (knownProperties.size >= REMEMBERED_PROPERTIES_MAX || cursor.position - start > REMEMBERED_NAME_BYTES_MAX) {
      return index
    }
    property = { token: new JsonToken(cursor.bytes.subarray(start, cursor.position)), index }
    // The name is copied, because a slice would keep the whole record in memory.
    knownProperties.set(structuredClone(name), property)
  }
  if (ordinal <= properties.length && ordinal < REMEMBERED_PROPERTIES_MAX) properties[ordinal] = property
  return property.index
}

function readMap(cursor: JsonCursor, valueShape: JsonShape): Value {
  const map = new Map<Value, Value>()
  cursor.position++
  if (cursor.skip(Byte.CLOSING_BRACE)) return map
  do {
    const key = readString(cursor)
    check(cursor.skip(Byte.COLON))
    map.set(key, readValue(cursor, valueShape))
  } while (cursor.skip(Byte.COMMA))
  check(cursor.skip(Byte.CLOSING_BRACE))
  return map
}

function readArray(cursor: JsonCursor, elementShape: JsonShape): Value {
  const elements: Value[] = []
  cursor.position++
  if (cursor.skip(Byte.CLOSING_BRACKET)) return elements
  do elements.push(readValue(cursor, elementShape))
  while (cursor.skip(Byte.COMMA))
  check(cursor.skip(Byte.CLOSING_BRACKET))
  return elements
}

function coerceNumber(text: string, shape: JsonShape): Value {
  return convertJson(new JsonNumber(text), shape.type, shape.listeners, shape.name)
}

function readNumber(cursor: JsonCursor, shape: JsonShape): Value {
  const start = cursor.position
  check(cursor.readNumber())
  const { position, digitCount, scale } = cursor
  if (cursor.hasExponent) return coerceNumber(cursor.sliceAscii(start, position), shape)
  const { kind } = shape
  const integerDigits = digitCount - scale
  const digits = cursor.unscaled + 0
  if (digitCount <= EXACT_DIGITS) {
    if (kind === Kind.DOUBLE) return digits / POWERS_OF_TEN[scale]!
    if (kind !== Kind.DECIMAL) {
      if (scale === 0 && digits >= shape.min && digits <= shape.max) return digits
    } else if (scale <= shape.scale && integerDigits + shape.scale <= EXACT_DIGITS) {
      const unscaled = digits * POWERS_OF_TEN[shape.scale - scale]!
      if (unscaled >= shape.min && unscaled <= shape.max)
        return shape.isUnused ? null : new SqlDecimal(BigInt(unscaled), shape.scale)
    }
  } else if (kind === Kind.DOUBLE) {
    if (scale > 0 && digitCount <= DOUBLE_DIGITS_MAX) return Number(cursor.sliceAscii(start, position)) + 0
  } else if (kind === Kind.BIGINT && scale === 0 && integerDigits <= 19) {
    if (shape.isUnused && Math.abs(digits) < 9e18) return null
    if (shape.listeners.coerce === undefined || Math.abs(digits) < 9e18)
      return Number.isSafeInteger(digits) ? digits : toBigintValue(BigInt(cursor.sliceAscii(start, position)))
  }
  return coerceNumber(cursor.sliceAscii(start, position), shape)
}

function readString(cursor: JsonCursor): string {
  const text = cursor.readString()
  check(text !== undefined)
  return text
}

function skipValue(cursor: JsonCursor): null {
  check(cursor.skipValue(SKIP_DEPTH_MAX))
  return null
}

function check(isUsual: boolean): asserts isUsual {
  if (!isUsual) throw UNUSUAL
}
