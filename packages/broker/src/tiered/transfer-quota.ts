import { WindowedRate, type Windows } from '@ottla/metadata/quota'
import type { Clock } from '@ottla/platform'

/** The broker-wide limit on the bytes that are copied to, or read from, remote storage (KIP-956). */
export class TransferQuota {
  readonly #clock: Clock
  readonly #rate: WindowedRate
  readonly #limit: () => number

  constructor(clock: Clock, windows: Windows, bytesPerSecondMax: () => number) {
    this.#clock = clock
    this.#rate = new WindowedRate(windows)
    this.#limit = bytesPerSecondMax
  }

  get bytesPerSecond(): number {
    return this.#rate.perSecond(this.#clock.monotonicMs())
  }

  /** The time until the rate is within the limit again, or 0 if it is now. */
  get throttleMs(): number {
    return this.#rate.throttleMs(this.#limit(), this.#clock.monotonicMs())
  }

  record(sizeBytes: number): void {
    this.#rate.record(sizeBytes, this.#clock.monotonicMs())
  }
}
