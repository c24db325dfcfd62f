/** A request with less work than this costs the main thread nearly as much with a network thread as without. */
const BREAK_EVEN_BYTES = 64 * 1024
/** Reading and checking an lz4 batch takes three times as long per byte as an uncompressed one. Other codecs take longer. */
const COMPRESSED_WEIGHT = 3
/** The savings at which a connection moves. Sixteen tiny requests use them up. */
const SAVED_BYTES_MAX = 1024 * 1024

/**
 * Decides whether a network thread should read a connection that the main thread can read too. It adds up the work that
 * a thread saves on the connection's requests, so that neither one large nor one small request moves the connection.
 */
export class ReadBalance {
  #savedBytes = 0
  #favorsThread = false

  get favorsThread(): boolean {
    return this.#favorsThread
  }

  /** Counts a request of `sizeBytes`, of which `compressedBytes` are in compressed batches. */
  add(sizeBytes: number, compressedBytes: number): void {
    const workBytes = sizeBytes + (COMPRESSED_WEIGHT - 1) * compressedBytes
    this.#savedBytes = Math.max(0, Math.min(SAVED_BYTES_MAX, this.#savedBytes + workBytes - BREAK_EVEN_BYTES))
    if (this.#savedBytes === 0) this.#favorsThread = false
    else if (this.#savedBytes === SAVED_BYTES_MAX) this.#favorsThread = true
  }
}
