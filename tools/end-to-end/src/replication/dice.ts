import { SeededRandom } from '@ottla/platform/simulated'

export class Dice {
  readonly #random: SeededRandom

  constructor(seed: string) {
    this.#random = new SeededRandom(seed)
  }

  below(bound: number): number {
    return this.#random.integer(bound)
  }

  oneIn(count: number): boolean {
    return this.below(count) === 0
  }

  pick<T>(choices: readonly T[]): T {
    return choices[this.below(choices.length)]!
  }

  /** Returns between one and `countMax` results. */
  several<T>(countMax: number, create: (index: number) => T): T[] {
    return Array.from({ length: 1 + this.below(countMax) }, (_, index) => create(index))
  }

  hex(byteCount: number): string {
    return Buffer.from(this.#random.bytes(byteCount)).toString('hex')
  }
}
