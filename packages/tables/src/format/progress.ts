import { listAncestors, type TableMetadata } from './metadata.ts'

/** The key of a table's `Progress`, as JSON, in each snapshot summary and in the table's properties. */
export const PROGRESS_KEY = 'ottla.progress'

/** The table property that says whether the sink appends or upserts. */
export const MODE_PROPERTY = 'ottla.mode'

/** The table property that marks a table of dead letters, which has no positions. */
export const DEAD_LETTERS_PROPERTY = 'ottla.dead-letters'

/** The table property that marks a table whose columns are the fields of MongoDB's documents. */
export const DOCUMENTS_PROPERTY = 'ottla.documents'

/** The table property with the names of the settings that shape or identify its rows. Their values may be secret. */
export const ROW_SETTINGS_PROPERTY = 'ottla.row-settings'

/** The table property that marks a table whose files are being deleted. */
export const PURGING_PROPERTY = 'ottla.purging'

export function findPurgeProblem(name: string, metadata: TableMetadata | undefined): string | undefined {
  if (metadata?.properties?.[PURGING_PROPERTY] === undefined) return undefined
  return `the purge of ${name} has not finished, so its files may be missing; run: ottla tables delete ${name} --purge`
}

/** How far a table has read one topic. */
export interface TopicProgress {
  readonly topic: string
  readonly topicId: string
  readonly clusterId: string
  /** Tells a restored topic from its original, which has the same ID. */
  readonly restoreEpoch?: number | undefined
  /** The offset of the next record, by partition. */
  readonly offsets: Readonly<Record<number, number>>
  /** An offset and its leader epoch, by partition. It counts only for that offset, because release 0.4 does not update it. */
  readonly epochs?: Readonly<Record<number, readonly [offset: number, leaderEpoch: number]>>
  /** For upserts from a compacted topic: the time at which each partition last had no unread records. */
  readonly caughtUpMs?: Readonly<Record<number, number>>
  /** For upserts from PostgreSQL: the highest previous commit LSN, change LSN and commit time in each partition. */
  readonly walPositions?: Readonly<Record<number, readonly number[]>>
}

/** An event that an operator should know of. */
export interface Incident {
  readonly timestampMs: number
  readonly message: string
}

/** The state that the sink commits together with the rows. */
export interface Progress {
  readonly topics: readonly TopicProgress[]
  /** The number of records that could not be written, and the cause of the last one. */
  readonly rejectedCount?: number | undefined
  readonly lastRejection?: Incident | undefined
  /** The latest accepted gaps: records that retention deleted too early, and re-created topics. */
  readonly gaps?: readonly Incident[] | undefined
}

/** Returns the table property that keeps a branch's progress after all of the sink's snapshots have expired. */
export function progressPropertyOf(branch: string): string {
  return branch === 'main' ? PROGRESS_KEY : `${PROGRESS_KEY}.${branch}`
}

/** Reads a table's progress. Snapshots come first, so that a table that was rolled back gets its rows again. */
export function readProgress(metadata: TableMetadata, branch = 'main'): Progress {
  const snapshot = listAncestors(metadata, branch).find(({ summary }) => summary?.[PROGRESS_KEY] !== undefined)
  const json = snapshot?.summary[PROGRESS_KEY] ?? metadata.properties?.[progressPropertyOf(branch)]
  return json === undefined ? { topics: [] } : (JSON.parse(json) as Progress)
}
