import { DECOMPRESSED_BYTES_MAX } from '@ottla/protocol/compression'
import { BatchCursor } from '@ottla/protocol/record'
import type { TimestampedOffset } from '@ottla/storage'
import type { MatchingSegment, RemoteLog } from '../remote-log.ts'
import type { ReadParts } from './remote-reads.ts'

const SCAN_BYTES = 1024 * 1024

/** Finds the first record at or after a timestamp, in the remote segments and then in the local ones. */
export async function findTimestamp(
  { storage }: ReadParts,
  remote: RemoteLog,
  timestampMs: number,
): Promise<TimestampedOffset | undefined> {
  const { log } = remote
  let fromOffset = log.servedStartOffset
  for (;;) {
    const localStart = log.logStartOffset
    for (const { segment, endOffset } of remote.matching({ fromOffset, fromTimestampMs: timestampMs })) {
      if (Math.max(segment.startOffset, fromOffset) >= localStart) break
      const found = await storage.findTimestamp(segment, timestampMs, fromOffset)
      if (found !== undefined && found.offset < endOffset) return found
    }
    const local = await log.offsetForTimestamp(timestampMs)
    // Search again if local retention has moved records to the remote part meanwhile.
    if (log.logStartOffset === localStart) return local
    fromOffset = Math.max(localStart, log.servedStartOffset)
  }
}

/** Finds a record with the log's maximum timestamp. The store is read only if no local record has that timestamp. */
export async function findMaxTimestamp(parts: ReadParts, remote: RemoteLog): Promise<TimestampedOffset | undefined> {
  const { log } = remote
  let best = await log.offsetForMaxTimestamp()
  const fromOffset = log.servedStartOffset
  const candidates = [...remote.matching({ fromOffset, fromTimestampMs: (best?.timestampMs ?? -1) + 1 })]
  candidates.sort((one, other) => other.segment.maxTimestampMs - one.segment.maxTimestampMs)
  for (const candidate of candidates) {
    const { segment, endOffset } = candidate
    if (best !== undefined && segment.maxTimestampMs <= best.timestampMs) break
    let found = await parts.storage.findTimestamp(segment, segment.maxTimestampMs, fromOffset)
    // The segment's newest record may have been deleted, or replaced after an unclean election.
    if (found === undefined || found.offset >= endOffset) found = await scanForMax(parts, candidate, fromOffset)
    if (found !== undefined && found.timestampMs > (best?.timestampMs ?? -1)) best = found
  }
  return best
}

async function scanForMax(
  { storage, codecs }: ReadParts,
  { segment, endOffset }: MatchingSegment,
  fromOffset: number,
): Promise<TimestampedOffset | undefined> {
  let best: TimestampedOffset | undefined
  for (let offset = Math.max(fromOffset, segment.startOffset); offset < endOffset;) {
    const read = await storage.readBatches(segment, { offset, maxBytes: SCAN_BYTES, minOneBatch: true })
    for (const cursor = new BatchCursor(read.bytes); cursor.moveNext() && cursor.view.lastOffset < endOffset;) {
      const { view } = cursor
      if (view.maxTimestamp <= (best?.timestampMs ?? -1)) continue
      const records = await codecs.decode(view, DECOMPRESSED_BYTES_MAX)
      while (records.moveNext()) {
        if (records.offset < fromOffset || records.timestamp <= (best?.timestampMs ?? -1)) continue
        best = { offset: records.offset, timestampMs: records.timestamp, leaderEpoch: view.partitionLeaderEpoch }
      }
    }
    offset = read.isAtEnd ? endOffset : read.nextOffset
  }
  return best
}

/** Returns the last offset that was copied (KIP-1005). */
export function findLatestTiered(remote: RemoteLog): TimestampedOffset {
  return describeOffset(remote, remote.findLastCopiedOffset())
}

/** Returns the first offset that is not copied (KIP-1023), or -1 while the metadata of the remote part is loading. */
export function findEarliestPending(remote: RemoteLog): TimestampedOffset {
  const { servedStartOffset, logStartOffset } = remote.log
  const copied = remote.findLastCopiedOffset()
  const isUnknown = copied === -1 && servedStartOffset < logStartOffset
  return describeOffset(remote, isUnknown ? -1 : Math.max(copied + 1, servedStartOffset))
}

function describeOffset({ log }: RemoteLog, offset: number): TimestampedOffset {
  return { offset, timestampMs: -1, leaderEpoch: log.epochAt(offset) }
}
