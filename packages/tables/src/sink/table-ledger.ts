import { isDeepStrictEqual } from 'node:util'
import type { TrackingSinkContext } from '@ottla/connect'
import { assert, noteSituation } from '@ottla/platform'
import { headOf, type TableMetadata } from '../format/metadata.ts'
import { type Incident, type Progress, readProgress } from '../format/progress.ts'
import { FencedError, type Table } from '../table/table.ts'
import { followPositions, reportGaps } from './position-checks.ts'
import { haveSamePositions, listPositions, offsetOf, reconcile, withGaps, withOffsets } from './positions.ts'
import type { SinkConfig } from './sink-config.ts'
import { type Cursor, type SourceTopic, verifyTopics } from './source-topics.ts'

export const CREATOR_PROPERTY = 'ottla.connector'

/**
 * - `listed`: the settings name the table, and its positions decide where the task reads.
 * - `routed`: a record has named it. Its positions only filter out the records that it already has.
 * - `dead-letters`: it has no positions, because a record that was accepted once may be rejected when it is read again.
 */
export type TableRole = 'listed' | 'routed' | 'dead-letters'

/** The positions that a table had when a task last saw it. The task may commit only while it still has them. */
export class TableLedger {
  readonly topics: readonly SourceTopic[]
  readonly cursors: readonly Cursor[]
  progress: Progress = { topics: [] }
  readonly #config: SinkConfig
  readonly #role: TableRole
  readonly #offsets = new Map<Cursor, number | undefined>()
  #rejectedCount = 0
  #lastRejection: Incident | undefined

  constructor(config: SinkConfig, role: TableRole, topics: readonly SourceTopic[], cursors: readonly Cursor[]) {
    this.#config = config
    this.#role = role
    this.topics = topics
    this.cursors =
      role === 'dead-letters' ? [] : cursors.filter((cursor) => topics.some(({ topic }) => topic === cursor.topic))
  }

  /** Whether a commit is needed even without rows, so that retention does not seem to overtake the table. */
  get hasNews(): boolean {
    return this.#rejectedCount > 0 || (this.#role === 'listed' && this.#listMoved().length > 0)
  }

  /** Whether every record of the table comes from one partition, so that they have one order. */
  get hasOneSource(): boolean {
    return this.progress.topics.length === 1 && this.topics[0]!.startOffsets.length === 1
  }

  offsetOf(cursor: Cursor): number | undefined {
    return this.#offsets.get(cursor)
  }

  /** Reads the table's positions, and first commits new topics and accepted gaps. */
  async open(table: Table | undefined, context: TrackingSinkContext): Promise<void> {
    const isDeadLetters = this.#role === 'dead-letters'
    // Rows that another sink has written end at the group's offsets.
    const isTakenOver =
      table !== undefined &&
      headOf(table.metadata, table.branch) !== undefined &&
      table.metadata.properties?.[CREATOR_PROPERTY] === undefined
    if (table !== undefined) this.progress = readProgress(table.metadata, table.branch)
    const sources = {
      topics: this.topics,
      own: this.#role === 'listed' ? this.cursors : [],
      followsGroup: this.#config.followsGroup || isTakenOver || isDeadLetters,
      onGap: isDeadLetters ? 'keep-offsets' : this.#config.settings['tables.on.gap'],
    } as const
    const positions = listPositions(this.progress, sources, table?.metadata['last-updated-ms'])
    const checked = await followPositions(context, positions, sources)
    await verifyTopics(context.reader.client, this.topics)
    const progress = reconcile(this.progress, sources, checked)
    if (table !== undefined && !isDeepStrictEqual(progress, this.progress)) {
      const collect = (kind: 'gaps' | 'losses') => (isDeadLetters ? [] : checked.flatMap((one) => one[kind]))
      const incidents = [
        ...reportGaps(context, collect('losses'), 'continue'),
        ...reportGaps(context, collect('gaps'), sources.onGap),
      ]
      await context.reader.flushGaps?.()
      await table.commit((metadata) => ({
        progress: withGaps(
          reconcile(this.check(table, metadata), sources, checked),
          incidents,
          table.platform.clock.now(),
        ),
      }))
    }
    this.#adopt(progress)
  }

  noteRejection(incident: Incident): void {
    this.#rejectedCount += 1
    this.#lastRejection = incident
  }

  /** Returns the table's progress. Throws a FencedError if another writer has moved one of this task's positions. */
  check(table: Table, metadata: TableMetadata): Progress {
    const progress = readProgress(metadata, table.branch)
    if (haveSamePositions(progress, this.progress, this.cursors)) return progress
    noteSituation('table-fences-a-writer')
    throw new FencedError(`the positions of ${table.label} have changed since the task read them`)
  }

  /** Returns the progress after a commit of all buffered rows. */
  advance(progress: Progress): Progress {
    const cursors = this.#listMoved()
    for (const cursor of cursors)
      assert(cursor.offset > (offsetOf(progress, cursor) ?? -1), "a commit would move a table's position back")
    const moved = withOffsets(progress, cursors)
    if (this.#rejectedCount === 0) return moved
    return {
      ...moved,
      rejectedCount: (progress.rejectedCount ?? 0) + this.#rejectedCount,
      lastRejection: this.#lastRejection,
    }
  }

  noteCommit(progress: Progress): void {
    this.#adopt(progress)
    this.#rejectedCount = 0
  }

  #adopt(progress: Progress): void {
    this.progress = progress
    for (const cursor of this.cursors) this.#offsets.set(cursor, offsetOf(progress, cursor))
  }

  #listMoved(): Cursor[] {
    return this.cursors.filter((cursor) => cursor.offset > (this.offsetOf(cursor) ?? -1))
  }
}
