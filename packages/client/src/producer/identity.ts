/** The producer id and epoch that identify a producer's batches. A new epoch restarts sequences at 0. */
export interface Identity {
  readonly producerId: number
  readonly producerEpoch: number
}

/** The identity of a producer that is not idempotent. */
export const NO_IDENTITY: Identity = { producerId: -1, producerEpoch: -1 }

const EPOCH_MAX = 0x7fff

/**
 * Holds the producer id and epoch for new batches. They are requested when the first batch is ready, and the epoch is
 * bumped when a partition's sequence breaks (KIP-360). Other partitions keep their old epoch until they have nothing in
 * flight, because a batch that may already be written must not be resent under another epoch.
 */
export class ProducerIdentity {
  #current: Identity | undefined
  #asking: Promise<void> | undefined
  readonly #ask: () => Promise<Identity>

  constructor(ask: () => Promise<Identity>) {
    this.#ask = ask
  }

  get current(): Identity | undefined {
    return this.#current
  }

  /** Requests a producer id and epoch if the producer has none. */
  async ensure(): Promise<void> {
    if (this.#current !== undefined) return
    this.#asking ??= this.#ask()
      .then((identity) => this.replace(identity))
      .finally(() => {
        this.#asking = undefined
      })
    await this.#asking
  }

  replace(identity: Identity | undefined): void {
    this.#current = identity
  }

  /** Bumps the producer epoch, unless the producer id or epoch has already changed from the pair in `used`. */
  leave(used: Identity): void {
    if (this.#current !== used) return
    const { producerId, producerEpoch } = used
    this.#current = producerEpoch < EPOCH_MAX ? { producerId, producerEpoch: producerEpoch + 1 } : undefined
  }
}
