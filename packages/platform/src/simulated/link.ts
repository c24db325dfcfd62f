import type { SeededRandom } from './random.ts'

/** The properties of a one-way link between two hosts. */
export interface LinkQuality {
  latencyMs: readonly [number, number]
  /** The link's bandwidth, shared by its connections. */
  bytesPerMs: number
  /** The probability that a segment is lost and retransmitted, which delays all later segments. */
  lossProbability: number
  retransmitMs: readonly [number, number]
  /** The probability that a middlebox resets the connection on a segment. */
  resetProbability: number
}

export const lanQuality: LinkQuality = {
  latencyMs: [0.05, 0.5],
  bytesPerMs: 1_000_000,
  lossProbability: 0,
  retransmitMs: [200, 3_000],
  resetProbability: 0,
}

export const loopbackQuality: LinkQuality = { ...lanQuality, latencyMs: [0.01, 0.05] }

export class Link {
  quality: LinkQuality
  isCut = false
  readonly #random: SeededRandom
  #busyUntilMs = 0

  constructor(quality: LinkQuality, random: SeededRandom) {
    this.quality = quality
    this.#random = random
  }

  /** Returns the arrival time of a segment that is sent now. */
  arrivalMs(nowMs: number, sizeBytes: number): number {
    const { quality } = this
    this.#busyUntilMs = Math.max(this.#busyUntilMs, nowMs) + sizeBytes / quality.bytesPerMs
    const lostMs = this.#random.chance(quality.lossProbability) ? this.#random.between(quality.retransmitMs) : 0
    return this.#busyUntilMs + this.latencyMs() + lostMs
  }

  latencyMs(): number {
    return this.#random.between(this.quality.latencyMs)
  }

  retransmitMs(): number {
    return this.#random.between(this.quality.retransmitMs)
  }

  resets(): boolean {
    return this.#random.chance(this.quality.resetProbability)
  }
}
