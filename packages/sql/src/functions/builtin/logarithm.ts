const LN2_HIGH = 0.6931471803691238
const LN2_LOW = 1.9082149292705877e-10

/** Returns the rounding error of `a * b`, by Dekker's method of splitting each factor into two halves. */
function productError(a: number, b: number): number {
  const split = (x: number) => 134_217_729 * x - (134_217_729 * x - x)
  const [aHigh, bHigh] = [split(a), split(b)]
  const [aLow, bLow] = [a - aHigh, b - bHigh]
  return aHigh * bHigh - a * b + aHigh * bLow + aLow * bHigh + aLow * bLow
}

/**
 * Returns the natural logarithm, almost always rounded correctly, as Java's is. `Math.log` is often off in the last digit:
 * it returns 1.0986122886681096 for 3, and Java returns 1.0986122886681098.
 */
export function logarithm(x: number): number {
  if (!(x > 1e-300 && x < 1e300)) return Math.log(x)
  // With x = m * 2^k and s = (m - 1) / (m + 1), the logarithm is k * ln(2) + 2s + 2s^3/3 + 2s^5/5 + ...
  // The first two terms are computed with about twice the precision of a double.
  const k = Math.round(Math.log2(x))
  const m = x / 2 ** k
  const divisor = m + 1
  const divisorError = m - (divisor - 1)
  const s = (m - 1) / divisor
  const sError = (m - 1 - s * divisor - productError(s, divisor) - s * divisorError) / divisor
  let series = 0
  for (let n = 25; n >= 3; n -= 2) series = (series + 2 / n) * s * s
  const sum = k * LN2_HIGH + 2 * s
  const sumError = k * LN2_HIGH - sum + 2 * s
  return sum + (sumError + k * LN2_LOW + (2 * sError) / (1 - s * s) + series * s)
}
