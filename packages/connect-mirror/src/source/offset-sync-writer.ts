import type { Producer, ProducerOptions, TopicPartition } from '@ottla/client'
import { type Flow, offsetSyncsPlace } from '../flow.ts'
import { encodeOffsetSync, type OffsetSync } from '../records.ts'
import type { SourceConfig } from '../settings.ts'

/** The source and target offsets of a partition's last copied record, and the target offset of its last offset sync. */
export interface CopyProgress extends TopicPartition {
  upstreamOffset: number
  downstreamOffset: number
  syncedOffset: number | undefined
}

/**
 * The maximum number of queued offset syncs. Further syncs are dropped, which only makes offset translation coarser.
 */
const QUEUE_MAX = 10_000
const CLOSE_MS = 2_000

/**
 * Writes an offset sync after every `offset.lag.max` copied records of a partition. `syncLatest` also writes one for
 * the partition's last copied record.
 */
export class OffsetSyncWriter {
  readonly #flow: Flow<SourceConfig>
  readonly #topic: string
  readonly #producer: Producer
  readonly #lagMax: number
  readonly #queue: OffsetSync[] = []
  #sending: Promise<void> | undefined

  constructor(flow: Flow<SourceConfig>) {
    const { side, topic } = offsetSyncsPlace(flow)
    this.#flow = flow
    this.#topic = topic
    this.#lagMax = flow.config['offset.lag.max']
    this.#producer = flow.client(side, 'producer').producer(flow.settings(side, 'producer').producer as ProducerOptions)
  }

  copied(progress: CopyProgress, upstreamOffset: number, downstreamOffset: number): void {
    const { syncedOffset } = progress
    // An offset that does not advance means that the source or remote topic was truncated or recreated, so earlier
    // offset syncs are no longer valid.
    const hasRewound = upstreamOffset <= progress.upstreamOffset || downstreamOffset <= progress.downstreamOffset
    progress.upstreamOffset = upstreamOffset
    progress.downstreamOffset = downstreamOffset
    if (hasRewound || syncedOffset === undefined || downstreamOffset - syncedOffset > this.#lagMax) this.#add(progress)
  }

  /**
   * Emits an offset sync for the last copied record of each partition, so that the offset of a consumer group that has
   * read to the end is translated exactly.
   */
  syncLatest(partitions: Iterable<CopyProgress>): void {
    for (const progress of partitions) {
      if (progress.downstreamOffset >= 0 && progress.downstreamOffset !== progress.syncedOffset) this.#add(progress)
    }
  }

  async close(): Promise<void> {
    const rest = this.#send(this.#queue.splice(0))
    await this.#producer.close({ timeoutMs: CLOSE_MS })
    await Promise.all([rest, this.#sending])
  }

  #add(progress: CopyProgress): void {
    if (this.#queue.length >= QUEUE_MAX) {
      progress.syncedOffset = undefined
      return
    }
    progress.syncedOffset = progress.downstreamOffset
    this.#queue.push({ ...progress })
    this.#sending ??= this.#drain()
  }

  async #drain(): Promise<void> {
    // Yield once, so that the syncs for one acknowledged batch are sent in one request.
    await Promise.resolve()
    while (this.#queue.length > 0) await this.#send(this.#queue.splice(0))
    this.#sending = undefined
  }

  async #send(syncs: readonly OffsetSync[]): Promise<void> {
    if (syncs.length === 0) return
    try {
      await this.#producer.send(
        this.#topic,
        syncs.map((sync) => ({ ...encodeOffsetSync(sync), partition: 0 })),
      )
    } catch (error) {
      this.#flow.logger.warn({ topic: this.#topic, error }, 'could not write offset syncs')
    }
  }
}
