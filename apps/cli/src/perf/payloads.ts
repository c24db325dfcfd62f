import { randomFillSync } from 'node:crypto'
import { UsageError } from '../errors/user-errors.ts'

const POOL_BYTES = 4 * 1024 * 1024
const SIZE_MAX = 100 * 1024 * 1024

/** Gives the next value each time it is called. */
export type Payloads = () => Uint8Array

/** Random capital letters, as Kafka's tools send them, so that compression gains as much. They are views of one pool. */
export function randomLetters(size: number): Payloads {
  if (size > SIZE_MAX) throw new UsageError(`a record of ${size} bytes is larger than the 100 MiB that can be measured`)
  const pool = randomFillSync(new Uint8Array(Math.min(size * 4_096, POOL_BYTES) + size)).map((byte) => 65 + (byte % 26))
  let at = 0
  return () => {
    // The odd step keeps later rounds from repeating earlier values.
    at = (at + size + 1) % (pool.length - size + 1)
    return pool.subarray(at, at + size)
  }
}
