import { type ConnectHeader, int64, type SourcePosition, schemas } from '@ottla/connect'
import { REPEATED_HEADER } from '@ottla/connect/internal/changes'
import type { ChangeEvent, RowChange } from '../events/change-events.ts'
import { orderForSnapshot, snapshotQueryOf, type TableId } from '../events/table-selection.ts'
import type { Session } from './session.ts'

const HEADER: ConnectHeader = { key: REPEATED_HEADER, value: 'true', schema: schemas.string() }

/**
 * The changes between an old slot's position and a new snapshot. Their rows may be gone by the time of the snapshot, and
 * if it finds a table empty, no record shows a sink that an update without its large values is harmless.
 */
export class SnapshotOverlap {
  readonly #session: Session
  readonly #endLsn: bigint
  readonly #wholeTables = new WeakMap<TableId, boolean>()

  constructor(session: Session, endLsn: bigint) {
    this.#session = session
    this.#endLsn = endLsn
  }

  includes(commitLsn: bigint): boolean {
    return commitLsn < this.#endLsn
  }

  /** Lets a task that resumes from this offset know the overlap. */
  addTo(offset: SourcePosition): SourcePosition {
    return { ...offset, snapshot_lsn: int64(this.#endLsn) }
  }

  /** Marks the events of a change in the overlap, if it lacks a value and the snapshot has read all rows of its table. */
  mark(table: TableId, { after }: RowChange, events: ChangeEvent[]): ChangeEvent[] {
    // The event that removes the row must not be skipped.
    if (this.#session.settings['skipped.operations'].some((operation) => operation === 'd' || operation === 't'))
      return events
    if (!after?.includes(undefined) || !this.#isReadWhole(table)) return events
    return events.map((event) => ({ ...event, headers: [...(event.headers ?? []), HEADER] }))
  }

  #isReadWhole(table: TableId): boolean {
    const { settings, context } = this.#session
    const isWhole =
      this.#wholeTables.get(table) ??
      (orderForSnapshot(settings, [table]).length > 0 && !snapshotQueryOf(settings, context.properties, table))
    this.#wholeTables.set(table, isWhole)
    return isWhole
  }
}
