import { WORD_BYTES } from './json-bytes.ts'

/** A fixed piece of JSON, such as a property name with its colon, that is compared and copied a word at a time. */
export class JsonToken {
  readonly sizeBytes: number
  /** The bytes as little-endian words. The last word is padded with zeros. */
  readonly #words: Int32Array
  /** The bits of the last word that belong to the token. */
  readonly #lastMask: number

  constructor(bytes: Uint8Array) {
    this.sizeBytes = bytes.length
    this.#words = new Int32Array(Math.ceil(bytes.length / WORD_BYTES))
    for (const [index, byte] of bytes.entries()) this.#words[index >> 2]! |= byte << (8 * (index & 3))
    this.#lastMask = (-1 >>> (8 * (this.#words.byteLength - bytes.length))) | 0
  }

  /** Returns whether the token is at a position. It stops reading at the first word that differs. */
  isAt(view: DataView, position: number): boolean {
    const words = this.#words
    const last = words.length - 1
    for (let index = 0; index < last; index++)
      if (view.getInt32(position + index * WORD_BYTES, true) !== words[index]) return false
    return (view.getInt32(position + last * WORD_BYTES, true) & this.#lastMask) === words[last]
  }

  /** Returns `isAt` as JavaScript source, for the variables with these names. */
  toCondition(view: string, position: string): string {
    return Array.from(this.#words, (word, index) => {
      const mask = index === this.#words.length - 1 ? this.#lastMask : -1
      return `(${view}.getInt32(${position} + ${index * WORD_BYTES}, true) & ${mask}) === ${word}`
    }).join(' && ')
  }

  /** Returns `copyTo` as JavaScript source, for the variables with these names. */
  toStatements(view: string, position: string): string {
    return Array.from(
      this.#words,
      (word, index) => `${view}.setInt32(${position} + ${index * WORD_BYTES}, ${word}, true);`,
    ).join(' ')
  }

  /** Writes the token with its padding, so the target needs room for up to three more bytes. */
  copyTo(view: DataView, position: number): void {
    const words = this.#words
    for (let index = 0; index < words.length; index++) view.setInt32(position + index * WORD_BYTES, words[index]!, true)
  }
}

const encoder = new TextEncoder()

export function toJsonToken(text: string): JsonToken {
  return new JsonToken(encoder.encode(text))
}
