import { createHash } from 'node:crypto'
import { UsageError } from '../errors/user-errors.ts'

const POOL_BYTES = 4 * 1024 * 1024
const SIZE_MAX = 100 * 1024 * 1024

/** Returns the next record value on each call. */
export type Payloads = () => Uint8Array

/**
 * Generates random capital letters, like Kafka's tools, so that compression ratios are comparable. The values are views
 * of one shared pool.
 */
export function randomLetters(size: number, seed = '0'): Payloads {
  if (size > SIZE_MAX) throw new UsageError(`a record of ${size} bytes is larger than the 100 MiB that can be measured`)
  const pool = new Uint8Array(seededBytes(seed, Math.min(size * 4_096, POOL_BYTES) + size)).map(
    (byte) => 65 + (byte % 26),
  )
  let at = 0
  return () => {
    // Advance by one byte more than the value size, so that values do not repeat when the position wraps around the
    // pool of random bytes.
    at = (at + size + 1) % (pool.length - size + 1)
    return pool.subarray(at, at + size)
  }
}

/** Returns a function that draws integers below `bound`. The same seed gives the same sequence. */
export function seededIntegers(seed: string, bound: number): () => number {
  const perBlock = 4_096
  let block: Buffer
  let count = 0
  return () => {
    if (count % perBlock === 0) block = seededBytes(`${seed} ${count}`, perBlock * 6)
    return block.readUIntLE((count++ % perBlock) * 6, 6) % bound
  }
}

function seededBytes(seed: string, outputLength: number): Buffer {
  return createHash('shake128', { outputLength }).update(seed).digest()
}
