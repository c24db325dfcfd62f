import { pushAll } from '@ottla/platform'
import type { ClientSession } from 'mongodb'
import { readBson } from '../../mongodb/bson.ts'
import type { RowValue } from '../../sql/row-struct.ts'
import type { ChangeEvent } from '../events/change-events.ts'
import { SnapshotProgress } from '../events/notifications.ts'
import type { BlockingTables } from '../signals/signal-handler.ts'
import { BatchCursor } from './batch-cursor.ts'
import type { Deployment } from './deployment.ts'
import type { CapturedCollection } from './document-events.ts'
import { FILTER_OVERRIDES } from './mongodb-settings.ts'

/** Reads whole collections, one after another. The task sets the offsets of the records. */
export class CollectionSnapshot {
  isDone = false
  readonly #deployment: Deployment
  readonly #waiting: BlockingTables
  readonly #progress: SnapshotProgress
  #session: ClientSession | undefined
  #current: { readonly collection: CapturedCollection; readonly cursor: BatchCursor } | undefined
  /** The newest event, which waits until it is known whether it is the last one. */
  #held: ChangeEvent[] = []

  constructor(deployment: Deployment, collections: BlockingTables) {
    const { events } = deployment
    this.#deployment = deployment
    this.#waiting = collections.filter(({ table }) => events.filter.has(table))
    this.#progress = new SnapshotProgress(
      events.notifications,
      this.#waiting.map(({ table }) => table),
    )
  }

  async read(): Promise<ChangeEvent[]> {
    const events = this.#held
    while (events.length < 2) {
      this.#current ??= await this.#openNext()
      if (this.#current === undefined) {
        this.isDone = true
        for (const { value } of events) (value as { source: RowValue }).source.snapshot = 'last'
        return events
      }
      const { collection, cursor } = this.#current
      const { documents, isLast } = await cursor.read()
      for (const bytes of documents)
        pushAll(events, this.#deployment.events.ofSnapshotDocument(collection, readBson(bytes), 'true'))
      this.#progress.rowCount += documents.length
      if (isLast) this.#current = undefined
    }
    this.#held = events.splice(-1)
    return events
  }

  async close(): Promise<void> {
    await this.#current?.cursor.close()
    await this.#session?.endSession()
  }

  async #openNext() {
    const { settings, context, events } = this.#deployment
    const { table, query } = this.#waiting.shift() ?? {}
    this.#progress.advance(table)
    if (table === undefined) return undefined
    this.#session ??= await this.#deployment.startSession()
    const override = settings[FILTER_OVERRIDES].includes(table)
      ? context.properties[`${FILTER_OVERRIDES}.${table}`]
      : undefined
    const batchSize = Math.min(settings['snapshot.fetch.size'] || Infinity, settings['max.batch.size'])
    const cursor = this.#deployment.find(table, [query ?? override], { session: this.#session, batchSize })
    return { collection: events.collectionOf(table)!, cursor: new BatchCursor(cursor) }
  }
}
