/** `Double.toString` and `Float.toString` as Java 19 and later define them. */

const FLOAT_MIN_NORMAL = 2 ** -126

/**
 * Formats a number like `Double.toString`: always with a fraction, and with an exponent outside 0.001 to 10,000,000.
 *
 * @example
 * formatDouble(50) // '50.0'
 * formatDouble(10_485_760) // '1.048576E7'
 */
export function formatDouble(value: number): string {
  if (!Number.isFinite(value)) return String(value)
  if (value === 0) return Object.is(value, -0) ? '-0.0' : '0.0'
  const size = Math.abs(value)
  if (size >= 1e-3 && size < 1e7) return Number.isInteger(value) ? `${value}.0` : String(value)
  const shortest = value.toExponential()
  // Java prints at least two digits and picks the closest pair: 4.9E-324 where JavaScript prints 5e-324.
  return (shortest.includes('.') ? shortest : value.toExponential(1)).replace(/e\+?/, 'E')
}

/**
 * Rounds a number to 32 bits and formats it like `Float.toString`.
 *
 * @example
 * formatFloat(0.10000000149011612) // '0.1'
 */
export function formatFloat(value: number): string {
  return formatDouble(shortestFloat(value))
}

/** Rounds a number to 32 bits, and returns the number with the digits that `Float.toString` prints for the result. */
export function shortestFloat(value: number): number {
  const float = Math.fround(value)
  if (float === 0 || !Number.isFinite(float)) return float
  if (float < 0) return -shortestFloat(-float)
  // For a normal (not subnormal) float, start the search at six significant digits. Such a float always preserves six
  // digits, so if a shorter decimal identifies it, rounding to six digits yields that decimal.
  for (let digits = float < FLOAT_MIN_NORMAL ? 2 : 6; ; digits++) {
    const closest = Number(float.toPrecision(digits))
    if (Math.fround(closest) === float) return closest > float ? breakTie(float, digits, closest) : closest
    // If the float is a power of two, the range of decimals that round to it extends further above it than below. So
    // when the closest decimal is below the float and does not round back to it, try the next decimal above.
    if (closest > float || !Number.isInteger(Math.log2(float))) continue
    const above = Number((closest + 10 ** (Math.floor(Math.log10(closest)) - digits + 1)).toPrecision(digits))
    if (Math.fround(above) === float) return above
  }
}

/**
 * Applies Java's rule when a float is exactly halfway between two decimals: Java picks the one with the even last
 * digit, whereas JavaScript rounds up.
 */
function breakTie(float: number, digits: number, roundedUp: number): number {
  const longer = float.toExponential(digits)
  if (!/[02468]5e/.test(longer) || Number(longer) !== float) return roundedUp
  const even = Number(longer.replace('5e', 'e'))
  return Math.fround(even) === float ? even : roundedUp
}
