import { isDeepStrictEqual } from 'node:util'
import type { InputRecord, StreamsInput } from '../workload/streams/streams-input.ts'
import { hasReliableState, type StreamsPlan } from '../workload/streams/streams-plan.ts'
import { GROUP_COUNT, type outputTopics, WINDOW_MS } from '../workload/streams/streams-program.ts'
import { demand } from './violation.ts'

type Entry = Pick<InputRecord, 'key' | 'value'>
export type StreamsResults = Readonly<Record<(typeof outputTopics)[number], readonly Entry[]>>

/**
 * Compares the output topics with the input. Each input record must be processed exactly once with `exactly_once_v2`,
 * and at least once with `at_least_once`.
 */
export function checkResults(plan: StreamsPlan, input: StreamsInput, results: StreamsResults): void {
  const isExact = plan.settings.processingGuarantee === 'exactly_once_v2'
  const compare = (what: string, found: readonly string[], wanted: readonly string[]) =>
    compareCounts(what, tally(found), tally(wanted), isExact)
  const { events, replies } = input
  const ids = results.numbered.map(({ value }) => value!.split(' ')[0]!)
  compare('numbered', ids, valuesOf(events))
  compare(
    'joined',
    valuesOf(results.joined),
    replies.map(({ value }) => `${value} ${value}`),
  )
  compare(
    'located',
    valuesOf(results.located),
    events.map(({ key, value }) => `${value} region of ${key}`),
  )
  if (!hasReliableState(plan)) return
  const groups = tally(events.map(({ value }) => String(Number(value) % GROUP_COUNT)))
  compareCounts('totals', latestCounts(results.totals), groups, isExact)
  checkSame('owner-changes', latestOf(results['owner-changes']), latestOf(input.owners))
  if (!isExact) return
  compare('sequences', valuesOf(results.numbered), numbered(events))
  compare('windows', results.windows.map(lineOf), closedWindows(input))
}

/** Returns the latest value of each key, omitting keys whose latest record is a tombstone. */
export function latestOf(entries: readonly Entry[]): Map<string, string> {
  const latest = new Map<string, string>()
  for (const { key, value } of entries) {
    if (value === null) latest.delete(key)
    else latest.set(key, value)
  }
  return latest
}

export function checkSame(what: string, found: ReadonlyMap<string, string>, wanted: ReadonlyMap<string, string>): void {
  demand(isDeepStrictEqual(found, wanted), () => {
    const key = [...wanted.keys(), ...found.keys()].find((one) => found.get(one) !== wanted.get(one))!
    return `${what}: ${key} is ${found.get(key)}, and should be ${wanted.get(key)}`
  })
}

function compareCounts(what: string, found: Map<string, number>, wanted: Map<string, number>, isExact: boolean): void {
  for (const key of new Set([...wanted.keys(), ...found.keys()])) {
    const [count, least] = [found.get(key) ?? 0, wanted.get(key) ?? 0]
    const holds = count === least || (!isExact && least > 0 && count > least)
    demand(holds, () => `${what}: "${key}" counts ${count} times, and the input has it ${least} times`)
  }
}

function numbered(events: readonly InputRecord[]): string[] {
  const sequences = new Map<string, number>()
  return events.map(({ key, value }) => {
    sequences.set(key, (sequences.get(key) ?? 0) + 1)
    return `${value} ${sequences.get(key)}`
  })
}

function closedWindows({ events, closingMs }: StreamsInput): string[] {
  const closed = events.filter(({ timestampMs }) => timestampMs < closingMs)
  const counts = tally(closed.map(({ key, timestampMs }) => `${key}@${timestampMs - (timestampMs % WINDOW_MS)}`))
  return [...counts].map(([key, count]) => lineOf({ key, value: String(count) }))
}

function latestCounts(entries: readonly Entry[]): Map<string, number> {
  return new Map([...latestOf(entries)].map(([key, value]) => [key, Number(value)]))
}

function tally(items: readonly string[]): Map<string, number> {
  const counts = new Map<string, number>()
  for (const item of items) counts.set(item, (counts.get(item) ?? 0) + 1)
  return counts
}

function valuesOf(entries: readonly Entry[]): string[] {
  return entries.map(({ value }) => value!)
}

function lineOf({ key, value }: Entry): string {
  return `${key} ${value}`
}
