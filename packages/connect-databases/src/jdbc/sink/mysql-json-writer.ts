/** Writes to MySQL's JSON columns, which store each number as an integer of 64 bits or as a double. */
import { Decimal } from '@ottla/connect'
import { planConversion, replaceOutsideStrings, scalarTypes } from '@ottla/connect/formats'
import type { ColumnWriter, WriterTarget } from './writer-target.ts'

/** Matches the numbers that may have more than the 15 digits which every double keeps. */
const LONG_NUMBERS = /"|-?\d[\d.]{15,}(?:[eE][+-]?\d+)?/g
/** The exact value of every double is shorter than this. */
const DIGITS_MAX = 1100

const [toInt64, toUint64, toDouble] = [scalarTypes.int64, scalarTypes.uint64, scalarTypes.float64].map(
  (type) => planConversion(scalarTypes.number, type).exact,
)

/**
 * Debezium's events have a large or small double as its exact value, in up to 1,000 digits. MySQL would parse those as
 * a neighbouring double, so they are shortened again.
 */
export function mysqlJsonWriter(write: ColumnWriter, { onCut }: WriterTarget): ColumnWriter {
  const fit = ([text]: RegExpExecArray) => {
    const number = text.length > DIGITS_MAX ? undefined : Decimal.parse(text)
    if (number?.scale === 0 && (toInt64!(number) ?? toUint64!(number)) !== undefined) return text
    const double = number && (isExpandedDouble(number) ? number.toNumber() : toDouble!(number))
    if (double !== undefined) return Number.isSafeInteger(double) ? `${double}.0` : String(double)
    onCut?.('a JSON number')
    return text
  }
  return (value) => {
    const written = write(value)
    return typeof written === 'string' ? replaceOutsideStrings(written, LONG_NUMBERS, fit) : written
  }
}

/** Whether a fraction is a double's integer divided by a power of two. */
function isExpandedDouble({ unscaled, scale }: Decimal): boolean {
  if (scale <= 0 || scale > DIGITS_MAX) return false
  const fives = 5n ** BigInt(scale)
  return unscaled % fives === 0n && toDouble!(unscaled / fives) !== undefined
}
