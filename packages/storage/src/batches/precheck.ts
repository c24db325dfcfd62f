import type { MemoryPool } from '@ottla/platform'
import { DecompressionError, hasCommonForm } from '@ottla/protocol/compression'
import { BATCH_HEADER_BYTES, BatchCursor, BatchView, CorruptBatchError, RecordCursor } from '@ottla/protocol/record'
import type { LogConfig } from '../config.ts'
import { AT_ONCE_BYTES_MAX } from './large-batches.ts'

/**
 * Says that a batch has a valid checksum and well-formed records that need no repair, and holds what a topic's settings
 * are compared with. It is a tuple, because that is the cheapest to pass between threads.
 */
export type Precheck = readonly [minTimestamp: number, hasKeys: boolean, contentBytes: number]

/** Keeps the work in proportion to the bytes that a client has sent, who may not even be allowed to write. */
const EXPANSION_MAX = 64

/**
 * Does the part of a client batch's validation that reads all its bytes, and needs no state. It only ever accepts: for
 * anything unusual it returns `undefined`, and `validateRecords` decides.
 */
export function precheckBatch(bytes: Uint8Array, pool: MemoryPool): Precheck | undefined {
  if (bytes.length <= BATCH_HEADER_BYTES) return undefined
  const view = new BatchView(bytes)
  let room: Uint8Array | undefined
  const takeRoom = (sizeBytes: number) => {
    room = pool.take(sizeBytes)
    return room
  }
  try {
    if (view.magic !== 2 || view.sizeBytes !== bytes.length || view.baseOffset !== 0 || !view.isCrcValid())
      return undefined
    const { compression, baseTimestamp } = view
    if (compression === undefined || view.hasLinkedBlocks || view.timestampType !== 'create') return undefined
    if (view.recordCount <= 0 || baseTimestamp < 0 || Math.max(baseTimestamp, view.maxTimestamp) >= 2 ** 52)
      return undefined
    if (compression === 'none') return checkRecords(view, view.recordCursor())
    const cursor = view.decodedRecordsSync(Math.min(AT_ONCE_BYTES_MAX, EXPANSION_MAX * bytes.length), takeRoom, {
      isStrict: true,
      hasSpareTime: true,
      mayBorrow: true,
    })
    return cursor instanceof RecordCursor && hasCommonForm(compression, view.recordsBytes, cursor.bytes.length)
      ? checkRecords(view, cursor)
      : undefined
  } catch (error) {
    if (error instanceof CorruptBatchError || error instanceof DecompressionError) return undefined
    throw error
  } finally {
    if (room !== undefined) pool.give(room)
  }
}

function checkRecords({ baseTimestamp, maxTimestamp }: BatchView, cursor: RecordCursor): Precheck | undefined {
  const ordinary = { deltaMin: 0, deltaMax: Number.MAX_SAFE_INTEGER, hasKey: true }
  let min = baseTimestamp
  let max = -1
  for (let index = 0; ; index += 1) {
    index += cursor.moveOverOrdinary(ordinary)
    max = Math.max(max, baseTimestamp + cursor.largestDelta)
    if (!cursor.moveNext())
      return min >= 0 && max === maxTimestamp ? [min, ordinary.hasKey, cursor.bytes.length] : undefined
    if (cursor.offset !== index) return undefined
    if (cursor.keySize < 0) ordinary.hasKey = false
    min = Math.min(min, cursor.timestamp)
    max = Math.max(max, cursor.timestamp)
  }
}

/** Whether a topic accepts the records of a prechecked batch, and stores them with their own codec. */
export function suitsTopic(
  view: BatchView,
  [minTimestamp, hasKeys, contentBytes]: Precheck,
  config: LogConfig,
  nowMs: number,
): boolean {
  const isInTime =
    nowMs - minTimestamp <= config.timestampBeforeMaxMs && view.maxTimestamp - nowMs <= config.timestampAfterMaxMs
  return (
    (config.timestampType === 'append' || isInTime) &&
    (config.compressionType === 'producer' || config.compressionType === view.compression) &&
    (hasKeys || !config.isCompacted) &&
    contentBytes <= (config.maxDecompressedRecordBytes ?? contentBytes)
  )
}

/** Returns what is wrong with the batches of another log, or `undefined` if all are whole and have valid checksums. */
export function findCorruption(records: Uint8Array): string | undefined {
  const cursor = new BatchCursor(records)
  try {
    while (cursor.moveNext()) if (!cursor.view.isCrcValid()) return `wrong checksum at ${cursor.view.position}`
    return cursor.tornBytes === 0 ? undefined : `${cursor.tornBytes} bytes after the last whole batch`
  } catch (error) {
    if (error instanceof CorruptBatchError) return error.message
    throw error
  }
}
