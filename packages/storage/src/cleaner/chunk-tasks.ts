import { defineTasks } from '@ottla/platform'
import { BatchCursor, CorruptBatchError } from '@ottla/protocol/record'
import { BatchCleaner, type CleaningRules, type CleaningStats, indexKeys } from './batch-cleaner.ts'
import { type IndexEntries, type IndexProgress, noteBatches } from './index-entries.ts'
import { KeyList } from './key-list.ts'
import { OffsetMap, type OffsetMapState } from './offset-map.ts'
import { OutputBytes } from './output-bytes.ts'
import { TransactionWalk, type TransactionWalkState } from './transaction-walk.ts'

/**
 * The inputs and outputs of compaction's two tasks: adding a chunk's keys to the offset map, and cleaning a chunk. Both
 * are too CPU-heavy for the event loop, and both are pure functions that can run on a worker thread. The chunk and
 * output buffers are transferred to the worker and back, and the offset map is shared.
 */
export interface IndexChunkInput {
  readonly memory: ArrayBuffer
  readonly sizeBytes: number
  readonly map: OffsetMapState
  readonly transactions: TransactionWalkState
  /** The first dirty offset. Records below it are not added to the offset map. */
  readonly startOffset: number
}

export interface IndexChunkOutput {
  readonly memory: ArrayBuffer
  readonly map: OffsetMapState
  readonly transactions: TransactionWalkState
  /** Whether the offset map is full. If so, it does not cover the batch that did not fit or any later one. */
  readonly isFull: boolean
  readonly recordsRead: number
}

export interface CleanChunkInput {
  readonly memory: ArrayBuffer
  readonly sizeBytes: number
  /** The output buffer. It is replaced by a larger one if necessary. */
  readonly output: ArrayBuffer
  readonly map: OffsetMapState
  readonly transactions: TransactionWalkState
  readonly rules: CleaningRules
  readonly progress: IndexProgress
  readonly indexIntervalBytes: number
}

export interface CleanChunkOutput {
  readonly memory: ArrayBuffer
  readonly output: ArrayBuffer
  readonly outputBytes: number
  readonly map: OffsetMapState
  readonly transactions: TransactionWalkState
  readonly progress: IndexProgress
  readonly entries: IndexEntries
  readonly stats: CleaningStats
}

declare module '@ottla/platform' {
  interface WorkerTasks {
    'compaction-index-chunk': { input: IndexChunkInput; output: IndexChunkOutput }
    'compaction-clean-chunk': { input: CleanChunkInput; output: CleanChunkOutput }
  }
}

/** Adds the latest offset of each key in a chunk of the dirty section to the offset map. */
export function indexChunk(input: IndexChunkInput): IndexChunkOutput {
  const { memory, transactions, startOffset } = input
  const map = new OffsetMap(input.map)
  const walk = new TransactionWalk(transactions)
  const cursor = new BatchCursor(new Uint8Array(memory), { end: input.sizeBytes })
  const keys = new KeyList()
  let recordsRead = 0
  let isFull = false
  while (cursor.moveNext()) {
    const { view } = cursor
    const { lastOffset } = view
    recordsRead += Math.max(view.recordCount, 0)
    // Verify the CRC first, because a corrupt key in the offset map could cause an unrelated record to be removed.
    if (!view.isCrcValid()) throw new CorruptBatchError('bad-crc', view.position, 'Wrong checksum')
    // Skip the keys of markers, which could collide with the key of a record.
    if (view.isControl) {
      walk.isEmptyTransactionMarker(view)
    } else if (!walk.isAborted(view) && lastOffset >= startOffset && !indexKeys(view, map, startOffset, keys)) {
      isFull = true
      break
    }
    if (lastOffset >= startOffset) map.latestOffset = lastOffset
  }
  return { memory, map: map.state, transactions, isFull, recordsRead }
}

/** Copies the retained records of a chunk to the output buffer. */
export function cleanChunk(input: CleanChunkInput): CleanChunkOutput {
  const { memory, transactions, progress, indexIntervalBytes } = input
  const out = new OutputBytes(input.output)
  const cleaner = new BatchCleaner(input.rules, new OffsetMap(input.map), new TransactionWalk(transactions), out)
  const cursor = new BatchCursor(new Uint8Array(memory), { end: input.sizeBytes })
  while (cursor.moveNext()) cleaner.clean(cursor.view)
  const entries = noteBatches(out.bytes.subarray(0, out.length), progress, indexIntervalBytes)
  return {
    memory,
    output: out.bytes.buffer,
    outputBytes: out.length,
    map: input.map,
    transactions,
    progress,
    entries,
    stats: cleaner.stats,
  }
}

/** The compaction tasks, to be exported by the module that worker threads load. */
export const compactionTasks = defineTasks({
  'compaction-index-chunk': (input, transfer) => {
    const output = indexChunk(input)
    transfer(output.memory)
    return output
  },
  'compaction-clean-chunk': (input, transfer) => {
    const output = cleanChunk(input)
    transfer(output.memory, output.output)
    return output
  },
})
