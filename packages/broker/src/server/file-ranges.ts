import { assert } from '@ottla/platform'
import type { FileRange } from '@ottla/storage'

/** A piece of a response. */
export type ResponsePart = Uint8Array | FileRange

/** Never written and never read, so the system gives it no pages. */
let blank = new Uint8Array(0)

/**
 * The file ranges of one response. Encoders take bytes only, and pass long ones on by reference. So a blank of the same
 * length stands for each range until the response is encoded.
 */
export class FileRanges {
  sizeBytes = 0
  readonly #byBlank = new Map<Uint8Array, FileRange>()

  blankFor(range: FileRange): Uint8Array {
    if (blank.length < range.length) blank = new Uint8Array(2 * range.length)
    const bytes = blank.subarray(0, range.length)
    this.#byBlank.set(bytes, range)
    this.sizeBytes += range.length
    return bytes
  }

  /** Puts the ranges in the places of their blanks. */
  partsOf(chunks: readonly Uint8Array[]): ResponsePart[] {
    const parts = chunks.map((chunk) => this.#byBlank.get(chunk) ?? chunk)
    const count = parts.filter((part) => !(part instanceof Uint8Array)).length
    assert(count === this.#byBlank.size, 'an encoder copies no blank into a response')
    return parts
  }
}
