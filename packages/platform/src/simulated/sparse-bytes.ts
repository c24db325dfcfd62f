import { allocate } from './allocate.ts'

const PAGE_BYTES = 4096

/** File content stored in lazily allocated pages, so that an empty preallocated 10 MiB index uses no memory. */
export class SparseBytes {
  readonly #pages = new Map<number, Uint8Array>()
  #sizeBytes = 0

  get sizeBytes(): number {
    return this.#sizeBytes
  }

  /** The space that the content occupies on the volume. */
  get allocatedBytes(): number {
    return this.#pages.size * PAGE_BYTES
  }

  /** Returns how much of a write fits into `usableBytes`. Growing the file needs space, and so does filling a hole. */
  fittingBytes(position: number, length: number, usableBytes: number): number {
    let left = usableBytes
    for (let at = position; at < position + length;) {
      const index = Math.floor(at / PAGE_BYTES)
      const end = Math.min((index + 1) * PAGE_BYTES, position + length)
      left -= Math.max(0, end - (this.#pages.has(index) ? Math.max(at, this.#sizeBytes) : at))
      if (left < 0) return end + left - position
      at = end
    }
    return length
  }

  /** Reads into `target` and returns the number of bytes read, which is short only at the end. */
  read(target: Uint8Array, position: number): number {
    const length = Math.max(0, Math.min(target.length, this.#sizeBytes - position))
    let done = 0
    while (done < length) {
      const inPage = (position + done) % PAGE_BYTES
      const count = Math.min(PAGE_BYTES - inPage, length - done)
      const page = this.#pages.get(Math.floor((position + done) / PAGE_BYTES))
      if (page === undefined) target.fill(0, done, done + count)
      else target.set(page.subarray(inPage, inPage + count), done)
      done += count
    }
    return length
  }

  write(bytes: Uint8Array, position: number): void {
    let done = 0
    while (done < bytes.length) {
      const inPage = (position + done) % PAGE_BYTES
      const count = Math.min(PAGE_BYTES - inPage, bytes.length - done)
      this.#pageAt(position + done).set(count === bytes.length ? bytes : bytes.subarray(done, done + count), inPage)
      done += count
    }
    if (bytes.length > 0) this.#sizeBytes = Math.max(this.#sizeBytes, position + bytes.length)
  }

  /** Shrinks the content, or extends it with zeros. */
  truncate(sizeBytes: number): void {
    if (sizeBytes < this.#sizeBytes) {
      for (const index of this.#pages.keys()) {
        if (index * PAGE_BYTES >= sizeBytes) this.#pages.delete(index)
      }
      this.#pages.get(Math.floor(sizeBytes / PAGE_BYTES))?.fill(0, sizeBytes % PAGE_BYTES)
    }
    this.#sizeBytes = sizeBytes
  }

  flipBit(position: number, bit: number): void {
    const page = this.#pageAt(position)
    const inPage = position % PAGE_BYTES
    page[inPage] = page[inPage]! ^ (1 << bit)
  }

  copy(): SparseBytes {
    const copy = new SparseBytes()
    for (const [index, page] of this.#pages) copy.#pages.set(index, page.slice())
    copy.#sizeBytes = this.#sizeBytes
    return copy
  }

  #pageAt(position: number): Uint8Array {
    const index = Math.floor(position / PAGE_BYTES)
    let page = this.#pages.get(index)
    if (page === undefined) {
      page = allocate(PAGE_BYTES)
      this.#pages.set(index, page)
    }
    return page
  }
}
