/** Recognizes the clauses of ALTER TABLE whose effect on existing rows is the same in every session and SQL mode. */
import { type Column, isSameName, labelsOf, withoutSynonym } from './table.ts'

/** A statement that only adds, renames, widens and drops columns. */
export interface ColumnChanges {
  /** The former name of each renamed column. */
  readonly renames: ReadonlyMap<string, string>
  /** The new columns in which existing rows have the default. They have null in the others. */
  readonly filled: readonly string[]
}

/** Whether existing rows get exactly the literal that a new column's definition has as its default. */
export function hasPlainDefault(column: Column, definition: string): boolean {
  const literal = /\bDEFAULT\s+('[ -&(-[\]-~]*'|[-\w.]+)(?=$|\s+[a-z])/i.exec(definition)?.[1] ?? ''
  const text = literal.replace(/^'(.*)'$/, '$1')
  if (literal === '' || text.toLowerCase() !== column.defaultExpression?.toLowerCase()) return false
  if (column.kind === 'integer' || column.kind === 'boolean') return /^(-?\d+|true|false)$/i.test(text)
  if (column.kind === 'decimal') return /^-?\d+(\.\d+)?$/.test(text)
  if (text === literal || text.endsWith(' ')) return false
  return column.kind === 'text' || (column.kind === 'enum' && labelsOf(column).includes(text))
}

/** Whether CHANGE or MODIFY leaves a column's values and their field as they are. */
export function keepsValues(before: Column, after: Column): boolean {
  // Outside the strict mode, NOT NULL replaces nulls. Older servers imply it for a TIMESTAMP, and AUTO_INCREMENT replaces zeros.
  const mayReplace = (after.saysNotNull || after.kind === 'timestamp') && !before.saysNotNull
  if (
    mayReplace ||
    before.isGenerated ||
    after.isGenerated ||
    (after.isAutomatic && !/^(datetime|timestamp)$/.test(after.kind))
  )
    return false
  const [old, now] = [withoutSynonym(before), withoutSynonym(after)]
  const outline = (column: Column) =>
    JSON.stringify([column.typeName, column.scale, column.charsetName?.toLowerCase(), labelsOf(column)])
  if (outline(old) !== outline(now)) return false
  // The length of an integer is only its width on a screen, but TINYINT(1) stands for a boolean.
  if (now.kind === 'integer') return (old.length === 1) === (now.length === 1)
  return now.kind === 'text' && now.typeName === 'VARCHAR' ? old.length! <= now.length! : old.length === now.length
}

/** Whether a column of a statement has a type in `shown`, the server's own description, that may not hold its values. */
export function isRetyped(written: readonly Column[], shown: readonly Column[]): boolean {
  return written.some((column) => {
    const other = shown.find(({ name }) => isSameName(name, column.name))
    // MariaDB shows JSON as LONGTEXT.
    if (other === undefined || (column.kind === 'json' && other.typeName === 'LONGTEXT')) return false
    const [old, now] = [withoutSynonym(column), withoutSynonym(other)]
    const isSized = old.kind !== 'integer' && old.length !== undefined && now.length !== undefined
    return (
      old.kind !== now.kind ||
      (old.kind === 'integer' && old.typeName !== now.typeName) ||
      (isSized && (now.length! < old.length! || (now.scale ?? 0) !== (old.scale ?? 0))) ||
      labelsOf(old).some((label) => !labelsOf(now).includes(label))
    )
  })
}

/** Returns undefined if a name has passed from one column to another. */
export function describeColumnChanges(
  before: readonly Column[],
  after: readonly { readonly column: Column; readonly oldName: string | undefined }[],
): ColumnChanges | undefined {
  const changed = after.filter(({ column, oldName }) => column.name !== oldName)
  if (changed.some(({ column }) => before.some(({ name }) => isSameName(name, column.name)))) return undefined
  return {
    renames: new Map(changed.flatMap(({ column, oldName }) => (oldName === undefined ? [] : [[column.name, oldName]]))),
    filled: changed.flatMap(({ column, oldName }) =>
      oldName === undefined && column.defaultExpression !== undefined ? column.name : [],
    ),
  }
}
