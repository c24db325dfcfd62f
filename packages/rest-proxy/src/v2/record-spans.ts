/** The position of a JSON value in a request body. */
export interface Span {
  readonly start: number
  readonly end: number
  /** True if `compactOf` would not change the value. */
  readonly isCompact: boolean
}

export type RecordSpans = Record<'key' | 'value', Span | undefined>

const SPACE = 0x20
const QUOTE = 0x22
const COMMA = 0x2c
const SLASH = 0x2f
const COLON = 0x3a
const OPENING_BRACKET = 0x5b
const BACKSLASH = 0x5c
const CLOSING_BRACKET = 0x5d
const LETTER_U = 0x75
const OPENING_BRACE = 0x7b
const CLOSING_BRACE = 0x7d

/**
 * Finds the key and the value of each record of a produce request in one pass. The body must be valid JSON. For a
 * duplicate name the last member wins, as with `JSON.parse`.
 */
export function findRecordSpans(body: Buffer): RecordSpans[] {
  const cursor = new Cursor(body)
  let records: RecordSpans[] = []
  for (cursor.enter(OPENING_BRACE); cursor.hasMore(); ) {
    if (!isName(body, cursor.skip(), 'records')) cursor.skip()
    else if (cursor.enter(OPENING_BRACKET)) {
      records = []
      while (cursor.hasMore()) if (cursor.enter(OPENING_BRACE)) records.push(readRecord(body, cursor))
    }
  }
  return records
}

function readRecord(body: Buffer, cursor: Cursor): RecordSpans {
  const record: RecordSpans = { key: undefined, value: undefined }
  while (cursor.hasMore()) {
    const name = cursor.skip()
    const span = cursor.skip()
    if (isName(body, name, 'value')) record.value = span
    else if (isName(body, name, 'key')) record.key = span
  }
  return record
}

function isName(body: Buffer, { start, end, isCompact }: Span, name: string): boolean {
  if (!isCompact) return JSON.parse(body.toString('utf8', start, end)) === name
  if (end - start !== name.length + 2) return false
  for (let index = 0; index < name.length; index++) if (body[start + 1 + index] !== name.charCodeAt(index)) return false
  return true
}

class Cursor {
  readonly #bytes: Buffer
  #position = 0

  constructor(bytes: Buffer) {
    this.#bytes = bytes
  }

  /** Enters the next value if it starts with this bracket. Otherwise skips it and returns false. */
  enter(opening: number): boolean {
    const isMatch = this.#peek() === opening
    if (isMatch) this.#position++
    else this.skip()
    return isMatch
  }

  /** Returns whether the current array or object has another member, and leaves it if not. */
  hasMore(): boolean {
    const code = this.#peek()
    if (code !== CLOSING_BRACE && code !== CLOSING_BRACKET) return this.#position < this.#bytes.length
    this.#position++
    return false
  }

  /** Moves past the next name or value. */
  skip(): Span {
    this.#peek()
    const bytes = this.#bytes
    const { length } = bytes
    const start = this.#position
    let isCompact = true
    let end = start
    for (let depth = 0; end < length; end++) {
      let code = bytes[end]!
      if (code === QUOTE) {
        for (code = bytes[++end]!; code !== QUOTE && end < length; code = bytes[++end]!) {
          if (code !== BACKSLASH) continue
          code = bytes[++end]!
          if (code === LETTER_U || code === SLASH) isCompact = false
        }
      } else if (code === OPENING_BRACE || code === OPENING_BRACKET) depth++
      else if (code === CLOSING_BRACE || code === CLOSING_BRACKET) {
        if (depth-- === 0) break
      } else if (depth === 0 && isSeparator(code)) break
      else if (code <= SPACE) isCompact = false
    }
    this.#position = end
    return { start, end, isCompact }
  }

  #peek(): number {
    while (isSeparator(this.#bytes[this.#position]!)) this.#position++
    return this.#bytes[this.#position]!
  }
}

function isSeparator(code: number): boolean {
  return code === COMMA || code === COLON || code <= SPACE
}
