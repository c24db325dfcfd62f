import { BLOCK_BYTES } from './block.ts'

/** The cached blocks of one file, by their index. */
export type CachedBlocks = (CacheSlot | undefined)[]

export interface CacheSlot {
  readonly bytes: Buffer
  wasUsed: boolean
  owner: CachedBlocks | undefined
  index: number
}

/** Memory for blocks, shared by all tasks of an instance. Slots are reused by the clock algorithm, so a miss allocates nothing. */
export class BlockCache {
  readonly #slots: CacheSlot[] = []
  readonly #slotCountMax: number
  #hand = 0

  constructor(maxBytes: number) {
    this.#slotCountMax = Math.max(1, Math.floor(maxBytes / BLOCK_BYTES))
  }

  /** Returns a free cache slot, evicting a block if necessary. */
  takeSlot(): CacheSlot {
    if (this.#slots.length < this.#slotCountMax) {
      const slot = { bytes: Buffer.allocUnsafeSlow(BLOCK_BYTES), wasUsed: false, owner: undefined, index: 0 }
      this.#slots.push(slot)
      return slot
    }
    let slot = this.#advance()
    while (slot.wasUsed) {
      slot.wasUsed = false
      slot = this.#advance()
    }
    if (slot.owner !== undefined) slot.owner[slot.index] = undefined
    slot.owner = undefined
    return slot
  }

  #advance(): CacheSlot {
    this.#hand = (this.#hand + 1) % this.#slots.length
    return this.#slots[this.#hand]!
  }
}
