import { isDeepStrictEqual } from 'node:util'
import type { Client, ConsumedRecord } from '@ottla/client'
import { createBid, findBid, type Part } from './nexmark.ts'
import type { CountResults, Query, RecordResults } from './queries.ts'

/**
 * Compares the records of the output topic between two lists of offsets, one offset for each partition, with the
 * expected results. Returns a description of what is missing, or undefined if the output is complete. Throws if a
 * result is wrong.
 */
export type OutputCheck = (output: Output) => Promise<string | undefined>

interface Output {
  readonly client: Client
  readonly topic: string
  readonly starts: readonly number[]
  readonly ends: readonly number[]
}

/** The number of results at each end of a partition that are compared column by column. */
const SAMPLE_COUNT = 1000

/** Computes the expected results of each part of the input, without any of the engines. */
export function createChecks({ results }: Query, bidCounts: readonly number[]): OutputCheck[] {
  const totals = new Map<string, number>()
  return bidCounts.map((bidCount, part) =>
    'groupsOf' in results
      ? checkCounts(countGroups(results, part, bidCount, totals))
      : checkRecords(results, part, bidCount),
  )
}

function checkRecords({ resultOf }: RecordResults, part: Part, bidCount: number): OutputCheck {
  let expectedCount = 0
  for (let index = 0; index < bidCount; index++) if (resultOf(createBid(part, index))) expectedCount += 1
  return async ({ client, topic, starts, ends }) => {
    // The markers of transactions have offsets too, so the records are counted.
    let count = 0
    for (const [partition, until] of ends.entries())
      for await (const records of client.read({ topic, partition, from: starts[partition]!, until }).batches())
        count += records.length
    if (count < expectedCount) return `it has ${count} of ${expectedCount} results`
    if (count > expectedCount) throw new Error(`${topic} has ${count} results instead of ${expectedCount}`)
    for (const [partition, end] of ends.entries()) {
      const start = starts[partition]!
      for (const from of [start, Math.max(start, end - SAMPLE_COUNT)]) {
        for await (const record of client.read({ topic, partition, from, until: Math.min(end, from + SAMPLE_COUNT) })) {
          const result = parseResult(record)
          const expected = resultOf(findBid(result.id as number))
          if (!isDeepStrictEqual(result, expected))
            throw new Error(`${topic} has ${JSON.stringify(result)} instead of ${JSON.stringify(expected)}`)
        }
      }
    }
    return undefined
  }
}

/** Adds the bids of a part to `totals`, and returns the new totals of the groups that have changed. */
function countGroups({ groupsOf }: CountResults, part: Part, bidCount: number, totals: Map<string, number>) {
  const changed = new Map<string, number>()
  for (let index = 0; index < bidCount; index++) {
    for (const group of groupsOf(createBid(part, index)))
      changed.set(group, (changed.get(group) ?? totals.get(group) ?? 0) + 1)
  }
  for (const [group, total] of changed) totals.set(group, total)
  return changed
}

function checkCounts(expected: ReadonlyMap<string, number>): OutputCheck {
  return async ({ client, topic, starts, ends }) => {
    const complete = new Set<string>()
    for (const [partition, until] of ends.entries()) {
      for await (const records of client.read({ topic, partition, from: starts[partition]!, until }).batches()) {
        for (const record of records) {
          const { key, window_start: start, total } = parseResult(record)
          // Negative keys belong to the records that only advance the time.
          if (key < 0) continue
          const group = start === undefined ? `${key}` : `${key} ${parseTime(start)}`
          const wanted = expected.get(group) ?? 0
          if (total === wanted) complete.add(group)
          else if (complete.has(group) || !((total as number) < wanted))
            throw new Error(`${topic} counts ${total} bids instead of ${wanted} for ${group}`)
        }
      }
    }
    return complete.size === expected.size ? undefined : `it has ${complete.size} of ${expected.size} final counts`
  }
}

/** Returns the columns under lower-case names. A windowed key also starts with the id. */
function parseResult({ key, value }: ConsumedRecord): { key: number } & Record<string, unknown> {
  const result: { key: number } & Record<string, unknown> = { key: Number(Buffer.from(key!).readBigInt64BE()) }
  const columns = JSON.parse(Buffer.from(value!).toString()) as Record<string, unknown>
  for (const name in columns) result[name.toLowerCase()] = columns[name]
  return result
}

/** Flink writes a time as `2026-01-31 12:00:00`, and the other engines as milliseconds. */
function parseTime(time: unknown): unknown {
  return typeof time === 'string' ? Date.parse(`${time.replace(' ', 'T')}Z`) : time
}
