import { assert } from '@ottla/platform'
import type { Cell, Row } from '../format/cells.ts'
import { childrenOf } from '../format/columns.ts'
import type { IcebergType, StructField } from '../format/metadata.ts'

/** The indexes of the columns that keep their values in an update, and of those for which it has no field. */
export interface Unchanged {
  readonly unchanged: readonly number[]
  readonly absent?: readonly number[] | undefined
  /** Whether the table has had this update, or later ones, before. */
  readonly isRepeated?: boolean
}

/** PostgreSQL moves values out of a row once it has about 2 kB. */
const LARGE_BYTES = 1000
/** A value up to this size is never moved, because the pointer to it would save nothing. */
const INLINE_BYTES = 20

/**
 * Copies unchanged values from a key's previous row, and returns the columns for which it found none. An unchanged value
 * is never null, so a null means that the field was renamed, and that the value is in a column which has lost its field.
 */
export function copyUnchanged(
  from: Row,
  to: Row,
  { unchanged, absent = [] }: Unchanged,
  fields: readonly StructField[],
): number[] {
  assert(from.length === to.length, 'unchanged values would be copied from a row with other columns')
  for (const index of unchanged) to[index] = from[index]!
  const missing = unchanged.filter((index) => to[index] === null)
  for (const index of missing) {
    const hasSameType = (other: number) => formatType(fields[other]!.type) === formatType(fields[index]!.type)
    const targets = missing.filter(hasSameType)
    const sources = absent.filter((other) => hasSameType(other) && measure(from[other]!) >= LARGE_BYTES)
    if (sources.length === targets.length) to[index] = from[sources[targets.indexOf(index)]!]!
  }
  return missing.filter((index) => to[index] === null)
}

/** A repeated update loses nothing by lacking values, unless its previous row may have them under other names. */
export function losesValues(
  from: Row | undefined,
  missing: readonly number[],
  { absent = [], isRepeated }: Unchanged,
  fields: readonly StructField[],
): boolean {
  const mayHold = (other: number, index: number) =>
    measure(from?.[other] ?? null) > INLINE_BYTES && formatType(fields[other]!.type) === formatType(fields[index]!.type)
  return missing.some((index) => !isRepeated || absent.some((other) => mayHold(other, index)))
}

function formatType(type: IcebergType): string {
  return typeof type === 'string'
    ? type
    : `<${childrenOf(type).map((child) => `${child.name} ${formatType(child.type)}`)}>`
}

function measure(cell: Cell): number {
  if (Array.isArray(cell)) return cell.reduce((sum: number, item) => sum + measure(item), 0)
  return typeof cell === 'string' || cell instanceof Uint8Array ? cell.length : 4
}
