export type DecodeErrorKind =
  'truncated' | 'negative-length' | 'absurd-length' | 'bad-varint' | 'bad-utf8' | 'unexpected-null' | 'bad-value'

/**
 * The input is not a valid encoding. The reader of a request closes the connection, and the reader of a file treats the
 * file as corrupt.
 */
export class DecodeError extends Error {
  readonly kind: DecodeErrorKind
  /** The byte position at which decoding failed. */
  readonly position: number

  constructor(kind: DecodeErrorKind, position: number, detail: string, options?: { cause?: unknown }) {
    super(`${detail} at byte ${position}`, options)
    this.name = 'DecodeError'
    this.kind = kind
    this.position = position
  }
}
