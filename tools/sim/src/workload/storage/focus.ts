import type { DiskFault } from '@ottla/platform/simulated'
import type { LogConfig, StorageConfig } from '@ottla/storage'

export type OperationName = keyof ReturnType<typeof defaultWeights>

export function defaultWeights(isCompacting: boolean) {
  return {
    append: 40,
    copy: 5,
    mark: isCompacting ? 30 : 6,
    read: 15,
    lookUp: 6,
    flush: isCompacting ? 20 : 8,
    advance: isCompacting ? 20 : 10,
    deleteRecords: 4,
    beginEpoch: 2,
    configure: 3,
    expire: 2,
    describe: 1,
    truncate: isCompacting ? 0.5 : 3,
    retain: 2,
    compare: isCompacting ? 8 : 2,
    delete: isCompacting ? 0.3 : 2,
    move: 4,
  }
}

/** Narrows a run to a few operations on one log, so that they overlap far more often than in an even mix. */
export interface Focus {
  readonly weights: Partial<Record<OperationName, number>>
  readonly isCompacting?: boolean
  readonly config?: Partial<StorageConfig>
  readonly logConfig?: Partial<LogConfig>
  /** Whether every incarnation ends with a shutdown, after which files and buffers are checked. */
  readonly stopsCleanly?: boolean
  /** The disk calls that may fail. */
  readonly faults?: readonly Pick<DiskFault, 'operations' | 'path'>[]
}

const SMALL_SEGMENTS = { segmentSizeBytes: 600, fileDeleteDelayMs: 1 }
const NO_CACHES = { recentBytesMax: 0, loadedIndexBytesMax: 0, openFilesMax: 1 }

export const focuses: readonly Focus[] = [
  { weights: { move: 15, beginEpoch: 30, configure: 30, append: 80 } },
  { weights: { move: 15, copy: 60, truncate: 15 }, isCompacting: true },
  { weights: { move: 8, append: 120 }, isCompacting: true, logConfig: SMALL_SEGMENTS },
  { weights: { move: 40, delete: 15 }, faults: [{ operations: ['write'], path: /-future/ }] },
  {
    weights: { deleteRecords: 25, advance: 25, retain: 25, mark: 15, delete: 6 },
    stopsCleanly: true,
    logConfig: SMALL_SEGMENTS,
    faults: [
      { operations: ['remove'], path: /\.deleted$/ },
      { operations: ['rename'], path: /\.log/ },
    ],
  },
  {
    weights: { truncate: 60, deleteRecords: 15, advance: 25 },
    logConfig: { flushMessages: 2 },
    faults: [
      { operations: ['write'], path: /recovery-point/ },
      { operations: ['rename'], path: /\.log/ },
    ],
  },
  {
    weights: { truncate: 30, lookUp: 200, append: 80 },
    config: NO_CACHES,
    logConfig: { indexIntervalBytes: 1, indexSizeBytesMax: 10_000, segmentSizeBytes: 1_500 },
  },
  {
    weights: { read: 120, move: 8 },
    stopsCleanly: true,
    isCompacting: true,
    config: NO_CACHES,
    faults: [
      { operations: ['open', 'read'], path: /\.txnindex$/ },
      { operations: ['read'], path: /\.log$/ },
    ],
  },
]
