import { LayeredMap } from './layered-map.ts'

/** Maps up to this size are copied in full, which is cheaper than the extra cost of each lookup in a `LayeredMap`. */
const COPIED_SIZE_MAX = 1000

/**
 * A copy-on-write map. The map that `current()` returns is never mutated afterwards: the next change starts a new copy.
 */
export class ChangedMap<Key, Value> {
  #map: ReadonlyMap<Key, Value>
  #copy: Map<Key, Value> | LayeredMap<Key, Value> | undefined

  constructor(base: ReadonlyMap<Key, Value>) {
    this.#map = base
  }

  get(key: Key): Value | undefined {
    return this.#map.get(key)
  }

  has(key: Key): boolean {
    return this.#map.has(key)
  }

  entries(): IterableIterator<[Key, Value]> {
    return this.#map.entries()
  }

  set(key: Key, value: Value): void {
    this.#own().set(key, value)
  }

  delete(key: Key): void {
    if (this.#map.has(key)) this.#own().delete(key)
  }

  current(): ReadonlyMap<Key, Value> {
    this.#copy = undefined
    return this.#map
  }

  #own(): Map<Key, Value> | LayeredMap<Key, Value> {
    if (this.#copy === undefined) {
      this.#copy = this.#map.size <= COPIED_SIZE_MAX ? new Map(this.#map) : LayeredMap.copyOf(this.#map)
      this.#map = this.#copy
    }
    return this.#copy
  }
}
