import { createHash } from 'node:crypto'

/** Random choices that depend only on the seed. */
export class Dice {
  #block: Buffer
  #position = 0

  constructor(seed: string) {
    this.#block = createHash('sha512').update(seed).digest()
  }

  /** Returns an integer from `min` to `max` inclusive. */
  integer(min: number, max: number): number {
    if (this.#position === this.#block.length) {
      this.#block = createHash('sha512').update(this.#block).digest()
      this.#position = 0
    }
    this.#position += 4
    return min + (this.#block.readUInt32BE(this.#position - 4) % (max - min + 1))
  }

  chance(percent: number): boolean {
    return this.integer(1, 100) <= percent
  }

  pick<T>(...choices: readonly T[]): T {
    return choices[this.integer(0, choices.length - 1)]!
  }
}
