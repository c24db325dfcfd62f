import { schemas } from '@ottla/connect'
import { CASCADE_HEADER } from '@ottla/connect/internal/changes'
import type { ChangeEvent } from '../events/change-events.ts'
import type { Row } from '../events/struct-reader.ts'
import type { TableId } from '../events/table-selection.ts'
import type { EventPlace } from './binlog-capture.ts'
import type { BinlogSession } from './binlog-session.ts'
import type { Action } from './cascades.ts'
import { isSameName, type Table } from './schema/table.ts'
import type { Cell } from './values/cell.ts'

/** Turns a parent's deleted row into the event that deletes its children in one table. */
export interface CascadedDelete {
  readonly action: Action
  eventsOf(parent: Row<Cell>, place: EventPlace): ChangeEvent[]
}

const HEADERS = [{ key: CASCADE_HEADER, value: 'delete', schema: schemas.string() }]
/** One definition for each foreign key, so that its schemas are built once. */
const keyedTables = new WeakMap<Action, { readonly child: Table; readonly keyed: Table }>()

/** Returns undefined unless the target compares the key as the source does, which is certain only for integers. */
export function planCascadedDelete(
  { catalog, capture }: BinlogSession,
  parentId: TableId,
  action: Action,
): CascadedDelete | undefined {
  const [parent, child] = [catalog.find(parentId), catalog.find(action.child)]
  if (parent === undefined || child === undefined) return undefined
  const locate = ({ columns }: Table, names: readonly string[]) =>
    names.map((name) => columns.findIndex((column) => isSameName(column.name, name) && column.kind === 'integer'))
  const [from, to] = [locate(parent, action.parentColumns), locate(child, action.childColumns)]
  const { valueIndexes } = capture.capturedTable(child)
  if (from.includes(-1) || !to.every((at) => valueIndexes.includes(at))) return undefined
  if (keyedTables.get(action)?.child !== child)
    keyedTables.set(action, { child, keyed: { ...child, keyNames: to.map((at) => child.columns[at]!.name) } })
  const table = capture.capturedTable(keyedTables.get(action)!.keyed)
  return {
    action,
    eventsOf(row, place) {
      const before = child.columns.map((_, at) => row[from[to.indexOf(at)] ?? -1])
      if (before.includes(null)) return []
      const source = capture.source(place, child.schema, child.name)
      const [event] = capture.events.ofChange(table, { kind: 'd', before, after: undefined }, { source })
      return [{ ...event!, headers: HEADERS }]
    },
  }
}
