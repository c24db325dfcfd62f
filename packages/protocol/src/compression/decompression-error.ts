import type { CompressionType } from './compression-type.ts'

/**
 * The reason for a decompression failure:
 * - `too-large`: the output would exceed the caller's limit. No buffer of that size was allocated.
 * - `corrupt`: the input is not valid for the codec.
 * - `unknown`: the codec failed for another reason.
 */
export type DecompressionErrorKind = 'too-large' | 'corrupt' | 'unknown'

/** Bytes could not be decompressed. */
export class DecompressionError extends Error {
  readonly kind: DecompressionErrorKind
  readonly codec: CompressionType

  constructor(kind: DecompressionErrorKind, codec: CompressionType, detail: string, options?: { cause?: unknown }) {
    super(`${codec}: ${detail}`, options)
    this.name = 'DecompressionError'
    this.kind = kind
    this.codec = codec
  }
}

export function tooLarge(codec: CompressionType, limitBytes: number, cause?: unknown): DecompressionError {
  return new DecompressionError('too-large', codec, `output is over the limit of ${limitBytes} bytes`, { cause })
}
