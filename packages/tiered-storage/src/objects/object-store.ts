/**
 * A flat set of named, immutable byte strings, such as a bucket. Every method fails with a `RemoteStorageError`, or with
 * the reason of its aborted signal.
 */
export interface ObjectStore {
  /** The store's address for messages, without secrets. */
  readonly location: string
  /** True if the operating system already caches and prefetches the objects, so that a second cache would only cost memory. */
  readonly isFileSystem?: boolean
  /** Creates or replaces an object. The object appears completely or not at all, and is durable when the call resolves. */
  put(key: string, content: ObjectContent, signal?: AbortSignal): Promise<void>
  /**
   * Like `put`, but returns false and changes nothing if the object exists. Of concurrent calls, at most one succeeds.
   * A call whose response was lost may be retried inside the store, and then returns false for its own object.
   */
  create?(key: string, bytes: Uint8Array, signal?: AbortSignal): Promise<boolean>
  /** Reads an object or a range of it. The result is shorter than the range only if the object ends before it. */
  get(key: string, range?: ByteRange, signal?: AbortSignal): Promise<Uint8Array>
  /** Deletes an object. Succeeds if the object does not exist. */
  delete(key: string, signal?: AbortSignal): Promise<void>
  /** Discards the parts of a streamed `put` whose process was killed, if `delete` does not do that. */
  abortUploads?(key: string, signal?: AbortSignal): Promise<void>
  /** Lists the objects whose keys start with `prefix`, in no particular order. */
  list(prefix: string, signal?: AbortSignal): AsyncIterable<ObjectEntry>
  /** Releases the store's connections. */
  close?(): void
}

/** An object's bytes. A stream may reuse its buffer, so each piece is valid only until the next one is requested. */
export type ObjectContent = Uint8Array | AsyncIterable<Uint8Array>

export interface ByteRange {
  readonly position: number
  readonly sizeBytes: number
  /** A buffer of `sizeBytes` that the store may read into instead of allocating one. The result is then a view of it. */
  readonly target?: Uint8Array
}

export interface ObjectEntry {
  readonly key: string
  readonly sizeBytes: number
  readonly modifiedMs: number
}

export function piecesOf(content: ObjectContent): Iterable<Uint8Array> | AsyncIterable<Uint8Array> {
  return content instanceof Uint8Array ? [content] : content
}

/** Allocates a buffer without zeroing it. */
export function allocate(sizeBytes: number): Uint8Array {
  return new Uint8Array(Buffer.allocUnsafeSlow(sizeBytes).buffer, 0, sizeBytes)
}

/** Joins pieces into one array. A single piece is returned as it is. */
export function concatenate(pieces: readonly Uint8Array[]): Uint8Array {
  if (pieces.length === 1) return pieces[0]!
  const whole = allocate(pieces.reduce((sum, piece) => sum + piece.length, 0))
  let position = 0
  for (const piece of pieces) {
    whole.set(piece, position)
    position += piece.length
  }
  return whole
}
