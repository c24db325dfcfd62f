import { type Client, type LogIdentity, recoveryOf, type Verdict } from '@ottla/client'
import { checkPositions, gapOf, identityOf, isReplaced, LostPositionError, onVerdict } from '@ottla/client/parts'
import { describeRounding } from '@ottla/record-io/internal/filter-input'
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
/** A stream that has been behind for this long checks its positions again, because tombstones may have expired. */
const BEHIND_MS_MAX = 60_000

/** Streams a topic: first the records up to its current end, and then new records. */
export class TopicStream {
  readonly #options: TopicStreamOptions
  #isCaughtUp = false
  #log: LogIdentity = {}
  #checkedMs = 0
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
    const rounding = describeRounding(query.filter ?? '')
    await writer.sendEvent('ready', rounding === undefined ? {} : { warning: `the filter ${rounding}` })
    for (let truncation: Verdict | undefined; ;) {
      await this.#skipGaps(truncation)
      truncation = undefined
      const reader = new TopicReader({ client, topic, log: this.#log, isolation: query.isolation, signal })
      try {
        if (!this.#isCaughtUp) await this.#catchUp(reader)
        if (query.until === 'end') return await writer.sendEvent('end')
        await (query.latest === undefined ? this.#follow(reader) : this.#followLatest(reader, query.latest))
      } catch (error) {
        if (!isKafkaError(error, 'OFFSET_OUT_OF_RANGE')) throw error
        // Only the reader knows of a truncation after which the log has grown again.
        const { cause } = error as Error
        if (cause instanceof LostPositionError && cause.verdict.kind === 'truncated') truncation = cause.verdict
        await services.clock.sleep(RETRY_AFTER_GAP_MS, signal)
      } finally {
        await reader.close()
      }
    }
  }

  get #isCheckDue(): boolean {
    const { positions, services } = this.#options
    return services.clock.now() - Math.max(this.#checkedMs, positions.caughtUpMs ?? 0) > BEHIND_MS_MAX
  }

  get #current(): Map<number, number> {
    const { positions } = this.#options
    const all = Array.from({ length: positions.length }, (_, partition) => [partition, positions.get(partition)])
    return new Map(all.filter((entry): entry is [number, number] => entry[1] !== undefined))
  }

  async #listEnds(isCommittedOnly: boolean): Promise<Offsets> {
    const { client, topic } = this.#options
    const partitions = [...this.#current.keys()].map((partition) => ({ topic, partition }))
    const offsets = await client.admin.partitions.offsetsAt(
      partitions,
      'latest',
      isCommittedOnly ? 'read-committed' : 'read-uncommitted',
    )
    return new Map(partitions.map(({ partition }, index) => [partition, offsets[index]!]))
  }

  /** Moves each position to where the stream can continue, and sends a `gap` event for what the client has missed. */
  async #skipGaps(truncation: Verdict | undefined): Promise<void> {
    const { client, topic, positions, writer, services, signal } = this.#options
    const checked = await checkPositions(client.cluster, positions.list(topic, identityOf(client, topic)), { signal })
    const gaps: object[] = []
    for (const found of checked) {
      const { partition, offset: from } = found.before
      const verdict = found.kind === 'continues' && truncation?.before.partition === partition ? truncation : found
      const next = () => verdict.next.offset
      const to = await onVerdict<number | undefined | Promise<number>>(verdict, {
        continues: next,
        moved: next,
        recreated: next,
        overtaken: next,
        tombstonesLost: next,
        partitionsAdded: next,
        // The log's end does not show where new records have taken the place of the lost ones.
        truncated: () => client.admin.partitions.offsetAt({ topic, partition }, 'earliest'),
        unknown: ({ reason }) => (reason === 'missing' ? undefined : next()),
      })
      if (to === undefined) throw topicNotFound(`${topic} with a partition ${partition} any more`)
      positions.set(partition, to)
      const code = gapOf(verdict)?.code
      if (code !== undefined) gaps.push({ partition, from, to, code })
    }
    // An event's id must not mix the offsets of two logs, so events follow only when all positions have moved.
    this.#checkedMs = services.clock.now()
    this.#log = checked[0]?.next ?? {}
    positions.identify(this.#log)
    if (gaps.length > 0 || checked[0]?.next.caughtUpMs === undefined) positions.caughtUp(services.clock.now())
    for (const gap of gaps) await writer.sendEvent('gap', gap)
  }

  async #catchUp(reader: TopicReader): Promise<void> {
    const { query, positions, writer, services } = this.#options
    const starts = this.#current
    const listedMs = services.clock.now()
    const ends = await this.#listEnds(query.isolation === 'read_committed')
    if (query.snapshot === true || query.latest !== undefined) await this.#sendLatest(reader, starts, ends)
    else {
      for await (const records of reader.between(starts, ends)) {
        await writer.records(records)
        await writer.keepAlive()
      }
    }
    for (const [partition, start] of starts) positions.set(partition, Math.max(start, ends.get(partition)!))
    this.#isCaughtUp = true
    positions.caughtUp(listedMs)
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

  /** Streams new records. Returns when the positions must be checked again. */
  async #follow(reader: TopicReader): Promise<void> {
    const { writer, positions, services } = this.#options
    const hasChanged = this.#changeCheck()
    await reader.moveTo(this.#current)
    while (!(await hasChanged())) {
      const records = await reader.poll(services.limits.heartbeatMs)
      if (records.length > 0 && this.#isCheckDue) return
      await writer.records(records)
      if (reader.isCaughtUp) positions.caughtUp(services.clock.now())
      await writer.keepAlive()
    }
  }

  /**
   * Streams the latest record per key. It keeps reading while the client is busy, so that a slow client skips old
   * values instead of lagging.
   */
  async #followLatest(reader: TopicReader, intervalMs: number): Promise<void> {
    const { writer, positions, services, signal } = this.#options
    const { clock, limits } = services
    const hasChanged = this.#changeCheck()
    const gathered = new LatestRecords()
    let sending: Promise<void> | undefined
    let dueMs = 0
    await reader.moveTo(this.#current)
    try {
      while (!(await hasChanged())) {
        const isFull = gathered.bytes >= GATHERED_BYTES_MAX
        if (isFull) await sending
        if (sending === undefined && gathered.bytes > 0 && (isFull || clock.monotonicMs() >= dueMs)) {
          dueMs = clock.monotonicMs() + intervalMs
          // If the send fails, the rejected promise stays in `sending`, and the next loop iteration throws its error.
          sending = writer.records(gathered.takeAll()).then(() => (sending = undefined))
          sending.catch(() => {})
        } else if (sending === undefined) await writer.keepAlive()
        const isIdle = sending === undefined && gathered.bytes === 0
        if (isIdle && reader.isCaughtUp) positions.caughtUp(clock.now())
        const records = await reader.poll(isIdle ? limits.heartbeatMs : GATHER_SLICE_MS)
        if (isIdle && records.length > 0 && this.#isCheckDue) return
        for (const record of records) gathered.add(record)
        await Promise.race([sending, undefined])
      }
    } finally {
      if (!signal.aborted) await sending
    }
  }

  /** Returns a function that periodically checks for another topic ID, and for new partitions, which are read from the start. */
  #changeCheck(): () => Promise<boolean> {
    const { client, topic, query, positions, services } = this.#options
    let lookedMs = services.clock.monotonicMs()
    return async () => {
      if (services.clock.monotonicMs() - lookedMs < services.limits.heartbeatMs) return false
      lookedMs = services.clock.monotonicMs()
      const described = await existingTopic(client, topic).catch((error: unknown) => {
        // Keep the stream open during an outage: an `EventSource` whose reconnect gets an error status never retries.
        if (recoveryOf(error) !== 'retriable') throw error
      })
      if (described === undefined) return false
      const { partitions } = described
      if (isReplaced(client, { ...this.#log, topic })) return true
      if (query.partitions !== undefined || partitions.length <= positions.length) return false
      for (let partition = positions.length; partition < partitions.length; partition += 1) positions.set(partition, 0)
      return true
    }
  }
}
