import { type Client, recoveryOf } from '@ottla/client'
import { isKafkaError } from '../errors.ts'
import type { Services } from '../services.ts'
import { existingTopic, topicNotFound } from '../topics.ts'
import type { EventWriter } from './event-writer.ts'
import { LatestOffsets, LatestRecords } from './latest-by-key.ts'
import type { Positions } from './positions.ts'
import type { StreamQuery } from './stream-query.ts'
import { type Offsets, TopicReader } from './topic-reader.ts'

export interface TopicStreamOptions {
  readonly client: Client
  readonly topic: string
  readonly topicId: unknown
  readonly query: StreamQuery
  /** The stream's positions, with an offset for each partition that is read. */
  readonly positions: Positions
  /** Whether the client is resuming from an earlier event. */
  readonly isResumed: boolean
  readonly writer: EventWriter
  readonly services: Services
  readonly signal: AbortSignal
}

/**
 * The maximum number of bytes that a stream buffers in `latest` mode, which keeps only the newest record per key. At
 * this limit, the stream sends the buffered records early, or waits if the client is still busy.
 */
const GATHERED_BYTES_MAX = 4 * 1024 * 1024
const GATHER_SLICE_MS = 50
const RETRY_AFTER_GAP_MS = 100

/** Streams a topic: first the records up to its current end, and then new records. */
export class TopicStream {
  readonly #options: TopicStreamOptions
  #isCaughtUp = false
  /** Whether the client may already have received records for some keys, and therefore needs their tombstones. */
  #mayKnowKeys: boolean

  constructor(options: TopicStreamOptions) {
    this.#options = options
    this.#mayKnowKeys = options.isResumed
  }

  /**
   * Runs the stream. Resolves at the end if the query has `until`, and rejects with the signal's reason if it is
   * aborted.
   */
  async run(): Promise<void> {
    const { client, topic, query, writer, signal, services } = this.#options
    await writer.sendEvent('ready')
    for (;;) {
      const reader = new TopicReader({ client, topic, isolation: query.isolation, signal })
      try {
        await this.#skipGaps()
        if (!this.#isCaughtUp) await this.#catchUp(reader)
        if (query.until === 'end') return await writer.sendEvent('end')
        await (query.latest === undefined ? this.#follow(reader) : this.#followLatest(reader, query.latest))
      } catch (error) {
        // Retention has deleted the records at the reader's position.
        if (!isKafkaError(error, 'OFFSET_OUT_OF_RANGE')) throw error
        await services.clock.sleep(RETRY_AFTER_GAP_MS, signal)
      } finally {
        await reader.close()
      }
    }
  }

  get #current(): Map<number, number> {
    const { positions } = this.#options
    const all = Array.from({ length: positions.length }, (_, partition) => [partition, positions.get(partition)])
    return new Map(all.filter((entry): entry is [number, number] => entry[1] !== undefined))
  }

  async #offsetsAt(at: 'earliest' | 'latest', isCommittedOnly = false): Promise<Offsets> {
    const { client, topic } = this.#options
    const partitions = [...this.#current.keys()].map((partition) => ({ topic, partition }))
    const offsets = await client.admin.partitions.offsetsAt(
      partitions,
      at,
      isCommittedOnly ? 'read-committed' : 'read-uncommitted',
    )
    return new Map(partitions.map(({ partition }, index) => [partition, offsets[index]!]))
  }

  /** Resets each out-of-range position to the log start offset, and sends a `gap` event for it. */
  async #skipGaps(): Promise<void> {
    const { positions, writer } = this.#options
    const [starts, ends] = await Promise.all([this.#offsetsAt('earliest'), this.#offsetsAt('latest')])
    for (const [partition, from] of this.#current) {
      const to = starts.get(partition)!
      if (from >= to && from <= ends.get(partition)!) continue
      positions.set(partition, to)
      await writer.sendEvent('gap', { partition, from, to })
    }
  }

  async #catchUp(reader: TopicReader): Promise<void> {
    const { query, positions, writer } = this.#options
    const starts = this.#current
    const ends = await this.#offsetsAt('latest', query.isolation === 'read_committed')
    if (query.snapshot === true || query.latest !== undefined) await this.#sendLatest(reader, starts, ends)
    else {
      for await (const records of reader.between(starts, ends)) {
        await writer.records(records)
        await writer.keepAlive()
      }
    }
    for (const [partition, start] of starts) positions.set(partition, Math.max(start, ends.get(partition)!))
    this.#isCaughtUp = true
    await writer.sendEvent('caught-up')
  }

  async #sendLatest(reader: TopicReader, starts: Offsets, ends: Offsets): Promise<void> {
    const { writer, services, query } = this.#options
    const latest = new LatestOffsets(services.quotas.snapshotKeys)
    const hasTombstones = this.#mayKnowKeys || query.snapshot !== true
    try {
      for await (const records of reader.between(starts, ends)) {
        for (const record of records) if (writer.hasWantedKey(record)) latest.add(record)
        await writer.keepAlive()
      }
      this.#mayKnowKeys = true
      for await (const records of reader.between(starts, ends)) {
        await writer.records(records.filter((one) => latest.isLatest(one) && (hasTombstones || one.value !== null)))
        await writer.keepAlive()
      }
    } finally {
      latest.release()
    }
  }

  /** Streams new records. Returns when partitions have been added to the topic. */
  async #follow(reader: TopicReader): Promise<void> {
    const { writer, services } = this.#options
    const hasGrown = this.#growthCheck()
    await reader.moveTo(this.#current)
    while (!(await hasGrown())) {
      await writer.records(await reader.poll(services.limits.heartbeatMs))
      await writer.keepAlive()
    }
  }

  /**
   * Streams the latest record per key. It keeps reading while the client is busy, so that a slow client skips old
   * values instead of lagging.
   */
  async #followLatest(reader: TopicReader, intervalMs: number): Promise<void> {
    const { writer, services, signal } = this.#options
    const { clock, limits } = services
    const hasGrown = this.#growthCheck()
    const gathered = new LatestRecords()
    let sending: Promise<void> | undefined
    let dueMs = 0
    await reader.moveTo(this.#current)
    try {
      while (!(await hasGrown())) {
        const isFull = gathered.bytes >= GATHERED_BYTES_MAX
        if (isFull) await sending
        if (sending === undefined && gathered.bytes > 0 && (isFull || clock.monotonicMs() >= dueMs)) {
          dueMs = clock.monotonicMs() + intervalMs
          // If the send fails, the rejected promise stays in `sending`, and the next loop iteration throws its error.
          sending = writer.records(gathered.takeAll()).then(() => (sending = undefined))
          sending.catch(() => {})
        } else if (sending === undefined) await writer.keepAlive()
        const isIdle = sending === undefined && gathered.bytes === 0
        for (const record of await reader.poll(isIdle ? limits.heartbeatMs : GATHER_SLICE_MS)) gathered.add(record)
        await Promise.race([sending, undefined])
      }
    } finally {
      if (!signal.aborted) await sending
    }
  }

  /** Returns a function that periodically checks for new partitions, which are then read from the start. */
  #growthCheck(): () => Promise<boolean> {
    const { client, topic, topicId, query, positions, services } = this.#options
    let lookedMs = services.clock.monotonicMs()
    return async () => {
      if (services.clock.monotonicMs() - lookedMs < services.limits.heartbeatMs) return false
      lookedMs = services.clock.monotonicMs()
      const described = await existingTopic(client, topic).catch((error: unknown) => {
        // Keep the stream open during an outage: an `EventSource` whose reconnect gets an error status never retries.
        if (recoveryOf(error) !== 'retriable') throw error
      })
      if (described === undefined) return false
      const { id, partitions } = described
      if (id !== topicId) throw topicNotFound(`${topic} any more; it was deleted and created again`)
      if (query.partitions !== undefined || partitions.length <= positions.length) return false
      for (let partition = positions.length; partition < partitions.length; partition += 1) positions.set(partition, 0)
      return true
    }
  }
}
