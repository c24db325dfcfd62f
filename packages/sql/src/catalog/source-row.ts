import { BIGINT, type Field, INTEGER } from '../types/sql-type.ts'

/**
 * The columns that every source has. A source's full row has these first, and then the declared columns in their order.
 * The window bounds are null unless the source is windowed.
 */
export const SYSTEM_COLUMNS: readonly Field[] = [
  { name: 'ROWTIME', type: BIGINT },
  { name: 'ROWPARTITION', type: INTEGER },
  { name: 'ROWOFFSET', type: BIGINT },
  { name: 'WINDOWSTART', type: BIGINT },
  { name: 'WINDOWEND', type: BIGINT },
]

export const ROWTIME = 0
export const ROWPARTITION = 1
export const ROWOFFSET = 2
export const WINDOWSTART = 3
export const WINDOWEND = 4

export function isSystemColumn(name: string): boolean {
  return SYSTEM_COLUMNS.some((column) => column.name === name)
}

/** Returns the positions of all fields in a source's full row. */
export function allFieldsOf(source: { readonly columns: readonly Field[] }): number[] {
  return Array.from({ length: SYSTEM_COLUMNS.length + source.columns.length }, (_, field) => field)
}
