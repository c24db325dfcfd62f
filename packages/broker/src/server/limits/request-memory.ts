/**
 * Limits the total bytes of a broker's requests (`queued.max.request.bytes`). Responses are counted in
 * `ResponseMemory`.
 *
 * At the limit, reading pauses until enough fully received requests have finished, which they can do without further
 * reads. If partially received requests alone fill the memory, none of them could finish, so the connection with the
 * oldest one may keep reading, one connection at a time. The limit can therefore be exceeded by one request
 * (`socket.request.max.bytes`) plus one read per connection.
 *
 * Writes also wait for requests of other brokers, such as a follower's next fetch, so those are still read.
 */
export class RequestMemory {
  readonly limitBytes: number
  /** The bytes of partially received requests. */
  #partialBytes = 0
  /** The bytes of complete requests that have no response yet. */
  #wholeBytes = 0
  #isShort = false
  /** The connections with a partial request, oldest first. */
  readonly #partials = new Set<MemoryUser>()
  readonly #paused = new Set<MemoryUser>()
  readonly #brokers = new Map<MemoryUser, BrokerUser>()
  #admitted: MemoryUser | undefined

  constructor(limitBytes: number) {
    this.limitBytes = limitBytes
  }

  get usedBytes(): number {
    return this.#partialBytes + this.#wholeBytes
  }

  get isShort(): boolean {
    return this.#isShort
  }

  /** Lets another broker's connection hold `BROKER_BYTES_MAX` beyond the limit. */
  addBroker(user: BrokerUser): void {
    this.#brokers.set(user, user)
  }

  /** Whether the connection may keep reading. If not, its `onMemory` is called when it may. */
  mayRead(user: MemoryUser): boolean {
    if (!this.#isShort || this.#admitted === user) return true
    const broker = this.#brokers.get(user)
    if (broker !== undefined && broker.wholeBytes + broker.partialBytes < BROKER_BYTES_MAX) return true
    this.#paused.add(user)
    return false
  }

  /**
   * Accounts for one read from a connection. `heldBytes` is the size of the partial request that the connection now
   * holds, and `partialChange` is how much that size changed. `wholeBytes` is the size of the requests that the read
   * completed.
   */
  receive(user: MemoryUser, partialChange: number, heldBytes: number, wholeBytes: number): void {
    this.#partialBytes += partialChange
    this.#wholeBytes += wholeBytes
    if (heldBytes === 0 || wholeBytes > 0) {
      // A partial request that follows a complete one is new, so the connection goes to the back of the queue.
      if (this.#partials.delete(user) && this.#admitted === user) this.#admitted = undefined
    }
    if (heldBytes > 0) this.#partials.add(user)
    this.#update()
  }

  takeWhole(bytes: number): void {
    this.#wholeBytes += bytes
    this.#update()
  }

  releaseWhole(bytes: number): void {
    this.#wholeBytes -= bytes
    this.#update()
  }

  /** Forgets a closed connection. Its memory must already have been released. */
  leave(user: MemoryUser): void {
    this.#paused.delete(user)
    this.#brokers.delete(user)
    this.#partials.delete(user)
    if (this.#admitted === user) this.#admitted = undefined
    this.#update()
  }

  #update(): void {
    if (this.usedBytes >= this.limitBytes) {
      this.#isShort = true
    } else if (this.#isShort && this.usedBytes <= this.limitBytes * RESUME_RATIO) {
      this.#isShort = false
      this.#admitted = undefined
      const paused = [...this.#paused]
      this.#paused.clear()
      for (const user of paused) user.onMemory()
    }
    if (this.#isShort && this.#admitted === undefined && !this.#hasClientRequests()) this.#admitOldest()
  }

  /** Followers always have a fetch waiting, so a partial request cannot wait for theirs to finish. */
  #hasClientRequests(): boolean {
    let bytes = this.#wholeBytes
    for (const { wholeBytes } of this.#brokers.values()) bytes -= Math.min(wholeBytes, BROKER_BYTES_MAX)
    return bytes > 0
  }

  #admitOldest(): void {
    const [oldest] = this.#partials
    if (oldest === undefined) return
    this.#admitted = oldest
    this.#paused.delete(oldest)
    oldest.onMemory()
  }
}

export interface MemoryUser {
  /** Called when reading may resume. */
  onMemory(): void
}

interface BrokerUser extends MemoryUser {
  readonly wholeBytes: number
  readonly partialBytes: number
}

/** Enough for a full fetch of about 30,000 partitions. */
const BROKER_BYTES_MAX = 1024 * 1024
/** Reading resumes at this fraction of the limit rather than at the first free byte, to avoid flapping. */
const RESUME_RATIO = 0.75
