import { assert, type Logger } from '@ottla/platform'
import type { PlaceOffset } from '../define/connector.ts'
import type { SourcePosition } from '../record.ts'
import { type OffsetStore, TopicOffsetStore } from './offset-store.ts'
import { partitionId } from './offset-table.ts'
import type { TextRecord } from './record-log.ts'

export interface ConnectorOffsetsOptions {
  readonly connector: string
  /** The worker's offset store. */
  readonly shared: OffsetStore
  /** The store for the connector's `offsets.storage.topic`, if it has one. */
  readonly own: TopicOffsetStore | undefined
  readonly logger: Logger
}

/** The records that a transaction must write to store offsets. */
export interface OffsetRecords {
  readonly topic: string
  readonly records: readonly TextRecord[]
}

/**
 * A source connector's offsets. Its own offsets topic takes precedence. The worker's store receives a copy and is the
 * fallback for reads (KIP-618).
 */
export class ConnectorOffsets {
  readonly #options: ConnectorOffsetsOptions

  constructor(options: ConnectorOffsetsOptions) {
    this.#options = options
  }

  async get(partition: SourcePosition): Promise<SourcePosition | null> {
    const { connector, own, shared } = this.#options
    return (await own?.get(connector, partition)) ?? shared.get(connector, partition)
  }

  async all(): Promise<PlaceOffset[]> {
    const { connector, own, shared } = this.#options
    const offsets = [...(await shared.all(connector)), ...((await own?.all(connector)) ?? [])]
    return [...new Map(offsets.map((one) => [partitionId(one.partition), one])).values()]
  }

  async put(offsets: readonly PlaceOffset[]): Promise<void> {
    const { connector, own, shared } = this.#options
    await this.#removeCopies(offsets)
    await (own ?? shared).put(connector, offsets)
    this.committed(offsets)
  }

  /**
   * Prepares to store offsets in a transaction, instead of with `put`. The caller writes the returned records in its
   * transaction, commits it, and then calls `committed`.
   */
  async prepare(offsets: readonly PlaceOffset[]): Promise<OffsetRecords> {
    const { connector, own, shared } = this.#options
    const store = own ?? shared
    assert(store instanceof TopicOffsetStore, 'only a distributed worker has exactly-once sources')
    await this.#removeCopies(offsets)
    const records = store.table.encode(connector, offsets)
    return { topic: store.topic, records: store.log.route?.(records) ?? records }
  }

  committed(offsets: readonly PlaceOffset[]): void {
    const { connector, own, shared, logger } = this.#options
    if (own === undefined) return
    shared.put(connector, offsets).catch((error: unknown) => {
      logger.warn({ connector, error }, "could not copy offsets to the worker's store")
    })
  }

  async close(): Promise<void> {
    await this.#options.own?.log.stop()
  }

  /** Deletes removed offsets from the worker's store first. Otherwise reads would fall back to the stale copy there. */
  async #removeCopies(offsets: readonly PlaceOffset[]): Promise<void> {
    const { connector, own, shared } = this.#options
    const removed = offsets.filter(({ offset }) => offset === null)
    if (own !== undefined && removed.length > 0) await shared.put(connector, removed)
  }
}
