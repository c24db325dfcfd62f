import { corruptObject } from '../../errors.ts'
import type { RemoteSegment } from '../../metadata/remote-segment.ts'
import { INDEX_KINDS, type IndexKind, type SegmentName } from '../layout.ts'
import { type ChunkIndex, type ChunkIndexJson, isSize, parseChunkIndex } from './chunk-index.ts'
import type { WrappedKey } from './encryption.ts'

/** The range of each index in the `.indexes` object. Only the transaction index can be `null`. */
export type IndexRanges = Record<IndexKind, { readonly position: number; readonly size: number } | null>

interface ManifestJson {
  readonly version: string
  readonly chunkIndex: ChunkIndexJson
  readonly segmentIndexes: IndexRanges
  readonly compression: boolean
  readonly encryption?: WrappedKey | undefined
  readonly remoteLogSegmentMetadata?: {
    readonly remoteLogSegmentId: object
    readonly startOffset: number
    readonly endOffset: number
    readonly maxTimestampMs: number
    readonly brokerId: number
    readonly eventTimestampMs: number
    readonly segmentLeaderEpochs: Readonly<Record<string, number>>
    readonly txnIdxEmpty?: boolean
  }
}

export interface Manifest extends Omit<ManifestJson, 'chunkIndex'> {
  readonly chunks: ChunkIndex
}

/** Writes the fields in the order of Aiven's plug-in, so that the same segment yields the same bytes. */
export function formatManifest(
  segment: RemoteSegment,
  { chunkIndex, segmentIndexes, compression, encryption }: Omit<ManifestJson, 'version' | 'remoteLogSegmentMetadata'>,
): Uint8Array {
  const { topic, topicId, partition } = segment.partition
  const json: ManifestJson = {
    version: '1',
    chunkIndex,
    segmentIndexes,
    compression,
    encryption,
    remoteLogSegmentMetadata: {
      remoteLogSegmentId: { topicIdPartition: { topicId, topicPartition: { topic, partition } }, id: segment.id },
      startOffset: segment.startOffset,
      endOffset: segment.endOffset,
      maxTimestampMs: segment.maxTimestampMs,
      brokerId: segment.brokerId,
      eventTimestampMs: segment.eventTimestampMs,
      segmentLeaderEpochs: Object.fromEntries(segment.epochs.map(({ epoch, startOffset }) => [epoch, startOffset])),
      txnIdxEmpty: segment.isTxnIndexEmpty,
    },
  }
  return new TextEncoder().encode(JSON.stringify(json))
}

export async function parseManifest(bytes: Uint8Array, key: string): Promise<Manifest> {
  try {
    const { chunkIndex, ...json }: ManifestJson = JSON.parse(new TextDecoder().decode(bytes))
    if (json.version !== '1') throw new RangeError(`its version ${json.version} is unknown`)
    if (typeof json.compression !== 'boolean') throw new RangeError('it does not say whether the log is compressed')
    for (const kind of INDEX_KINDS) {
      const range = json.segmentIndexes[kind]
      const isValid = range === null ? kind === 'transaction' : isSize(range?.position) && isSize(range.size)
      if (!isValid) throw new RangeError(`it has no valid range for the ${kind} index`)
    }
    const { encryption } = json
    if (encryption && (typeof encryption.dataKey !== 'string' || typeof encryption.aad !== 'string')) {
      throw new RangeError('it has no valid encryption key')
    }
    return { ...json, chunks: await parseChunkIndex(chunkIndex) }
  } catch (cause) {
    throw corruptObject(key, (cause as Error).message, cause)
  }
}

/** Returns the metadata of the segment whose manifest is stored at `key`. */
export function segmentOfManifest(
  manifest: Manifest,
  { partition, id, startOffset }: SegmentName,
  key: string,
): RemoteSegment {
  const stored = manifest.remoteLogSegmentMetadata
  const epochs = Object.entries(stored?.segmentLeaderEpochs ?? {}).map(([epoch, at]) => ({
    epoch: Number(epoch),
    startOffset: at,
  }))
  const integers = [stored?.endOffset, stored?.brokerId, stored?.eventTimestampMs, ...epochs.flatMap(Object.values)]
  const isValid = stored?.startOffset === startOffset && stored.endOffset >= startOffset && epochs.length > 0
  if (!isValid || !integers.every(Number.isSafeInteger) || !Number.isInteger(stored.maxTimestampMs)) {
    throw corruptObject(key, 'it does not describe its segment')
  }
  const { endOffset, brokerId, maxTimestampMs, eventTimestampMs } = stored
  return {
    partition,
    id,
    startOffset,
    endOffset,
    brokerId,
    maxTimestampMs,
    eventTimestampMs,
    epochs,
    sizeBytes: manifest.chunks.fileBytes,
    customMetadata: null,
    state: 'copy-finished',
    isTxnIndexEmpty: stored.txnIdxEmpty ?? manifest.segmentIndexes.transaction === null,
  }
}
