import type { SharedMemory } from '@ottla/platform'
import { joinBytes, KafkaError } from '@ottla/protocol'
import { BatchCursor, type BatchView, readInt32 } from '@ottla/protocol/record'
import {
  type AbortedTransaction,
  type Codecs,
  decodeProducerSnapshot,
  type ReadOptions,
  ReadResult,
  TransactionIndex,
  withoutLinkedBlocks,
} from '@ottla/storage'
import { type RemoteSegment, type RemoteStorage, RemoteStorageError } from '@ottla/tiered-storage'
import { endOffsetFor } from '../../replica/reader.ts'
import type { MatchingSegment, RemoteLog } from '../remote-log.ts'

export interface ReadParts {
  readonly storage: RemoteStorage
  readonly codecs: Codecs
}

const OFFSET_ENTRY_BYTES = 8
/** The search for aborted transactions looks at a producer snapshot after skipping this many segments. */
const SKIPS_PER_SNAPSHOT = 16
/** A transaction's marker is usually near, so the reads that look for it start small. */
const SCAN_BYTES_MIN = 64 * 1024
const SCAN_BYTES_MAX = 1024 * 1024

/** The metadata lists no segment for an offset that is between the log start offset and the local start. */
export class MissingSegment extends RemoteStorageError {
  constructor({ id }: RemoteLog, offset: number) {
    super('not-found', `no remote segment of ${id.topic}-${id.partition} has offset ${offset}`)
  }
}

/** Returns the remote segment of an offset, and throws if there is none. */
export function requireSegment(remote: RemoteLog, offset: number): MatchingSegment {
  const found = remote.find(offset)
  if (found === undefined) throw new MissingSegment(remote, offset)
  return found
}

/** The result of a remote read. It does not release `buffer` itself, so several fetches can share its bytes. */
export type RemoteRead = ReadResult & { buffer?: SharedMemory | undefined }

/** Reads batches from one remote segment. */
export async function readRemote(parts: ReadParts, remote: RemoteLog, options: ReadOptions): Promise<RemoteRead> {
  const { log } = remote
  const { maxBytes, minOneBatch, upTo } = options
  let { offset } = options
  while (offset < log.logStartOffset) {
    const found = requireSegment(remote, offset)
    const following = () => (found.endOffset < log.logStartOffset ? remote.find(found.endOffset)?.segment : undefined)
    const read = await parts.storage.readBatches(found.segment, { offset, maxBytes, minOneBatch, following })
    const limit = Math.min(found.endOffset, endOffsetFor(log, upTo))
    const { bytes, baseOffset, nextOffset, hasLinkedBlocks } = takeBelow(read.bytes, limit)
    if (bytes.length > 0) {
      const range = { fromOffset: baseOffset, nextOffset }
      let abortedTransactions: readonly AbortedTransaction[] = []
      if (upTo === 'last-stable') {
        const listed = await findAborted(parts.storage, remote, found, range)
        const scan = (from: number, visit: Visit) => scanAhead(parts, remote, from, visit)
        abortedTransactions = await remote.abortAudit.complete([bytes], listed, { version: log.cutCount, scan })
      }
      const chunk = hasLinkedBlocks ? await withoutLinkedBlocks(bytes, parts.codecs) : bytes
      const result = new ReadResult(log, { chunks: [chunk], sizeBytes: chunk.length, abortedTransactions })
      return Object.assign(result, { buffer: read.memory })
    }
    const isInGap = limit === found.endOffset && (read.isAtEnd || read.bytes.length > 0)
    if (!isInGap) return new ReadResult(log, {})
    // Compaction has removed the rest of the segment before it was copied.
    offset = found.endOffset
  }
  const local = await log.read({ offset, maxBytes, minOneBatch, upTo })
  if (local.errorName === 'OFFSET_OUT_OF_RANGE' && remote.partition.isRemote(offset)) {
    return readRemote(parts, remote, { ...options, offset })
  }
  if (local.errorName !== 'NONE') throw new KafkaError(local.errorName)
  const chunks = [new Uint8Array(joinBytes(local.chunks))]
  local.release()
  return new ReadResult(log, { chunks, sizeBytes: local.sizeBytes, abortedTransactions: local.abortedTransactions })
}

type Visit = (batch: BatchView) => false | undefined

/** Visits the batches from an offset. Damage ends the scan, which leaves the transaction index as the only evidence. */
async function scanAhead(parts: ReadParts, remote: RemoteLog, fromOffset: number, visit: Visit): Promise<void> {
  try {
    for (let offset = fromOffset, maxBytes = SCAN_BYTES_MIN; ; maxBytes = Math.min(2 * maxBytes, SCAN_BYTES_MAX)) {
      const read = await readRemote(parts, remote, { offset, maxBytes, minOneBatch: true, upTo: 'high-watermark' })
      if (read.sizeBytes === 0) return
      let isDone = false
      for (const cursor = new BatchCursor(read.chunks[0]!); !isDone && cursor.moveNext();) {
        isDone = visit(cursor.view) === false
        offset = cursor.view.lastOffset + 1
      }
      read.buffer?.release()
      if (isDone) return
    }
  } catch (error) {
    if (!(error instanceof RemoteStorageError) || error.kind !== 'corrupt') throw error
  }
}

/** Keeps the batches that end below an offset. */
function takeBelow(batches: Uint8Array, endOffset: number) {
  const cursor = new BatchCursor(batches)
  const found = { baseOffset: -1, nextOffset: -1, hasLinkedBlocks: false }
  let sizeBytes = 0
  while (cursor.moveNext() && cursor.view.lastOffset < endOffset) {
    const { view } = cursor
    if (sizeBytes === 0) found.baseOffset = view.baseOffset
    found.nextOffset = view.lastOffset + 1
    found.hasLinkedBlocks ||= view.hasLinkedBlocks
    sizeBytes = cursor.position
  }
  return { ...found, bytes: batches.subarray(0, sizeBytes) }
}

/**
 * Finds the aborted transactions that overlap a read. An abort is listed in the segment of its marker, so the search
 * goes on through later remote segments and then the local ones, until no transaction of the read can still be open.
 */
async function findAborted(
  storage: RemoteStorage,
  remote: RemoteLog,
  first: MatchingSegment,
  range: { readonly fromOffset: number; readonly nextOffset: number },
): Promise<AbortedTransaction[]> {
  const { log } = remote
  const toOffset = Math.min(await findSearchEnd(storage, first.segment, range.nextOffset), first.endOffset)
  const aborted: AbortedTransaction[] = []
  let offset = range.fromOffset
  for (let found: MatchingSegment | undefined = first, skipCount = 0; ; skipCount += 1) {
    if (found === undefined && offset >= log.logStartOffset) {
      const local = await log.abortedIn(offset, toOffset)
      if (offset >= log.logStartOffset) return [...aborted, ...local]
    }
    const { segment, endOffset } = found ?? requireSegment(remote, offset)
    if (!segment.isTxnIndexEmpty) {
      const bytes = await storage.fetchIndex(segment, 'transaction')
      const index = TransactionIndex.decode(bytes, segment.startOffset)
      if (index === undefined) {
        throw new RemoteStorageError('corrupt', `the transaction index of the remote segment ${segment.id} is invalid`)
      }
      index.truncate(endOffset)
      if (index.collect(offset, toOffset, aborted)) return aborted
    }
    const isChecked =
      endOffset > segment.endOffset && (!segment.isTxnIndexEmpty || skipCount % SKIPS_PER_SNAPSHOT === 0)
    if (isChecked && !(await hasOpenTransaction(storage, segment, toOffset))) return aborted
    offset = endOffset
    found = undefined
  }
}

/** Whether a transaction that began before `offset` is still open at the end of a segment. */
async function hasOpenTransaction(storage: RemoteStorage, segment: RemoteSegment, offset: number): Promise<boolean> {
  const producers = decodeProducerSnapshot(await storage.fetchIndex(segment, 'producerSnapshot'))
  return producers?.some(({ currentTxnFirstOffset: first }) => first >= 0 && first < offset) ?? true
}

/** Returns the offset up to which aborted transactions are listed. As in Kafka, it is the next offset index entry. */
async function findSearchEnd(storage: RemoteStorage, segment: RemoteSegment, nextOffset: number): Promise<number> {
  if (nextOffset > segment.endOffset) return nextOffset
  const index = await storage.fetchIndex(segment, 'offset')
  const offsetAt = (entry: number) => segment.startOffset + readInt32(index, entry * OFFSET_ENTRY_BYTES)
  const count = index.length / OFFSET_ENTRY_BYTES
  let low = 0
  for (let high = count; low < high;) {
    const middle = (low + high) >>> 1
    if (offsetAt(middle) < nextOffset) low = middle + 1
    else high = middle
  }
  return low < count ? offsetAt(low) : segment.endOffset + 1
}
