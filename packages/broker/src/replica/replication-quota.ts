/**
 * The byte rate limit for throttled replicas, on the leader or the follower side (KIP-73). Transferred bytes become a
 * debt that is paid off over time, and nothing more is fetched or sent while there is a debt. So a single large
 * response is allowed, and later ones wait for it.
 */
export class ReplicationQuota {
  readonly #nowMs: () => number
  readonly #bytesPerSecond: () => number
  #debtBytes = 0
  #countedMs: number

  constructor(nowMs: () => number, bytesPerSecond: () => number) {
    this.#nowMs = nowMs
    this.#bytesPerSecond = bytesPerSecond
    this.#countedMs = nowMs()
  }

  record(sizeBytes: number): void {
    this.#payOff()
    if (Number.isFinite(this.#bytesPerSecond())) this.#debtBytes += sizeBytes
  }

  /** The time until replication may continue, or 0 if it may now. */
  get waitMs(): number {
    this.#payOff()
    return this.#debtBytes === 0 ? 0 : Math.ceil((this.#debtBytes / this.#bytesPerSecond()) * 1_000)
  }

  #payOff(): void {
    const nowMs = this.#nowMs()
    const rate = this.#bytesPerSecond()
    const paidBytes = Number.isFinite(rate) ? ((nowMs - this.#countedMs) / 1_000) * rate : this.#debtBytes
    this.#countedMs = nowMs
    this.#debtBytes = Math.max(0, this.#debtBytes - paidBytes)
  }
}

/** Whether a replica is in a list of `PARTITION:BROKER` pairs, where `*` matches all. */
export function isThrottled(list: readonly string[], partition: number, brokerId: number): boolean {
  return list.includes('*') || list.includes(`${partition}:${brokerId}`)
}
