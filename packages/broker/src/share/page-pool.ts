export const PAGE_BYTES = 64 * 1024

/** A pool of memory pages that hold prefetched copies of delayed records. Pages are reused to avoid garbage. */
export class PagePool {
  readonly #countMax: number
  #free: Uint8Array[] = []
  #takenCount = 0

  constructor(bytesMax: number) {
    this.#countMax = Math.floor(bytesMax / PAGE_BYTES)
  }

  get takenCount(): number {
    return this.#takenCount
  }

  /** Returns a page, or `undefined` if the pool is at its limit. */
  take(): Uint8Array | undefined {
    if (this.#takenCount >= this.#countMax) return undefined
    this.#takenCount += 1
    return this.#free.pop() ?? new Uint8Array(PAGE_BYTES)
  }

  release(pages: readonly Uint8Array[]): void {
    this.#takenCount -= pages.length
    this.#free = this.#takenCount === 0 ? [] : this.#free.concat(pages)
  }
}
