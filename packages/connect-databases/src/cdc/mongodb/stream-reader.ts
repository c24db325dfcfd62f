import { ConnectError, type SourcePosition } from '@ottla/connect'
import { pushAll } from '@ottla/platform'
import { type BsonDocument, documentAt, isTagged, readBson } from '../../mongodb/bson.ts'
import { toDriverDocument } from '../../mongodb/driver.ts'
import { documentJson, keyJson } from '../../mongodb/json-writer.ts'
import { SplitEvents } from '../../mongodb/split-events.ts'
import type { ChangeEvent } from '../events/change-events.ts'
import type { SignalChannels } from '../signals/signal-channels.ts'
import { SignalHandler } from '../signals/signal-handler.ts'
import type { BatchCursor } from './batch-cursor.ts'
import { encodeToken, openChangeStream } from './change-stream.ts'
import type { Deployment } from './deployment.ts'
import { DocumentChunks } from './document-chunks.ts'
import type { DocumentChange } from './document-events.ts'
import { ShardMoves } from './shard-moves.ts'

const OPERATIONS: ReadonlyMap<unknown, string> = new Map(
  Object.entries({ insert: 'c', update: 'u', replace: 'u', delete: 'd' }),
)

/** Converts a change stream to records with offsets. */
export class StreamReader {
  readonly signals: SignalHandler
  readonly #deployment: Deployment
  readonly #chunks: DocumentChunks
  readonly #moves: ShardMoves
  #cursor: BatchCursor | undefined
  #position: SourcePosition
  #transactionId: string | undefined
  /** The parts so far of a change that the server has split. */
  readonly #split = new SplitEvents()
  /** Waits for the next `read`, so that the changes before it are written first. */
  #failure: ConnectError | undefined

  constructor(deployment: Deployment, channels: SignalChannels, stored: SourcePosition) {
    const { settings, context } = deployment
    const { sec = -1, ord = -1, resume_token } = stored
    const listTables = () => deployment.listCollections()
    this.#deployment = deployment
    this.#position = { sec, ord, ...(resume_token ? { resume_token } : {}) }
    this.#moves = new ShardMoves(deployment)
    this.#chunks = new DocumentChunks(deployment, stored)
    this.signals = new SignalHandler({ settings, context, channels, stored, listTables }, this.#chunks)
  }

  /** The offset after everything that has been read. */
  get offset(): SourcePosition {
    return this.signals.hasOffsetFields ? { ...this.#position, ...this.signals.offsetFields } : this.#position
  }

  async read(): Promise<ChangeEvent[]> {
    const { settings, events: builder } = this.#deployment
    if (this.#failure !== undefined) throw this.#failure
    this.#cursor ??= openChangeStream(this.#deployment, this.#position)
    const { documents, resumeToken, isLast } = await this.#cursor.read()
    const events: ChangeEvent[] = []
    for (const bytes of documents) {
      const entry = this.#split.add(readBson(bytes))
      if (entry === undefined) continue
      const op = OPERATIONS.get(entry.get('operationType'))
      const collection = entry.has('ns') ? builder.collectionOf(namespaceOf(entry, 'ns')) : null
      if (op === undefined || collection === null) {
        this.#failure = this.#checkSkipped(entry)
        if (this.#failure !== undefined) return events
        continue
      }
      const previous = this.offset
      const { change: logged, seconds } = parseChange(entry, op)
      const corrected = this.#moves.correct(collection.namespace, entry, logged)
      const change = corrected instanceof Promise ? await corrected : corrected
      if (change === undefined) continue
      const start = events.length
      this.#followTransaction(change, events)
      if (collection.namespace === settings['signal.data.collection']) await this.#receiveSignal(change, events)
      else this.#chunks.observe(collection, change)
      pushAll(events, builder.ofDocument(collection, change))
      this.#position = { sec: seconds, ord: change.ord, resume_token: this.#tokenOf(entry, bytes) }
      // Only a change's last record moves the offset, so that a crash cannot lose a tombstone or a part of a chunk.
      for (let index = start; index < events.length; index++)
        events[index]!.sourceOffset = index + 1 < events.length ? previous : this.offset
    }
    const token = resumeToken && !this.#split.isIncomplete ? encodeToken(this.#deployment, resumeToken) : undefined
    if (token !== undefined && token !== this.#position.resume_token)
      this.#position = { sec: -1, ord: -1, resume_token: token }
    if (isLast) this.#cursor = undefined
    return events
  }

  async close(): Promise<void> {
    await this.#cursor?.close()
  }

  #tokenOf(entry: BsonDocument, bytes: Buffer): string {
    // The token is normally the first field, whose value starts at byte 9.
    if (entry.keys().next().value === '_id') return bytes.toString('base64', 9, 9 + bytes.readInt32LE(9))
    return encodeToken(this.#deployment, toDriverDocument(this.#deployment.driver, documentAt(entry, '_id')!))
  }

  #checkSkipped(entry: BsonDocument): ConnectError | undefined {
    const { context, events, settings } = this.#deployment
    const operation = entry.get('operationType')
    if (operation === undefined || (OPERATIONS.has(operation) && !entry.has('ns')))
      throw new ConnectError('cursor.pipeline has to keep operationType and ns')
    if (operation !== 'drop' && operation !== 'rename') return undefined
    const collections = ['ns', 'to'].filter((name) => entry.has(name)).map((name) => namespaceOf(entry, name))
    if (!collections.some((name) => events.filter.has(name) && name !== settings['signal.data.collection']))
      return undefined
    if (settings['collection.drop.handling.mode'] === 'fail') {
      const change = operation === 'drop' ? 'dropped' : `renamed to ${collections[1]}`
      return new ConnectError(
        `the collection ${collections[0]} was ${change}, which has no event. Do the same to its copies, and set collection.drop.handling.mode=warn to continue`,
      )
    }
    context.logger.warn(
      { operation, collections },
      'a captured collection was dropped or renamed, which has no event; do the same to its copies',
    )
    return undefined
  }

  /** A change stream does not mark commits, so a transaction ends with the first change that is not part of it. */
  #followTransaction({ transactionId, timeMs }: DocumentChange, events: ChangeEvent[]): void {
    if (transactionId === this.#transactionId) return
    if (this.#transactionId !== undefined) pushAll(events, this.#deployment.events.end(this.#transactionId, timeMs))
    if (transactionId !== undefined) pushAll(events, this.#deployment.events.begin(transactionId, timeMs))
    this.#transactionId = transactionId
  }

  async #receiveSignal({ op, id: key, after, ord }: DocumentChange, events: ChangeEvent[]): Promise<void> {
    if (op === 'u') return
    const [id, type, data] = [key, after?.get('type') ?? '', after?.get('data') ?? ''].map((value) =>
      typeof value === 'string' ? value : keyJson.write(value),
    ) as [string, string, string]
    if (op === 'd' || type === 'snapshot-window-close')
      for (const event of this.#chunks.close(id, ord)) events.push(event)
    else if (type === 'snapshot-window-open') this.#chunks.open(id)
    else if (this.#deployment.settings['signal.enabled.channels'].includes('source'))
      await this.signals.handle({ id, type, data })
    this.signals.updateFields()
  }
}

function namespaceOf(entry: BsonDocument, field: string): string {
  const parts = documentAt(entry, field)
  return `${parts?.get('db')}.${parts?.get('coll')}`
}

function parseChange(entry: BsonDocument, op: string): { change: DocumentChange; seconds: number } {
  const id = documentAt(entry, 'documentKey')?.get('_id')
  const time = entry.get('clusterTime')
  if (id === undefined || !isTagged(time) || time.type !== 'timestamp')
    throw new ConnectError('cursor.pipeline has to keep documentKey and clusterTime')
  const wall = entry.get('wallTime')
  const wallTime = isTagged(wall) && wall.type === 'date' ? Number(wall.value) : undefined
  const session = documentAt(entry, 'lsid')
  const lsid = session && documentJson.write(session)
  const txnNumber = entry.get('txnNumber') as bigint | undefined
  const change = {
    op,
    id,
    timeMs: wallTime ?? time.seconds * 1000,
    ord: time.increment,
    before: documentAt(entry, 'fullDocumentBeforeChange'),
    after: documentAt(entry, 'fullDocument'),
    update: documentAt(entry, 'updateDescription'),
    wallTime,
    lsid,
    txnNumber,
    transactionId: lsid && `${lsid}:${txnNumber}`,
  }
  return { change, seconds: time.seconds }
}
