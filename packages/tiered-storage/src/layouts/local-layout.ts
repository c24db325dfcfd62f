import { BatchCursor } from '@ottla/protocol/record'
import { offsetIndexEntries, timeIndexEntries } from '@ottla/storage/inspect'
import { corruptObject, hasKind, missingObject } from '../errors.ts'
import { cutEpochs, parseEpochs } from '../metadata/lineage.ts'
import type { RemoteSegment } from '../metadata/remote-segment.ts'
import type { ObjectStore } from '../objects/object-store.ts'
import {
  COPY_PIECE_BYTES,
  formatFileName,
  getExactly,
  INDEX_KINDS,
  type IndexKind,
  indexesOf,
  type Layout,
  type RemoteLog,
  readPieces,
  type SegmentData,
  type SegmentName,
  toSegmentName,
} from './layout.ts'

const ROOT = 'kafka-tiered-storage/'
const SUFFIXES: Readonly<Record<IndexKind, string>> = {
  offset: '.index',
  timestamp: '.timeindex',
  producerSnapshot: '.snapshot',
  leaderEpoch: '.leader_epoch_checkpoint',
  transaction: '.txnindex',
}
/** Ottla's addition: the end offset of a segment that ends in a gap. A restore would take that gap for lost records. */
const END_SUFFIX = '.end'
const KEY = /^(?<topic>[\w.-]+)-(?<partition>\d+)-(?<topicId>[\w-]{22})\/(?<offset>\d{20})-(?<id>[\w-]{22})\.[\w.]+$/

/** The layout of Kafka's `LocalTieredStorage`: the files of a segment, unchanged, each as an object. */
export class LocalLayout implements Layout {
  readonly prefix: string
  readonly #objects: ObjectStore

  constructor(objects: ObjectStore, prefix: string) {
    this.#objects = objects
    this.prefix = prefix
  }

  async write(segment: RemoteSegment, data: SegmentData, signal?: AbortSignal): Promise<null> {
    const stem = this.#stemOf(segment)
    const indexes = indexesOf(data)
    for (const kind of INDEX_KINDS) {
      const index = indexes[kind]
      if (index !== undefined) await this.#objects.put(stem + SUFFIXES[kind], index, signal)
    }
    if (data.endsInGap === true)
      await this.#objects.put(stem + END_SUFFIX, new TextEncoder().encode(`${segment.endOffset}\n`), signal)
    // The log comes last, so that a restore can take its presence as proof of a complete copy.
    await this.#objects.put(`${stem}.log`, readPieces(data, segment.sizeBytes, COPY_PIECE_BYTES), signal)
    return null
  }

  async openLog(segment: RemoteSegment): Promise<RemoteLog> {
    const key = `${this.#stemOf(segment)}.log`
    return { key, chunkBytes: 1, read: (range, signal) => getExactly(this.#objects, key, range, signal) }
  }

  async readIndex(segment: RemoteSegment, kind: IndexKind, signal: AbortSignal): Promise<Uint8Array> {
    // Before Kafka 4.0 the metadata did not record whether a segment has a transaction index, so it may be absent.
    if (kind === 'transaction') return this.#readTransactionIndex(segment, signal)
    return this.#objects.get(this.#stemOf(segment) + SUFFIXES[kind], undefined, signal)
  }

  keysOf(segment: SegmentName): string[] {
    return ['.log', END_SUFFIX, ...Object.values(SUFFIXES)].map((suffix) => this.#stemOf(segment) + suffix)
  }

  async expectedObjects(segment: RemoteSegment): Promise<{ key: string; sizeBytes?: number }[]> {
    const isOptional = (key: string) => key.endsWith(SUFFIXES.transaction) || key.endsWith(END_SUFFIX)
    const [log, ...indexes] = this.keysOf(segment).filter((key) => !isOptional(key))
    return [{ key: log!, sizeBytes: segment.sizeBytes }, ...indexes.map((key) => ({ key }))]
  }

  parseKey(key: string): SegmentName | undefined {
    const root = this.prefixOf()
    return key.startsWith(root) ? toSegmentName(KEY.exec(key.slice(root.length))) : undefined
  }

  prefixOf(topic?: string): string {
    return this.prefix + ROOT + (topic === undefined ? '' : `${topic}-`)
  }

  /** This layout has no manifest, so the end offset is that of the last record unless it has an object of its own. */
  async describe(name: SegmentName): Promise<RemoteSegment> {
    const { partition, startOffset, id } = name
    const stem = this.#stemOf(name)
    const key = `${stem}.log`
    let log: { sizeBytes: number; modifiedMs: number } | undefined
    let hasEnd = false
    for await (const entry of this.#objects.list(stem)) {
      if (entry.key === key) log = entry
      hasEnd ||= entry.key === stem + END_SUFFIX
    }
    if (log === undefined) throw missingObject(key)
    const read = (kind: IndexKind) => this.#objects.get(stem + SUFFIXES[kind])
    await read('producerSnapshot')
    const position = offsetIndexEntries(await read('offset'), startOffset).entries.at(-1)?.position ?? 0
    if (position < 0 || position > log.sizeBytes) throw corruptObject(key, `it ends before byte ${position}`)
    const tail = new BatchCursor(await this.#objects.get(key, { position, sizeBytes: log.sizeBytes - position }))
    let endOffset = startOffset
    let maxTimestampMs = Number(timeIndexEntries(await read('timestamp'), startOffset).entries.at(-1)?.timestamp ?? -1)
    while (tail.moveNext()) {
      endOffset = tail.view.lastOffset
      maxTimestampMs = Math.max(maxTimestampMs, tail.view.maxTimestamp)
    }
    if (tail.tornBytes > 0) throw corruptObject(key, 'it ends in the middle of a batch')
    if (hasEnd) {
      const stored = Number(
        /^\d+(?=\n$)/.exec(new TextDecoder().decode(await this.#objects.get(stem + END_SUFFIX)))?.[0],
      )
      if (!(stored >= endOffset)) throw corruptObject(stem + END_SUFFIX, `it is not an offset of at least ${endOffset}`)
      endOffset = stored
    }
    const epochs = cutEpochs(
      parseEpochs(await read('leaderEpoch'), stem + SUFFIXES.leaderEpoch),
      startOffset,
      endOffset,
    )
    return {
      partition,
      id,
      startOffset,
      endOffset,
      maxTimestampMs,
      epochs,
      brokerId: -1,
      eventTimestampMs: Math.floor(log.modifiedMs),
      sizeBytes: log.sizeBytes,
      customMetadata: null,
      state: 'copy-finished',
      isTxnIndexEmpty: (await this.#readTransactionIndex(name)).length === 0,
    }
  }

  forget(): void {
    // This layout has no manifests to cache.
  }

  async #readTransactionIndex(segment: SegmentName, signal?: AbortSignal): Promise<Uint8Array> {
    try {
      return await this.#objects.get(this.#stemOf(segment) + SUFFIXES.transaction, undefined, signal)
    } catch (error) {
      if (hasKind(error, 'not-found')) return new Uint8Array(0)
      throw error
    }
  }

  #stemOf(segment: SegmentName): string {
    const { topic, partition, topicId } = segment.partition
    return `${this.prefixOf(topic)}${partition}-${topicId}/${formatFileName(segment)}`
  }
}
