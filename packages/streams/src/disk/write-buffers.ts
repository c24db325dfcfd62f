import type { DiskRows } from './disk-rows.ts'

/** One memory limit for the write buffers of all tables of an instance, however many tasks it has. */
export class WriteBuffers {
  readonly #maxBytes: number
  readonly #tables = new Set<DiskRows>()

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes
  }

  get isFull(): boolean {
    let bytes = 0
    for (const table of this.#tables) {
      if (table.isDropped) this.#tables.delete(table)
      else bytes += table.bufferedBytes
    }
    return bytes > this.#maxBytes
  }

  add(table: DiskRows): void {
    this.#tables.add(table)
  }

  delete(table: DiskRows): void {
    this.#tables.delete(table)
  }

  /** Flushes the largest write buffers until the total is within the limit. */
  async makeRoom(): Promise<void> {
    while (this.isFull) {
      const largest = [...this.#tables].reduce((a, b) => (b.bufferedBytes > a.bufferedBytes ? b : a))
      await largest.flush()
    }
  }
}
