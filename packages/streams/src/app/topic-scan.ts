import { type Client, type ConsumedRecord, consumerSettings } from '@ottla/client'
import { type PartitionFeed, PartitionFeeds, parseSettings } from '@ottla/client/parts'
import { StreamsError } from '../errors.ts'
import { rejectMisspelt } from '../option-names.ts'
import { Wakeup } from './wakeup.ts'

/** The topic that a `TopicScan` reads, and its bounds. All bounds apply together. */
export interface TopicScanOptions {
  /** The name of the topic. */
  readonly topic: string
  /**
   * The partitions to read. The default is all partitions. With `follows`, that includes the partitions that are added
   * later, which the scan finds within ten seconds and reads from their beginning.
   */
  readonly partitions?: readonly number[] | undefined
  /** Starts at the beginning of each partition (the default), or at its current end. */
  readonly from?: 'earliest' | 'latest' | undefined
  /** The first offset to read in each partition. */
  readonly fromOffset?: number | undefined
  /** Starts at the first record whose timestamp is at least this. Later records may have older timestamps. */
  readonly fromTimestampMs?: number | undefined
  /** The last offset to read in each partition. */
  readonly toOffset?: number | undefined
  /** Continues with new records, instead of ending at the end offsets of the moment when the scan was opened. */
  readonly follows?: boolean | undefined
  /** The default is `read_committed`. */
  readonly isolationLevel?: 'read_committed' | 'read_uncommitted' | undefined
  /** Makes the iteration throw the signal's reason. */
  readonly signal?: AbortSignal | undefined
}

interface Range {
  readonly topic: string
  readonly partition: number
  readonly start: number
  /** The offset after the last record to read. */
  end: number
}

/** The most bytes that a scan fetches ahead of its reader. */
const BUFFER_BYTES = 2 * 1024 * 1024
/** How often a scan checks whether its topic was deleted, was truncated or has new partitions. */
const CHECK_AFTER_MS = 10_000

/**
 * Reads a range of a topic without a consumer group, internal topics or local state, so it leaves nothing behind. It
 * yields the records in batches, in order within each partition, and fetches only as fast as the batches are taken.
 *
 * @example
 * ```ts
 * import type { Client } from '@ottla/client'
 * import { TopicScan } from '@ottla/streams'
 *
 * declare const client: Client
 * const scan = await TopicScan.open(client, { topic: 'orders', fromTimestampMs: Date.now() - 3_600_000 })
 * for await (const records of scan) console.log(records.length)
 * ```
 */
export class TopicScan implements AsyncIterable<readonly ConsumedRecord[]> {
  readonly #client: Client
  readonly #options: TopicScanOptions
  readonly #ranges: readonly Range[]
  readonly #partitionCount: number

  /** Looks up the start and end offsets. The scan holds no resources until it is iterated. */
  static async open(client: Client, options: TopicScanOptions): Promise<TopicScan> {
    rejectMisspelt('TopicScan', options, [
      'topic',
      'partitions',
      'from',
      'fromOffset',
      'fromTimestampMs',
      'toOffset',
      'follows',
      'isolationLevel',
      'signal',
    ])
    const { topic, from, fromOffset = 0, fromTimestampMs, toOffset = Number.POSITIVE_INFINITY, follows } = options
    const existing = (await client.topic(topic, { fresh: true })).partitions.map(({ partition }) => partition)
    const missing = options.partitions?.find((partition) => !existing.includes(partition))
    if (missing !== undefined) throw new StreamsError('config', `the topic ${topic} has no partition ${missing}`)
    const places = [...new Set(options.partitions ?? existing)].map((partition) => ({ topic, partition }))
    const find = (at: 'earliest' | 'latest' | number) =>
      client.admin.partitions.offsetsAt(places, at, isolationOf(options))
    // The end offsets come first: a timestamp that matches no record can then only match one at or after them.
    const ends = await find('latest')
    const starts =
      from === 'latest' ? ends : await find(fromTimestampMs === undefined ? 'earliest' : Math.max(0, fromTimestampMs))
    const ranges = places.map((place, index) => ({
      ...place,
      start: Math.max(fromOffset, starts[index]! < 0 ? ends[index]! : starts[index]!),
      end: Math.min(toOffset + 1, follows ? Number.POSITIVE_INFINITY : ends[index]!),
      logEnd: ends[index]!,
    }))
    const nonEmpty = ranges.filter(({ start, end }) => start < end)
    // A broker rejects a fetch beyond the end of the log, so the scan then starts at the end and skips records.
    const fetchable = nonEmpty.map(({ logEnd, ...range }) => ({ ...range, start: Math.min(range.start, logEnd) }))
    return new TopicScan(client, options, fetchable, existing.length)
  }

  private constructor(client: Client, options: TopicScanOptions, ranges: readonly Range[], partitionCount: number) {
    this.#partitionCount = partitionCount
    this.#client = client
    this.#options = options
    this.#ranges = ranges
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<readonly ConsumedRecord[]> {
    const { clock } = this.#client
    const { topic, signal, follows, partitions, fromOffset = 0, toOffset = Number.POSITIVE_INFINITY } = this.#options
    const takesNewPartitions = follows === true && partitions === undefined
    let nextPartition = this.#partitionCount
    const wakeup = new Wakeup(clock)
    const feeds = this.#openFeeds(wakeup)
    const open = new Map<Range, PartitionFeed>(this.#ranges.map((range) => [range, feeds.open(range, range.start)]))
    signal?.addEventListener('abort', wakeup.wake)
    try {
      for (let checkAtMs = clock.monotonicMs() + CHECK_AFTER_MS; open.size > 0;) {
        let hasProgress = false
        for (const [range, feed] of open) {
          signal?.throwIfAborted()
          const batch = feed.take()
          hasProgress ||= batch !== undefined
          const records = batch?.records.filter(({ offset }) => offset >= fromOffset && offset < range.end) ?? []
          if ((feed.position ?? 0) >= range.end) {
            feed.close()
            open.delete(range)
          }
          if (records.length > 0) yield records
        }
        if (open.size === 0) break
        const isCheckDue = clock.monotonicMs() >= checkAtMs
        if (isCheckDue) {
          const partitionCount = await this.#checkTopic([...open.keys()])
          while (takesNewPartitions && nextPartition < partitionCount) {
            const range = { topic, partition: nextPartition++, start: 0, end: toOffset + 1 }
            open.set(range, feeds.open(range, range.start))
          }
          checkAtMs = clock.monotonicMs() + CHECK_AFTER_MS
        }
        await wakeup.rest(hasProgress || isCheckDue ? 0 : Math.ceil(checkAtMs - clock.monotonicMs()))
      }
    } finally {
      signal?.removeEventListener('abort', wakeup.wake)
      feeds.close()
    }
  }

  #openFeeds(wakeup: Wakeup): PartitionFeeds {
    const { cluster, random } = this.#client
    const { isolationLevel = 'read_committed' } = this.#options
    const settings = { isolationLevel, fetchMaxBytes: BUFFER_BYTES, fetchMaxWaitMs: 250, allowAutoCreateTopics: false }
    return new PartitionFeeds({
      cluster,
      name: `scan-${Buffer.from(random.bytes(8)).toString('hex')}`,
      config: parseSettings(consumerSettings, settings, { owner: 'consumer' }),
      // Retention may delete records while the scan is reading.
      resetOf: () => ({ kind: 'earliest' }),
      onData: wakeup.wake,
      onFailed: wakeup.fail,
    })
  }

  /**
   * Returns the number of partitions, and throws if the topic was deleted. It also lowers the end of a range whose log
   * was truncated, because the former end offset might never be reached.
   */
  async #checkTopic(ranges: readonly Range[]): Promise<number> {
    const { topic, follows } = this.#options
    const { partitions } = await this.#client.retrying(() => this.#client.topic(topic, { fresh: true }))
    if (follows) return partitions.length
    const ends = await this.#client.admin.partitions.offsetsAt(ranges, 'latest', isolationOf(this.#options))
    for (const [index, range] of ranges.entries()) range.end = Math.min(range.end, ends[index]!)
    return partitions.length
  }
}

function isolationOf({ isolationLevel }: TopicScanOptions): 'read-committed' | 'read-uncommitted' {
  return isolationLevel === 'read_uncommitted' ? 'read-uncommitted' : 'read-committed'
}
