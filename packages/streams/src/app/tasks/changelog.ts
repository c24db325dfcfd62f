import type { PartitionFeeds } from '@ottla/client/parts'
import { assert } from '@ottla/platform'
import type { CheckpointedOffset } from '../../disk/manifest.ts'
import type { ChangelogRecord, StateStore } from '../../state/state-store.ts'
import type { RestoreEvent } from '../listeners.ts'
import type { ChangelogPlan } from '../topic-plan.ts'
import { FeedCursor } from './feed-cursor.ts'

export interface ChangelogBounds {
  readonly topicId: string | undefined
  readonly startOffset: number
  /** The end offset of the changelog. If an input topic serves as the changelog, this is its committed offset. */
  readonly endOffset: number
  /** The records before this offset belong to windows that the store had dropped at its last commit. */
  readonly unexpiredOffset?: number | undefined
}

export type RestoreListener = (event: Omit<RestoreEvent, 'taskId'>) => void

/** Restores one store from its changelog and tracks its position. Records of aborted transactions are skipped. */
export class Changelog {
  readonly plan: ChangelogPlan
  /** The store contains all changelog records before this offset. */
  offset: number
  readonly #store: StateStore
  #topicId: string | undefined
  #endOffset = 0
  #reading: { readonly cursor: FeedCursor; readonly listener: RestoreListener; count: number } | undefined

  constructor(plan: ChangelogPlan, store: StateStore, saved: CheckpointedOffset | undefined) {
    this.plan = plan
    this.#store = store
    this.offset = saved?.offset ?? 0
    this.#topicId = saved?.topicId
  }

  get checkpoint(): CheckpointedOffset {
    return { offset: this.offset, ...(this.#topicId !== undefined && { topicId: this.#topicId }) }
  }

  /** The latest known end offset of the changelog. */
  get endOffset(): number {
    const fetched = this.plan.isSource ? undefined : this.#reading?.cursor.endOffset
    return Math.max(fetched ?? this.#endOffset, this.offset)
  }

  get isRestored(): boolean {
    return (this.#reading?.cursor.offset ?? this.offset) >= this.#endOffset
  }

  get isReading(): boolean {
    return this.#reading !== undefined
  }

  get isOutOfRange(): boolean {
    return this.#reading?.cursor.feed.isOutOfRange === true
  }

  /** Starts reading the changelog, or only updates the end offset if reading has already started. */
  follow(feeds: PartitionFeeds, bounds: ChangelogBounds, listener: RestoreListener): void {
    this.#endOffset = bounds.endOffset
    this.#topicId = bounds.topicId ?? this.#topicId
    if (this.#reading !== undefined) return
    const feed = feeds.open(this.plan, Math.max(this.offset, bounds.startOffset, bounds.unexpiredOffset ?? 0))
    this.#reading = { cursor: new FeedCursor(feed, bounds.endOffset), listener, count: 0 }
    this.#report('start')
  }

  /** Applies fetched records to the store and returns how many were applied. */
  restore(countMax: number): number {
    const reading = this.#reading
    if (reading === undefined) return 0
    const { cursor } = reading
    const limit = this.plan.isSource ? this.#endOffset : Number.POSITIVE_INFINITY
    let count = 0
    for (; count < countMax; count++) {
      const record = cursor.peek()
      if (record === undefined || record.offset >= limit) break
      const { topic, partition, offset, key, value, timestamp, headers } = record
      assert(offset >= this.offset, 'a changelog record is older than the store that it would restore')
      if (key !== null)
        this.#store.restore({ topic, partition, offset, key, value, timestamp, headers } as ChangelogRecord)
      cursor.pass()
    }
    assert(cursor.offset !== undefined, 'the reader of a changelog has no position')
    this.offset = Math.max(this.offset, Math.min(cursor.offset, limit))
    reading.count += count
    if (count > 0) this.#report('batch')
    // Force a fetch: standbys that are paused or waiting for a commit may have filled the shared fetch buffer.
    else if (!this.isRestored) cursor.feed.demand()
    return count
  }

  stop(kind: 'end' | 'suspended'): void {
    this.#reading?.cursor.feed.close()
    try {
      this.#report(kind)
    } finally {
      this.#reading = undefined
    }
  }

  #report(kind: RestoreEvent['kind']): void {
    const { store, topic, partition } = this.plan
    const { offset, endOffset } = this
    this.#reading?.listener({ kind, store, topic, partition, offset, endOffset, restoredCount: this.#reading.count })
  }
}
