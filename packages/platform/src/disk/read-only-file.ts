/** A file with blocking reads, for offline tools. Another process may be appending to it. */
export interface ReadOnlyFile {
  sizeBytes(): number
  /** Returns the number of bytes read, which is less than the target's length only at the end of the file. */
  read(target: Uint8Array, position: number): number
  close(): void
}

/** A `ReadOnlyFile` cannot be opened or read. */
export class UnreadableFileError extends Error {
  override readonly name = 'UnreadableFileError'
  /** The path does not exist. */
  readonly isMissing: boolean

  constructor(message: string, options: ErrorOptions & { readonly isMissing?: boolean } = {}) {
    super(message, options)
    this.isMissing = options.isMissing ?? false
  }
}
