import { randomUUID } from 'node:crypto'
import { ConnectError, type SourcePosition } from '@ottla/connect'
import { type BsonDocument, readBson } from '../../mongodb/bson.ts'
import { classifyError } from '../../mongodb/driver.ts'
import { canonicalJson, keyJson } from '../../mongodb/json-writer.ts'
import type { ChangeEvent } from '../events/change-events.ts'
import { type Key, type Request, SnapshotQueue, type Window } from '../signals/snapshot-queue.ts'
import type { Deployment } from './deployment.ts'
import type { CapturedCollection, DocumentChange } from './document-events.ts'

interface Chunk extends Window {
  readonly collection: CapturedCollection
  readonly rows: Map<string, BsonDocument>
}

const keyOf = (document: BsonDocument): Key => [canonicalJson.write(document.get('_id') ?? null)]

/** Takes incremental snapshots of collections, in the order of `_id`. */
export class DocumentChunks extends SnapshotQueue<Chunk> {
  readonly #deployment: Deployment

  constructor(deployment: Deployment, stored: SourcePosition) {
    super(deployment.context, deployment.events.notifications, stored)
    this.#deployment = deployment
  }

  async readChunk(): Promise<void> {
    const { settings } = this.#deployment
    const id = randomUUID()
    const signals = this.#deployment.collection(settings['signal.data.collection'])
    const options = { writeConcern: { w: 'majority' } } as const
    const mark = (end: string) =>
      signals.insertOne({ _id: `${id}-${end}`, type: `snapshot-window-${end}`, payload: '' }, options)
    await mark('open')
    await this.readNext(id)
    if (settings['incremental.snapshot.watermarking.strategy'] === 'insert_insert') await mark('close')
    else await signals.deleteOne({ _id: `${id}-open` }, options)
  }

  /** Drops a changed document from the chunk. After an update without `after`, the chunk ends before that document. */
  observe({ namespace }: CapturedCollection, { op, id, after }: DocumentChange): void {
    const { chunk } = this
    if (!chunk?.isOpen || chunk.collection.namespace !== namespace) return
    const key = keyJson.write(id)
    if (op !== 'u' || after !== undefined) chunk.rows.delete(key)
    else if (chunk.rows.has(key)) {
      const keys = [...chunk.rows.keys()]
      for (const later of keys.slice(keys.indexOf(key))) chunk.rows.delete(later)
      chunk.lastKey = undefined
    }
  }

  /** Handles a closing marker, and returns the chunk's events. */
  close(markerId: string, ord: number): ChangeEvent[] {
    const { chunk } = this
    if (!chunk?.isOpen || !markerId.startsWith(chunk.id)) return []
    const documents = [...chunk.rows.values()]
    this.chunk = undefined
    this.lastKey = chunk.lastKey ?? documents.slice(-1).map(keyOf)[0] ?? this.lastKey
    return documents.flatMap((one) =>
      this.#deployment.events.ofSnapshotDocument(chunk.collection, one, 'incremental', ord),
    )
  }

  protected async read(id: string, wanted: Request): Promise<Chunk | undefined> {
    const { driver, events, settings } = this.#deployment
    const collection = events.collectionOf(wanted.incremental_snapshot_collections_id)
    if (collection === null) throw new ConnectError('the collection is not captured')
    if (wanted.incremental_snapshot_collections_surrogate_key)
      throw new ConnectError('a collection is always read by _id; remove surrogate-key')
    const session = await this.#deployment.startSession()
    // Outside $expr, a comparison matches only the IDs that have the type of its bound.
    const bound = (operator: string, key?: Key) => key && `{"$expr": {"${operator}": ["$_id", {"$literal": ${key}}]}}`
    const find = async (direction: 1 | -1, limit: number) => {
      const filters = [
        wanted.incremental_snapshot_collections_additional_condition,
        bound('$gt', this.lastKey),
        bound('$lte', this.highestKey),
      ]
      return (
        await this.#deployment
          .find(collection.namespace, filters, { session, limit, sort: { _id: direction } })
          .toArray()
      ).map(readBson)
    }
    try {
      this.highestKey ??= (await find(-1, 1)).map(keyOf)[0]
      const documents = this.highestKey ? await find(1, settings['incremental.snapshot.chunk.size']) : []
      if (documents.length === 0) return undefined
      const rows = new Map(documents.map((one) => [keyJson.write(one.get('_id') ?? null), one]))
      return { id, collection, rows, lastKey: keyOf(documents.at(-1)!), isOpen: false }
    } catch (error) {
      throw classifyError(driver, error)
    } finally {
      await session.endSession()
    }
  }
}
