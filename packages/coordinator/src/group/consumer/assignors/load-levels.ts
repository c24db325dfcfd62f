/**
 * Two iterators over members by load (their number of partitions), with constant time per step. `RisingLevel` assumes
 * that each returned member gains a partition, and `FallingLevel` that it loses one. Ties go by member index.
 */

/** Sorts member indexes by ascending load, and then by index. `loads` is indexed by member. */
export function sortByLoad(members: readonly number[], loads: Int32Array): Int32Array {
  // Pack load and index into one number, because a numeric sort needs no comparator and groups can be very large.
  const keys = new Float64Array(members.length)
  for (let index = 0; index < members.length; index++) keys[index] = loads[members[index]!]! * PLACES + members[index]!
  keys.sort()
  const sorted = new Int32Array(keys.length)
  for (let index = 0; index < keys.length; index++) sorted[index] = keys[index]! % PLACES
  return sorted
}

const PLACES = 2 ** 24

/** An endless iterator that returns the member with the fewest partitions. */
export class RisingLevel {
  readonly #sorted: Int32Array
  readonly #loads: Int32Array
  #level: number
  /** The index in `#sorted` where the members with the current load (number of partitions) end. */
  #end = 0
  #next = 0

  /** Before calling `next` again, the caller must increment `loads` for the member that it returned. */
  constructor(sorted: Int32Array, loads: Int32Array) {
    this.#sorted = sorted
    this.#loads = loads
    this.#level = loads[sorted[0]!]! - 1
  }

  /** The load of the member that `next` returned last. */
  get level(): number {
    return this.#level
  }

  next(): number {
    if (this.#next === this.#end) {
      this.#level++
      while (this.#end < this.#sorted.length && this.#loads[this.#sorted[this.#end]!] === this.#level) this.#end++
      this.#next = 0
    }
    return this.#sorted[this.#next++]!
  }
}

/** An iterator that returns the member with the most partitions, skipping excluded members. */
export class FallingLevel {
  readonly #sorted: Int32Array
  readonly #loads: Int32Array
  #level: number
  /**
   * The index in `#sorted` where the members with the current load (number of partitions) start. Excluded members are
   * stored from `#end` onwards.
   */
  #start: number
  #end: number
  #next: number

  constructor(sorted: Int32Array, loads: Int32Array) {
    this.#sorted = sorted.slice()
    this.#loads = loads
    this.#level = loads[sorted[sorted.length - 1]!]! + 1
    this.#start = sorted.length
    this.#end = sorted.length
    this.#next = sorted.length - 1
  }

  /** The load of the member that `next` returned last. */
  get level(): number {
    return this.#level
  }

  /** Returns the next member index, or -1 if all members are excluded. */
  next(): number {
    if (this.#next < this.#start) {
      // If all members with the current load (number of partitions) are excluded, jump to the next lower load that a
      // member has.
      const allExcluded = this.#end === this.#start && this.#start > 0
      this.#level = allExcluded ? this.#loads[this.#sorted[this.#start - 1]!]! : this.#level - 1
      while (this.#start > 0 && this.#loads[this.#sorted[this.#start - 1]!] === this.#level) this.#start--
      this.#next = this.#end - 1
    }
    return this.#next < 0 ? -1 : this.#sorted[this.#next--]!
  }

  /** Excludes the member that was returned last, because it has no partition to give up. */
  exclude(): void {
    const place = this.#next + 1
    const member = this.#sorted[place]!
    this.#end--
    this.#sorted[place] = this.#sorted[this.#end]!
    this.#sorted[this.#end] = member
  }
}
