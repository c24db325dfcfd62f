/** A connection that holds response memory. */
export interface ResponseHolder {
  /**
   * Identifies the client by principal and address. The response memory of all connections of one client is counted
   * together.
   */
  readonly peer: string
  /** Closes the connection. */
  evict(reason: string): void
}

interface Holding {
  readonly peer: string
  bytes: number
  /** The part of `bytes` that is fetched records. */
  recordBytes: number
}

const LIMIT_BYTES = 128 * 1024 * 1024
const GRANT_BYTES_MIN = 64 * 1024
/**
 * A client (one principal and address) that holds less than this fraction of the response memory limit always gets
 * records in its fetch responses.
 */
const PEER_SHARE = 1 / 16

/**
 * Tracks the memory of unsent responses. Records that are sent straight from log files use none.
 *
 * Slow readers hold this memory for a long time, so no request ever waits for it. Instead, there are three steps:
 *
 * - Near the limit, fetch responses shrink, down to 64 KiB or one batch.
 * - At twice the limit, clients that hold more than their share get no records.
 * - Other responses cannot shrink. When they alone use twice the limit, the connection that holds the most is closed.
 */
export class ResponseMemory {
  readonly limitBytes: number
  #usedBytes = 0
  /** The bytes of records that are being read or are unsent. */
  #recordBytes = 0
  readonly #holdings = new Map<ResponseHolder, Holding>()
  readonly #bytesByPeer = new Map<string, number>()

  constructor(limitBytes = LIMIT_BYTES) {
    this.limitBytes = limitBytes
  }

  /** Creates a response memory with the same limit as the request memory, but at least the default. */
  static beside(requestBytesMax: number): ResponseMemory {
    return new ResponseMemory(Math.max(LIMIT_BYTES, requestBytesMax))
  }

  get usedBytes(): number {
    return this.#usedBytes
  }

  get isShort(): boolean {
    return this.#usedBytes >= this.limitBytes
  }

  heldBy(holder: ResponseHolder): number {
    return this.#holdings.get(holder)?.bytes ?? 0
  }

  /** Returns the most record bytes for this consumer's next response. Unless it is 0, one batch may exceed it. */
  recordBytesFor(holder: ResponseHolder): number {
    const isExhausted = this.#usedBytes >= 2 * this.limitBytes
    if (isExhausted && (this.#bytesByPeer.get(holder.peer) ?? 0) >= this.limitBytes * PEER_SHARE) return 0
    return this.#shareBytes
  }

  /**
   * Reserves memory for a disk read. A consumer gets less as memory runs out, but never zero. A follower always gets
   * the full amount.
   */
  grant(wantedBytes: number, isFollower = false): number {
    const grantedBytes = isFollower ? wantedBytes : Math.min(wantedBytes, this.#shareBytes)
    this.#usedBytes += grantedBytes
    this.#recordBytes += grantedBytes
    return grantedBytes
  }

  /** Releases the memory of a `grant`. */
  releaseWhole(bytes: number): void {
    this.#usedBytes -= bytes
    this.#recordBytes -= bytes
  }

  /** Accounts for a new response of `bytes`, of which `recordBytes` are records. */
  take(holder: ResponseHolder, bytes: number, recordBytes: number): void {
    let holding = this.#holdings.get(holder)
    if (holding === undefined) {
      holding = { peer: holder.peer, bytes: 0, recordBytes: 0 }
      this.#holdings.set(holder, holding)
    }
    this.#change(holding, bytes, recordBytes)
    while (this.#usedBytes - this.#recordBytes > 2 * this.limitBytes) this.#evictLargest()
  }

  release(holder: ResponseHolder, bytes: number, recordBytes: number): void {
    const holding = this.#holdings.get(holder)
    if (holding === undefined) return
    this.#change(holding, -bytes, -recordBytes)
    if (holding.bytes === 0) this.#holdings.delete(holder)
  }

  /** Releases all memory that the connection holds. */
  leave(holder: ResponseHolder): void {
    const holding = this.#holdings.get(holder)
    if (holding !== undefined) this.release(holder, holding.bytes, holding.recordBytes)
  }

  get #shareBytes(): number {
    return Math.max(GRANT_BYTES_MIN, Math.floor((this.limitBytes - this.#usedBytes) / 2))
  }

  #change(holding: Holding, bytes: number, recordBytes: number): void {
    holding.bytes += bytes
    holding.recordBytes += recordBytes
    this.#usedBytes += bytes
    this.#recordBytes += recordBytes
    const peerBytes = (this.#bytesByPeer.get(holding.peer) ?? 0) + bytes
    if (peerBytes === 0) this.#bytesByPeer.delete(holding.peer)
    else this.#bytesByPeer.set(holding.peer, peerBytes)
  }

  #evictLargest(): void {
    const sizeOf = ([, { bytes, recordBytes }]: [ResponseHolder, Holding]) => bytes - recordBytes
    const [holder, { bytes }] = [...this.#holdings].reduce((one, other) => (sizeOf(other) > sizeOf(one) ? other : one))
    this.leave(holder)
    holder.evict(`memory for responses is exhausted, and this connection holds the most (${bytes} bytes unsent)`)
  }
}
