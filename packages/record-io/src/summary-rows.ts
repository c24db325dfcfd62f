import { UsageError } from './user-errors.ts'

export interface Row {
  readonly cells: string[]
  readonly line: number
}

export const TITLE_ADVICE = 'if the file has a title above the header, remove it'

type Kind = 'units' | 'totals' | 'names'

const TOTAL = /^((grand|sub)[ -]?)?(totals?|sum)\s*:?$|^(summe|gesamt|totale|totaal|итого|合计|合計)\s*:?$/i
/** A number as a spreadsheet displays it, such as `-1,234.50`, `$12` or `7 %`. */
const AMOUNT = /^[-+(\p{Sc}\s]*\d[\d.,'\s]*[%)\p{Sc}\s]*$/u
/** Matches a cell of a title, such as `March 2026` or `Exported by:`. */
const TITLE = /\b(19|20)\d\d\b|:(\s|$)|\b(report|export(ed)?)\b/i
const COLUMN_NAME = /^(?!(unknown|none|null|n\/?a|nan|missing|tbd)$)[\p{L}_#]/iu
const UNIT_NAME =
  '[kcmµnMGT]?([gmlsWVAJNB]|Wh|Hz|iB|Pa)[23²³]?|hPa|m?bar|psi|rpm|ppm|dB|°\\s?[CF]?|deg\\s?[CF]?|[CFKLht%]|\\p{Sc}|USD|EUR|GBP|CHF|JPY|' +
  'CNY|INR|CAD|AUD|sec|min|hours|days|years|pcs|pieces|units?|count|lbs?|oz|ft|in|mi|mph|percent'
const UNIT = new RegExp(`^([[(][^\\d].*[)\\]]|(${UNIT_NAME})(/(${UNIT_NAME}))?)$`, 'u')
/** Marks a column without a unit. */
const DASH = /^[-–—]+$/

/**
 * Detects spreadsheet rows that are not data: units under the header, totals, and the real header under a title. A
 * suspect row is buffered until the next row or the end of the file shows whether it is data.
 */
export class SummaryRows {
  readonly #isSkipping: boolean
  readonly #mayHaveTitle: boolean
  /** The sum of each column so far, or NaN if it has anything but plain numbers. */
  readonly #sums: number[] = []
  #count = 0
  #held: { readonly row: Row; readonly kind: Kind } | undefined

  /** Unless `isSkipping`, such a row throws a `UsageError`. */
  constructor(header: Row, isSkipping: boolean) {
    this.#mayHaveTitle = header.cells.some((cell) => TITLE.test(cell))
    this.#isSkipping = isSkipping
  }

  /** Takes the next row, and returns the rows that are now known to be data. */
  push(row: Row): Row[] {
    const held = this.#held
    this.#held = undefined
    const rows = held === undefined ? [] : this.#decide(held.row, held.kind, row)
    const isFirst = this.#count === 0 && held === undefined
    if (isFirst && mayBeUnits(row)) this.#held = { row, kind: 'units' }
    else if (isFirst && this.#mayHaveTitle && mayBeNames(row)) this.#held = { row, kind: 'names' }
    else if (this.#count > 0 && this.#mayBeTotals(row)) this.#held = { row, kind: 'totals' }
    else rows.push(this.#counted(row))
    return rows
  }

  end(): Row[] {
    return this.#held === undefined ? [] : this.#decide(this.#held.row, this.#held.kind, undefined)
  }

  #decide(row: Row, kind: Kind, next: Row | undefined): Row[] {
    const { cells, line } = row
    if (kind === 'names') {
      if (!next?.cells.some((cell) => AMOUNT.test(cell))) return [this.#counted(row)]
      throw new UsageError(
        `line ${line} looks like the header; ${TITLE_ADVICE}, or use --summary-rows keep if that line is data`,
      )
    }
    // Between other rows, "Total" may be a name. A subtotal has empty cells, or its label in a column of numbers.
    const isSubtotal = () =>
      cells.some((cell) => /total/i.test(cell)) && (cells.includes('') || Number.isFinite(this.#sums[0]))
    const isSummary =
      kind === 'units'
        ? hasOnlyDashes(cells) ||
          cells.some((cell, index) => UNIT.test(cell.trim()) && AMOUNT.test(next?.cells[index] ?? ''))
        : next === undefined || isSubtotal()
    if (!isSummary) return [this.#counted(row)]
    if (this.#isSkipping) return []
    throw new UsageError(
      `line ${line} looks like a row of ${kind}, not like data; remove it, or use --summary-rows with skip or keep`,
    )
  }

  #mayBeTotals({ cells }: Row): boolean {
    const first = cells[0]!.trim()
    if (first !== '' && !/total/i.test(first) && !TOTAL.test(first)) return false
    const [label = '', ...more] = cells.map((cell) => cell.trim()).filter((cell) => cell !== '' && !AMOUNT.test(cell))
    if (more.length > 0) return false
    if (TOTAL.test(label)) return cells.some((cell) => AMOUNT.test(cell))
    const isSum = (cell: string, index: number) => Math.abs(Number(cell) / this.#sums[index]! - 1) < 1e-9
    return this.#count > 1 && (label === '' || /total/i.test(label)) && cells.some(isSum)
  }

  #counted(row: Row): Row {
    this.#count += 1
    for (let index = 0; index < row.cells.length; index += 1) {
      const sum = this.#sums[index] ?? 0
      if (!Number.isNaN(sum)) this.#sums[index] = sum + Number(row.cells[index])
    }
    return row
  }
}

function hasOnlyDashes(cells: readonly string[]): boolean {
  return cells.length > 1 && DASH.test(cells.map((cell) => cell.trim()).join(''))
}

function mayBeUnits({ cells }: Row): boolean {
  if (hasOnlyDashes(cells)) return true
  return !cells.some((cell) => AMOUNT.test(cell)) && cells.some((cell) => UNIT.test(cell.trim()))
}

function mayBeNames({ cells }: Row): boolean {
  return new Set(cells).size === cells.length && cells.every((cell) => COLUMN_NAME.test(cell.trim()))
}
