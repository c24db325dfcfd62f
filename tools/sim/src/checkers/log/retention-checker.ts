import type { Volume } from '@ottla/platform/simulated'
import type { PartitionLog } from '@ottla/storage'
import { demand } from '../violation.ts'
import { segmentFilesOf } from './log-files.ts'
import type { LogModel } from './log-model.ts'

/** Checks that records deleted without a DeleteRecords request exceeded `retention.ms` or `retention.bytes`. */
export function demandRetention(model: LogModel, log: PartitionLog, nowMs: number): void {
  const { logStartOffset } = log
  if (logStartOffset <= Math.max(model.logStart, model.logStartMax)) return
  const gone = model.batches.filter(({ lastOffset }) => lastOffset >= model.logStart && lastOffset < logStartOffset)
  // Compaction may have shrunk the log since retention ran.
  let bytesBehind = model.wasCompacted ? undefined : log.sizeBytes
  for (const { baseOffset, records, stored } of gone.reverse()) {
    const youngest = Math.max(...records.map(({ timestampMs }) => timestampMs))
    // Records without a timestamp expire by their file's modification time.
    const isOld = youngest < 0 || nowMs - youngest > model.retentionMs
    demand(isOld || bytesBehind === undefined || bytesBehind >= model.retentionBytes, () => {
      return `${model.name}: the batch at ${baseOffset} with timestamp ${youngest} was deleted by ${nowMs}, with ${bytesBehind} bytes after it`
    })
    // The size of a batch that was never read is unknown.
    bytesBehind = stored === undefined || bytesBehind === undefined ? undefined : bytesBehind + stored.length
  }
}

/** Returns the first segment's file if retention must delete it now, otherwise `undefined`. */
export function overdueFile(volume: Volume, model: LogModel, log: PartitionLog, nowMs: number): string | undefined {
  const { isDeleted, isCompacted, retentionMs, retentionBytes } = model.config
  if (!isDeleted || isCompacted || log.failure !== undefined) return undefined
  const [first, second] = segmentFilesOf(volume, [log.directory], model)
  if (first === undefined || second === undefined || second.baseOffset > log.highWatermark) return undefined
  const firstBytes = first.placed.reduce((sum, { view }) => sum + view.sizeBytes, 0)
  const timestamps = first.placed.map(({ view }) => view.maxTimestamp)
  const isOld = Math.min(...timestamps) >= 0 && nowMs - Math.max(...timestamps) > retentionMs
  return isOld || log.sizeBytes - firstBytes >= retentionBytes ? first.path : undefined
}
