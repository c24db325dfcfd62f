/**
 * A set-up file of vitest. `toEqual` lists the keys of a byte array and compares them one by one, which takes seconds
 * for large records. Equal arrays take this shortcut; others still get vitest's comparison and its diff.
 */
import { expect } from 'vitest'

function areEqualBytes(one: unknown, other: unknown): true | undefined {
  const areAlike = one instanceof Uint8Array && other instanceof Uint8Array && one.constructor === other.constructor
  return (areAlike && Buffer.compare(one, other) === 0) || undefined
}

// This module runs again for each test file, but the testers of a process remain.
const state = globalThis as { hasByteTester?: boolean }
if (!state.hasByteTester) expect.addEqualityTesters([areEqualBytes])
state.hasByteTester = true
