import { bigintFromBytes, formatPlainDecimal } from '@ottla/java-compat/decimal'
import { type FileMetaData, parquetSchema } from 'hyparquet'
import { InputError } from '../errors/user-errors.ts'

/** The number of decimal digits that a double represents exactly. */
const EXACT_DIGITS = 15

/**
 * Changes the metadata so that decimal columns are read as unscaled integers, because the Parquet library would round
 * them to doubles. Returns each column's scale by name.
 */
export function takeDecimals(metadata: FileMetaData): Map<string, number> {
  const columns = new Set(parquetSchema(metadata).children.map(({ element }) => element))
  const scales = new Map<string, number>()
  for (const element of metadata.schema) {
    const logical = element.logical_type?.type === 'DECIMAL' ? element.logical_type : undefined
    if (logical === undefined && element.converted_type !== 'DECIMAL') continue
    const { scale = 0, precision = 0 } = logical ?? element
    if (columns.has(element) && element.repetition_type !== 'REPEATED') {
      scales.set(element.name, scale)
      Object.assign(element, { logical_type: undefined, converted_type: undefined })
    } else if (precision > EXACT_DIGITS) {
      throw new InputError(
        `the nested decimal ${element.name} has ${precision} digits and would be rounded; cast it to text`,
      )
    }
  }
  return scales
}

/** Formats a decimal as JSON from its unscaled value, which is an integer or big-endian bytes. */
export function decimalOf(cell: unknown, scale: number): string {
  if (cell === null || cell === undefined) return 'null'
  return formatPlainDecimal(cell instanceof Uint8Array ? bigintFromBytes(cell) : BigInt(cell as number | bigint), scale)
}
