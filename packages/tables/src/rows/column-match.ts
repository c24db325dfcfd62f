/** Decides which column a record's field belongs in. Schema evolution and row conversion must agree on this. */
import { parsePrimitive } from '../format/cells.ts'
import { childrenOf } from '../format/columns.ts'
import type { IcebergType, StructField, StructType } from '../format/metadata.ts'
import type { Shape } from './shape.ts'

/** Iceberg's metadata columns. Spark cannot query a table that has a column with one of these names. */
const RESERVED = /^_(file|pos|deleted|spec_id|partition|row_id|last_updated_sequence_number)$/i

export function avoidReservedName(name: string): string {
  return RESERVED.test(name) ? `${name}_` : name
}

export class ColumnMatcher {
  readonly #isCaseInsensitive: boolean
  readonly #formerNames = new Map<number, Set<string>>()

  /** `history` has all schemas of the table, so that records with a column's former name still reach it. */
  constructor(history: readonly StructType[], isCaseInsensitive: boolean) {
    this.#isCaseInsensitive = isCaseInsensitive
    const visit = (type: IcebergType) => {
      for (const field of childrenOf(type)) {
        this.#formerNames.set(field.id, (this.#formerNames.get(field.id) ?? new Set<string>()).add(field.name))
        visit(field.type)
      }
    }
    for (const schema of history) visit(schema)
  }

  /** Returns the index of a field's column, or -1. A column whose own name is among `siblings` is already taken. */
  find(columns: readonly StructField[], name: string, siblings: { has(name: string): boolean }): number {
    const exact = columns.findIndex((column) => column.name === name)
    if (exact >= 0) return exact
    const isSimilar = (column: StructField) =>
      column.name === avoidReservedName(name) ||
      this.#formerNames.get(column.id)?.has(name) ||
      (this.#isCaseInsensitive && column.name.toLowerCase() === name.toLowerCase())
    return columns.findIndex((column) => isSimilar(column) && !siblings.has(column.name))
  }
}

/** The declared types that a column accepts besides its own. Each value is still checked. */
const accepted: Readonly<Record<string, readonly string[]>> = {
  int: ['long'],
  long: ['int'],
  float: ['double', 'int', 'long'],
  double: ['float', 'int', 'long'],
  decimal: ['int', 'long', 'float', 'double', 'string'],
  string: ['boolean', 'int', 'long', 'float', 'double', 'decimal', 'time'],
  binary: ['string'],
  fixed: ['binary'],
  uuid: ['string', 'binary'],
  date: ['int', 'string'],
  time: ['int', 'long', 'string'],
  timestamp: ['timestamptz', 'long', 'string'],
  timestamptz: ['timestamp', 'long', 'string'],
}

/** Whether a column can hold a declared type, if necessary after a widening that Iceberg allows. */
export function canHold(type: IcebergType, shape: Shape): boolean {
  if (typeof type !== 'string') {
    if (type.type === 'struct') return shape.type === 'struct'
    return (
      type.type === shape.type &&
      childrenOf(type).every((child) => canHold(child.type, shape.children.get(child.name)!))
    )
  }
  if (shape.children.size > 0) return false
  const [column, wanted] = [parsePrimitive(type), parsePrimitive(shape.type)]
  return column.name === wanted.name
    ? wanted.scale <= column.scale
    : (accepted[column.name]?.includes(wanted.name) ?? false)
}

export function holdsIntegers(type: IcebergType): boolean {
  return typeof type === 'string'
    ? type === 'int' || type === 'long'
    : type.type === 'list' && holdsIntegers(type.element)
}

/** Returns the name of the second column for a field whose type has changed in a way that Iceberg cannot follow. */
export function variantNameOf(column: StructField, shape?: Shape): string {
  const label = ({ type, children }: Shape): string =>
    [type.replace(/\(\d+, (\d+)\)/, '$1'), ...(type === 'struct' ? [] : Array.from(children.values(), label))].join('_')
  return `${column.name}_${shape?.isDeclared ? label(shape) : 'double'}`
}

const VARIANT_SUFFIX = new RegExp(
  `^(_(${[...Object.keys(accepted), 'boolean', 'list', 'map', 'struct'].join('|')})\\d*)+$`,
)

/** Renames a column in place, and with it the second columns of its field. `siblings` are the record's fields. */
export function renameColumn(
  columns: StructField[],
  index: number,
  name: string,
  siblings: { has(name: string): boolean },
): void {
  const former = columns[index]!.name
  for (const [at, column] of columns.entries()) {
    const suffix = column.name.slice(former.length)
    const isVariant = column.name.startsWith(former) && VARIANT_SUFFIX.test(suffix) && !siblings.has(column.name)
    const isFree = () => !siblings.has(name + suffix) && columns.every((other) => other.name !== name + suffix)
    if (at === index || (isVariant && isFree())) columns[at] = { ...column, name: name + suffix }
  }
}
