import { matches, type RecordPattern } from './record-patterns.ts'
import type { TestRecord } from './test-record.ts'

type AnyRecord = TestRecord<unknown, unknown>

export interface Unpaired {
  readonly missing: readonly RecordPattern[]
  readonly unexpected: readonly AnyRecord[]
}

/** Pairs patterns with distinct records by maximum bipartite matching, and returns those left unpaired. */
export function unpaired(records: readonly AnyRecord[], patterns: readonly RecordPattern[]): Unpaired {
  const owners = new Map<AnyRecord, RecordPattern>()
  const free = new Set(records)
  const place = (pattern: RecordPattern, tried: Set<AnyRecord>): boolean => {
    for (const record of free) {
      if (!matches(record, pattern)) continue
      free.delete(record)
      owners.set(record, pattern)
      return true
    }
    // The only record that matches this pattern may already be paired with a less specific pattern. Try to pair that
    // pattern with another record.
    for (const [record, owner] of free.size > 0 ? owners : []) {
      if (tried.has(record) || !matches(record, pattern)) continue
      tried.add(record)
      if (!place(owner, tried)) continue
      owners.set(record, pattern)
      return true
    }
    return false
  }
  const missing = patterns.filter((pattern) => !place(pattern, new Set()))
  return { missing, unexpected: [...free] }
}

/** The search limit, because many loose patterns over many partitions allow too many interleavings. */
const STATES_MAX = 200_000

/**
 * Returns whether the patterns match the records one to one, in the order of each partition. There is no order across
 * partitions.
 */
export function fitInOrder(records: readonly AnyRecord[], patterns: readonly RecordPattern[]): boolean {
  if (records.length !== patterns.length) return false
  const partitions = [...new Set(records.map(({ partition }) => partition))].map((partition) =>
    records.filter((record) => record.partition === partition),
  )
  const seen = new Set<string>()
  const states = [{ taken: partitions.map(() => 0), count: 0 }]
  for (let state = states.pop(); state !== undefined; state = states.pop()) {
    if (state.count === patterns.length) return true
    for (const [index, position] of state.taken.entries()) {
      const next = partitions[index]![position]
      if (next === undefined || !matches(next, patterns[state.count]!)) continue
      const taken = state.taken.with(index, position + 1)
      if (seen.has(taken.join())) continue
      seen.add(taken.join())
      states.push({ taken, count: state.count + 1 })
    }
    if (seen.size > STATES_MAX + patterns.length * partitions.length) {
      throw new Error("the expected records fit in too many orders: name their partitions, or pass { order: 'any' }")
    }
  }
  return false
}
