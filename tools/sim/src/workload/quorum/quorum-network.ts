import type { SeededRandom, World } from '@ottla/platform/simulated'

/** Decides whether each message between nodes is delivered and with what delay. Messages may be reordered. */
export class QuorumNetwork {
  lossProbability = 0
  readonly #world: World
  readonly #random: SeededRandom
  readonly #transitMs: readonly [number, number]
  /** The time until which each one-way link is blocked, keyed by `from to`. */
  readonly #cut = new Map<string, number>()

  constructor(world: World, random: SeededRandom, transitMs: readonly [number, number]) {
    this.#world = world
    this.#random = random
    this.#transitMs = transitMs
  }

  carry(from: number, to: number, deliver: () => void): void {
    if (this.#isCut(from, to) || this.#random.chance(this.lossProbability)) return
    this.#world.after(this.#random.between(this.#transitMs), `${from} to ${to}`, () => {
      if (!this.#isCut(from, to)) deliver()
    })
  }

  cut(from: number, to: number, durationMs: number): void {
    this.#cut.set(`${from} ${to}`, this.#world.nowMs + durationMs)
  }

  heal(): void {
    this.#cut.clear()
    this.lossProbability = 0
  }

  #isCut(from: number, to: number): boolean {
    return (this.#cut.get(`${from} ${to}`) ?? 0) > this.#world.nowMs
  }
}
