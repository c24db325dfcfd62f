import type { Uuid } from '@ottla/protocol'
import { corruptObject } from '../errors.ts'
import type { RemoteSegment, TopicIdPartition } from '../metadata/remote-segment.ts'
import { allocate, type ByteRange, type ObjectStore } from '../objects/object-store.ts'

/** The files that accompany a segment, in the order in which Aiven's layout stores them. */
export const INDEX_KINDS = ['offset', 'timestamp', 'producerSnapshot', 'leaderEpoch', 'transaction'] as const
export type IndexKind = (typeof INDEX_KINDS)[number]

/** A local segment's content. The indexes have the format of their files, without preallocated space. */
export interface SegmentData {
  /** The log file. It is read once, from its start to the segment's `sizeBytes`. */
  readonly log: { read(target: Uint8Array, position: number): Promise<number> }
  readonly offsetIndex: Uint8Array
  readonly timeIndex: Uint8Array
  /** The producer snapshot at the next segment's base offset. */
  readonly producerSnapshot: Uint8Array
  /** A leader epoch checkpoint with the epochs from the log start offset to the end of the segment. */
  readonly leaderEpochs: Uint8Array
  readonly transactionIndex?: Uint8Array | undefined
  /** Whether no record has the segment's end offset, so that the log file does not show that offset. */
  readonly endsInGap?: boolean
}

/** The fields of a segment that determine the keys of its objects. */
export type SegmentName = Pick<RemoteSegment, 'partition' | 'startOffset' | 'id'> &
  Partial<Pick<RemoteSegment, 'customMetadata'>>

/** The log file of a remote segment, with positions as in the original file. */
export interface RemoteLog {
  readonly key: string
  /** The size of the pieces that are compressed or encrypted as a whole, or 1 if the object is the file itself. */
  readonly chunkBytes: number
  /** Reads a range that starts at a multiple of `chunkBytes`, and ends at one or at the end of the file. */
  read(range: ByteRange, signal: AbortSignal): Promise<Uint8Array>
}

/** The way in which segments are stored as objects. See docs/formats/tiered-storage.md. */
export interface Layout {
  /** The prefix of all keys of the cluster, including those that only Ottla writes. */
  readonly prefix: string
  /** Writes a segment's objects, and returns its custom metadata. */
  write(segment: RemoteSegment, data: SegmentData, signal?: AbortSignal): Promise<Uint8Array | null>
  openLog(segment: RemoteSegment): Promise<RemoteLog>
  /** Reads an index. A segment without a transaction index has an empty one. */
  readIndex(segment: RemoteSegment, kind: IndexKind, signal: AbortSignal): Promise<Uint8Array>
  /** Returns the keys that a segment may have. The first is the object that is written last and deleted first. */
  keysOf(segment: SegmentName): string[]
  /** Returns the keys that a complete segment must have, each with its size if the layout records that. */
  expectedObjects(segment: RemoteSegment): Promise<{ key: string; sizeBytes?: number }[]>
  /** Returns the segment that a key belongs to, or `undefined` if the key is not of this layout. */
  parseKey(key: string): SegmentName | undefined
  /** Returns a prefix that all keys of a topic's segments have, or those of all topics. */
  prefixOf(topic?: string): string
  /** Reconstructs a segment's metadata from its objects. Fails with `not-found` if the copy is incomplete. */
  describe(name: SegmentName): Promise<RemoteSegment>
  /** Drops everything that is cached for a segment. */
  forget(segment: SegmentName): void
}

export function indexesOf(data: SegmentData): Record<IndexKind, Uint8Array | undefined> {
  return {
    offset: data.offsetIndex,
    timestamp: data.timeIndex,
    producerSnapshot: data.producerSnapshot,
    leaderEpoch: data.leaderEpochs,
    transaction: data.transactionIndex,
  }
}

export function formatFileName({ startOffset, id }: SegmentName): string {
  return `${String(startOffset).padStart(20, '0')}-${id}`
}

/** Converts the named groups of a layout's key pattern. */
export function toSegmentName(match: RegExpExecArray | null): SegmentName | undefined {
  if (match === null) return undefined
  const groups = match.groups as Record<'topic' | 'partition' | 'offset', string> & Record<'topicId' | 'id', Uuid>
  const partition: TopicIdPartition = {
    topic: groups.topic,
    topicId: groups.topicId,
    partition: Number(groups.partition),
  }
  return { partition, startOffset: Number(groups.offset), id: groups.id }
}

/** The size of the reads from a local log whose bytes are stored unchanged. */
export const COPY_PIECE_BYTES = 1024 * 1024

/** Reads a local log in pieces of `pieceBytes`, all into the same buffer. */
export async function* readPieces(
  { log }: SegmentData,
  sizeBytes: number,
  pieceBytes: number,
): AsyncGenerator<Uint8Array> {
  const buffer = allocate(Math.min(pieceBytes, sizeBytes))
  for (let position = 0; position < sizeBytes; position += pieceBytes) {
    const piece = buffer.subarray(0, Math.min(pieceBytes, sizeBytes - position))
    const readBytes = await log.read(piece, position)
    if (readBytes < piece.length)
      throw new Error(`the local segment ends at byte ${position + readBytes} of ${sizeBytes}`)
    yield piece
  }
}

/** Reads a range that the object is known to have. A shorter object is corrupt. */
export async function getExactly(
  objects: ObjectStore,
  key: string,
  range: ByteRange,
  signal: AbortSignal,
): Promise<Uint8Array> {
  if (range.sizeBytes === 0) return new Uint8Array(0)
  const bytes = await objects.get(key, range, signal)
  if (bytes.length === range.sizeBytes) return bytes
  throw corruptObject(key, `it ends before byte ${range.position + range.sizeBytes}`)
}
