import type { Disk } from '@ottla/platform'
import { batches } from '@ottla/protocol/record'
import { listSnapshots, readSnapshot } from '@ottla/storage'
import type { ReadableMetadataLog } from '../log/index.ts'

export interface SegmentFile {
  readonly path: string
  readonly baseOffset: number
}

/**
 * Opens the given segments of a metadata log for reading. A running node may be appending to the last one, so an
 * incomplete final batch is ignored.
 */
export async function storedLog(
  disk: Disk,
  folder: string,
  segments: readonly SegmentFile[],
): Promise<ReadableMetadataLog> {
  const read: { readonly file: SegmentFile; readonly bytes: Uint8Array }[] = []
  let endOffset = segments[0]?.baseOffset ?? 0
  for (const file of segments) {
    const bytes = await disk.readFile(file.path)
    let wholeBytes = 0
    for (const batch of batches(bytes)) {
      endOffset = batch.lastOffset + 1
      wholeBytes = batch.position + batch.sizeBytes
    }
    read.push({ file, bytes: bytes.subarray(0, wholeBytes) })
  }
  return {
    startOffset: segments[0]?.baseOffset ?? 0,
    endOffset,
    fileOf: (offset) => segments.findLast(({ baseOffset }) => baseOffset <= offset)?.path ?? folder,
    async *read(offset) {
      for (const [index, { bytes }] of read.entries()) {
        const next = read[index + 1]?.file.baseOffset ?? endOffset
        if (next > offset && bytes.length > 0) yield bytes
      }
    },
    listSnapshots: () => listSnapshots(disk, folder),
    readSnapshot: (id) => readSnapshot(disk, folder, id),
  }
}
