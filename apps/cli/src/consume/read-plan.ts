import type { Client, ReadOptions, TopicMetadata, TopicPartition } from '@ottla/client'
import { findTopics, topicPartitions } from '@ottla/operations'
import { Outage } from '../connection/outage.ts'
import { InputError, UsageError } from '../errors/report.ts'
import {
  offsetIn,
  type PartitionRange,
  type Position,
  type PositionRange,
  positionOf,
  rangeOf,
  requireOffset,
} from './start-position.ts'

/** The options that select which part of a topic is read. */
export interface RangeOptions {
  readonly partition?: readonly number[]
  readonly from: string
  readonly until?: string
  readonly isolation: NonNullable<ReadOptions['isolation']>
}

/** The offset range to read from one partition, and the current position. */
export interface PlannedRead extends TopicPartition {
  readonly from: number
  /** The exclusive end offset, or `undefined` to keep reading new records. */
  readonly until: number | undefined
  next: number
  /** The partition's end offset when it was last checked. */
  latest: number
}

/**
 * Combines `--from` and `--until` into a range. With `isBounded`, a range without an end stops at the end of the log.
 */
export function wantedRange({ from, until }: RangeOptions, isBounded: boolean): PositionRange {
  const range = rangeOf(from)
  if (until !== undefined && range.until !== undefined) {
    throw new UsageError(`--until: the range '${from}' has an end already`)
  }
  const end = until === undefined ? range.until : positionOf(until, Date.now(), '--until')
  if (end === undefined) return isBounded ? { ...range, until: 'latest' } : range
  const [first, last] = [range.from, end].map((one) => (typeof one === 'object' ? Object.entries(one)[0] : undefined))
  if (first !== undefined && first[0] === last?.[0] && first[0] !== 'last' && first[1] > last[1]) {
    throw new UsageError('the range ends before it begins')
  }
  return { from: range.from, until: end }
}

/** Combines patterns into one regular expression that matches whole topic names, like Kafka's `--include`. */
export function topicPattern(patterns: readonly string[]): RegExp {
  for (const pattern of patterns) {
    try {
      new RegExp(pattern)
    } catch (error) {
      throw new UsageError(`'${pattern}' is not a valid pattern (orders.* is one): ${(error as Error).message}`)
    }
  }
  return new RegExp(`^(?:${patterns.join('|')})$`)
}

/** Returns the named topics, or the non-internal topics that match a pattern. */
export async function chosenTopics(client: Client, wanted: readonly string[] | RegExp): Promise<TopicMetadata[]> {
  if (!(wanted instanceof RegExp)) return Promise.all(wanted.map((name) => client.topic(name, { fresh: true })))
  return findTopics(client.admin, { pattern: wanted, excludeInternal: true })
}

/** Returns the topics' partitions, limited to those given with `--partition`. */
export function chosenPartitions(topics: readonly TopicMetadata[], numbers?: readonly number[]): TopicPartition[] {
  const all = topicPartitions(topics)
  const absent = numbers?.find((number) => !all.some(({ partition }) => partition === number))
  if (absent !== undefined && topics.length > 0) {
    const there = topics.map(({ name, partitions }) => `${name} has partitions 0 to ${partitions.length - 1}`)
    throw new UsageError(`${there.join(', ')}, not ${absent}`)
  }
  return all.filter(({ partition }) => numbers?.includes(partition) ?? true)
}

/**
 * How long to wait for a leader. After a cluster start or a broker failure, an election can take longer than the
 * client's own retries.
 */
const ELECTION_MS_MAX = 30_000

/**
 * Resolves positions to offsets. A bounded range is clamped to the current end of the log, so that reading never waits
 * for new records.
 */
export async function planReads(
  client: Client,
  partitions: readonly TopicPartition[],
  { from, until }: PositionRange,
  isolation: RangeOptions['isolation'],
): Promise<PlannedRead[]> {
  const outage = new Outage({ limitMs: () => ELECTION_MS_MAX })
  const at = (place: 'earliest' | 'latest' | number) =>
    outage.retry(() => client.admin.partitions.offsetsAt(partitions, place, isolation))
  const [earliest, latest] = await Promise.all([at('earliest'), at('latest')])
  const ranges = partitions.map((one, index) => ({ ...one, earliest: earliest[index]!, latest: latest[index]! }))
  const resolve = async (position: Position): Promise<number[]> => {
    if (typeof position !== 'object' || !('timestampMs' in position))
      return ranges.map((one) => offsetIn(one, position))
    // -1 means that no record has such a late timestamp, so the position is the end of the log.
    return (await at(position.timestampMs)).map((offset, index) => (offset < 0 ? latest[index]! : offset))
  }
  if (typeof from === 'object' && 'offset' in from) requireOffsetInEach(ranges, from.offset)
  const [starts, ends] = await Promise.all([resolve(from), until === undefined ? undefined : resolve(until)])
  return ranges.map(({ topic, partition, latest }, index) => ({
    topic,
    partition,
    from: starts[index]!,
    until: ends && Math.min(ends[index]!, latest),
    next: starts[index]!,
    latest,
  }))
}

function requireOffsetInEach(ranges: readonly (PartitionRange & TopicPartition)[], offset: number): void {
  for (const name of new Set(ranges.map(({ topic }) => topic))) {
    requireOffset(
      name,
      ranges.filter(({ topic }) => topic === name),
      offset,
    )
  }
}

/** Returns the error for a bounded read whose pattern matches no topic. */
export function noTopicMatches(patterns: readonly string[]): InputError {
  return new InputError(
    `no topic matches ${patterns.join(' or ')}; a pattern must match the whole name, as orders.* does`,
  )
}

/** Returns the fraction of a bounded plan that has been read, from 0 to 1. */
export function fractionRead(plan: readonly PlannedRead[]): number {
  const total = plan.reduce((sum, { from, until = from }) => sum + Math.max(until - from, 0), 0)
  return total === 0 ? 1 : plan.reduce((sum, { from, next }) => sum + next - from, 0) / total
}
