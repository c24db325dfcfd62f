import { HASH_SEED } from './rows/packed-keys.ts'

const SLOT_COUNT_MIN = 16

/**
 * A `Map` that finds 64-bit ids faster. V8 keeps each of them in an object of its own, so a lookup in a large `Map`
 * misses the CPU's cache for every key that it compares.
 */
export class IdMap<K, V> {
  readonly #others = new Map<K, V>()
  /** A hash table with linear probing, in which 0 marks a free slot. */
  #ids = new Float64Array(SLOT_COUNT_MIN)
  #values = new Array<V | undefined>(SLOT_COUNT_MIN)
  #idCount = 0

  get(key: K): V | undefined {
    return isId(key) ? this.#values[this.#findSlot(key)] : this.#others.get(key)
  }

  set(key: K, value: V): void {
    if (!isId(key)) {
      this.#others.set(key, value)
      return
    }
    const slot = this.#findSlot(key)
    if (this.#ids[slot] === 0) this.#idCount++
    this.#ids[slot] = key
    this.#values[slot] = value
    if (2 * this.#idCount > this.#ids.length) this.#grow()
  }

  clear(): void {
    this.#others.clear()
    this.#reset(SLOT_COUNT_MIN)
  }

  #findSlot(id: number): number {
    const ids = this.#ids
    const mask = ids.length - 1
    let slot = mix(mix(id ^ HASH_SEED) ^ (id / 2 ** 32)) & mask
    while (ids[slot] !== id && ids[slot] !== 0) slot = (slot + 1) & mask
    return slot
  }

  #grow(): void {
    const [ids, values] = [this.#ids, this.#values]
    this.#reset(2 * ids.length)
    for (let slot = 0; slot < ids.length; slot++) if (ids[slot] !== 0) this.set(ids[slot] as K, values[slot]!)
  }

  #reset(slotCount: number): void {
    this.#ids = new Float64Array(slotCount)
    this.#values = new Array(slotCount)
    this.#idCount = 0
  }
}

function isId(key: unknown): key is number {
  return typeof key === 'number' && key !== 0 && Number.isSafeInteger(key)
}

function mix(word: number): number {
  const product = Math.imul(word ^ (word >>> 16), 0x85ebca6b)
  return product ^ (product >>> 15)
}
