/**
 * JSON as Avro schemas need it: the order of all keys is kept, numbers keep what JavaScript would lose, and the text comes out
 * as Java's writer has it. Schema ids and GUIDs are made from that text, so one byte of difference is another schema.
 */

export class InvalidJsonError extends Error {}

/** A number by its text: 9223372036854775807 and 1.0 would not survive as a `number`. */
export class JsonNumber {
  readonly text: string

  constructor(text: string) {
    this.text = text
  }

  get isWhole(): boolean {
    return /^-?\d+$/.test(this.text)
  }
}

export type JsonObject = ReadonlyMap<string, Json>
export type Json = null | boolean | string | JsonNumber | readonly Json[] | JsonObject

/** Nesting beyond this is refused, so that no schema can exhaust the stack of the code that walks it. */
const DEPTH_MAX = 500

/** Parses one value. Comments are skipped, because Java's parser of Avro schemas allows them. */
export function parseJson(text: string, { rejectsDuplicates = false } = {}): Json {
  const reader = new JsonReader(text, rejectsDuplicates)
  const value = reader.value(0)
  reader.end()
  return value
}

/** The text without spaces, as Java's Jackson writes it. Numbers with a fraction become doubles, unless `numberOf` keeps them. */
export function jsonText(value: Json, numberOf: (number: JsonNumber) => string = doubleOf): string {
  if (value === null || typeof value === 'boolean') return String(value)
  if (typeof value === 'string') return quoted(value)
  if (value instanceof JsonNumber) return value.isWhole ? wholeText(value) : numberOf(value)
  if (isObject(value))
    return `{${[...value].map(([key, one]) => `${quoted(key)}:${jsonText(one, numberOf)}`).join(',')}}`
  return `[${value.map((one) => jsonText(one, numberOf)).join(',')}]`
}

export function isObject(value: Json | undefined): value is JsonObject {
  return value instanceof Map
}

/** Like `JSON.stringify`, with Jackson's upper-case digits in the escapes of control characters. */
export function quoted(text: string): string {
  const json = JSON.stringify(text)
  return json.includes('\\u00')
    ? json.replace(/\\(?:u(00[01][0-9a-f])|.)/g, (whole, digits?: string) =>
        digits === undefined ? whole : `\\u${digits.toUpperCase()}`,
      )
    : json
}

/** A double as Java's `Double.toString` has it: 1.0, 1.0E-5. */
export function doubleText(value: number): string {
  if (!Number.isFinite(value)) return `"${value}"`
  if (value === 0) return Object.is(value, -0) ? '-0.0' : '0.0'
  const size = Math.abs(value)
  if (size >= 1e-3 && size < 1e7) return Number.isInteger(value) ? `${value}.0` : String(value)
  const [digits = '', exponent = ''] = value.toExponential().split('e')
  return `${digits.includes('.') ? digits : `${digits}.0`}E${exponent.replace('+', '')}`
}

function doubleOf(number: JsonNumber): string {
  return doubleText(Number(number.text))
}

function wholeText({ text }: JsonNumber): string {
  return text === '-0' ? '0' : text
}

const word = /[-+.\w]*/y
const skipped = /[ \t\r\n]+|\/\/[^\n]*|\/\*[\s\S]*?\*\//y

class JsonReader {
  readonly #text: string
  readonly #rejectsDuplicates: boolean
  #at = 0

  constructor(text: string, rejectsDuplicates: boolean) {
    this.#text = text
    this.#rejectsDuplicates = rejectsDuplicates
  }

  value(depth: number): Json {
    if (depth > DEPTH_MAX) throw this.#error(`more than ${DEPTH_MAX} levels of nesting`)
    switch (this.#next()) {
      case '{':
        return this.#object(depth)
      case '[':
        return this.#array(depth)
      case '"':
        return this.#string()
      default:
        return this.#word()
    }
  }

  end(): void {
    if (this.#next() !== '') throw this.#error('more text behind its end')
  }

  #object(depth: number): JsonObject {
    const entries = new Map<string, Json>()
    this.#at++
    if (this.#next() === '}') {
      this.#at++
      return entries
    }
    for (;;) {
      if (this.#next() !== '"') throw this.#error('a key in double quotes has to stand here')
      const key = this.#string()
      if (this.#rejectsDuplicates && entries.has(key)) throw this.#error(`the key ${quoted(key)} occurs twice`)
      if (this.#next() !== ':') throw this.#error(`a colon has to follow the key ${quoted(key)}`)
      this.#at++
      entries.set(key, this.value(depth + 1))
      if (!this.#goesOn('}')) return entries
    }
  }

  #array(depth: number): Json[] {
    const values: Json[] = []
    this.#at++
    if (this.#next() === ']') {
      this.#at++
      return values
    }
    for (;;) {
      values.push(this.value(depth + 1))
      if (!this.#goesOn(']')) return values
    }
  }

  #goesOn(end: '}' | ']'): boolean {
    const next = this.#next()
    if (next !== ',' && next !== end) throw this.#error(`a comma or ${end} has to stand here`)
    this.#at++
    return next === ','
  }

  #string(): string {
    const text = this.#text
    const from = this.#at
    let to = from + 1
    while (to < text.length && text[to] !== '"') to += text[to] === '\\' ? 2 : 1
    if (to >= text.length) throw this.#error('this text in quotes has no end')
    try {
      const value = JSON.parse(text.slice(from, to + 1)) as string
      this.#at = to + 1
      return value
    } catch {
      throw this.#error('this text in quotes has a line break or an escape that JSON does not know')
    }
  }

  #word(): Json {
    word.lastIndex = this.#at
    const [text = ''] = word.exec(this.#text) ?? []
    const value = wordValue(text)
    if (value === undefined) throw this.#error(text === '' ? 'a value has to stand here' : `${text} is not JSON`)
    this.#at += text.length
    return value
  }

  /** The next character that counts, or the empty text at the end. */
  #next(): string {
    skipped.lastIndex = this.#at
    while (skipped.test(this.#text)) this.#at = skipped.lastIndex
    return this.#text[this.#at] ?? ''
  }

  #error(problem: string): InvalidJsonError {
    const lines = this.#text.slice(0, this.#at).split('\n')
    return new InvalidJsonError(`line ${lines.length}, column ${lines.at(-1)!.length + 1}: ${problem}`)
  }
}

function wordValue(text: string): Json | undefined {
  if (text === 'null') return null
  if (text === 'true' || text === 'false') return text === 'true'
  return /^-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][-+]?\d+)?$/.test(text) ? new JsonNumber(text) : undefined
}
