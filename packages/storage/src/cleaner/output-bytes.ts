/** A growable output buffer, which may start with reused memory. */
export class OutputBytes {
  bytes: Uint8Array<ArrayBuffer>
  length = 0

  constructor(memory: ArrayBuffer) {
    this.bytes = new Uint8Array(memory)
  }

  /**
   * Ensures capacity for `sizeBytes` more bytes and returns their position. The caller advances `length` after writing
   * them.
   */
  reserve(sizeBytes: number): number {
    const needed = this.length + sizeBytes
    if (needed > this.bytes.length) {
      const grown = new Uint8Array(Math.max(needed, this.bytes.length * 2))
      grown.set(this.bytes.subarray(0, this.length))
      this.bytes = grown
    }
    return this.length
  }

  append(source: Uint8Array): void {
    const position = this.reserve(source.length)
    this.bytes.set(source, position)
    this.length += source.length
  }
}
