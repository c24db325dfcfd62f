import { assert } from '@ottla/platform'
import type { FileRange } from '@ottla/storage'

/** A piece of a response. */
export type ResponsePart = Uint8Array | FileRange

/**
 * The buffer behind all placeholders. It is never read or written, so the operating system allocates no pages for it.
 */
let blank = new Uint8Array(0)

/**
 * The file ranges of one response. Encoders accept only bytes, and pass long arrays through by reference. So each range
 * is represented by a placeholder of the same length until the response is encoded.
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

  /** Replaces the placeholders with their file ranges. */
  partsOf(chunks: readonly Uint8Array[]): ResponsePart[] {
    const parts = chunks.map((chunk) => this.#byBlank.get(chunk) ?? chunk)
    const count = parts.filter((part) => !(part instanceof Uint8Array)).length
    assert(count === this.#byBlank.size, 'an encoder must not copy a file range placeholder')
    return parts
  }
}
