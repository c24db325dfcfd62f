import { assert } from '../../assert.ts'
import { fromLibc } from '../libc.ts'

/**
 * Bytes of the main thread that a network thread reads in place, as libuv does for any other write. Nothing checks the
 * address, so the lender must keep the bytes reachable and unchanged until the thread has reported that it is done.
 */
export type Loan = [address: bigint, sizeBytes: number]

/** Fewer bytes are cheaper to copy. V8 may also move the bytes of a tiny array. */
const LENT_BYTES_MIN = 32 * 1024

const nativeMemory = fromLibc(({ address, func }) => ({
  address,
  memcpy: func('void memcpy(uint8_t *, uint64_t, size_t)'),
}))

/** Loads `koffi`. That fails on a thread that starts after an upgrade has removed the program's files. */
export function canReadLoans(): boolean {
  return nativeMemory() !== undefined
}

/** Returns `undefined` if the bytes must be copied. */
export function lend(bytes: Uint8Array): Loan | undefined {
  const memory = bytes.length < LENT_BYTES_MIN ? undefined : nativeMemory()
  return memory && [memory.address(bytes), bytes.length]
}

/** Fills `target` with the lent bytes from `start`. A view would count as this thread's memory, and cause collections. */
export function readLoan([address, sizeBytes]: Loan, start: number, target: Uint8Array): void {
  const memory = nativeMemory()
  assert(memory !== undefined, 'only a thread that has loaded koffi gets a loan')
  assert(start + target.length <= sizeBytes, 'a read stays inside its loan')
  memory.memcpy(target, address + BigInt(start), target.length)
}
