import { assert } from '@ottla/platform'
import type { FileRange } from '@ottla/storage'

/** A piece of a response. */
export type ResponsePart = Uint8Array | FileRange

/**
 * The buffer that backs all placeholders for file ranges. It is never read or written, so the operating system
 * allocates no pages for it.
 */
let placeholder = new Uint8Array(0)

/**
 * The ranges of log files that one response sends without reading them into memory. Message encoders accept only bytes,
 * and pass long arrays through by reference. So each range is represented by a placeholder array of the same length
 * until the response is encoded.
 */
export class FileRanges {
  sizeBytes = 0
  readonly #byPlaceholder = new Map<Uint8Array, FileRange>()

  placeholderFor(range: FileRange): Uint8Array {
    if (placeholder.length < range.length) placeholder = new Uint8Array(2 * range.length)
    const bytes = placeholder.subarray(0, range.length)
    this.#byPlaceholder.set(bytes, range)
    this.sizeBytes += range.length
    return bytes
  }

  /** Replaces the placeholders with their file ranges. */
  partsOf(chunks: readonly Uint8Array[]): ResponsePart[] {
    const parts = chunks.map((chunk) => this.#byPlaceholder.get(chunk) ?? chunk)
    const count = parts.filter((part) => !(part instanceof Uint8Array)).length
    assert(count === this.#byPlaceholder.size, 'an encoder must not copy a file range placeholder')
    return parts
  }
}
