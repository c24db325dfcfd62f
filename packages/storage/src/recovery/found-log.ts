import { inTurns } from '@ottla/platform'
import { finishSwaps, isOfUnfinishedSwap } from '../cleaner/swap-files.ts'
import { inParallel } from '../concurrency/slots.ts'
import type { LogConfig } from '../config.ts'
import type { LogEnvironment } from '../environment.ts'
import { readTextFile } from '../files/atomic-file.ts'
import { parseEpochCheckpoint } from '../files/checkpoint.ts'
import {
  isLeftoverFile,
  joinPath,
  LEADER_EPOCH_CHECKPOINT,
  parseSegmentFileName,
  SET_ASIDE_SUFFIX,
  segmentFileName,
  UNSYNCED_ROLLS_MARK,
} from '../files/disk-layout.ts'
import { LeaderEpochs } from '../indexes/leader-epochs.ts'
import { parseTransactionChecksums, TRANSACTION_CHECKSUMS } from '../indexes/transaction-checksums.ts'
import { ProducerState } from '../producers/producer-state.ts'
import { randomJitterMs, Segment, type SegmentOptions } from '../segment/segment.ts'
import type { RecoveryRules } from './recovery-plan.ts'

export interface LoadOptions extends RecoveryRules {
  readonly topic: string
  readonly partition: number
  /** The partition directory. `directory` is the log directory that contains it. */
  readonly path: string
  readonly directory: string
  readonly config: LogConfig
  /**
   * Makes the partition directory, its entries and its topic ID durable. If provided, an empty log defers that until
   * its first write, so thousands of empty partitions can be created, recovered and closed without an fsync. After a
   * recovery, the first full flush or the close syncs them.
   */
  readonly syncFolder?: () => Promise<void>
}

/** The content of a partition directory. Recovery keeps it up to date as it changes the files. */
export interface FoundLog {
  readonly environment: LogEnvironment
  readonly options: LoadOptions
  readonly segments: Segment[]
  /** The offsets of the producer snapshots, in ascending order. */
  readonly snapshots: number[]
  /** The names of leftover files. They are removed only once the log is known to be loadable. */
  readonly leftovers: readonly string[]
  /** The segments whose offset index file is missing and not yet rebuilt. */
  readonly unindexed: Set<Segment>
  readonly producers: ProducerState
  readonly hasUnsyncedRolls: boolean
  readonly hasFilesAside: boolean
  /** The content of the `transaction-index-checksums` file, or an empty string if there is none. */
  readonly writtenChecksums: string
  /** The leader epochs, or undefined while their checkpoint is lost and they are not rebuilt. */
  epochs: LeaderEpochs | undefined
  /** Whether recovery has created or removed a file. */
  areNamesDirty: boolean
}

const CONCURRENT_STATS = 32

/** Lists a partition directory and reads its small files. It changes nothing, except that it finishes a compaction's swap. */
export async function findLog(environment: LogEnvironment, options: LoadOptions): Promise<FoundLog> {
  const { disk, clock, logger } = environment
  const { path } = options
  let names = (await disk.list(path)).map(({ name }) => name)
  if (names.some(isOfUnfinishedSwap)) {
    await finishSwaps(disk, logger, path)
    names = (await disk.list(path)).map(({ name }) => name)
  }
  const readText = (name: string) => (names.includes(name) ? readTextFile(disk, joinPath(path, name)) : undefined)
  const writtenChecksums = (await readText(TRANSACTION_CHECKSUMS)) ?? ''
  const epochsText = await readText(LEADER_EPOCH_CHECKPOINT)
  const epochEntries = epochsText === undefined ? undefined : parseEpochCheckpoint(epochsText)

  const bases = {
    log: new Set<number>(),
    index: new Set<number>(),
    txnindex: new Set<number>(),
    snapshot: new Set<number>(),
  }
  await inTurns(clock, names, (name) => {
    const file = parseSegmentFileName(name)
    if (file !== undefined && file.kind !== 'timeindex') bases[file.kind].add(file.baseOffset)
  })
  const hasUnsyncedRolls = !options.wasCleanShutdown && names.includes(UNSYNCED_ROLLS_MARK)
  const leftovers: string[] = []
  await inTurns(clock, names, (name) => {
    const file = parseSegmentFileName(name)
    const isOrphan = file !== undefined && file.kind !== 'snapshot' && !bases.log.has(file.baseOffset)
    if (name === UNSYNCED_ROLLS_MARK && hasUnsyncedRolls) return
    if (isOrphan || isLeftoverFile(name)) leftovers.push(name)
  })

  const checksumOf = parseTransactionChecksums(writtenChecksums)
  const segments: Segment[] = []
  await inParallel([...ascending(bases.log).entries()], CONCURRENT_STATS, async ([index, baseOffset]) => {
    const status = await disk.stat(joinPath(path, segmentFileName(baseOffset, 'log')))
    const sizeBytes = status?.sizeBytes ?? 0
    segments[index] = createSegment(environment, options, {
      baseOffset,
      sizeBytes,
      createdMs: status?.modifiedMs ?? clock.now(),
      hasTransactionIndex: bases.txnindex.has(baseOffset),
      transactionsChecksum: checksumOf(baseOffset, sizeBytes),
    })
  })
  return {
    environment,
    options,
    segments,
    snapshots: ascending(bases.snapshot),
    leftovers,
    unindexed: new Set(segments.filter(({ baseOffset }) => !bases.index.has(baseOffset))),
    producers: new ProducerState(),
    hasUnsyncedRolls,
    hasFilesAside: names.some((name) => name.endsWith(SET_ASIDE_SUFFIX)),
    writtenChecksums,
    epochs: epochEntries && new LeaderEpochs(epochEntries),
    areNamesDirty: false,
  }
}

export function createSegment(
  { disk, files, loadedIndexes, random, logger }: LogEnvironment,
  { path: folder, config }: Pick<LoadOptions, 'path' | 'config'>,
  file: Pick<SegmentOptions, 'baseOffset' | 'sizeBytes' | 'createdMs' | 'hasTransactionIndex' | 'transactionsChecksum'>,
): Segment {
  const { indexIntervalBytes } = config
  const jitterMs = randomJitterMs(random, config)
  return new Segment({ disk, files, loadedIndexes, logger, folder, indexIntervalBytes, jitterMs, ...file })
}

function ascending(offsets: Iterable<number>): number[] {
  return [...offsets].sort((left, right) => left - right)
}
