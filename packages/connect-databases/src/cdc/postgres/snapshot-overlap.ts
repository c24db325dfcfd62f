import { hash } from 'node:crypto'
import { type ConnectHeader, type SourcePosition, schemas } from '@ottla/connect'
import { REPEATED_HEADER } from '@ottla/connect/internal/changes'
import type { ChangeEvent, RowChange } from '../events/change-events.ts'
import type { TableId } from '../events/table-selection.ts'
import type { CdcOffset } from './cdc-offset.ts'
import type { Session } from './session.ts'
import type { SnapshotReader } from './snapshot-reader.ts'

const HEADER: ConnectHeader = { key: REPEATED_HEADER, value: 'true', schema: schemas.string() }

/** The name counts because it selects the topic. A digest keeps the offset small with thousands of tables. */
function digestOf(oid: number, { schema, name }: TableId): string {
  return hash('sha256', JSON.stringify([oid, schema, name]), 'base64url').slice(0, 8)
}

/** Returns the offset's fields for a snapshot that is newer than the slot's position. */
export function describeOverlap({ lsn, tables }: SnapshotReader, timeline: number): SourcePosition {
  const whole = tables
    .filter(({ query }) => query === undefined)
    .flatMap((table) => (table.partitionOids ?? [table.oid]).map((oid) => digestOf(oid, table)))
  return { snapshot_lsn: lsn, snapshot_tables: whole.join(), timeline }
}

/**
 * The changes between an old slot's position and a new snapshot. Their rows may be gone by the time of the snapshot, and
 * if it finds a table empty, no record shows a sink that an update without its large values is harmless.
 */
export class SnapshotOverlap {
  readonly #endLsn: bigint
  readonly #fields: SourcePosition
  /** The tables of which the snapshot has read all rows. Today's settings may select others. */
  readonly #wholeTables: ReadonlySet<string>

  constructor({ settings, timeline }: Pick<Session, 'settings' | 'timeline'>, from: CdcOffset | undefined) {
    const { snapshot_lsn = 0, snapshot_tables = '' } = from?.stored ?? {}
    // After a failover, the positions before the snapshot's may have changes that it has never seen.
    this.#endLsn = from?.stored.timeline === timeline ? from.snapshotLsn : 0n
    this.#fields = { snapshot_lsn, snapshot_tables }
    const skipsRemovals = settings['skipped.operations'].some((operation) => operation === 'd' || operation === 't')
    this.#wholeTables = new Set(skipsRemovals ? [] : String(snapshot_tables).split(','))
  }

  includes(commitLsn: bigint): boolean {
    return commitLsn < this.#endLsn
  }

  /** Lets a task that resumes from this offset know the overlap. */
  addTo(offset: SourcePosition): SourcePosition {
    return { ...offset, ...this.#fields }
  }

  /** Marks the events of a change in the overlap, if it lacks a value and the snapshot has read all rows of its table. */
  mark(oid: number, table: TableId, { after }: RowChange, events: ChangeEvent[]): ChangeEvent[] {
    if (!after?.includes(undefined) || !this.#wholeTables.has(digestOf(oid, table))) return events
    return events.map((event) => ({ ...event, headers: [...(event.headers ?? []), HEADER] }))
  }
}
