import { isDeepStrictEqual } from 'node:util'
import type { OperatorContext } from './operator.ts'

const SIZE = 256
/** After the first comparisons of keys, this many lookups pay for one more, so that the check cannot slow a join down. */
const LOOKUPS_PER_COMPARISON = 64
const FREE_COMPARISONS = 100_000

/** The latest lookups of stream-table joins in one store. They show whether a record has overtaken its row. */
export class RecentLookups {
  readonly #keys = new Array<unknown>(SIZE).fill(null)
  readonly #timestamps = new Float64Array(SIZE)
  #count = 0
  #comparisonCount = -FREE_COMPARISONS

  static of(context: OperatorContext<never, never>, store: string): RecentLookups {
    return context.shared(context.getStateStore(store), () => new RecentLookups())
  }

  add(key: unknown, timestamp: number): void {
    const index = this.#count++ % SIZE
    this.#keys[index] = key
    this.#timestamps[index] = timestamp
  }

  /** Returns whether a later record has already looked up the key of an update. It returns true at most once. */
  hasMissed(key: unknown, timestamp: number): boolean {
    if (this.#comparisonCount * LOOKUPS_PER_COMPARISON > this.#count) return false
    const first = Math.max(0, this.#count - SIZE)
    for (let at = this.#count - 1; at >= first && this.#timestamps[at % SIZE]! > timestamp; at--) {
      this.#comparisonCount++
      if (!isDeepStrictEqual(this.#keys[at % SIZE], key)) continue
      this.#comparisonCount = Number.POSITIVE_INFINITY
      return true
    }
    return false
  }
}
