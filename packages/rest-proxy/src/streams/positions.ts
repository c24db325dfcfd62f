import { HttpError } from '@ottla/http-server'

/**
 * The next offset of each partition of a stream. An event id lists them in partition order, separated by dots, with an
 * empty entry for a partition that is not read: `15.7..0`.
 */
export class Positions {
  readonly #offsets: (number | undefined)[] = []

  static parse(id: string): Positions {
    const positions = new Positions()
    for (const [partition, text] of id.split('.').entries()) {
      if (!/^\d{0,15}$/.test(text)) throw new HttpError(400, `${id.slice(0, 100)} is not an event id of a stream`)
      if (text !== '') positions.set(partition, Number(text))
    }
    return positions
  }

  /** The highest partition number plus one. */
  get length(): number {
    return this.#offsets.length
  }

  get id(): string {
    return this.#offsets.join('.')
  }

  get(partition: number): number | undefined {
    return this.#offsets[partition]
  }

  set(partition: number, offset: number): void {
    this.#offsets[partition] = offset
  }
}
