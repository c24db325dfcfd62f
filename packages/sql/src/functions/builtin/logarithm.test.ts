import { expect, test } from 'vitest'
import { logarithm } from './logarithm.ts'

const ONE = 1n << 200n

/** Returns ln(a / b) as a multiple of 2^-200. */
function exactLogarithm(a: bigint, b: bigint): bigint {
  let sum = 0n
  for (let n = 1n, term = (2n * ONE * (a - b)) / (a + b); term !== 0n; n += 2n) {
    sum += term / n
    term = (term * (a - b) ** 2n) / (a + b) ** 2n
  }
  return sum
}

test('rounds more than 99% of logarithms correctly', () => {
  const inputs = Array.from({ length: 1000 }, (_, index) => 0.5 + index / 401)
  const exact = (x: number) => Number(exactLogarithm(BigInt(x * 2 ** 53), 2n ** 53n)) / Number(ONE)
  expect(inputs.filter((x) => logarithm(x) !== exact(x)).length).toBeLessThan(10)
})
